##@ SDKs

# The cases that every SDK must pass. README.md describes them.

SDKS ?= python rust c cpp $(LANGUAGES)
# The SDKs that wrap the Rust client. They run only the cases that are marked for them, unless ALL is set.
WRAPPERS := c cpp dotnet java node
ALL ?=
# An SDK that has already run its cases. It then runs only those with another SDK.
TESTED ?=
# Cases wait for programs and servers, so more of them run at once than there are cores.
WORKERS ?= 3
# The command line of each SDK's driver. bindings.mk has the others.
DRIVER_python ?= $(abspath $(PYTHON)) $(CURDIR)/sdk/spec/python_driver.py
DRIVER_rust ?= $(TARGET)/sdk/debug/examples/driver
DRIVER_c ?= $(C_PROGRAMS)/driver-c
DRIVER_cpp ?= $(C_PROGRAMS)/driver-cpp

sdk-interface: $(VENV)/.installed ## Check that each SDK has the options and error codes of sdk/spec/interface.toml
	$(PYTHON) -m pytest --quiet sdk/spec/interface

reference: sdk-reference
sdk-reference: $(VENV)/.installed ## Write the SDKs' tables of options and error codes from sdk/spec/interface.toml
	cd sdk/spec && $(abspath $(PYTHON)) -m interface.tables

conformance-tools:
	@$(NEED) $(if $(filter c cpp,$(SDKS)),$(C_TEST_PACKAGES)) $(foreach sdk,$(SDKS),$(PACKAGES_$(sdk)))

conformance: conformance-tools $(patsubst %,%-tools,$(filter dotnet java node,$(SDKS))) build $(KIT) $(if $(filter rust,$(SDKS)),sdk-build) $(if $(filter c cpp,$(SDKS)),c-build) $(patsubst %,%-build,$(filter dotnet java node,$(SDKS))) ## Run the cases that the SDKs share: SDKS="python rust" ONLY=pattern ALL=1
	SDKS='$(SDKS)' TESTED='$(TESTED)' WRAPPERS='$(if $(ALL),,$(WRAPPERS))' $(foreach sdk,$(SDKS),DRIVER_$(sdk)='$(DRIVER_$(sdk))') \
		$(PYTEST) --numprocesses $(WORKERS) --dist worksteal sdk/spec/conformance $(CHOSEN)
