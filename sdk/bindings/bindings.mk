# The SDKs for .NET, Java and Node.js. The Makefile includes this file.

# Packages with the library of this machine and its manual clock, and the test programs that are built against them.
BINDINGS := $(TARGET)/sdk/bindings
PACKED := $(BINDINGS)/packages
SDK_VERSION := $(shell sed -n 's/^version = "\(.*\)"/\1/p' sdk/Cargo.toml)
THIS_PLATFORM := linux-$(if $(filter aarch64,$(shell uname -m)),arm64,x64)
STRIP := strip
BUILT_LIBRARY := $(TARGET)/sdk/debug/libusher.so
THIS_LIBRARY := $(BINDINGS)/libraries/$(THIS_PLATFORM)/libusher.so

DOTNET := $(CURDIR)/sdk/dotnet/dotnet.sh
# Debian has no .NET. Its SDK is found by its folder, because dotnet itself runs only without a network.
SYSTEM_DOTNET = $(wildcard $(addsuffix sdk/8.*,$(dir $(realpath $(shell command -v dotnet)))))
LANGUAGES ?= dotnet java node
# Debian's packages, as arguments of $(NEED).
JDK_PACKAGE := default-jdk-headless=javac
PACKAGES_java := $(JDK_PACKAGE) junit5=/usr/share/java/junit-platform-console.jar
BINDINGS_PACKAGES = $(C_LIBRARY_PACKAGES) iproute2=ip $(foreach language,$(LANGUAGES),$(PACKAGES_$(language)))
WITH_NODE := export PATH="$(CURDIR)/$(NODE_VENV)/bin:$$PATH" &&
JAVA_SOURCES := $(shell find sdk/java -name '*.java')
JAVA_PATH := $(PACKED)/usher-client-$(SDK_VERSION).jar:$(BINDINGS)/java
JUNIT := $(subst $() ,:,$(patsubst %,/usr/share/java/%.jar,junit-jupiter-api junit-jupiter-engine junit-platform-console apiguardian-api))
# Tests start many short programs.
JAVA := java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData

DRIVER_dotnet ?= $(DOTNET) $(BINDINGS)/dotnet/Usher.Tests.dll driver
DRIVER_java ?= $(JAVA) -Dusher.library=$(THIS_LIBRARY) -cp $(JAVA_PATH) usher.client.Driver
DRIVER_node ?= $(firstword $(wildcard $(CURDIR)/$(NODE_VENV)/bin/node) node) $(BINDINGS)/node/test/driver.js

# For `make bench-sdk`.
COST_dotnet = $(DOTNET) $(BINDINGS)/dotnet/Usher.Tests.dll cost
COST_java = java -cp $(JAVA_PATH) usher.client.Host cost
COST_node = node $(BINDINGS)/node/test/cost.js

##@ SDKs

bindings-tools: bindings-debian-tools network-namespace $(LANGUAGES:%=%-tools)
bindings-debian-tools:
	@$(NEED) $(BINDINGS_PACKAGES)

dotnet-tools: network-namespace dotnet-sdk
dotnet-sdk:
	@$(if $(SYSTEM_DOTNET),,scripts/conda.sh $(VENV)/dotnet dotnet-sdk=8.0.408)

java-tools:
	@$(NEED) $(PACKAGES_java)

node-tools: sdk/node/node_modules/.installed
sdk/node/node_modules/.installed: sdk/node/package-lock.json | node
	$(WITH_NODE) cd sdk/node && npm ci --ignore-scripts --no-audit --no-fund
	@touch $@

# The compilers check the rest: the types, the comments, and the format and the analyzers of C#.
bindings-check: node-tools
	@$(NEED) clang-format=clang-format checkstyle=checkstyle
	$(WITH_NODE) cd sdk/node && npm run --silent check
	@clang-format --dry-run --Werror $(JAVA_SOURCES)
	@checkstyle -c sdk/java/checkstyle.xml $(filter-out %/module-info.java,$(JAVA_SOURCES))

bindings-fix: node-tools $(if $(filter dotnet,$(LANGUAGES)),dotnet-tools)
	@$(NEED) clang-format=clang-format
	$(WITH_NODE) cd sdk/node && npm run --silent fix
	clang-format -i $(JAVA_SOURCES)
	$(if $(filter dotnet,$(LANGUAGES)),$(DOTNET) format whitespace sdk/dotnet --folder)

# Builds of several languages can arrive here together. Only the first one writes the file.
$(THIS_LIBRARY): $(BUILT_LIBRARY)
	@mkdir -p $(@D) && exec 9< $(@D) && flock 9 && if [ $< -nt $@ ]; then $(STRIP) -o $(@D).new $< && mv $(@D).new $@; fi

dotnet-build: dotnet-tools $(THIS_LIBRARY)
	+@$(call make_once,$(BINDINGS)/dotnet)

