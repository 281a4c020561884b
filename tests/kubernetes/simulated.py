"""Machines, volumes and pods that exist only in the API server. The scheduler and the controllers are real."""

from __future__ import annotations

import contextlib
import copy
import itertools
import json
import threading
import time
from collections.abc import Iterator
from pathlib import Path

import yaml
from chart import CHART, Object, parse, run
from control_plane import Kubernetes, until

ZONE = "topology.kubernetes.io/zone"
PODS = {"usher-0", "usher-1", "usher-2"}
CLASS = {
    "apiVersion": "storage.k8s.io/v1",
    "kind": "StorageClass",
    "metadata": {"name": "zonal", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
    "provisioner": "kubernetes.io/no-provisioner",
    "volumeBindingMode": "WaitForFirstConsumer",
    "allowVolumeExpansion": True,
}
NUMBERS = itertools.count()
# The pause between two sync waves. This is Argo CD's default.
WAVE_DELAY_SECONDS = 2


def create(*objects: Object) -> None:
    run("kubectl", "apply", "-f", "-", stdin=yaml.dump_all(objects))


def wave_of(item: Object) -> int:
    return int(item["metadata"].get("annotations", {}).get("argocd.argoproj.io/sync-wave", 0))


def is_ready(pod: Object) -> bool:
    conditions = {condition["type"]: condition["status"] for condition in pod["status"].get("conditions", [])}
    return conditions.get("Ready") == "True" and "deletionTimestamp" not in pod["metadata"]


class Cluster(threading.Thread):
    """A namespace with its own machines. Reports a pod as ready unless it is in `down`, or `broken` names it.

    `broken` is a pod annotation, and stands for values with which some pods do not start.
    """

    def __init__(self, kubernetes: Kubernetes) -> None:
        super().__init__()
        self.api = copy.copy(kubernetes)
        self.namespace = self.api.namespace = f"test-{next(NUMBERS)}"
        self.ending = threading.Event()
        self.down: set[str] = set()
        # The phase in which the pod of a hook ends.
        self.hooks_end_as = "Succeeded"
        # The fewest pods that were ready at once, since `count_from_now`.
        self.fewest = 0
        self.values: Object = {"nodeSelector": {"test": self.namespace}}
        create({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": self.namespace}}, CLASS)

    def run(self) -> None:
        while not self.ending.wait(0.1):
            pods = self.api.all("pods")
            self.fewest = min(self.fewest, sum(map(is_ready, pods.values())))
            for name, pod in pods.items():
                metadata = pod["metadata"]
                works = name not in self.down and name not in metadata.get("annotations", {}).get("broken", "")
                if "deletionTimestamp" in metadata:
                    gone = {"gracePeriodSeconds": 0, "preconditions": {"uid": metadata["uid"]}}
                    self.api.call("DELETE", f"pods/{name}", gone)
                elif pod["spec"]["restartPolicy"] == "Never":
                    if pod["status"]["phase"] == "Pending":
                        self.api.call("PATCH", f"pods/{name}/status", {"status": {"phase": self.hooks_end_as}})
                elif "nodeName" in pod["spec"] and (works != is_ready(pod) or pod["status"]["phase"] == "Pending"):
                    # Backdate the pod's readiness, to shorten the wait for minReadySeconds.
                    since = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 4))
                    ready = {"type": "Ready", "status": str(works), "lastTransitionTime": since}
                    self.api.call(
                        "PATCH", f"pods/{name}/status", {"status": {"phase": "Running", "conditions": [ready]}}
                    )

    def add_zones(self, **machines: int) -> None:
        """Adds this many machines to each zone, with a free volume for each."""
        objects = []
        for zone, count in machines.items():
            for name in (f"{self.namespace}-{zone}-{number}" for number in range(count)):
                labels = {"test": self.namespace, ZONE: f"{self.namespace}-{zone}", "kubernetes.io/hostname": name}
                room = {"allocatable": {"cpu": "8", "memory": "32Gi", "pods": "10"}}
                node = {"kind": "Node", "metadata": {"name": name, "labels": labels}, "status": room}
                here = {"matchExpressions": [{"key": ZONE, "operator": "In", "values": [labels[ZONE]]}]}
                disk = {
                    "storageClassName": "zonal",
                    "capacity": {"storage": "10Gi"},
                    "accessModes": ["ReadWriteOnce"],
                    "local": {"path": "/none"},
                    "nodeAffinity": {"required": {"nodeSelectorTerms": [here]}},
                }
                objects += [node, {"kind": "PersistentVolume", "metadata": {"name": name}, "spec": disk}]
        create(*({"apiVersion": "v1", **item} for item in objects))
        added = " ".join(item["metadata"]["name"] for item in objects if item["kind"] == "Node")
        self.kubectl(f"taint nodes {added} node.kubernetes.io/not-ready-")

    @contextlib.contextmanager
    def outage(self, zone: str) -> Iterator[None]:
        taint = f"taint nodes -l {ZONE}={self.namespace}-{zone} node.kubernetes.io/unreachable:NoSchedule"
        self.kubectl(taint)
        self.stop(*(name for name, place in self.zones().items() if place == zone))
        yield
        self.kubectl(f"{taint}-")
        self.down = set()

    def kubectl(self, command: str, stdin: str = "") -> str:
        return run("kubectl", "-n", self.namespace, *command.split(), stdin=stdin)

    def helm(self, command: str, stdin: str = "") -> str:
        return run("helm", "-n", self.namespace, *command.split(), stdin=stdin)

    def upgrade(self, flags: str = "", **values: object) -> None:
        self.helm(f"upgrade --install usher {CHART} {flags} -f -", json.dumps(self.values | values))

    def sync(self, flags: str = "", chart: Path = CHART, **values: object) -> None:
        """Simulates an Argo CD sync: Helm renders the chart without the cluster, and objects are applied in waves."""
        manifests = self.helm(f"template usher {chart} --skip-tests -f -", json.dumps(self.values | values))
        objects = parse(manifests).values()
        for number, wave in enumerate(sorted(set(map(wave_of, objects)))):
            time.sleep(WAVE_DELAY_SECONDS if number else 0)
            self.kubectl(f"apply {flags} -f -", yaml.dump_all(item for item in objects if wave_of(item) == wave))

    def add_user(self, *rights: str) -> str:
        """A user with these rights in the namespace, each as VERBS:RESOURCES."""
        for number, (verbs, resources) in enumerate(right.split(":") for right in rights):
            self.kubectl(f"create role user-{number} --verb={verbs} --resource={resources}")
            self.kubectl(f"create rolebinding user-{number} --role=user-{number} --user=ann")
        return "ann"

    def ready(self) -> set[str]:
        return {name for name, pod in self.api.all("pods").items() if is_ready(pod)}

    def zones(self) -> dict[str, str]:
        """The zone of each pod that has a machine."""
        pods = self.api.all("pods").items()
        return {name: pod["spec"]["nodeName"].split("-")[2] for name, pod in pods if "nodeName" in pod["spec"]}

    def having(self, **annotations: str) -> set[str]:
        pods = self.api.all("pods").items()
        return {name for name, pod in pods if annotations.items() <= pod["metadata"].get("annotations", {}).items()}

    def delete_pods(self) -> None:
        """Deletes the pods and waits until they are replaced. kubectl's own wait can miss that, because a new pod has
        the same name.
        """

        def identities() -> set[str]:
            return {pod["metadata"]["uid"] for pod in self.api.all("pods").values()}

        old = identities()
        self.kubectl("delete pods --all --wait=false")
        until(lambda: old.isdisjoint(identities()), "the pods to be deleted", within=60)

    def stop(self, *names: str) -> None:
        self.down = set(names)
        self.wait_for(PODS - self.down)

    def wait_for(self, ready: set[str] = PODS, **annotations: str) -> None:
        """Waits until exactly these pods are ready, have the annotations, and are counted by the disruption budget."""

        def counted() -> bool:
            return self.kubectl("get pdb usher -o jsonpath={.status.currentHealthy}") == str(len(ready))

        what = f"{sorted(ready)} to be ready with {annotations}"
        until(lambda: self.ready() == ready and ready <= self.having(**annotations) and counted(), what, within=60)

    def count_from_now(self) -> None:
        self.wait_for()
        time.sleep(0.5)
        self.fewest = len(PODS)
