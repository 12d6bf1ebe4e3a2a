# GNU Make reads this file first. It adds `make verify`, and leaves the rest to your makefile.
# You can also move the target into your makefile, and delete this file.

# Hide this file from help targets, and keep a catch-all rule from trying to remake it.
# Unlike an ordinary rule, a pattern never becomes the default goal.
MAKEFILE_LIST := $(filter-out $(lastword $(MAKEFILE_LIST)),$(MAKEFILE_LIST))
GNUmakefil%: ;

ifneq ($(filter verify,$(MAKECMDGOALS)),)
.PHONY: verify
verify:
	@$(MAKE) --no-print-directory -f {targets} verify
endif

ifneq ($(MAKECMDGOALS),verify)
include $(wildcard {makefile})
endif
