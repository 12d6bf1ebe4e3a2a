# `make verify` checks every cluster, and compares it with the branch BASE.
export BASE ?= main
QUORATE ?= quorate

.PHONY: verify check compare

# Both steps run even if the first one fails, because only the comparison names the changed line.
verify:
	@$(MAKE) --no-print-directory --keep-going check compare

check:
	$(QUORATE) check clusters --markdown .quorate/check.md

# Comparing with the merge base leaves out what others have added to BASE since then.
compare:
	@rm -rf .quorate/base .quorate/compare.md && mkdir -p .quorate/base
	@commit=$$(git merge-base "$$BASE" HEAD) || { \
		echo "Cannot compare with $$BASE; commit or fetch that branch, or set BASE." >&2; exit 2; }; \
	if [ -z "$$(git ls-tree $$commit clusters)" ]; then \
		echo "$$BASE has no clusters yet, so there is nothing to compare."; \
	else \
		git archive --output .quorate/base.tar $$commit && \
		tar -xf .quorate/base.tar -C .quorate/base && set -x && \
		$(QUORATE) compare .quorate/base/clusters clusters --markdown .quorate/compare.md; \
	fi
