# The Helm chart, the plain manifests, the GKE module and the Dockerfile. Included by the Makefile.

KUBERNETES_VENV := $(VENV)/kubernetes
KUBERNETES_PYTHON := $(KUBERNETES_VENV)/bin/python
KUBERNETES_ENV := PATH="$(abspath $(KUBERNETES_VENV))/clients/bin:$(abspath $(KUBERNETES_VENV))/servers/bin:$$PATH"

# From conda-forge, because Debian does not have them.
CONDA_clients := kubernetes-helm=4.2 kubernetes-client=1.34
CONDA_tofu := opentofu=1.11 terraform-provider-google=7.33 terraform-provider-helm=3.1
CONDA_servers := kubernetes-server=1.34 etcd=3
CONDA_s3 := minio-server=2025.01

# The OCI archive that `pods-test` runs. Default: one with the debug build.
PODS_IMAGE ?=

##@ Kubernetes

chart-tools: $(KUBERNETES_VENV)/.installed $(KUBERNETES_VENV)/clients.installed $(KUBERNETES_VENV)/tofu.installed

chart: network-namespace chart-tools build ## Check the Helm chart, the plain manifests and the GKE module
	$(KUBERNETES_ENV) USHER=$(USHER) $(ISOLATED) $(KUBERNETES_PYTHON) -m pytest --quiet tests/kubernetes

chart-package: $(KUBERNETES_VENV)/clients.installed ## Pack the Helm chart into dist/
	$(KUBERNETES_ENV) helm package packaging/helm/usher --destination dist

manifests: $(KUBERNETES_VENV)/.installed $(KUBERNETES_VENV)/clients.installed ## Copy the alerts and the dashboard into the Helm chart, and generate the plain manifests
	cp packaging/monitoring/{alerts.yml,dashboard.json} packaging/helm/usher/files
	$(KUBERNETES_ENV) $(KUBERNETES_PYTHON) tests/kubernetes/chart.py

rollouts-test: network-namespace chart-tools $(KUBERNETES_VENV)/servers.installed ## Test rollouts, zones and the GKE module's releases on a real API server: ONLY=name
	@$(NEED) openssl=openssl
	$(KUBERNETES_ENV) $(ISOLATED) $(KUBERNETES_PYTHON) -m pytest --quiet $(addprefix tests/kubernetes/,applies.py mistakes.py nulls.py rollouts.py zones.py) $(CHOSEN)

dockerfile-test: root-user $(KIT) web-ui/node_modules/.installed ## Build the Dockerfile with podman, and compare the image with the packaged one; needs root
	cargo fetch --locked --quiet
	PATH="$(CURDIR)/$(NODE_VENV)/bin:$$PATH" CACHE=$(TARGET)/dockerfile-test $(PYTHON) -m pytest --quiet tests/image

dockerfile-test-if-root:
	@if [ "$$(id -u)" = 0 ]; then $(MAKE) --no-print-directory dockerfile-test; \
	else echo "SKIPPED: the Dockerfile: this test needs root"; fi

pods-tools: root-user network-namespace $(addprefix $(KUBERNETES_VENV)/,.installed clients.installed servers.installed)
	$(KUBERNETES_PYTHON) -c 'from usher_kit import podman; podman.install(*podman.PACKAGES, "openssl")'

pods-test: pods-tools web-ui/node_modules/.installed build ## Run the chart's pods through failures and docs/operate/kubernetes.md; needs root
	$(if $(PODS_IMAGE),,COMPRESSION=1 bash packaging/image/build.sh $(USHER) $(TARGET)/pods-image.tar)
	$(KUBERNETES_ENV) $(ISOLATED) $(KUBERNETES_PYTHON) -u tests/kubernetes/pods.py $(USHER) $(or $(PODS_IMAGE),$(TARGET)/pods-image.tar)

$(KUBERNETES_VENV)/.installed: tests/kubernetes/requirements.txt tests/kit/pyproject.toml | $(VENV)/.installed
	@$(call create_venv,$(KUBERNETES_VENV))
	$(KUBERNETES_PYTHON) $(PIP_INSTALL) --requirement $< --editable sdk/python --editable tests/kit
	@touch $@

$(KUBERNETES_VENV)/%.installed: packaging/kubernetes.mk
	@scripts/conda.sh $(KUBERNETES_VENV)/$* $(CONDA_$*)
	@touch $@
