# The list of releases, the version, and the checks of dependencies and workflows. The Makefile includes this file first.

# The commits of all releases, oldest first, with the seven digits that name their builds.
RELEASES := $(shell awk '/^[0-9]/ { print substr($$2, 1, 7) }' scripts/releases.txt)
# The version that `make version` sets.
VERSION ?=

LINTERS := .venv/linters/bin
SHELL_SCRIPTS = .ci/run $(wildcard packaging/debian/p*) \
	$(shell find . -regex '.*/\(\.git\|\.venv\|node_modules\|target\|dist\)' -prune -o -name '*.sh' -print)
OLDEST_RUST = $(shell sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)

include scripts/privileges.mk

##@ Releases

version: ## Set the version of the server, the SDKs, the chart and the docs: VERSION=x.y.z
	python3 scripts/version.py '$(VERSION)'

version-check: ## Check that all places have the same version
	python3 scripts/version.py --check

linters:
	@scripts/conda.sh $(dir $(LINTERS)) actionlint=1.7.12 cargo-deny=0.19.0 shellcheck=0.11.0

deny: linters ## Check the licenses and sources of all Rust dependencies
	for workspace in . sdk; do \
		$(LINTERS)/cargo-deny --locked --manifest-path $$workspace/Cargo.toml --workspace check --config deny.toml licenses sources; done

audit: linters node ## Look up known vulnerabilities in the dependencies from cargo, npm and pip; needs the internet
	@scripts/venv.sh $(VENV)/audit pip-audit==2.10.1
	@PATH="$(abspath $(LINTERS)):$(abspath $(NODE_VENV))/bin:$$PATH:$(abspath $(VENV))/audit/bin" scripts/audit.sh

workflow-check: linters ## Check the workflow for GitHub Actions, and all shell scripts
	$(LINTERS)/actionlint -shellcheck $(LINTERS)/shellcheck .github/workflows/*.yml
	@$(LINTERS)/shellcheck --severity warning --external-sources --source-path SCRIPTDIR $(SHELL_SCRIPTS)

oldest-rust: c-library-tools ## Check that the server and the clients compile with the `rust-version` of Cargo.toml
	@scripts/conda.sh $(VENV)/oldest-rust --no-deps rust=$(OLDEST_RUST) rust-std-$$(uname -m)-unknown-linux-gnu=$(OLDEST_RUST)
	for workspace in . sdk; do PATH="$(abspath $(VENV))/oldest-rust/bin:$$PATH" RUSTFLAGS= USHER_UI=none \
		cargo check --locked --quiet --manifest-path $$workspace/Cargo.toml --target-dir $(TARGET)/oldest-rust \
		$$([ $$workspace = . ] && echo --package usher || echo --workspace); done

scripts-test: tools
	$(VENV)/bin/mypy --strict scripts/version.py scripts/tests
	$(PYTHON) -m pytest --quiet scripts/tests
