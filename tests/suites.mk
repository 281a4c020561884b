# The suites in Python that start servers, and their lints. The Makefile includes this file.

.PHONY: python-check
python-check: $(VENV)/.installed
	$(VENV)/bin/ruff format --check sdk/python
	$(VENV)/bin/ruff format --check bench chaos-tests examples/demo packaging tests
	$(VENV)/bin/ruff check sdk/python bench chaos-tests examples/demo packaging tests
	cd sdk/python && ../../$(VENV)/bin/mypy
	MYPYPATH=sdk/python/src $(VENV)/bin/mypy --strict packaging/scripts/verify_audit.py tests/verifiers
	cd tests/sites && ../../$(VENV)/bin/mypy

# Without a route to other machines, where the system allows it: no test may reach a real provider.
coditect: build $(CODITECT_VENV)/.installed ## Check and test the example application with real nodes
	cd examples/coditect && export PATH="$(CURDIR)/$(CODITECT_VENV)/bin:$$PATH" USHER=$(USHER) && \
		ruff format --check . && ruff check . && mypy && \
		../../tests/kit/without-network.sh $(CODITECT_TESTS)

.PHONY: selling selling-tools selling-check
selling: $(CONSOLE) build selling-tools chromium ## Test buying, billing, mail and webhooks with a stand-in for Stripe, without a network
	$(WEB) USHER=$(USHER) ../tests/selling/run.sh

.PHONY: mail-pictures
mail-pictures: build selling-tools chromium ## Make the pictures of docs/mail.md
	USHER=$(USHER) tests/selling/run.sh notices/pictures.py

selling-check: selling-tools
	cd tests/selling && ../../$(VENV)/bin/ruff check . && ../../$(VENV)/bin/mypy

selling-tools: $(VENV)/.selling
$(VENV)/.selling: tests/selling/requirements.txt tests/selling/package-lock.json $(VENV)/.installed | node
	$(PYTHON) $(PIP_INSTALL) --requirement tests/selling/requirements.txt
	$(WEB) cd ../tests/selling && npm ci --ignore-scripts --no-audit --no-fund
	@touch $@

docs: build $(VENV)/.installed ## Run every command and example of the documentation on real servers
	tests/kit/without-network.sh $(PYTHON) tests/docs/check.py $(USHER)

.PHONY: verifiers bench-audit
verifiers: build $(VENV)/.installed ## Give invalid tokens, grants and audit exports to the Rust and Python verifiers: INPUTS=n CHANGES=n SEED=n
	PYTHONPATH=packaging/scripts $(PYTHON) tests/verifiers/hostile.py $(TARGET)/debug/examples/verdicts $(INPUTS) --seed $(or $(SEED),1)
	PYTHONPATH=packaging/scripts $(PYTHON) tests/verifiers/tamper.py $(TARGET)/debug/examples/verdicts $(CHANGES) --seed $(or $(SEED),1)

bench-audit: $(VENV)/.installed ## Measure the verification of an audit export: RECORDS=n
	$(RELEASE)
	PYTHONPATH=packaging/scripts $(PYTHON) tests/verifiers/speed.py $(TARGET)/release/usher $(or $(RECORDS),10000000)

.PHONY: sites
sites: build $(VENV)/.installed ## Test a vendor and its sites in separate networks: grants, renewals, copies
	cd tests/sites && USHER=$(USHER) ../../$(VENV)/bin/pytest

