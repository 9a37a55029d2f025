"""Prints a sweep's runs.csv with the same three metrics for every protocol."""

import csv
import sys

KEPT = ["protocol", "leader", "nodes", "seed", "verdict"]


def costs(run: dict[str, str]) -> list[str]:
    if run["protocol"] == "hotstuff":  # it has no clients
        return [run["commit_latency_ms"], run["longest_commit_gap_ms"], run["messages_per_commit"]]
    operations = float(run["operations_ok"])
    messages = str(float(run["messages_sent"]) / operations) if operations else ""
    return [run["latency_p50_ms"], run["latency_max_ms"], messages]


with open(sys.argv[1], newline="", encoding="utf-8") as runs:
    table = csv.writer(sys.stdout)
    table.writerow(KEPT + ["latency_ms", "pause_ms", "messages"])
    table.writerows([run[column] for column in KEPT] + costs(run) for run in csv.DictReader(runs))
