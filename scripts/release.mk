# The list of releases, the version, and the checks of dependencies and workflows. The Makefile includes this file first.

# The commits of all releases, oldest first, with the seven digits that name their builds.
RELEASES := $(shell awk '/^[0-9]/ { print substr($$2, 1, 7) }' scripts/releases.txt)
