# The files of a release, and the tests that install them. Included by the Makefile; docs/operate/install.md has the variables.

SIGNING_KEY ?=
# The systems for which the bundle has the SDK's dependencies.
WHEEL_PYTHONS ?= 3.9.2 3.10 3.11 3.12 3.13 3.14
WHEEL_PLATFORMS ?= manylinux2014_$(shell uname -m) win_amd64 macosx_11_0_arm64

PACKAGES_VENV := $(VENV)/packages
PACKAGES_PYTHON := $(PACKAGES_VENV)/bin/python
# A copy of the binary that is packaged.
PACKAGED := $(TARGET)/packaged/usher
PACKAGE_VERSION = $(word 2,$(shell $(PACKAGED) --version))
PACKAGE_ARCHITECTURE = $(shell dpkg --print-architecture)
PACKAGE_IMAGE = dist/usher-$(PACKAGE_VERSION)-image-$(PACKAGE_ARCHITECTURE).tar

# Debian's packages, as arguments of $(NEED).
PACKAGING_PACKAGES = $(C_LIBRARY_PACKAGES) apt=apt-get dpkg=dpkg-deb rpm=rpmbuild openssh-client=ssh-keygen

##@ Packages

packages-tools:
	@$(NEED) $(PACKAGING_PACKAGES)
	@$(if $(SIGNING_KEY)$(BINARY),ls $(SIGNING_KEY) $(BINARY) > /dev/null)

bundle-tools:
	@$(NEED) $(PACKAGING_PACKAGES) $(if $(PLATFORMS),$(SDKS_PACKAGES))

# The date of the commit, so that the same binary gives the same packages.
packages bundle: export SOURCE_DATE_EPOCH ?= $(shell git log -1 --format=%ct 2> /dev/null || date +%s)
packages: packages-tools $(PACKAGES_VENV)/.installed packaged-binary ## Build all packages into dist/: SIGNING_KEY=file BINARY=file
	rm -rf dist && mkdir dist
	packaging/debian/build.sh $(PACKAGED) dist/usher_$(PACKAGE_VERSION)_$(PACKAGE_ARCHITECTURE).deb
	packaging/rpm/build.sh $(PACKAGED) dist/usher-$(PACKAGE_VERSION)-1.$(shell uname -m).rpm
	packaging/tarball.sh $(PACKAGED) dist/usher-$(PACKAGE_VERSION)-linux-$(PACKAGE_ARCHITECTURE).tar.gz
	packaging/image/build.sh $(PACKAGED) $(PACKAGE_IMAGE)
	$(MAKE) --no-print-directory chart-package
	$(PACKAGES_PYTHON) -m build --quiet --outdir dist sdk/python
	$(PACKAGES_PYTHON) packaging/sbom.py $(PACKAGED) > dist/usher-$(PACKAGE_VERSION).cdx.json
	packaging/sign.sh dist $(SIGNING_KEY)

# Sites keep the public key for later releases, so a temporary one is only good for tests.
ifeq ($(filter bundle,$(MAKECMDGOALS))$(SIGNING_KEY),bundle)
$(error make bundle needs SIGNING_KEY, your private SSH key; create one with: ssh-keygen -t ed25519 -f FILE)
endif

bundle: bundle-tools packages ## Pack the packages, docs and wheels into one signed archive in dist/bundle/: see docs/operate/air-gap.md
	@$(if $(PLATFORMS),$(MAKE) --no-print-directory sdks,echo "PLATFORMS is empty, so the bundle has only the Python SDK.")
	PYTHON=$(PACKAGES_PYTHON) WHEEL_PYTHONS='$(WHEEL_PYTHONS)' WHEEL_PLATFORMS='$(WHEEL_PLATFORMS)' \
		packaging/bundle/build.sh dist usher-$(PACKAGE_VERSION)-bundle-$(PACKAGE_ARCHITECTURE) $(SIGNING_KEY)

installer-test: $(KIT)
	@$(NEED) openssh-client=ssh-keygen
	$(PYTHON) -m pytest --quiet --noconftest tests/install/test_installer.py tests/install/test_wheels.py

# The license texts of the console's libraries are in node_modules.
packaged-binary: $(if $(BINARY),web-ui/node_modules/.installed,web-docs)
	@mkdir -p $(dir $(PACKAGED))
	binary=$$($(if $(BINARY),realpath --canonicalize-existing $(BINARY),packaging/build-binary.sh)) && cp --remove-destination "$$binary" $(PACKAGED)

# With ONLY, it leaves out the pods and the simulation.
install-test: root-user bundle ## Install the packages in containers as docs/operate/install.md says; needs root: BINARY=file ONLY=name
	@$(NEED) $(C_TEST_PACKAGES) git=git
	$(PACKAGES_PYTHON) -m pytest --verbose tests/install --downloads=$(TARGET)/install-test -k '$(ONLY)'
	$(if $(ONLY),,$(MAKE) --no-print-directory one-server-test)
	$(if $(ONLY),,$(MAKE) --no-print-directory --assume-old=build pods-test USHER=$(PACKAGED) PODS_IMAGE=$(CURDIR)/$(PACKAGE_IMAGE))
	$(if $(ONLY),,$(MAKE) --no-print-directory bootstraps SEEDS=200)

one-server-test: root-user network-namespace chromium pebble selling-tools ## Follow the pages on one server with the Debian package in dist/; needs root: ONLY=name
	@$(NEED) bindfs=bindfs
	cd tests/install && $(CURDIR)/$(PYTHON) hosts.py $(TARGET)/install-test
	$(PYTEST) tests/install/one_server.py --downloads=$(TARGET)/install-test $(CHOSEN)

cargo-install-test: c-library-tools $(PACKAGES_VENV)/.installed ## Test `cargo install --git` of the last commit: QUICK=1 does not optimize
	@$(NEED) git=git
	$(if $(QUICK),CARGO_PROFILE_RELEASE_OPT_LEVEL=0 CARGO_PROFILE_RELEASE_LTO=off) $(PACKAGES_PYTHON) -m pytest --verbose tests/install/cargo_install.py

$(PACKAGES_VENV)/.installed: packaging/requirements.txt tests/kit/pyproject.toml
	@$(call create_venv,$(PACKAGES_VENV))
	$(PACKAGES_PYTHON) -m pip install --quiet --requirement $< --editable tests/kit
	@touch $@
