# The suites in Python that start servers.

# The commits of all releases, oldest first, with the seven digits that name their builds.
RELEASES := $(shell awk '/^[0-9]/ { print substr($$2, 1, 7) }' scripts/releases.txt)
LAST_RELEASE := $(TARGET)/released/$(lastword $(RELEASES))/usher
# The Python versions of `make python-versions`; by default, all that are installed.
VERSIONS ?=
# The tests mostly wait for their servers, so more of them run at once than a small machine has cores.
SELLING_JOBS ?= 4
# Requests that `make schema` generates for each operation of the OpenAPI document.
EXAMPLES ?= 5
INPUTS ?= 5000
CHANGES ?= 200

##@ Suites

tooling: network-namespace debian/ssh $(KIT) ## Test the test kit, the runner, the scripts and the bundle's installer
	$(PYTEST) tests/kit scripts/tests bench/test_reports.py
	$(PYTHON) -m pytest --quiet --confcutdir tests/runner tests/runner
	$(PYTHON) -m pytest --quiet --noconftest tests/install/test_installer.py tests/install/test_wheels.py

python: $(KIT) server ## Run the Python SDK's tests
	cd sdk/python && USHER=$(USHER) ../../$(VENV)/bin/pytest --quiet $(CHOSEN)

python-versions: server ## Run the SDK's tests on each supported Python that is installed: VERSIONS="3.9 3.15"
	tests/runner/python-versions.sh $(USHER) $(VERSIONS)

browser: network-namespace chromium browser-tools web-docs server ## Test the console in a browser with real nodes
	$(WITH_NODE) $(PYTEST) --numprocesses 3 tests/console $(CHOSEN)

bench-console: network-namespace chromium browser-tools $(CONSOLE) server ## Measure the console's first load, and its frames with 200 updates a second
	$(PYTEST) tests/console/benchmarks.py $(CHOSEN)

bench-shop: network-namespace chromium selling-tools $(CONSOLE) server ## Measure how soon the shop can be used on a slow link
	$(PYTEST) tests/selling/journey/benchmarks.py

pictures: network-namespace chromium browser-tools $(CONSOLE) server ## Take screenshots of every console page, in target/pictures
	PICTURES=$(TARGET)/pictures $(PYTEST) --numprocesses 2 tests/console/screenshots/scenes.py $(CHOSEN)

selling: network-namespace chromium postfix selling-tools $(CONSOLE) build ## Test buying, billing, mail and webhooks with a stand-in for Stripe, without a network
	$(WITH_NODE) $(PYTEST) --numprocesses $(SELLING_JOBS) --dist loadgroup tests/selling $(CHOSEN)

coditect: network-namespace debian/rclone $(CODITECT_VENV)/.installed server ## Check and test the example application with real nodes
	cd examples/coditect && export PATH="$(CURDIR)/$(CODITECT_VENV)/bin:$$PATH" USHER=$(USHER) && \
		mypy && $(ISOLATED) pytest --quiet --numprocesses 4 --dist loadgroup $(CHOSEN)

coditect-models: network-namespace $(CODITECT_VENV)/.installed conda/llama conda/ollama $(TINY_MODEL)/.downloaded ## Test the example application with a real llama-server and Ollama, without a network
	cd examples/coditect && export TINY_MODEL=$(abspath $(TINY_MODEL))/files \
		LLAMA=$(abspath $(VENV))/llama/bin/llama-server OLLAMA=$(abspath $(VENV))/ollama/bin/ollama && \
		$(ISOLATED) $(abspath $(CODITECT_VENV))/bin/pytest --quiet tests/real_models.py $(CHOSEN)

docs-pictures: export UPDATE_PICTURES := 1
docs-pictures: ## Take the manual's pictures of the console, the shop and the mails
	$(MAKE) browser ONLY=pictures_of_the_manual
	$(MAKE) selling ONLY='pictures_of_mails or keeps_its_key_through_upgrades or visitor_holds_a_seat or key_of_a_batch'

docs: $(KIT) server ## Run every command and example of the documentation on real servers
	$(PYTEST) tests/docs $(CHOSEN)

reference: export UPDATE_REFERENCE := 1
reference: sdk-reference $(KIT) server ## Write docs/openapi.json and the generated parts of docs/reference
	cargo test --locked --quiet --workspace --test reference
	$(PYTEST) tests/watch -k reference_of_metrics

