"""An operator's folder and release: runs the commands of docs/operate/kubernetes.md, and looks at the pods."""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Iterator
from pathlib import Path

import yaml
from chart import CHART, Object, examples, run
from control_plane import until
from kubelet import Kubelet
from usher_kit import expect, podman

PODS = ("usher-0", "usher-1", "usher-2")

STORAGE = """
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: folders, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: example.com/folders
allowVolumeExpansion: true
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: backups, namespace: usher}
spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}
"""
# Headings whose commands rollouts.py runs, because they need a pod that is down or an earlier chart.
IN_ROLLOUTS_TEST = ("From an older release", "Force a rollout without Helm")


class Installation:
    def __init__(self, home: Path, kubelet: Kubelet) -> None:
        self.home, self.kubelet = home, kubelet
        self.not_run = [block for block in examples("kubernetes.md", "sh") if block.heading not in IN_ROLLOUTS_TEST]
        self.values: Object = yaml.safe_load(examples("kubernetes.md", "yaml")[0].text)

    def install(self, archive: Path) -> str:
        """Follows the manual, with a claim in place of the bucket. Returns the first license key."""
        image = podman.load(archive)
        podman.run("tag", image, f"{self.values['image']['repository']}:{image.rpartition(':')[2]}")
        run("helm", "package", CHART, "--destination", self.home)
        key = re.findall(r"usher-recovery-public-[\w-]+", self.follow("Install"))[0]
        self.set(backup={"recoveryKey": key, "claim": "backups"})
        (self.home / "storage.yaml").write_text(STORAGE)
        self.follow("Install", {"kubectl label": "kubectl apply -f storage.yaml; kubectl label"})
        printed = self.follow("Create the first license")
        expect(f"{self.values['url']}/setup#" in printed, "the owner's link has the public address")
        self.follow("The API certificate")
        return str(re.findall(r"CODITECT-[\w-]+", printed)[0])

    def follow(self, heading: str, replaced: dict[str, str] | None = None) -> str:
        """Runs the manual's next unused code block under a heading. If all were run, runs the last one again."""
        under = [block for block in examples("kubernetes.md", "sh") if block.heading == heading]
        block = next((block for block in under if block in self.not_run), under[-1])
        self.not_run = [other for other in self.not_run if other != block]
        text = block.text
        for old, new in (replaced or {}).items():
            text = text.replace(old, new)
        return self.shell(text)

    def shell(self, commands: str) -> str:
        # `kubectl exec` needs a real kubelet.
        commands = re.sub(r"kubectl -n usher exec (\S+) --", r"podman exec \1", commands)
        return run("bash", "-euo", "pipefail", "-c", commands, cwd=self.home)

    @contextlib.contextmanager
    def replacing(self, *names: str) -> Iterator[None]:
        """After the block, waits until these pods have been replaced. kubectl's own wait can miss a replacement."""

        def ids() -> list[str | None]:
            pods = self.kubelet.kubernetes.all("pods")
            return [pods[name]["metadata"]["uid"] if name in pods else None for name in names]

        before = ids()
        yield
        until(lambda: all(uid and uid not in before for uid in ids()), f"new pods for {', '.join(names)}")

    def is_refused(self, commands: str, reason: str) -> None:
        printed = self.shell(f"! {commands} 2>&1")
        expect(reason in printed, f"`{commands}` fails with `{reason}`:\n{printed}")

    def set(self, **values: object) -> None:
        self.values.update(values)
        (self.home / "values.yaml").write_text(yaml.dump(self.values))

    def usher(self, command: str, pod: str = PODS[0]) -> Object:
        return dict(json.loads(run("podman", "exec", pod, "usher", "--output=json", *command.split())))

    def cluster(self, pod: str = PODS[0]) -> Object:
        """Returns the cluster's status as this pod sees it. Fails unless the cluster is healthy."""
        return dict(self.usher("status", pod)["cluster"])

    def wait_until_whole(self) -> None:
        """Waits until three pods are ready, vote, and have the whole history."""

        def is_whole() -> bool:
            if len(self.kubelet.endpoints()) < len(PODS):
                return False
            nodes = self.cluster()["nodes"]
            return len(nodes) == len(PODS) and all(node["audit_missing"] == 0 for node in nodes)

        until(is_whole, "three ready pods with the whole history")

    def audit(self, pod: str = PODS[0]) -> list[Object]:
        """The records that a pod has stored, oldest first."""
        return list(reversed(self.usher("audit list --all", pod)["items"]))

    def expect_audit(self, earlier: list[Object]) -> None:
        expect(earlier, "there are audit records")
        for pod in PODS:
            expect(self.audit(pod)[: len(earlier)] == earlier, f"{pod} has the {len(earlier)} earlier audit records")