java-build: java-tools $(THIS_LIBRARY)
	+@$(call make_once,$(BINDINGS)/java)

node-build: node-tools $(THIS_LIBRARY)
	+@$(call make_once,$(BINDINGS)/node)

# A binding is packed again when the library or one of its files is newer. Its tests are then built against the package.
$(BINDINGS)/dotnet/.built: $(THIS_LIBRARY) $(call files_in,sdk/dotnet) sdk/bindings/pack.sh LICENSE
	sdk/bindings/pack.sh dotnet $(BINDINGS)/libraries $(PACKED)
	sdk/dotnet/build-tests.sh $(PACKED) $(@D)
	@touch $@

$(BINDINGS)/java/.built: $(THIS_LIBRARY) $(call files_in,sdk/java) sdk/bindings/pack.sh LICENSE
	sdk/bindings/pack.sh java $(BINDINGS)/libraries $(PACKED)
	sdk/java/build-tests.sh $(PACKED)/usher-client-$(SDK_VERSION).jar $(JUNIT) $(@D)
	@touch $@

$(BINDINGS)/node/.built: $(THIS_LIBRARY) $(call files_in,sdk/node) sdk/bindings/pack.sh LICENSE
	$(WITH_NODE) sdk/bindings/pack.sh node $(BINDINGS)/libraries $(PACKED)
	sdk/node/build-tests.sh $(PACKED)/usher-client-$(SDK_VERSION).tgz $(@D)
	@touch $@

sdk-bindings: bindings-tools $(KIT) build $(LANGUAGES:%=%-build) ## Test the SDKs for .NET, Java and Node.js, and their packages: LANGUAGES="java node" ONLY=pattern
	$(WITH_NODE) LANGUAGES='$(LANGUAGES)' BINDINGS=$(BINDINGS) PACKAGES=$(PACKED) SDK_VERSION=$(SDK_VERSION) JUNIT=$(JUNIT) \
		$(PYTEST) $(IN_PARALLEL) sdk/bindings $(CHOSEN)

compare-sdks: $(LANGUAGES:%=%-build)
	$(WITH_NODE) $(ISOLATED) $(PYTHON) sdk/c/bench/compare.py $(USHER) $(TARGET)/sdk/seat dist/usher-c/lib/libusher.so \
		$(foreach language,$(LANGUAGES),'$(language)=$(COST_$(language))')

mono-tools:
	@$(NEED) mono-devel=/usr/lib/mono/4.7.2-api iproute2=ip

conformance-mono: mono-tools dotnet-build build ## Run the tests and the conformance cases of the .NET SDK on Mono: ONLY=pattern
	sdk/dotnet/build-tests.sh $(PACKED) $(BINDINGS)/mono -property:MonoApi=/usr/lib/mono/4.7.2-api
	$(ISOLATED) mono $(BINDINGS)/mono/Usher.Tests.exe
	$(MAKE) --no-print-directory --assume-old=build conformance SDKS=mono DRIVER_mono="mono $(BINDINGS)/mono/Usher.Tests.exe driver"

# The packages as they are shipped, on Windows' builds of Java and Node.js. Under Wine 8, .NET 8 crashes on exceptions in
# async methods, even in a program without usher.
WINE_RUNTIMES := $(CURDIR)/$(VENV)/wine/runtimes
WINE_BUILT := $(BINDINGS)/wine
bindings-wine-tools:
	@$(NEED) $(WINE_PACKAGES) $(PACKAGES_java)
	@scripts/conda.sh $(WINE_RUNTIMES) --platform win-64 nodejs=20 openjdk=17

# Node.js cannot write to the pipes that Wine inherits, so it gets a file.
bindings-wine: bindings-wine-tools network-namespace web-ui/node_modules/.installed ## Run the tests of the SDKs for Java and Node.js with the Windows library, under Wine
	sdk/c/packaging/cross-package.sh windows-x64 $(CROSS) dist
	$(MAKE) --no-print-directory java-build node-build BINDINGS=$(WINE_BUILT) \
		THIS_LIBRARY=$(WINE_BUILT)/libraries/windows-x64/usher.dll BUILT_LIBRARY=$(CROSS)/libraries/windows-x64/usher.dll STRIP=x86_64-w64-mingw32-strip
	cd $(WINE_BUILT)/node && trap 'cat output' EXIT && WINEPATH='Z:$(WINE_RUNTIMES)' \
		timeout 600 $(CURDIR)/sdk/wine/run.sh cmd /c 'node.exe test/seat.test.mjs > output 2>&1'
	timeout 600 sdk/wine/run.sh $(WINE_RUNTIMES)/Library/lib/jvm/bin/java.exe \
		-cp '$(subst :,;,$(WINE_BUILT)/packages/usher-client-$(SDK_VERSION).jar:$(WINE_BUILT)/java:$(JUNIT))' \
		org.junit.platform.console.ConsoleLauncher --fail-if-no-tests --select-class usher.client.SeatTest
