# A release: its version, its files, and the tests that install them. docs/operate/install.md has the variables.

SIGNING_KEY ?=
# The systems for which the bundle has the SDK's dependencies.
WHEEL_PYTHONS ?= 3.9.2 3.10 3.11 3.12 3.13 3.14
WHEEL_PLATFORMS ?= manylinux2014_$(shell uname -m) win_amd64 macosx_11_0_arm64

PACKAGES_PYTHON := $(PACKAGES_VENV)/bin/python
# A copy of the binary that is packaged.
PACKAGED := $(TARGET)/packaged/usher
PACKAGE_VERSION = $(word 2,$(shell $(PACKAGED) --version))
PACKAGE_ARCHITECTURE = $(shell dpkg --print-architecture)
PACKAGE_IMAGE = dist/usher-$(PACKAGE_VERSION)-image-$(PACKAGE_ARCHITECTURE).tar

# The version that `make version` sets.
VERSION ?=
LINTERS := $(VENV)/linters/bin
SHELL_SCRIPTS = .ci/run $(wildcard packaging/debian/p*) \
	$(shell find . -regex '.*/\(\.git\|\.venv\|node_modules\|target\|dist\)' -prune -o -name '*.sh' -print)

##@ Releases

version: ## Set the version of the server, the SDKs, the chart and the docs: VERSION=x.y.z
	python3 scripts/version.py '$(VERSION)'

version-check: ## Check that all places have the same version
	python3 scripts/version.py --check

deny: conda/linters ## Check the licenses and sources of all Rust dependencies
	for workspace in . sdk; do \
		$(LINTERS)/cargo-deny --locked --manifest-path $$workspace/Cargo.toml --workspace check --config .config/deny.toml licenses sources; done

audit: conda/linters node ## Look up known vulnerabilities in the dependencies from cargo, npm and pip; needs the internet
	@scripts/venv.sh $(VENV)/audit pip-audit==2.10.1
	@PATH="$(abspath $(LINTERS)):$(abspath $(NODE_VENV))/bin:$$PATH:$(abspath $(VENV))/audit/bin" scripts/audit.sh

workflow-check: conda/linters ## Check the workflow for GitHub Actions, and all shell scripts
	$(LINTERS)/actionlint -shellcheck $(LINTERS)/shellcheck .github/workflows/*.yml
	@$(LINTERS)/shellcheck --severity warning --external-sources --source-path SCRIPTDIR $(SHELL_SCRIPTS)

# The date of the commit, so that the same binary gives the same packages.
packages bundle: export SOURCE_DATE_EPOCH ?= $(shell git log -1 --format=%ct 2> /dev/null || date +%s)
packages: debian/packaging conda/helm $(PACKAGES_VENV)/.installed packaged-binary ## Build all packages into dist/: SIGNING_KEY=file BINARY=file
	rm -rf dist && mkdir dist
	packaging/debian/build.sh $(PACKAGED) dist/usher_$(PACKAGE_VERSION)_$(PACKAGE_ARCHITECTURE).deb
	packaging/rpm/build.sh $(PACKAGED) dist/usher-$(PACKAGE_VERSION)-1.$(shell uname -m).rpm
	packaging/tarball.sh $(PACKAGED) dist/usher-$(PACKAGE_VERSION)-linux-$(PACKAGE_ARCHITECTURE).tar.gz
	packaging/image/build.sh $(PACKAGED) $(PACKAGE_IMAGE)
	$(KUBERNETES_ENV) helm package packaging/helm/usher --destination dist
	$(PACKAGES_PYTHON) -m build --quiet --outdir dist sdk/python
	$(PACKAGES_PYTHON) packaging/sbom.py $(PACKAGED) > dist/usher-$(PACKAGE_VERSION).cdx.json
	packaging/sign.sh dist $(SIGNING_KEY)

# Sites keep the public key for later releases, so a temporary one is only good for tests.
ifeq ($(filter bundle,$(MAKECMDGOALS))$(SIGNING_KEY),bundle)
$(error make bundle needs SIGNING_KEY, your private SSH key; create one with: ssh-keygen -t ed25519 -f FILE)
endif

bundle: $(call debian,packaging $(if $(PLATFORMS),jdk $(PLATFORMS))) packages ## Pack the packages, docs and wheels into one signed archive in dist/bundle/: see docs/operate/air-gap.md
	@$(if $(PLATFORMS),$(MAKE) --no-print-directory sdks,echo "PLATFORMS is empty, so the bundle has only the Python SDK.")
	PYTHON=$(PACKAGES_PYTHON) WHEEL_PYTHONS='$(WHEEL_PYTHONS)' WHEEL_PLATFORMS='$(WHEEL_PLATFORMS)' \
		packaging/bundle/build.sh dist usher-$(PACKAGE_VERSION)-bundle-$(PACKAGE_ARCHITECTURE) $(SIGNING_KEY)

# The license texts of the console's libraries are in node_modules.
packaged-binary: $(if $(BINARY),$(WEB_MODULES),web-docs)
	@$(if $(SIGNING_KEY),ls $(SIGNING_KEY) > /dev/null)
	@mkdir -p $(dir $(PACKAGED))
	binary=$$($(if $(BINARY),realpath --canonicalize-existing $(BINARY),packaging/build-binary.sh)) && cp --remove-destination "$$binary" $(PACKAGED)

# With ONLY, the target leaves out the pods and the simulation.
install-test: root-user debian/c+git bundle ## Install the packages in containers as docs/operate/install.md says; needs root: BINARY=file ONLY=name
	$(PACKAGES_PYTHON) -m pytest --verbose tests/install --downloads=$(TARGET)/install-test -k '$(ONLY)'
	$(if $(ONLY),,$(MAKE) --no-print-directory one-server-test)
	$(if $(ONLY),,$(MAKE) --no-print-directory --assume-old=server pods-test USHER=$(PACKAGED) PODS_IMAGE=$(CURDIR)/$(PACKAGE_IMAGE))
	$(if $(ONLY),,$(MAKE) --no-print-directory bootstraps SEEDS=200)

one-server-test: root-user network-namespace chromium debian/pebble+bindfs selling-tools ## Follow the pages on one server with the Debian package in dist/; needs root: ONLY=name
	cd tests/install && $(CURDIR)/$(PYTHON) hosts.py $(TARGET)/install-test
	$(PYTEST) tests/install/one_server.py --downloads=$(TARGET)/install-test $(CHOSEN)

cargo-install-test: debian/cc+git $(PACKAGES_VENV)/.installed ## Test `cargo install --git` of the last commit: QUICK=1 optimises less
	$(if $(QUICK),CARGO_PROFILE_RELEASE_OPT_LEVEL=0) $(PACKAGES_PYTHON) -m pytest --verbose tests/install/cargo_install.py
