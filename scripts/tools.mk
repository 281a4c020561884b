# What the targets need, and how it is installed. A target lists these first, so that it fails before it compiles.

# Installs Debian packages as root, and otherwise fails with their names.
NEED := $(CURDIR)/scripts/need.sh

# Debian's packages by purpose, as arguments of $(NEED). The prerequisite `debian/c+qt` stands for two of these lines.
DEBIAN_compiler := gcc=cc
DEBIAN_cc := $(DEBIAN_compiler) libc6-dev=/usr/include/stdio.h binutils=objcopy
DEBIAN_c := $(DEBIAN_cc) g++=c++ cmake=cmake
DEBIAN_cpp := $(DEBIAN_c)
DEBIAN_go := pkg-config=pkg-config golang-go=go
DEBIAN_qt := qt6-base-dev pkg-config=pkg-config
DEBIAN_screen = qt6-qpa-plugins xvfb=Xvfb fonts-dejavu-core $(if $(PICTURE),qt6-image-formats-plugins)
DEBIAN_jdk := default-jdk-headless=javac
DEBIAN_java := $(DEBIAN_jdk) junit5=/usr/share/java/junit-platform-console.jar
DEBIAN_mono := mono-devel=/usr/lib/mono/4.7.2-api
DEBIAN_clang-format := clang-format=clang-format
DEBIAN_linters := $(DEBIAN_clang-format) g++=c++ clang-tidy=clang-tidy checkstyle=checkstyle
DEBIAN_windows-x64 := gcc-mingw-w64-x86-64-win32=x86_64-w64-mingw32-gcc
DEBIAN_linux-arm64 := gcc-aarch64-linux-gnu=aarch64-linux-gnu-gcc libc6-dev-arm64-cross=/usr/aarch64-linux-gnu/include/stdio.h
DEBIAN_wine := wine=wine wine64=wine $(DEBIAN_windows-x64)
DEBIAN_qemu := qemu-user=qemu-aarch64 $(DEBIAN_linux-arm64)
DEBIAN_certificates := openssl=openssl libfaketime
DEBIAN_pebble := pebble=pebble $(DEBIAN_certificates)
DEBIAN_rclone := rclone=rclone
DEBIAN_libreoffice := libreoffice-calc-nogui=soffice
DEBIAN_ssh := openssh-client=ssh-keygen
DEBIAN_packaging := $(DEBIAN_cc) $(DEBIAN_ssh) apt=apt-get dpkg=dpkg-deb rpm=rpmbuild
DEBIAN_git := git=git
DEBIAN_bindfs := bindfs=bindfs
DEBIAN_perf := linux-perf=perf binutils=nm
DEBIAN_valgrind := valgrind=valgrind strace=strace
DEBIAN_wrk := wrk=wrk
DEBIAN_classic-server = redis-server=redis-server nginx-light=/usr/sbin/nginx openssl=openssl $(if $(shell command -v initdb),,postgresql)
DEBIAN_nothing :=
# Turns a list of purposes, such as $(LANGUAGES), into one prerequisite. Purposes without a `DEBIAN_` variable are
# skipped.
debian = debian/$(subst $() ,+,$(strip nothing $(foreach purpose,$(1),$(if $(DEBIAN_$(purpose)),$(purpose)))))
# The value of a variable of this file. A misspelt name is an error, so that no tool is left out silently.
tool_line = $(if $(filter undefined,$(origin $(1))),$(error scripts/tools.mk has no line $(1)),$($(1)))

debian/%:
	@$(NEED) $(foreach purpose,$(subst +, ,$*),$(call tool_line,DEBIAN_$(purpose)))

root-user:
	@[ "$$(id -u)" = 0 ] || { echo "make $(MAKECMDGOALS) needs root." >&2; exit 69; }

network-namespace:
	@$(NEED) iproute2=ip util-linux=unshare
	@$(ISOLATED) echo > /dev/null

# The tests prefer the headless shell, which takes less processor time.
chromium:
	@$(NEED) chromium=$${CHROMIUM:-/usr/bin/chromium}
	@[ -n "$${CHROMIUM:-}" ] || $(NEED) --optional chromium-headless-shell

# Without these packages, the storm prints what it skips.
chaos-tools:
	@$(NEED) --optional iptables strace libfaketime iproute2 nftables e2fsprogs util-linux

# Python

VENV := .venv
PYTHON := $(VENV)/bin/python
# Tests import only a small part of the packages. Python compiles that part, and must be allowed to keep the result.
PIP_INSTALL := -m pip install --quiet --disable-pip-version-check --no-compile
unexport PYTHONDONTWRITEBYTECODE
# Creates the virtual environment in the folder of a rule's target, and installs into it.
INSTALL = test -x $(@D)/bin/pip || { python3 -c 'import ensurepip' 2> /dev/null || $(NEED) python3-venv; python3 -m venv $(@D); }; \
	$(@D)/bin/python $(PIP_INSTALL)

KIT := $(VENV)/.installed
$(KIT): sdk/python/pyproject.toml sdk/python/src/usher_client/_version.py tests/kit/pyproject.toml
	@$(NEED) --optional iproute2=ip
	@$(INSTALL) --editable 'sdk/python[test]' --editable tests/kit && touch $@

# The demo's environment, without the tools of the tests.
DEMO_VENV := $(VENV)/demo
$(DEMO_VENV)/.installed: sdk/python/pyproject.toml tests/kit/pyproject.toml
	@$(INSTALL) --editable sdk/python --editable tests/kit && touch $@

# Separate, because its packages install pytest plugins that would affect the SDK's tests.
SCHEMA_VENV := $(VENV)/schema
$(SCHEMA_VENV)/.installed: tests/schema/requirements.txt $(KIT)
	@$(INSTALL) --requirement $< --editable tests/kit && touch $@

