#!/usr/bin/env python3
"""The study message_log on three hosts whose links have the delays of its regions.

With LOCKSTEP_KEEP=1, it runs the whole study, and copies the results to results/studies."""

import csv
import os
import pathlib
import shlex
import shutil
import subprocess
import sys

import ssh_hosts
from common import PROGRAMS, ROOT, Case, main

# One way, as in scenarios/platforms/gcp3.json. This machine is 10 ms from the host in Belgium.
DELAYS = [[0, 66, 10, 133], [66, 0, 56, 89], [10, 56, 0, 123], [133, 89, 123, 0]]
COMMAND = """#!/bin/bash
[[ $1 != plot ]] || PYTHONPATH={root} exec {python} -B -m plots "$@"
exec {programs}/lockstep "$@"
"""


class Regions(Case):
    def test_the_measured_medians_are_within_a_tenth(self):
        # A checkout whose ./lockstep builds and installs nothing.
        (self.folder / "tools").mkdir()
        shutil.copy(ROOT / "tools/study.sh", self.folder / "tools")
        (self.folder / "scenarios").symlink_to(ROOT / "scenarios")
        # The other figures of the study are only simulated, and need the axes that a shorter test replaces.
        shutil.copytree(ROOT / "scenarios/studies/message_log", self.folder / "message_log",
                        ignore=shutil.ignore_patterns("scenario_*", "figure_*"))
        words = {"root": ROOT, "python": sys.executable, "programs": PROGRAMS}
        (self.folder / "lockstep").write_text(COMMAND.format(**{key: shlex.quote(str(words[key])) for key in words}))
        (self.folder / "lockstep").chmod(0o755)
        lines = [f"{address} directory=/mnt program=/run/lockstep-serve" for address in ssh_hosts.ADDRESSES]
        whole = bool(os.environ.get("LOCKSTEP_KEEP"))
        smaller = [] if whole else ["--set", 'sweep={"workload.rate": ["30 /s"]}']
        subprocess.run(["tools/study.sh", "message_log", *ssh_hosts.flags(self.folder, lines), *smaller],
                       cwd=self.folder, check=True)
        results = self.folder / "results/studies/message_log/latest"
        if whole:
            shutil.copytree(results, pathlib.Path("results/studies/message_log", results.resolve().name), symlinks=True)
        with open(results / "figure.csv", newline="") as file:
            medians = {(row["series"], row["x"]): float(row["y"]) for row in csv.DictReader(file)}
        measured = {key: value for key, value in medians.items() if key[0].endswith("measured")}
        self.assertEqual(len(measured), 12 if whole else 3)
        for (series, rate), value in measured.items():
            self.assertAlmostEqual(value / medians[series.replace("measured", "simulated"), rate], 1, delta=0.1)


if __name__ == "__main__":
    ssh_hosts.start(DELAYS)
    shutil.copy(PROGRAMS / "lockstep-serve", "/run")
    main()
