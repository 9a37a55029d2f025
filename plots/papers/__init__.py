"""Figures and formulas that others published, each with what remakes it here.

A module has
  TITLE, SOURCE     what it is and where it is from
  SETUP             what was assumed where the source is silent
  SCENARIO          the file whose sweep or story is run
  SWEEPS            {folder: overrides}, as --set takes them; one sweep each, $DATA is the folder of DATA
  RUNS, SEEDS       {folder: overrides}: the story alone with so many seeds, for what is no figure of a run
  SCENARIOS         optional: {folder: file}, for the sweeps and runs that do not use SCENARIO
  QUERIES           optional: {name: arguments of the simulator}; rows() gets the JSON that each prints
  DATA              optional: {file: where it is from}, of what is no part of the project
  FIGURES           plot specs beside the module, each drawn of all sweeps, or (spec, [folder, …]): of these
                    sweeps, or of the first seed of one of RUNS
  ON_REQUEST        optional: why it runs only if it is named, as "takes five minutes"
  obstacle()        optional: why it cannot run on this machine, or ""
  measure(folder, options)
                    optional: {name: [result of each run]} of runs that it makes itself; rows() gets them too
  MISSES            optional: the rows that are published although they are outside their limits
  rows(found)       [Row], of {folder: table of a sweep, or [run_folder.RunFolder] a seed each}
  shown(rows)       optional: the rows of the page, where all would be too many
  remark(found)     optional: a paragraph below them, as why ours differ
and none of them draws or needs matplotlib to be imported.
"""

import dataclasses


@dataclasses.dataclass(frozen=True)
class Entry:
    """What the index of results/paper says of a comparison."""
    subject: str
    origin: str
    time: str
    fitted: str = "None"
    is_cited: bool = True


INDEX = {
    "raft_wan_elections": Entry("election times with servers down", "Ongaro's dissertation", "10 s"),
    "raft_figure_16": Entry("time to replace a crashed leader", "The Raft paper", "1 min",
                            "Shape and median of the disk latency"),
    "raft_split_votes": Entry("fraction of split votes", "Formula from Ongaro's dissertation", "2 to 4 min"),
    "bully_messages": Entry("messages and duration of an election", "Formulas", "3 s"),
    "flood_reach": Entry("peers reached and messages by TTL",
                         "Breadth-first search of a Gnutella crawl (14), formulas (15)", "15 s"),
    "flood_strategies": Entry("flooding, expanding ring and random walkers", "Formulas", "40 s"),
    "lamport_hundred_messages": Entry("100 concurrent messages", "Uncited deployment", "5 s",
                                      "Median and sigma of the network latency, client think time", is_cited=False),
    "lamport_leader_failure": Entry("recovery from a leader's crash", "Uncited deployment", "5 s",
                                    "None; the latencies are those of `lamport_regions`", is_cited=False),
    "lamport_regions": Entry("latency between three regions", "Uncited deployment", "2 s",
                             "The region file holds the reference values themselves, rounded", is_cited=False),
    "twins_violations": Entry("Twins scenarios that break a weakened HotStuff",
                              "The Twins paper (11), counting (11)", "2 s"),
    "twins_survival": Entry("correct protocols in all Twins scenarios of four rounds", "Counting", "2 min"),
    "byzantine_costs": Entry("messages and delays of Byzantine protocols",
                             "The Jolteon paper (2, each at four sizes), formulas (12)", "2 s"),
    "leader_link": Entry("Raft's peak throughput on a limited link", "Arithmetic", "3 s"),
    "md1_queue": Entry("waiting times for a link", "Formula of the M/D/1 queue", "20 s"),
    "processor_limits": Entry("throughput on one core, from calibrated costs", "Real processes",
                              "11 min, on request", "None; the costs are measured at the smallest size"),
    "shaped_links": Entry("peak throughput behind `tc tbf`", "Real processes; another run had two misses",
                          "7 min, on request, as root", "None, but twelve cases guided the model's design"),
    "hotstuff_throughput": Entry("throughput of 4 to 128 replicas", "The HotStuff paper (12), and their mean error",
                                 "3 min, on request", "Processor time for a vote, a proposal and a request"),
}
NAMES = tuple(INDEX)


@dataclasses.dataclass(frozen=True)
class Row:
    what: str         # the point and the figure, as "150–155 ms, median"
    unit: str
    published: float
    ours: float
    off: float        # in the unit of the limit
    limit: float
    limit_unit: str   # "%", "standard errors", or the unit
    n: int            # runs

    @property
    def within(self):
        return abs(self.off) <= self.limit


def by_share(what, unit, published, ours, limit, n):
    """The limit is a percentage of what was published."""
    return Row(what, unit, published, ours, 100 * (ours / published - 1), limit, "%", n)


def exact(what: str, published: float, ours: float, n: int = 1) -> Row:
    """A count, which may not differ at all."""
    return Row(what, "", published, ours, ours - published, 0, "", n)
