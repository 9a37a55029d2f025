"""Upgrades of the Helm chart while a member is down, with a real API server and controllers. No pod really runs."""

import json

from in_containers import control_plane, got
from support import ROOT, attempt, check, must, need, wait_for

CHART = ROOT / "deploy/kubernetes/chart"


def images():
    return [pod["spec"]["containers"][0]["image"] for pod in got("pods")["items"]]


def await_images(*expected):
    wait_for(f"the pods have the images {expected}", lambda: images() == list(expected), 60)


def set_ready(member, is_ready=True):
    condition = {"type": "Ready", "status": str(is_ready), "lastTransitionTime": "2020-01-01T00:00:00Z"}
    must("kubectl", "patch", "pod", f"kv-{member}", "--subresource=status", "--patch",
         json.dumps({"status": {"phase": "Running", "conditions": [condition]}}))


def upgrade(values, run=must):
    return run("helm", "upgrade", "kv", CHART, "--reuse-values", "--set", values)


def check_rollout(folder):
    need("helm", "kubectl", "kube-apiserver", "kube-controller-manager", "etcd")
    with control_plane(folder):
        must("helm", "install", "kv", CHART, "--set", "image=old")
        await_images("old", "old", "old")
        for member in (1, 2, 3):
            set_ready(member, member != 1)
        refused = upgrade("image=new", attempt)
        check("kv-1 is not ready" in refused.stderr, "no second member is restarted while one is down", refused)

        upgrade("image=new,updateStrategy=OnDelete")
        must("kubectl", "delete", "pod", "kv-1")
        await_images("new", "old", "old")
        set_ready(1)
        upgrade("updateStrategy=RollingUpdate")
        await_images("new", "old", "new")

        corrected = upgrade("image=corrected", attempt)
        check(corrected.returncode == 0, "an upgrade that broke its first pod can be corrected", corrected)
