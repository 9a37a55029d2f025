"""An action plugin for playbook_test.py, which replaces the modules apt, systemd and uri. Its state is in $CLUSTER."""

import os
import pathlib

from ansible.plugins.action import ActionBase

CLUSTER = pathlib.Path(os.environ["CLUSTER"])


def apt(machine, arguments):
    return {"failed": "deb" in arguments and not os.path.exists(arguments["deb"])}


def systemd(machine, arguments):
    """The file `running` has the configuration with which the node started."""
    state, running = arguments.get("state"), machine / "running"
    starts = state == "restarted" or state == "started" and not running.exists()
    if starts:
        running.write_text((machine / "etc/lockstep/lockstepd.json").read_text())
    return {"changed": starts}


def readiness(machine):
    if not (machine / "running").exists():
        return -1, ""
    if not (CLUSTER / "bootstrapped").exists():
        return 503, "[-] leader: none known\n"
    with_log = [file.parent for file in CLUSTER.glob("*/running") if '"messages"' in file.read_text()]
    if machine not in with_log:
        return 200, "[+] leader: known\n"
    if len(with_log) == 1:
        return 503, "[+] leader: known\n[-] messages: no leader known\n"
    return 200, "[+] leader: known\n[+] messages: leader known\n"


def uri(machine, arguments):
    status, content = readiness(machine)
    return {"status": status, "content": content, "failed": status not in arguments.get("status_code", [200])}


class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        module = {"stand_in_apt": apt, "stand_in_systemd": systemd, "stand_in_uri": uri}[self._task.action]
        return {"changed": False} | module(CLUSTER / task_vars["inventory_hostname"], self._task.args)
