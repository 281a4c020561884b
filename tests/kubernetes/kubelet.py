"""Runs the pods of the API server with podman, in place of a scheduler and a kubelet.

It follows a pod's variables, volumes, security context, readiness probe and grace period. It ignores placement,
resources and network policies, and restarts no container because of a probe.
"""

from __future__ import annotations

import contextlib
import http.client
import subprocess
import threading
import time
from pathlib import Path
from typing import Self

import volumes
from chart import Object, variables
from control_plane import Kubernetes
from usher_kit import podman

POLL_SECONDS = 0.5


class Kubelet(threading.Thread):
    """Keeps a copy of the namespace's objects, and starts a thread for each new pod. A context manager."""

    def __init__(self, kubernetes: Kubernetes, network: str, folder: Path) -> None:
        super().__init__()
        self.kubernetes, self.network, self.folder = kubernetes, network, folder
        self.ending = threading.Event()
        self.pods: dict[str, Pod] = {}
        self.secrets: dict[str, Object] = {}

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.ending.set()
        self.join()
        for pod in self.pods.values():
            pod.deleted.set()
        for pod in self.pods.values():
            pod.join()

    def run(self) -> None:
        while not self.ending.wait(POLL_SECONDS):
            self.secrets = self.kubernetes.all("secrets?labelSelector=owner!=helm")
            for name, described in self.kubernetes.all("pods").items():
                known = self.pods.get(name)
                if known and known.metadata["uid"] == described["metadata"]["uid"]:
                    if "deletionTimestamp" in described["metadata"]:
                        known.deleted.set()
                elif (pod := Pod(self, described)).schedule():
                    self.pods = {**self.pods, name: pod}
                    pod.start()

    def endpoints(self) -> list[str]:
        """The addresses to which a Service sends new connections."""
        return [pod.address for pod in self.pods.values() if pod.ready and not pod.deleted.is_set()]


class Pod(threading.Thread):
    """One pod, until it is deleted. Its container has its name, and gets a new address at every start."""

    def __init__(self, kubelet: Kubelet, described: Object) -> None:
        super().__init__(name=described["metadata"]["name"])
        self._kubelet, self._call = kubelet, kubelet.kubernetes.call
        self.metadata, self._spec = described["metadata"], described["spec"]
        self._folders: dict[str, Path] = {}
        self.log = kubelet.folder / f"{self.name}-{self.metadata['uid']}.log"
        self.deleted = threading.Event()
        self.address, self.ready, self.exits = "", False, 0

    def schedule(self) -> bool:
        """Binds the pod and its claims, if all its volumes exist."""
        for volume in self._spec.get("volumes", []):
            if secret := volume.get("secret"):
                if not secret.get("optional") and secret["secretName"] not in self._kubelet.secrets:
                    return False
                self._folders[volume["name"]] = self._kubelet.folder / self.metadata["uid"] / volume["name"]
                continue
            path = f"persistentvolumeclaims/{volume['persistentVolumeClaim']['claimName']}"
            claim = self._call("GET", path)
            if not claim or "deletionTimestamp" in claim["metadata"]:
                return False
            self._call("PATCH", f"{path}/status", {"status": {"phase": "Bound"}})
            self._folders[volume["name"]] = self._kubelet.folder / claim["metadata"]["uid"]
            volumes.prepare_claim(self._folders[volume["name"]], self._spec["securityContext"])
        binding = {"metadata": {"name": self.name, "uid": self.metadata["uid"]}, "target": {"name": "podman"}}
        return bool(self._call("POST", f"pods/{self.name}/binding", binding))

    def run(self) -> None:
        if self._spec["restartPolicy"] == "Never":
            codes = [self._start(container).wait() for container in self._spec["containers"]]
            self._report("Failed" if any(codes) else "Succeeded", ready=False)
            return
        while not self.deleted.is_set():
            self._serve(*self._spec["containers"])
        gone = {"gracePeriodSeconds": 0, "preconditions": {"uid": self.metadata["uid"]}}
        self._call("DELETE", f"pods/{self.name}", gone)

    def _serve(self, container: Object) -> None:
        self._write_secrets()
        process, probe = self._start(container), container["readinessProbe"]
        self._report("Running", ready=False)
        self.address, failures = "", 0
        while not self.address and process.poll() is None:
            time.sleep(POLL_SECONDS)
            template = "--format={{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}"
            self.address = podman.run("container", "inspect", template, self.name, check=False)
        while not self.deleted.wait(probe["periodSeconds"]) and process.poll() is None:
            self._write_secrets()
            failures = 0 if self.probe("readinessProbe")[0] else failures + 1
            if failures == (probe["failureThreshold"] if self.ready else 0):
                self._report("Running", ready=not self.ready)
        self._report("Running", ready=False)
        if process.poll() is None:
            grace = 0 if self._kubelet.ending.is_set() else self._spec["terminationGracePeriodSeconds"]
            podman.run("stop", "--ignore", f"--time={grace}", self.name, check=False)
        process.wait()
        self.exits += 1

    def probe(self, name: str) -> tuple[bool, str]:
        """Whether a probe of the container passes, and the answer."""
        container = self._spec["containers"][0]
        request, timeout = container[name]["httpGet"], container[name]["timeoutSeconds"]
        port = next(port["containerPort"] for port in container["ports"] if port["name"] == request["port"])
        try:
            with contextlib.closing(http.client.HTTPConnection(self.address, port, timeout)) as connection:
                connection.request("GET", request["path"])
                answer = connection.getresponse()
                return answer.status == 200, answer.read().decode()
        except (OSError, http.client.HTTPException) as error:
            return False, str(error)

    def _start(self, container: Object) -> subprocess.Popen[bytes]:
        user, security = self._spec["securityContext"], container["securityContext"]
        flags = [
            f"--name={self.name}",
            f"--hostname={self.name}",
            f"--network={self._kubelet.network}",
            f"--user={user['runAsUser']}:{user['runAsGroup']}",
            f"--group-add={user['fsGroup']}",
            f"--read-only={security['readOnlyRootFilesystem']}",
            f"--cap-drop={','.join(security['capabilities']['drop'])}",
            *([] if security["allowPrivilegeEscalation"] else ["--security-opt=no-new-privileges"]),
            *(f"--env={name}={value}" for name, value in variables(container, self.metadata).items()),
        ]
        if service := self._spec.get("subdomain"):
            flags.append(f"--network-alias={self.name}.{service}.{self.metadata['namespace']}.svc.cluster.local")
        for mount in container.get("volumeMounts", []):
            access = "ro" if mount.get("readOnly") else "rw"
            flags.append(f"--volume={self._folders[mount['name']]}:{mount['mountPath']}:{access}")
        as_kubernetes = ["--read-only-tmpfs=false", "--no-healthcheck", "--http-proxy=false", "--image-volume=ignore"]
        command = ["podman", "run", "--rm", "--pull=never", *as_kubernetes, *flags, container["image"]]
        with self.log.open("a") as log:
            return subprocess.Popen([*command, *container["args"]], stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def _write_secrets(self) -> None:
        group = self._spec["securityContext"]["fsGroup"]
        for volume in self._spec["volumes"]:
            if source := volume.get("secret"):
                secret = self._kubelet.secrets.get(source["secretName"], {})
                volumes.write_secret(self._folders[volume["name"]], secret, source["defaultMode"], group)

    def _report(self, phase: str, ready: bool) -> None:
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        condition = {"type": "Ready", "status": str(ready), "lastTransitionTime": now}
        self._call("PATCH", f"pods/{self.name}/status", {"status": {"phase": phase, "conditions": [condition]}})
        self.ready = ready