# Separate, because the example application has dependencies that the SDK must not need.
CODITECT_VENV := $(VENV)/coditect
$(CODITECT_VENV)/.installed: examples/coditect/pyproject.toml $(KIT)
	@$(INSTALL) --editable sdk/python --editable tests/kit --editable 'examples/coditect[test,official,load]' && touch $@

KUBERNETES_VENV := $(VENV)/kubernetes
$(KUBERNETES_VENV)/.installed: tests/kubernetes/requirements.txt tests/kit/pyproject.toml
	@$(INSTALL) --requirement $< --editable sdk/python --editable tests/kit && touch $@

PACKAGES_VENV := $(VENV)/packages
$(PACKAGES_VENV)/.installed: packaging/requirements.txt tests/kit/pyproject.toml
	@$(INSTALL) --requirement $< --editable tests/kit && touch $@

BUCKETS_VENV := $(VENV)/buckets
$(BUCKETS_VENV)/.installed: tests/backup/requirements.txt tests/kit/pyproject.toml
	@$(INSTALL) --requirement $< --editable tests/kit && touch $@

TINY_MODEL := $(VENV)/tiny-model
$(TINY_MODEL)/.downloaded:
	@scripts/venv.sh $(TINY_MODEL) huggingface_hub==2.10.0
	$(TINY_MODEL)/bin/hf download --quiet --local-dir $(TINY_MODEL)/files HuggingFaceTB/SmolLM2-135M-Instruct \
		config.json model.safetensors special_tokens_map.json tokenizer.json tokenizer_config.json
	@touch $@

# Node.js

# Node.js comes from conda-forge if the installed one is too old. Its folder comes first in PATH, so it is named by the version.
NODE_VERSION := 26
NODE_VENV := $(VENV)/node-$(NODE_VERSION)
WITH_NODE := export PATH="$(CURDIR)/$(NODE_VENV)/bin:$$PATH" &&
node:
	@node web-ui/scripts/node-version.mjs 2> /dev/null || scripts/conda.sh $(NODE_VENV) nodejs=$(NODE_VERSION)

WEB_MODULES := web-ui/node_modules/.installed
NODE_SDK_MODULES := sdk/node/node_modules/.installed
$(WEB_MODULES): web-ui/.npmrc
%/node_modules/.installed: %/package.json %/package-lock.json | node
	$(WITH_NODE) cd $* && npm ci --ignore-scripts --no-audit --no-fund
	@touch $@

browser-tools: $(VENV)/.browser tests/node_modules/.installed
$(VENV)/.browser: $(KIT)
	@$(INSTALL) --editable 'tests/kit[browser]' && touch $@

selling-tools: browser-tools $(VENV)/.selling
$(VENV)/.selling: tests/selling/requirements.txt $(KIT)
	@$(INSTALL) --requirement $< && touch $@

# conda-forge, for what Debian does not have. The prerequisite `conda/helm` installs that line into $(VENV)/helm.

CONDA_linters := actionlint=1.7.12 cargo-deny=0.19.0 shellcheck=0.11.0
CONDA_helm := kubernetes-helm=4.2 kubernetes-client=1.34
CONDA_tofu := opentofu=1.11 terraform-provider-google=7.33 terraform-provider-helm=3.1
CONDA_control-plane := kubernetes-server=1.34 etcd=3
CONDA_minio := minio-server=2025.01
CONDA_dotnet := dotnet-sdk=8.0.408
# Each in its own folder: Ollama crashes if it finds the libraries of llama.cpp.
CONDA_llama := 'llama.cpp ==9222 cpu*'
CONDA_ollama := 'ollama 0.24.* cpu*'
# No build of Node.js 24 or later for Windows was available from conda-forge. The workflow tests 26 on real Windows.
CONDA_windows-runtimes := --platform win-64 nodejs=20 openjdk=17

conda/%:
	@scripts/conda.sh $(VENV)/$* $(call tool_line,CONDA_$*)

# An installed .NET SDK is found by its folder, because dotnet itself runs only without a network.
DOTNET_SDK := $(if $(wildcard $(addsuffix sdk/8.*,$(dir $(realpath $(shell command -v dotnet))))),,conda/dotnet)

# Debian's packages that are only unpacked, because installing them would start a service or replace the mail server.

unpack = ( [ "$$(id -u)" != 0 ] || flock "$$(command -v apt-get)" apt-get update -qq; \
	mkdir -p $(1) && cd $(1); apt-get download -qq $(2); for package in *.deb; do dpkg -x "$$package" . && rm "$$package"; done )

postfix: $(VENV)/postfix/.unpacked
$(VENV)/postfix/.unpacked:
	@$(call unpack,$(@D),postfix sasl2-bin libsasl2-modules libsasl2-modules-db)
	@$(NEED) openssl $$(apt-cache depends postfix | sed -n 's/^ *Depends: \(lib.*\)/\1/p')
	@touch $@

# Debian 13 has promtool in a separate package.
PROMETHEUS := $(if $(shell command -v promtool),,$(VENV)/prometheus/.unpacked)
$(VENV)/prometheus/.unpacked:
	@$(call unpack,$(@D),prometheus $$(apt-cache pkgnames promtool | grep -x promtool))
	@touch $@

# What `make test` needs.
tools: $(KIT) $(WEB_MODULES)

# What the stages of `make test-more` would otherwise install at the same time.
test-tools: chromium chaos-tools debian/pebble selling-tools postfix $(PROMETHEUS) $(NODE_SDK_MODULES) conda/helm conda/tofu
test-tools: $(addsuffix /.installed,$(SCHEMA_VENV) $(CODITECT_VENV) $(KUBERNETES_VENV))
