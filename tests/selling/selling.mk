# The tests of selling, and their tools. The Makefile includes this file.

# The tests mostly wait for their servers, so more of them run at once than a small machine has cores.
SELLING_JOBS ?= 4

##@ Suites

selling: network-namespace chromium postfix selling-tools $(CONSOLE) build ## Test buying, billing, mail and webhooks with a stand-in for Stripe, without a network
	$(WEB) $(PYTEST) --numprocesses $(SELLING_JOBS) --dist loadgroup ../tests/selling $(CHOSEN)

# Unpacked, because an installed package would replace the machine's mail server. Only its libraries are installed.
postfix:
	@if [ ! -e $(VENV)/postfix/.unpacked ]; then \
		$(call download_packages,$(VENV)/postfix,postfix sasl2-bin libsasl2-modules libsasl2-modules-db); \
		$(NEED) openssl $$(apt-cache depends postfix | sed -n 's/^ *Depends: \(lib.*\)/\1/p'); \
		touch $(VENV)/postfix/.unpacked; \
	fi

selling-check: selling-tools
	$(VENV)/bin/mypy tests/selling tests/compat/kinds.py tests/compat/record.py

selling-tools: $(VENV)/.selling
$(VENV)/.selling: tests/selling/requirements.txt tests/selling/package-lock.json $(KIT) | node
	$(PYTHON) $(PIP_INSTALL) --requirement tests/selling/requirements.txt
	$(WEB) cd ../tests/selling && npm ci --ignore-scripts --no-audit --no-fund
	@touch $@
