# The Helm chart, the plain manifests, the GKE module and the Dockerfile.

KUBERNETES_PYTHON := $(KUBERNETES_VENV)/bin/python
KUBERNETES_ENV := PATH="$(abspath $(VENV))/helm/bin:$(abspath $(VENV))/control-plane/bin:$$PATH"
CHART_TOOLS := $(KUBERNETES_VENV)/.installed conda/helm conda/tofu

# The OCI archive that `pods-test` runs. Default: one with the debug build.
PODS_IMAGE ?=

##@ Kubernetes

chart: network-namespace $(CHART_TOOLS) server ## Check the Helm chart, the plain manifests and the GKE module
	$(KUBERNETES_ENV) USHER=$(USHER) $(ISOLATED) $(KUBERNETES_PYTHON) -m pytest --quiet tests/kubernetes

manifests: $(KUBERNETES_VENV)/.installed conda/helm ## Copy the alerts and the dashboard into the Helm chart, and generate the plain manifests
	cp packaging/monitoring/{alerts.yml,dashboard.json} packaging/helm/usher/files
	$(KUBERNETES_ENV) $(KUBERNETES_PYTHON) tests/kubernetes/chart.py

rollouts-test: network-namespace debian/certificates $(CHART_TOOLS) conda/control-plane ## Test rollouts, zones and the GKE module's releases on a real API server: ONLY=name
	$(KUBERNETES_ENV) $(ISOLATED) $(KUBERNETES_PYTHON) -m pytest --quiet $(addprefix tests/kubernetes/,applies.py mistakes.py nulls.py rollouts.py zones.py) $(CHOSEN)

dockerfile-test: root-user $(KIT) $(WEB_MODULES) ## Build the Dockerfile with podman, and compare the image with the packaged one; needs root
	cargo fetch --locked --quiet
	PATH="$(CURDIR)/$(NODE_VENV)/bin:$$PATH" CACHE=$(TARGET)/dockerfile-test $(PYTHON) -m pytest --quiet tests/image

pods-test: root-user network-namespace $(KUBERNETES_VENV)/.installed conda/helm conda/control-plane $(WEB_MODULES) server ## Run the chart's pods through failures and docs/operate/kubernetes.md; needs root
	$(KUBERNETES_PYTHON) -c 'from usher_kit import podman; podman.install(*podman.PACKAGES, "openssl")'
	$(if $(PODS_IMAGE),,COMPRESSION=1 bash packaging/image/build.sh $(USHER) $(TARGET)/pods-image.tar)
	$(KUBERNETES_ENV) $(ISOLATED) $(KUBERNETES_PYTHON) -u tests/kubernetes/pods.py $(USHER) $(or $(PODS_IMAGE),$(TARGET)/pods-image.tar)
