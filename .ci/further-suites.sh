#!/usr/bin/env bash
# The last step of CI: further-suites.sh FOLDER. It runs the stages of `make test-more` that the changes since the last
# green run in that checkout need. Only if they pass does this run become the last green one.
set -euo pipefail
cd "${1:?usage: further-suites.sh FOLDER}"
green=$PWD.green
commit=$(git rev-parse HEAD)

since=$(cat "$green" 2> /dev/null) || echo "All stages run, because this machine has no green run with these compilers."
make test-more CHANGED_SINCE="$since"
echo "$commit" > "$green"
