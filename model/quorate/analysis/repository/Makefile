# `make verify` checks this repository with quorate, and compares it with the branch BASE.
export BASE ?= main
export BASE_FOLDER ?= ./
QUORATE ?= quorate

THIS := $(lastword $(MAKEFILE_LIST))
REPORTS = --markdown .quorate/$@.md --sarif .quorate/sarif/$@.sarif
OUTPUTS = created base index check.md compare.md sarif/check.sarif sarif/compare.sarif

.PHONY: verify check compare render prepare

# Both steps run even if the first one fails, because only the comparison names the changed line.
verify:
	@$(MAKE) --no-print-directory -f "$(THIS)" --keep-going check compare

# Add the commands that render your templates, and list the results in quorate.toml.
# The comparison also runs the base's own copy of this target.
render:

# The file `created` shows that the outputs come from an earlier run. Nothing else is deleted.
prepare:
	@mkdir -p .quorate/ && cd .quorate/ || exit; \
	for name in $$({ git ls-files $(OUTPUTS); test -f created || ls -d $(OUTPUTS); } 2>/dev/null); do \
		echo "make verify would replace .quorate/$$name; move or delete it." >&2; exit 2; done; \
	rm -rf $(OUTPUTS) && touch created && mkdir base || exit; \
	test -e .gitignore || test -L .gitignore || printf '/%s\n' .gitignore $(OUTPUTS) > .gitignore

check: prepare render
	$(QUORATE) check . --run-specs --annotate-failures $(REPORTS)

# Comparing with the merge base leaves out what others have added to BASE since then.
# Unlike git archive, checkout-index also writes the files that are marked export-ignore.
compare: prepare render
	@commit=$$(git merge-base "$$BASE" HEAD) || { \
		echo "Cannot compare with $$BASE; commit or fetch that branch, or set BASE." >&2; exit 2; }; \
	export GIT_INDEX_FILE="$$PWD/.quorate/index" && git read-tree "$$commit:$$BASE_FOLDER" || { \
		echo "$$BASE lacks this folder; set BASE_FOLDER to its path there." >&2; exit 2; }; \
	git -C "./$$(git rev-parse --show-cdup)" checkout-index --all --prefix="$$PWD/.quorate/base/"
	@if grep -qs '^render:' ".quorate/base/$(THIS)"; then \
		cd .quorate/base && $(MAKE) --silent -f "$(THIS)" render; fi
	$(QUORATE) compare .quorate/base . --run-specs $(REPORTS)