verifiers: network-namespace $(KIT) build ## Give invalid tokens, grants and audit exports to the Rust and Python verifiers: INPUTS=n CHANGES=n SEED=n
	INPUTS=$(INPUTS) CHANGES=$(CHANGES) SEED=$(SEED) $(PYTEST) -rP tests/verifiers

sites: network-namespace debian/certificates released $(KIT) server ## Test a vendor and its sites in separate networks: grants, renewals, copies
	RELEASED=$(LAST_RELEASE) $(PYTEST) tests/sites --numprocesses 2 -m 'not old_release' $(CHOSEN)

bench-site: network-namespace debian/wrk $(KIT) server ## Compare the cost of a spend at a site with that at its vendor
	$(PYTEST) -s tests/sites/benchmarks.py

years-test: network-namespace debian/certificates $(KIT) server ## Keep real nodes and a site off across the ends of certificates, grants and tokens
	$(PYTEST) tests/sites/years.py --numprocesses 2 $(CHOSEN)

pools: network-namespace $(KIT) server ## Run jobs that share cores while the leader is killed, and released SDKs beside them
	$(PYTEST) tests/pools --numprocesses 3 $(CHOSEN)

certificates: network-namespace debian/pebble $(KIT) server ## Order and renew public certificates at Pebble while nodes and the authority fail
	$(PYTEST) tests/certificates --numprocesses 4 $(CHOSEN)

moving: network-namespace debian/libreoffice $(KIT) server ## Import what a real LibreOffice saves in three locales, and workbooks at the limits
	$(PYTEST) tests/moving $(CHOSEN)

compat: $(KIT) server ## Check that this build keeps the surface and the data of every release
	$(PYTEST) tests/compat $(CHOSEN)

upgrade: network-namespace selling-tools $(KIT) server ## Upgrade a cluster from 0.5.0 under load and back, and from each older release with a stop
	tests/upgrade/build-release.sh $(RELEASES)
	RELEASED=$(LAST_RELEASE) $(PYTEST) tests/upgrade -k back_and_forth
	for release in $(filter-out $(lastword $(RELEASES)),$(RELEASES)); do \
		RELEASED=$(TARGET)/released/$$release/usher $(PYTEST) tests/upgrade -k stopped_cluster; done
	RELEASED=$(LAST_RELEASE) $(PYTEST) tests/sites --numprocesses 2 -m old_release

# Builds the last release. Status 3 means that the clone does not have the commit.
released:
	@tests/upgrade/build-release.sh $(lastword $(RELEASES)) || [ $$? = 3 ]

upgrade-quick: released selling-tools $(KIT) server
	RELEASED=$(LAST_RELEASE) $(PYTEST) tests/upgrade -k 'not back_and_forth and not stopped_cluster'

drill: network-namespace $(KIT) server ## Delete the data of three nodes under load, and restore it from a scheduled backup
	$(PYTEST) tests/backup/test_drill.py

buckets: network-namespace conda/minio $(BUCKETS_VENV)/.installed server ## Test backups to MinIO, and to S3 and Google Cloud Storage against moto, without a network
	USHER=$(USHER) MINIO=$(abspath $(VENV))/minio/bin/minio \
		$(ISOLATED) $(BUCKETS_VENV)/bin/python -m pytest --quiet tests/backup/test_moto.py tests/backup/test_minio.py

sealing: network-namespace $(KIT) server ## Test sealed keys on real nodes with a stand-in for Cloud KMS, without a network
	$(PYTEST) tests/sealing --numprocesses 3 $(CHOSEN)

watch: network-namespace $(PROMETHEUS) $(KIT) server ## Test the alert rules, the logs, `usher doctor`, the support bundle and the runbook
	$(PYTEST) tests/watch $(CHOSEN)

prometheus: network-namespace $(PROMETHEUS) $(KIT) server ## Fire alerts and query the dashboard in a real Prometheus: OUT=picture.svg
	OUT=$(or $(OUT),$(TARGET)/dashboard.svg) $(PYTEST) -rP tests/watch/prometheus.py

watch prometheus: export PATH := $(PATH):$(CURDIR)/$(VENV)/prometheus/usr/bin

schema: network-namespace $(SCHEMA_VENV)/.installed server ## Test the API with requests from the OpenAPI document: SEED=n EXAMPLES=n MINUTES=n
	USHER=$(USHER) SEED=$(SEED) EXAMPLES=$(EXAMPLES) MINUTES=$(MINUTES) $(ISOLATED) $(SCHEMA_VENV)/bin/python -m pytest --quiet tests/schema
