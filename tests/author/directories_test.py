#!/usr/bin/env python3
"""Generic nodes with an empty, foreign or outdated data directory, or with another member list."""

import itertools
import re
import shutil
import subprocess
import sys
import tarfile
from unittest import mock

from common import ROOT, main
from served import HERE, Served, holds
from ssh_hosts import wait_until

sys.path.insert(0, str(ROOT / "tests/node"))
from released_programs import can_run  # noqa: E402

RELEASED = ROOT.parent / "shared/released"


class Directories(Served):
    def setUp(self):
        super().setUp()
        self.running = {}

    def up(self, *numbers, flags=(), nodes=3):
        for number in numbers:
            self.running[number] = self.start(*flags, number=number, nodes=nodes)

    def down(self, *numbers):
        for number in numbers:
            node = self.running.pop(number)
            node.kill()
            node.wait()

    def move(self, old, new):
        shutil.rmtree(self.folder / new, ignore_errors=True)
        (self.folder / old).rename(self.folder / new)

    def is_connected(self, number, peer):
        return self.metric(f'peer_connected{{peer="{peer}"}}', number) == 1

    def await_connected(self, *numbers):
        wait_until(lambda: all(self.is_connected(a, b) for a in numbers for b in numbers if a != b))

    def create(self, *numbers):
        self.up(*numbers)
        self.await_connected(*numbers)
        for number in numbers:
            self.ask("write", number, records=1)

    def await_excluded(self, number, reason):
        """Returns the flag that the node suggests."""
        wait_until(lambda: reason in self.call("GET", "/readyz", number=number)[1].get("reason", ""))
        status, body = self.call("POST", "/v1/requests/write", '{"records": 1}', number)
        self.assertEqual(status, 503)
        return re.findall(r"--replaces=\w+", body["reason"].replace("--replaces ", "--replaces="))

    def await_log(self, number, text):
        self.assertTrue(any(text in line for line in self.running[number].stderr))

    def check_refused(self, code, error, *flags, **options):
        node = self.launch(*flags, **options)
        self.assertIn(error, node.communicate(timeout=120)[1])
        self.assertEqual(node.returncode, code)

    def change_protocol(self, old, new):
        source = (HERE / "blobs.py").read_text().replace("import Machine", "import Fuzzing, Machine")
        self.assertIn(old, source)
        self.protocol = str(self.folder / "changed.py")
        (self.folder / "changed.py").write_text(source.replace(old, new))

    def declare_wipes(self):
        self.change_protocol("(Machine):", '(Machine):\n    fuzzing = Fuzzing(faults=["crash", "restart", "wipe"])\n')

    def test_an_empty_directory_until_the_volume_is_back(self):
        self.create(1, 2)
        self.down(1, 2)
        self.move("data2", "volume")
        self.up(1, 2)
        self.await_excluded(2, "a different data directory")
        self.assertFalse(self.is_connected(1, 2))
        print('write {"records": 1}', file=self.running[2].stdin)
        self.await_log(2, "request #1: node 1 finds")
        self.down(2)
        self.move("volume", "data2")
        self.up(2)
        self.assertEqual(self.ask("transfer", size=1), holds(0, 1))

    def test_two_empty_directories_are_no_majority(self):
        self.create(1, 2, 3)
        self.down(2, 3)
        for number in (2, 3):
            self.move(f"data{number}", "lost")
        self.up(2, 3)
        for number in (2, 3):
            self.await_excluded(number, "a different data directory")

    def test_a_late_node_learns_of_one_that_is_down(self):
        self.create(1, 2)
        self.down(2)
        self.up(3)
        self.await_connected(1, 3)
        self.down(1)
        self.move("data2", "lost")
        self.up(2)
        self.await_excluded(2, "node 3 finds")

    def test_two_histories_do_not_merge(self):
        self.create(1, 2)
        self.down(1, 2)
        self.move("data2", "lost")
        self.create(2, 3)
        self.up(1)
        self.await_excluded(2, "node 1 finds")
        self.await_log(1, "know different data directories of node 2")

    def test_an_operator_replaces_a_directory_once(self):
        self.create(1, 2)
        self.down(2)
        self.move("data2", "lost")
        self.up(2)
        flags = self.await_excluded(2, "--replaces")
        self.down(2)
        self.up(2, flags=flags)
        self.await_connected(1, 2)
        self.down(2)
        self.move("data2", "lost")
        self.up(2, flags=flags)
        self.assertNotEqual(self.await_excluded(2, "--replaces"), flags)

    def test_an_older_copy(self):
        self.create(1, 2)
        self.down(2)
        shutil.copytree(self.folder / "data2", self.folder / "copy")
        self.up(2)
        self.await_connected(1, 2)
        self.down(2)
        self.move("copy", "data2")
        self.up(2)
        self.await_excluded(2, "an older copy")

    def test_an_older_copy_that_keeps_restarting(self):
        self.test_an_older_copy()
        for _ in range(17):
            self.down(2)
            self.up(2)
            self.await_excluded(2, "an older copy")

    def test_a_directory_of_another_cluster(self):
        self.create(1, 2, 3)
        self.down(1, 2, 3)
        for number in (1, 2, 3):
            self.move(f"data{number}", "foreign")
        self.create(1, 2, 3)
        self.down(3)
        self.move("foreign", "data3")
        self.up(3)
        flags = self.await_excluded(3, "of another cluster")
        self.down(3)
        self.up(3, flags=flags)
        self.await_excluded(3, "of another cluster")
        self.assertEqual(self.ask("transfer", size=1), holds(0, 1))

    def test_a_foreign_directory_is_no_wipe(self):
        self.declare_wipes()
        self.test_a_directory_of_another_cluster()

    def test_a_protocol_that_tolerates_wipes(self):
        self.declare_wipes()
        self.create(1, 2)
        self.down(2)
        self.move("data2", "volume")
        self.up(2)
        self.await_connected(1, 2)
        self.down(1, 2)
        self.move("volume", "data2")
        self.up(1, 2)
        self.await_excluded(2, "a different data directory")
        self.assertFalse(self.is_connected(1, 2))

    def test_a_protocol_without_records(self):
        self.change_protocol("    @on_record\n", "")
        self.up(1, 2)
        self.await_connected(1, 2)
        self.down(2)
        self.move("data2", "lost")
        self.up(2)
        self.await_connected(1, 2)

    def test_addresses_may_change_but_not_the_size(self):
        self.up(1, 2, nodes=2)
        self.await_connected(1, 2)
        self.down(1, 2)
        for nodes in (1, 3):
            self.check_refused(73, f"nodes=2, not nodes={nodes}", nodes=nodes)
        self.members.reverse()
        self.up(1, 2, nodes=2)
        self.await_connected(1, 2)

    def test_peers_with_different_lists(self):
        self.up(1, nodes=2)
        self.up(2)
        self.await_log(2, "another member list")
        self.assertFalse(self.is_connected(1, 2))

    def test_a_start_may_require_data(self):
        for _ in range(2):
            self.check_refused(73, "there is no log", "--require-data")
        self.assertEqual(self.restart(self.start(), "--require-data").poll(), None)

    def test_damaged_files(self):
        self.up(1, nodes=1)
        self.down(1)
        for name in ("identity", "members"):
            (self.folder / "data1" / name).write_text("{")
            self.check_refused(73, f"{name}: the file is damaged")

    def test_empty_values(self):
        flags = ("--http-token-file", "--https-certificate", "--https-key", "--tls-certificate", "--tls-key",
                 "--tls-authority", "--http-members")
        node = self.launch(*(word for flag in flags for word in (flag, "")), stdin=subprocess.DEVNULL)
        log = "".join(itertools.takewhile(lambda line: "info: started" not in line, node.stderr))
        self.assertCountEqual(re.findall(r"warning: (\S+) is empty", log), flags)
        self.assertIsNone(node.poll())
        self.check_refused(64, "give all three", "--tls-certificate", "", "--tls-key=k", "--tls-authority=a")

    def test_empty_values_that_mean_the_default(self):
        self.assertIsNone(self.start("--journal", "", "--cluster", "", "--secret-key", "", "--public-keys", "").poll())

    def test_a_directory_is_lost_during_an_upgrade(self):
        self.create(1, 2)
        self.up(3)  # has a log, but no records
        self.down(1, 2, 3)
        for file in (*self.folder.glob("data?/identity"), *self.folder.glob("data?/members")):
            file.unlink()
        self.move("data2", "lost")
        self.up(1, 3, 2)
        flags = self.await_excluded(2, "--replaces unknown")
        self.down(2)
        self.up(2, flags=flags)
        self.await_connected(1, 2, 3)

    def programs_of(self, release):
        """Within the result, nodes start with the released program."""
        file = RELEASED / release / "programs.tar.xz"
        if not file.exists() or not can_run():
            self.skipTest(f"it needs the programs in {file}")
        with tarfile.open(file) as archive:
            archive.extractall(self.folder / "released")
        return mock.patch("served.PROGRAMS", next(self.folder.rglob("lockstep-serve")).parent)

    def test_an_earlier_version_ignores_the_list_of_retired_directories(self):
        released = self.programs_of("111e662")
        self.declare_wipes()
        self.create(1, 2)
        self.down(2)
        self.move("data2", "lost")
        self.create(2)
        self.await_connected(1, 2)
        with released:
            self.up(3)
        self.await_connected(1, 2, 3)

    def test_an_upgrade_from_a_version_with_identities(self):
        self.test_a_rolling_upgrade_and_a_rollback("111e662")

    def test_a_rolling_upgrade_and_a_rollback(self, release="44b99f1"):
        released = self.programs_of(release)
        with released:
            self.create(1, 2, 3)
        for number in (1, 2, 3):
            self.down(number)
            self.up(number)
            self.await_connected(1, 2, 3)
            self.assertEqual(self.ask("write", number, records=1), holds(2))
            self.assertEqual(self.ask("transfer", size=1), holds(0, 1))
        self.down(2)
        with released:
            self.up(2)
        self.await_connected(1, 2, 3)
        self.assertEqual(self.ask("write", 2, records=1), holds(3))


if __name__ == "__main__":
    main()
