# The Python SDK's tests on Windows' Python, under Wine.

WINE_PYTHON := $(VENV)/wine/python
WINE_PACKAGES = wine=wine wine64=wine $(PACKAGES_windows-x64) iproute2=ip

##@ SDKs

wine: wine-tools network-namespace
wine-tools:
	@$(NEED) $(WINE_PACKAGES)

python-wine: wine $(WINE_PYTHON)/.installed ## Run the SDK's tests on Windows' Python under Wine: ONLY=pattern
	cd sdk/python && WINEPATH='Z:$(CURDIR)/$(WINE_PYTHON)/Library/bin' timeout 1800 ../wine/run.sh \
		$(CURDIR)/$(WINE_PYTHON)/python.exe -m pytest --quiet -p no:cacheprovider --timeout 120 $(if $(ONLY),-k '$(ONLY)')

# A query of WMI crashes Wine 8, and pytest makes one. Without the module, Python uses the registry.
$(WINE_PYTHON)/.installed: $(VENV)/.installed sdk/python/wine.mk
	rm -rf $(WINE_PYTHON)
	scripts/conda.sh $(WINE_PYTHON) --platform win-64 python=3.12
	rm $(WINE_PYTHON)/DLLs/_wmi.pyd
	$(PYTHON) $(PIP_INSTALL) --target $(WINE_PYTHON)/Lib/site-packages --upgrade --platform win_amd64 --python-version 3.12 \
		--only-binary :all: cryptography truststore colorama pytest-timeout==2.4.0 \
		$$($(PYTHON) -m pip freeze | grep -E '^(pytest|hypothesis)==')
	cp -r $(VENV)/lib/*/site-packages/usher_client-*.dist-info $(WINE_PYTHON)/Lib/site-packages
	echo 'Z:$(CURDIR)/sdk/python/src' > $(WINE_PYTHON)/Lib/site-packages/usher.pth
	touch $@
