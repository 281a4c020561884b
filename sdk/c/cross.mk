# The C library and `usher-run` for other platforms, built on Linux x86-64. The Makefile includes this file.

PLATFORMS ?= $(if $(filter x86_64,$(shell uname -m)),windows-x64 linux-x64 linux-arm64 macos-universal)
CROSS := $(TARGET)/sdk-cross
# Debian's packages for each platform, and for all that `make sdks` builds.
PACKAGES_windows-x64 := gcc-mingw-w64-x86-64-win32=x86_64-w64-mingw32-gcc
PACKAGES_linux-arm64 := gcc-aarch64-linux-gnu=aarch64-linux-gnu-gcc libc6-dev-arm64-cross=/usr/aarch64-linux-gnu/include/stdio.h
SDKS_PACKAGES = $(C_LIBRARY_PACKAGES) $(foreach platform,$(PLATFORMS),$(PACKAGES_$(platform))) $(JDK_PACKAGE) iproute2=ip
# Builds the library with the manual clock for a platform, and sets `built` to its folder.
build_for_tests = built=$$(sdk/c/packaging/cross-cargo.sh $(1) $(CROSS) --quiet --package usher-c --features usher-c/testing)/debug
DRIVER_SOURCE := -Wall -Wextra -Werror -Isdk/c/include sdk/c/tests/driver.c

##@ SDKs

sdks-tools:
	@$(if $(PLATFORMS),,echo "make sdks runs on Linux x86-64, and needs at least one of PLATFORMS." >&2; exit 69)
	@$(NEED) $(SDKS_PACKAGES)

# A library without the text of its license gets one from the console's node_modules.
sdks: sdks-tools dotnet-sdk node-tools web-ui/node_modules/.installed ## Build the C library, usher-run and the packages for .NET, Java and Node.js into dist/: PLATFORMS="windows-x64 linux-x64"
	@rm -rf $(CROSS)/libraries dist/sdks
	@for platform in $(PLATFORMS); do sdk/c/packaging/cross-package.sh $$platform $(CROSS) dist; done
	@$(WITH_NODE) for language in dotnet java node; do sdk/bindings/pack.sh $$language $(CROSS)/libraries dist/sdks; done
	@ls dist/sdks/*

sdks-test: wine $(KIT) web-ui/node_modules/.installed ## Link programs with the libraries for Windows and macOS, and run those for Windows under Wine
	@for platform in windows-x64 macos-universal; do sdk/c/packaging/cross-package.sh $$platform $(CROSS) dist; done
	sdk/wine/run.sh --prepare
	CROSS=$(CROSS) SDK_VERSION=$(SDK_VERSION) $(PYTEST) sdk/c/packaging $(CHOSEN)

arm64-tools:
	@$(NEED) qemu-user=qemu-aarch64 $(PACKAGES_linux-arm64) iproute2=ip

conformance-wine: wine build ## Run the conformance cases on the Windows DLL under Wine: ONLY=pattern
	@$(call build_for_tests,windows-x64); \
	x86_64-w64-mingw32-gcc $(DRIVER_SOURCE) $$built/usher.dll.lib -o $$built/driver.exe; \
	sdk/wine/run.sh --prepare; \
	$(MAKE) --no-print-directory --assume-old=build conformance SDKS=wine DRIVER_wine="$(CURDIR)/sdk/wine/run.sh $$built/driver.exe"

conformance-arm64: arm64-tools network-namespace build ## Run the conformance cases on the library for Linux arm64 under QEMU: ONLY=pattern
	@$(call build_for_tests,linux-arm64); \
	aarch64-linux-gnu-gcc $(DRIVER_SOURCE) -L$$built -lusher -Wl,-rpath,$$built -o $$built/driver; \
	$(MAKE) --no-print-directory --assume-old=build conformance SDKS=arm64 DRIVER_arm64="qemu-aarch64 -L /usr/aarch64-linux-gnu $$built/driver"