compat: build $(VENV)/.installed ## Check that this build keeps the surface and the data of every release
	for release in $(RELEASES); do $(PYTHON) tests/compat/surface.py compare tests/compat/surface-$$release.json $(USHER); done
	USHER=$(USHER) tests/kit/without-network.sh $(PYTHON) -m pytest --quiet -p no:cacheprovider tests/compat
	tests/kit/without-network.sh $(PYTHON) tests/compat/store.py check $(USHER) tests/compat/*.tgz

upgrade: build $(VENV)/.installed ## Upgrade a cluster from each release to this build under load, and back: QUICK=1 for one way
	for release in $(RELEASES); do released=$$(bash tests/upgrade/build-release.sh $$release); \
		$(PYTHON) tests/upgrade/run.py "$$released" $(USHER) $(if $(QUICK),--quick); done

# Status 3: the clone does not have the commit.
released:
	@for release in $(RELEASES); do bash tests/upgrade/build-release.sh $$release || [ $$? = 3 ]; done

upgrade-quick: build $(VENV)/.installed
	@if [ -x $(LAST_RELEASE) ]; then $(PYTHON) tests/upgrade/run.py $(LAST_RELEASE) $(USHER) --quick; \
	else echo "upgrade: this clone does not have commit $(lastword $(RELEASES)): skipped"; fi

.PHONY: drill buckets bench-backup
drill: build $(VENV)/.installed ## Delete the data of three nodes under load, and restore it from a scheduled backup
	PYTHONPATH=tests/upgrade $(PYTHON) tests/backup/drill.py $(USHER)

buckets: build $(VENV)/.installed $(VENV)/kubernetes/s3.installed ## Test backups to MinIO, and to S3 and Google Cloud Storage against moto, without a network
	python3 -m venv $(VENV)/buckets
	$(VENV)/buckets/bin/python $(PIP_INSTALL) --requirement tests/backup/requirements.txt
	unshare -rn sh -c 'ip link set lo up && exec $(VENV)/buckets/bin/python tests/backup/buckets.py $(USHER)'
	unshare -rn sh -c 'ip link set lo up && exec $(VENV)/buckets/bin/python tests/backup/s3_server.py $(USHER) $(VENV)/kubernetes/s3/bin/minio'

.PHONY: sealing
sealing: build $(VENV)/.installed ## Test sealed keys on real nodes with a stand-in for Cloud KMS, without a network
	cd tests/sealing && ../../$(VENV)/bin/mypy
	@if unshare -rn ip link set lo up 2> /dev/null; then USHER=$(USHER) RELEASED=$(FIRST_RELEASE) \
		unshare -rn sh -c 'ip link set lo up && exec $(PYTHON) -m pytest tests/sealing'; \
	else echo "sealing: these tests need ip and network namespaces: skipped"; fi

.PHONY: watch prometheus promtool
watch: build promtool $(VENV)/.installed ## Test the alert rules, the logs, `usher doctor`, the support bundle and the runbook
	@if command -v promtool > /dev/null; then promtool test rules tests/watch/alerts.test.yml; \
	else echo "watch: no promtool here: alert rules skipped"; fi
	PYTHONPATH=tests/docs $(PYTHON) tests/watch/run.py $(USHER)

prometheus: build promtool $(VENV)/.installed ## Fire alerts and query the dashboard in a real Prometheus: OUT=picture.svg
	PYTHONPATH=tests/docs $(PYTHON) tests/watch/prometheus.py $(USHER) $(or $(OUT),$(TARGET)/dashboard.svg)

# Unpacked, because an installed package would start a service. Debian 13 has promtool in a separate package.
watch prometheus promtool: export PATH := $(PATH):$(CURDIR)/$(VENV)/prometheus/usr/bin
promtool:
	@if ! command -v promtool > /dev/null && command -v apt-get > /dev/null; then \
		[ "$$(id -u)" != 0 ] || apt-get update -qq; \
		mkdir -p $(VENV)/prometheus && cd $(VENV)/prometheus; \
		apt-get download -qq prometheus $$(apt-cache pkgnames promtool | grep -x promtool); \
		for package in *.deb; do dpkg -x "$$package" . && rm "$$package"; done; \
	fi

schema: build $(SCHEMA_VENV)/.installed ## Test the API with requests from the OpenAPI document: SEED=n EXAMPLES=n MINUTES=n
	USHER_STRIPE__API_URL=http://127.0.0.1:9 tests/kit/without-network.sh \
		$(SCHEMA_VENV)/bin/python tests/schema/check.py $(USHER) --seed $(or $(SEED),1) --examples $(EXAMPLES) --minutes $(or $(MINUTES),0)

e2e: build $(VENV)/.installed ## Run the scenarios of `make demo` without a terminal
	$(PYTHON) examples/demo/walk.py $(USHER) < /dev/null

$(SCHEMA_VENV)/.installed: tests/schema/requirements.txt $(VENV)/.installed
	@test -x $(SCHEMA_VENV)/bin/python || python3 -m venv $(SCHEMA_VENV)
	$(SCHEMA_VENV)/bin/python $(PIP_INSTALL) --requirement tests/schema/requirements.txt
	@touch $@

$(CODITECT_VENV)/.installed: examples/coditect/pyproject.toml sdk/python/pyproject.toml $(VENV)/.installed
	@test -x $(CODITECT_VENV)/bin/python || python3 -m venv $(CODITECT_VENV)
	$(CODITECT_VENV)/bin/python $(PIP_INSTALL) --editable sdk/python --editable 'examples/coditect[test,official,load]'
	@touch $@
