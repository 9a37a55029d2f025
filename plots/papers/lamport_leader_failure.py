"""The timeline of a leader's failure in the Lamport log over three regions."""

import statistics

from . import Row

TITLE = "Leader failure in the Lamport log"
SOURCE = "measurements of a three-region deployment of a similar message log, for which no publication can be cited"
SETUP = """\
The reference values were obtained by polling the nodes every 2 s. They are therefore accurate to only 2 s, which is
also the limit of the comparison.

The nodes are in Iowa, Belgium and Taiwan. The leader sends a heartbeat every second, followers suspect the leader after
5 s of silence, and a candidate waits 2 s for answers. Ten clients post a total of fifteen messages per second. The
leader crashes at a random time between two heartbeats. The metrics are the times from the crash until a survivor starts
an election, until a new leader is elected, and until the first message is acknowledged after that. The results are
based on 20 seeds."""
SCENARIO = "scenarios/lamport/paper_leader_failure.json"
SEEDS, LIMIT = 20, 2
RUNS = {"failure": ()}
FIGURES = (("lamport_leader_failure.json", ["failure"]), ("lamport_leader_failure_posts.json", ["failure"]))
PUBLISHED = {"an election": 5, "the next leader": 7, "messages again": 8}  # s after the death


def timeline(run):
    """(election, leader, messages) in s after the death."""
    death = next(fault["at"] for fault in run.faults() if fault["kind"] == "crash")
    after = [(begun, role) for spans in run.roles().values() for begun, _, role, _ in spans if begun > death]
    election = min(begun for begun, role in after if role == "electing")
    leader = min(begun for begun, role in after if role == "coordinator")
    ended, _, ok = run.operations()
    return tuple(float(at - death) for at in (election, leader, ended[ok & (ended >= leader)].min()))


def rows(found):
    times = zip(*map(timeline, found["failure"]))
    made = []
    for (what, published), own in zip(PUBLISHED.items(), times):
        ours = statistics.mean(own)
        made.append(Row(f"from the death to {what}, mean", "s", published, ours, ours - published, LIMIT, "s", len(own)))
    return made


def remark(found):
    election, leader, again = ([round(at, 2) for at in own] for own in zip(*map(timeline, found["failure"])))
    return (f"The timeout counts from the last heartbeat, which arrives up to a second before the crash. Elections "
            f"therefore start {min(election):.1f} to {max(election):.1f} s after the crash. A new leader is "
            f"elected after {min(leader):.1f} to {max(leader):.1f} s, and messages are acknowledged again after "
            f"{min(again):.1f} to {max(again):.1f} s. The reference value of 8 s consists of 5 s of timeout and 3 s of "
            f"election; the simulated parts are {statistics.mean(election):.1f} s and "
            f"{statistics.mean(again) - statistics.mean(election):.1f} s.")
