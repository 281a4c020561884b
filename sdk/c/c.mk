# The C library and its tests. The Makefile includes this file.

# The library with the manual clock, as it is installed, and the programs that use it.
C_BUILT := $(TARGET)/sdk/c
C_PREFIX := $(C_BUILT)/prefix
C_PROGRAMS := $(C_BUILT)/programs
C_SOURCES := $(wildcard $(foreach folder,bench examples tests,sdk/c/$(folder)/*.c sdk/c/$(folder)/*.cpp))
QT_SOURCES := sdk/c/examples/qt/studio.cpp tests/desktop/qt_user.cpp
C_HEADERS := $(wildcard sdk/c/*/*.h sdk/c/*/*.hpp)

# Debian's packages, as arguments of $(NEED).
C_LIBRARY_PACKAGES := gcc=cc libc6-dev=/usr/include/stdio.h binutils=objcopy
C_TEST_PACKAGES := $(C_LIBRARY_PACKAGES) g++=c++ cmake=cmake
QT_PACKAGES := qt6-base-dev pkg-config=pkg-config
C_RELEASE := RUSTFLAGS= cargo build --locked --manifest-path sdk/Cargo.toml --target-dir $(TARGET)/sdk --package usher-c --release --quiet
# Most of these tests wait for programs.
IN_PARALLEL := --numprocesses 3 --dist worksteal
# Makes a file while no other `make` does, because stages that need it run at the same time. It assumes `sdk-build`.
make_once = mkdir -p $(dir $(1)) && flock --close $(1).lock $(MAKE) --no-print-directory --silent --assume-old=sdk-build $(1)/.built

##@ SDKs

c-library-tools:
	@$(NEED) $(C_LIBRARY_PACKAGES)

c-tools:
	@$(NEED) $(C_TEST_PACKAGES)

sdk-c-tools:
	@$(NEED) $(C_TEST_PACKAGES) pkg-config=pkg-config golang-go=go

c-library: c-library-tools ## Build the C library for this Linux machine into dist/usher-c
	$(C_RELEASE) --no-default-features
	sdk/c/packaging/install.sh $(TARGET)/sdk/release dist/usher-c

c-build: c-tools sdk-build
	+@$(call make_once,$(C_BUILT))

# The folder is new each time, because CMake refuses one that another clone has used.
$(C_BUILT)/.built: $(TARGET)/sdk/debug/libusher.so $(C_SOURCES) $(C_HEADERS) $(wildcard sdk/c/*/CMakeLists.txt sdk/c/packaging/*)
	rm -rf $(@D)
	sdk/c/packaging/install.sh $(TARGET)/sdk/debug $(C_PREFIX)
	cmake -S sdk/c/tests -B $(C_PROGRAMS) -DCMAKE_PREFIX_PATH=$(C_PREFIX) > /dev/null
	MAKEFLAGS= cmake --build $(C_PROGRAMS) > /dev/null
	touch $@

c-check:
	@$(NEED) g++=c++ clang-format=clang-format clang-tidy=clang-tidy $(QT_PACKAGES)
	clang-format --style=file:sdk/c/.clang-format --dry-run --Werror $(C_SOURCES) $(C_HEADERS) $(QT_SOURCES)
	clang-tidy --quiet $(filter %.c,$(C_SOURCES)) -- -Isdk/c/include
	clang-tidy --quiet $(filter %.cpp,$(C_SOURCES)) -- -Isdk/c/include -std=c++17
	@# The analyzer takes the memory that is handed to Qt for a leak.
	clang-tidy --quiet --config-file=sdk/c/.clang-tidy '--checks=-clang-analyzer-*' $(QT_SOURCES) -- -Isdk/c/include -std=c++17 -fPIC \
		$$(pkg-config --cflags Qt6Widgets | sed 's/-I/-isystem /g')

sdk-c: sdk-c-tools $(KIT) c-build ## Test the C library: careless callers under AddressSanitizer, unloading, linking, Go
	PREFIX=$(C_PREFIX) PROGRAMS=$(C_PROGRAMS) $(PYTEST) $(IN_PARALLEL) sdk/c/tests $(CHOSEN)

##@ Benchmarks

bench-sdk: bindings-tools $(KIT) c-library build ## Measure size, memory, threads and time to a seat of the C library, its bindings and Python
	cc -O2 -Idist/usher-c/include sdk/c/bench/seat.c dist/usher-c/lib/libusher.a -lpthread -ldl -lm -o $(TARGET)/sdk/seat
	$(C_RELEASE)
	$(MAKE) --no-print-directory --assume-old=build compare-sdks BINDINGS=$(TARGET)/sdk/bench BUILT_LIBRARY=$(TARGET)/sdk/release/libusher.so
