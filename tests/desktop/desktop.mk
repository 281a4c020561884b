# The desktop samples of all SDKs. The Makefile includes this file.

##@ SDKs

desktop-tools:
	@$(NEED) $(QT_PACKAGES) qt6-qpa-plugins xvfb=Xvfb fonts-dejavu-core $(if $(PICTURE),qt6-image-formats-plugins)

desktop: desktop-tools bindings-tools $(KIT) build c-build $(LANGUAGES:%=%-build) ## Use the desktop samples as a buyer does: ONLY=pattern, PICTURE=docs/pictures/desktop.webp
	$(WITH_NODE) SDK_BUILT=$(TARGET)/sdk SDK_VERSION=$(SDK_VERSION) LANGUAGES='$(LANGUAGES)' PICTURE=$(abspath $(PICTURE)) \
		$(PYTEST) $(IN_PARALLEL) tests/desktop $(CHOSEN)
