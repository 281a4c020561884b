# The SDKs except Python's: their builds, lints and tests on this machine. README.md in each folder describes them.

# The Rust client, `usher-run` and the C library are a separate workspace.
SDK := --locked --manifest-path sdk/Cargo.toml --target-dir $(TARGET)/sdk --workspace --features usher-client/testing,usher-c/testing
SDK_VERSION := $(shell sed -n 's/^version = "\(.*\)"/\1/p' sdk/Cargo.toml)
# How many random event sequences `make sdk-traces` compares.
SEQUENCES ?= 3000
# How many simulated permit histories ("lives") of each kind `make sdk-lives` runs.
LIVES ?= 100
# Run tests in parallel, because most of them only wait for programs.
IN_PARALLEL := --numprocesses 3 --dist worksteal

# The C library with the manual clock, as it is installed, and the programs that use it.
C_BUILT := $(TARGET)/sdk/c
C_PREFIX := $(C_BUILT)/prefix
C_PROGRAMS := $(C_BUILT)/programs
C_SOURCES := $(wildcard $(foreach folder,bench examples tests,sdk/c/$(folder)/*.c sdk/c/$(folder)/*.cpp))
QT_SOURCES := sdk/c/examples/qt/studio.cpp tests/desktop/qt_user.cpp
C_HEADERS := $(wildcard sdk/c/*/*.h sdk/c/*/*.hpp)
C_RELEASE := RUSTFLAGS= cargo build --locked --manifest-path sdk/Cargo.toml --target-dir $(TARGET)/sdk --package usher-c --release --quiet

# The bindings: packages with the library of this machine and its manual clock, and the test programs that are built against them.
LANGUAGES ?= dotnet java node
BINDINGS := $(TARGET)/sdk/bindings
PACKED := $(BINDINGS)/packages
STRIP := strip
BUILT_LIBRARY := $(TARGET)/sdk/debug/libusher.so
THIS_LIBRARY := $(BINDINGS)/libraries/linux-$(if $(filter aarch64,$(shell uname -m)),arm64,x64)/libusher.so
DOTNET := $(CURDIR)/sdk/dotnet/dotnet.sh
JAVA_SOURCES := $(shell find sdk/java -name '*.java')
JAVA_PATH := $(PACKED)/usher-client-$(SDK_VERSION).jar:$(BINDINGS)/java
JUNIT := $(subst $() ,:,$(patsubst %,/usr/share/java/%.jar,junit-jupiter-api junit-jupiter-engine junit-platform-console apiguardian-api))
# These flags shorten the JVM's start, because tests start many short programs.
JAVA := java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData

# The SDKs of `make conformance`.
SDKS ?= python rust c cpp $(LANGUAGES)
# The SDKs that wrap the Rust client. They run only the cases that are marked for them, unless ALL is set.
WRAPPERS := c cpp dotnet java node
ALL ?=
# Leaves out the cases that need root.
WITHOUT_ROOT ?=
# The name of an SDK whose cases have already run without root. For it, only the cases that need root or another SDK
# run.
TESTED ?=
# Cases wait for programs and servers, so more of them run at once than there are cores.
WORKERS ?= 3
# The command line of each SDK's driver.
DRIVER_python ?= $(abspath $(PYTHON)) $(CURDIR)/sdk/spec/python_driver.py
DRIVER_rust ?= $(TARGET)/sdk/debug/examples/driver
DRIVER_c ?= $(C_PROGRAMS)/driver-c
DRIVER_cpp ?= $(C_PROGRAMS)/driver-cpp
DRIVER_dotnet ?= $(DOTNET) $(BINDINGS)/dotnet/Usher.Tests.dll driver
DRIVER_java ?= $(JAVA) -Dusher.library=$(THIS_LIBRARY) -cp $(JAVA_PATH) usher.client.Driver
DRIVER_node ?= $(firstword $(wildcard $(CURDIR)/$(NODE_VENV)/bin/node) node) $(BINDINGS)/node/test/driver.js

# The tools that each SDK needs in addition to Debian's packages (TOOLS_), and its build target (BUILD_).
TOOLS_dotnet := network-namespace $(DOTNET_SDK)
TOOLS_node := $(NODE_SDK_MODULES)
BUILD_rust := sdk-build
BUILD_c := $(C_BUILT)/.built
BUILD_cpp := $(BUILD_c)
BUILD_dotnet := $(BINDINGS)/dotnet/.built
BUILD_java := $(BINDINGS)/java/.built
BUILD_node := $(BINDINGS)/node/.built
# The prerequisites of a target that runs some SDKs: $(call built,c java).
built = $(call debian,cc $(1)) $(foreach sdk,$(1),$(TOOLS_$(sdk))) $(foreach sdk,$(1),$(BUILD_$(sdk)))

##@ SDKs

sdk-build: debian/cc
	cargo build $(SDK) --lib --bins --examples --tests --quiet

$(TARGET)/sdk/debug/libusher.so: sdk-build ;

# Builds everything up front, for CI stages that would otherwise build the same files at the same time.
bindings-build: $(call built,c $(LANGUAGES))

# The build folder is recreated each time, because CMake refuses a folder that another clone has used.
$(BUILD_c): $(TARGET)/sdk/debug/libusher.so $(C_SOURCES) $(C_HEADERS) $(wildcard sdk/c/*/CMakeLists.txt sdk/c/packaging/*)
	rm -rf $(@D)
	sdk/c/packaging/install.sh $(TARGET)/sdk/debug $(C_PREFIX)
	cmake -S sdk/c/tests -B $(C_PROGRAMS) -DCMAKE_PREFIX_PATH=$(C_PREFIX) > /dev/null
	MAKEFLAGS= cmake --build $(C_PROGRAMS) > /dev/null
	@touch $@

$(THIS_LIBRARY): $(BUILT_LIBRARY)
	@mkdir -p $(@D) && $(STRIP) -o $@ $<

# A binding is packed again when the library or one of its files is newer. Its tests are then built against the package.
$(BUILD_dotnet): $(THIS_LIBRARY) $(call files_in,sdk/dotnet) sdk/bindings/pack.sh LICENSE
	sdk/bindings/pack.sh dotnet $(BINDINGS)/libraries $(PACKED)
	sdk/dotnet/build-tests.sh $(PACKED) $(@D)
	@touch $@

$(BUILD_java): $(THIS_LIBRARY) $(call files_in,sdk/java) sdk/bindings/pack.sh LICENSE
	sdk/bindings/pack.sh java $(BINDINGS)/libraries $(PACKED)
	sdk/java/build-tests.sh $(PACKED)/usher-client-$(SDK_VERSION).jar $(JUNIT) $(@D)
	@touch $@

$(BUILD_node): $(THIS_LIBRARY) $(call files_in,sdk/node) sdk/bindings/pack.sh LICENSE
	$(WITH_NODE) sdk/bindings/pack.sh node $(BINDINGS)/libraries $(PACKED)
	sdk/node/build-tests.sh $(PACKED)/usher-client-$(SDK_VERSION).tgz $(@D)
	@touch $@

c-library: debian/cc ## Build the C library for this Linux machine into dist/usher-c
	$(C_RELEASE) --no-default-features
	sdk/c/packaging/install.sh $(TARGET)/sdk/release dist/usher-c

# The compilers check the rest: types, doc comments, and the format and the analyzers of C#.
sdk-lint: debian/linters+qt $(NODE_SDK_MODULES)
	clang-format --style=file:sdk/c/.clang-format --dry-run --Werror $(C_SOURCES) $(C_HEADERS) $(QT_SOURCES)
	clang-tidy --quiet $(filter %.c,$(C_SOURCES)) -- -Isdk/c/include
	clang-tidy --quiet $(filter %.cpp,$(C_SOURCES)) -- -Isdk/c/include -std=c++17
	@# The analyzer takes the memory that is handed to Qt for a leak.
	clang-tidy --quiet --config-file=sdk/c/.clang-tidy '--checks=-clang-analyzer-*' $(QT_SOURCES) -- -Isdk/c/include -std=c++17 -fPIC \
		$$(pkg-config --cflags Qt6Widgets | sed 's/-I/-isystem /g')
	$(WITH_NODE) cd sdk/node && npm run --silent check
	@clang-format --dry-run --Werror $(JAVA_SOURCES)
	@checkstyle -c sdk/java/checkstyle.xml $(filter-out %/module-info.java,$(JAVA_SOURCES))

sdk-fix: debian/clang-format $(foreach sdk,node $(LANGUAGES),$(TOOLS_$(sdk)))
	$(WITH_NODE) cd sdk/node && npm run --silent fix
	clang-format -i $(JAVA_SOURCES)
	$(if $(filter dotnet,$(LANGUAGES)),$(DOTNET) format whitespace sdk/dotnet --folder)

sdk-rust: network-namespace $(KIT) sdk-build ## Test the Rust client, the examples of its documentation, and usher-run with a permit
	$(ISOLATED) cargo test $(SDK) --quiet
	USHER_RUN=$(TARGET)/sdk/debug/usher-run $(PYTEST) sdk/run/tests

sdk-lives: $(KIT) sdk-build ## Run the models of an honest buyer and of a cheat, in Python and Rust: LIVES=n SEED=n
	$(PYTHON) sdk/spec/lives.py $(LIVES) --first-seed $(or $(SEED),0) | LIVES=/dev/stdin cargo test $(SDK) --lib --quiet lives -- --ignored

sdk-traces: $(KIT) sdk-build sdk-lives ## Compare the state machines of Python and Rust: SEQUENCES=n SEED=n
	$(PYTHON) sdk/spec/traces.py 40 | cmp - sdk/spec/traces.jsonl
	$(PYTHON) sdk/spec/traces.py $(SEQUENCES) --first-seed $(or $(SEED),40) | TRACES=/dev/stdin cargo test $(SDK) --lib --quiet traces

sdk-c: debian/c+go $(KIT) $(call built,c) ## Test the C library: careless callers under AddressSanitizer, unloading, linking, Go
	PREFIX=$(C_PREFIX) PROGRAMS=$(C_PROGRAMS) $(PYTEST) $(IN_PARALLEL) sdk/c/tests $(CHOSEN)

sdk-bindings: network-namespace $(KIT) $(call built,$(LANGUAGES)) server ## Test the SDKs for .NET, Java and Node.js, and their packages: LANGUAGES="java node" ONLY=pattern
	$(WITH_NODE) LANGUAGES='$(LANGUAGES)' BINDINGS=$(BINDINGS) PACKAGES=$(PACKED) SDK_VERSION=$(SDK_VERSION) JUNIT=$(JUNIT) \
		$(PYTEST) $(IN_PARALLEL) sdk/bindings $(CHOSEN)

desktop: network-namespace debian/qt+screen $(KIT) $(call built,c $(LANGUAGES)) server ## Use the desktop samples as a buyer does: ONLY=pattern, PICTURE=docs/pictures/desktop.webp
	$(WITH_NODE) SDK_BUILT=$(TARGET)/sdk SDK_VERSION=$(SDK_VERSION) LANGUAGES='$(LANGUAGES)' PICTURE=$(abspath $(PICTURE)) \
		$(PYTEST) $(IN_PARALLEL) tests/desktop $(CHOSEN)

conformance: $(KIT) $(call built,$(SDKS)) server ## Run the cases that the SDKs share: SDKS="python rust" ONLY=pattern ALL=1
	SDKS='$(SDKS)' TESTED='$(TESTED)' WRAPPERS='$(if $(ALL),,$(WRAPPERS))' $(foreach sdk,$(SDKS),DRIVER_$(sdk)='$(DRIVER_$(sdk))') \
		$(PYTEST) --numprocesses $(WORKERS) --dist worksteal sdk/spec/conformance $(CHOSEN) $(if $(WITHOUT_ROOT),-m 'not root')

sdk-interface: $(KIT) ## Check that each SDK has the options and error codes of sdk/spec/interface.toml
	$(PYTHON) -m pytest --quiet sdk/spec/interface

sdk-reference: $(KIT) ## Write the SDKs' tables of options and error codes from sdk/spec/interface.toml
	cd sdk/spec && $(abspath $(PYTHON)) -m interface.tables

##@ Benchmarks

COST_dotnet = $(DOTNET) $(BINDINGS)/dotnet/Usher.Tests.dll cost
COST_java = java -cp $(JAVA_PATH) usher.client.Host cost
COST_node = node $(BINDINGS)/node/test/cost.js

bench-sdk: network-namespace $(call debian,cc $(LANGUAGES)) $(KIT) c-library server ## Measure size, memory, threads and time to a seat of the C library, its bindings and Python
	cc -O2 -Idist/usher-c/include sdk/c/bench/seat.c dist/usher-c/lib/libusher.a -lpthread -ldl -lm -o $(TARGET)/sdk/seat
	$(C_RELEASE)
	$(MAKE) --no-print-directory compare-sdks BINDINGS=$(TARGET)/sdk/bench BUILT_LIBRARY=$(TARGET)/sdk/release/libusher.so

compare-sdks: $(call built,$(LANGUAGES))
	$(WITH_NODE) $(ISOLATED) $(PYTHON) sdk/c/bench/compare.py $(USHER) $(TARGET)/sdk/seat dist/usher-c/lib/libusher.so \
		$(foreach language,$(LANGUAGES),'$(language)=$(COST_$(language))')
