// The invariants of Raft (Ongaro and Ousterhout, 2014, figures 2 and 3), for an implementation that
// reports its logs and indexes in notices. A node's log may begin at any index.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "core/text/to_text.hpp"
#include "sim/check/state_key.hpp"
#include "sim/hosted/checks/declaration.hpp"
#include "sim/hosted/checks/monitor.hpp"
#include "sim/hosted/checks/ready_made_rules.hpp"

namespace lockstep::hosted {
namespace {

class RaftMonitor final : public NoticeMonitor {
  using Index = std::int64_t;
  using Term = std::int64_t;

 public:
  [[nodiscard]] std::unique_ptr<NoticeMonitor> clone() const override {
    return std::make_unique<RaftMonitor>(*this);
  }

  [[nodiscard]] std::vector<std::string> notices() const override {
    return {"elected", "voted",    "appended",        "truncated",         "committed",
            "applied", "progress", "members_changed", "snapshot_installed"};
  }
  [[nodiscard]] std::vector<std::string> rules() const override {
    std::vector<std::string> names;
    for (const ReadyMadeRule& rule : ready_made_rules()) {
      if (rule.check == "raft") names.emplace_back(rule.word);
    }
    return names;
  }
  [[nodiscard]] std::string_view premise_of(std::string_view rule) const override {
    return ready_made_rule("raft", rule).premise;
  }

  bool noticed(SeenNotice& notice) override {
    Server& server = servers_[notice.node];
    const std::string& type = notice.type;
    if (type == "elected") elected(notice, server);
    if (type == "voted") voted(notice);
    if (type == "appended") appended(notice, server);
    if (type == "truncated") truncate(notice, server, notice.integer("index"));
    if (type == "committed") committed(notice, server);
    if (type == "applied") applied(notice, server);
    if (type == "progress") progressed(notice, server);
    if (type == "snapshot_installed") installed(notice, server);
    if (type != "members_changed") return true;
    members_changed(notice, server);
    return false;
  }
  void left(NodeId node) override { servers_.erase(node); }

  [[nodiscard]] std::string missing(const ConnectedNodes& /*group*/,
                                    Instant /*horizon*/) const override {
    return "";
  }
  [[nodiscard]] std::string history() const override {
    return sim::state_key(servers_, leaders_, votes_, created_, committed_, applied_,
                          reports_commits_);
  }

 private:
  struct Entry {
    Term term = 0;
    std::string value;  // empty if it is unknown, as for the last entry of a snapshot

    [[nodiscard]] bool matches(const Entry& other) const {
      return term == other.term && (value.empty() || other.value.empty() || value == other.value);
    }
    [[nodiscard]] std::string text() const {
      return fmt::format("{} of term {}", value.empty() ? "an entry" : abridged(value), term);
    }
    void append_to(std::string& key) const { sim::append_key(key, term, value); }
  };
  // The first report of an entry.
  struct Report {
    Entry entry;
    NodeId node;
    Term term = 0;  // in which it was committed; in `created_`, that of the entry before, or -1
    void append_to(std::string& key) const { sim::append_key(key, entry, term); }
  };
  // What a node has reported since its start.
  struct Server {
    std::map<Index, Entry> log;
    Index commit = 0, highest_commit = 0, snapshot = 0, applied = 0;
    Term led = -1;       // the latest term in which it was elected
    Index removed = -1;  // the first entry that it has removed since then
    std::map<NodeId, std::pair<Term, Index>> matches;
    bool is_only_voter = false;

    [[nodiscard]] std::vector<std::pair<Index, Entry>> entries(Index after, Index upto) const {
      return {log.upper_bound(after), log.upper_bound(std::max(after, upto))};
    }
    // A snapshot stands for the entries before the log.
    [[nodiscard]] bool holds(Index index, const Entry& entry) const {
      const auto found = log.lower_bound(index);
      return found != log.end() &&
             (found->first == index ? found->second.matches(entry) : found == log.begin());
    }
    void append_to(std::string& key) const {
      sim::append_key(key, log, commit, highest_commit, snapshot, applied, led, removed, matches,
                      is_only_voter);
    }
  };

  void voted(SeenNotice& notice) {
    const Term term = notice.integer("term");
    const NodeId candidate = notice.node_in("candidate");
    if (candidate == nobody) return;
    const NodeId first = votes_.try_emplace({notice.node, term}, candidate).first->second;
    if (first == candidate) return;
    notice.violates("single vote", fmt::format("voted for {} in term {}, but had voted for {}",
                                               display_name(candidate), term, display_name(first)));
  }

  void elected(SeenNotice& notice, Server& server) {
    const Term term = notice.integer("term");
    if (server.led == term) return check_append_only(notice, server, term);
    server.led = term;
    server.removed = -1;
    if (const NodeId first = leaders_.try_emplace(term, notice.node).first->second;
        first != notice.node) {
      notice.violates("election safety", fmt::format("was elected in term {}, but so was {}", term,
                                                     display_name(first)));
    }
    for (const auto& [index, report] : committed_) {
      if (report.term >= term || server.holds(index, report.entry)) continue;
      return notice.violates(
          "leader completeness",
          fmt::format("was elected in term {} without {} at index {}, which {} had committed", term,
                      report.entry.text(), index, display_name(report.node)));
    }
  }

  // No notice says that a leader has stepped down. A removal therefore counts only once the node
  // shows that it is still in its own term.
  static void check_append_only(SeenNotice& notice, const Server& server, Term term) {
    if (server.led != term || server.removed < 0) return;
    notice.violates("leader append only",
                    fmt::format("removed its entries from index {} as the leader of term {}",
                                server.removed, term));
  }

  void appended(SeenNotice& notice, Server& server) {
    const Index index = notice.integer("index");
    const bool has_value = notice.body.find("value") != nullptr;
    Entry entry{notice.integer("term"), has_value ? notice.value("value") : ""};
    if (entry.value == "null") entry.value.clear();
    const auto old = server.log.find(index);
    if (old == server.log.end() || !old->second.matches(entry)) {
      if (!server.log.empty() && index > server.log.rbegin()->first + 1) {
        notice.violates("log matching", fmt::format("appended at index {}, but its log ends at {}",
                                                    index, server.log.rbegin()->first));
      }
      truncate(notice, server, index);
    }
    const auto before = server.log.find(index - 1);
    check_matching(notice, index, entry, before == server.log.end() ? -1 : before->second.term);
    Entry& kept = server.log[index];
    kept.term = entry.term;
    if (kept.value.empty()) kept.value = entry.value;
  }

  // By induction, two logs that share an index and a term then agree on all earlier entries.
  void check_matching(SeenNotice& notice, Index index, const Entry& entry, Term before) {
    Report& first =
        created_.try_emplace({index, entry.term}, Report{entry, notice.node, before}).first->second;
    if (first.term < 0) first.term = before;
    if (first.entry.value.empty()) first.entry.value = entry.value;
    if (!first.entry.matches(entry)) {
      notice.violates("log matching",
                      fmt::format("appended {} at index {}, but {} had {} there", entry.text(),
                                  index, display_name(first.node), first.entry.text()));
    } else if (before >= 0 && before != first.term) {
      notice.violates(
          "log matching",
          fmt::format(
              "appended {} at index {} after term {}, but in another log it follows term {}",
              entry.text(), index, before, first.term));
    }
  }

  static void truncate(SeenNotice& notice, Server& server, Index from) {
    const auto first = server.log.lower_bound(from);
    if (first == server.log.end()) return;
    if (first->first <= server.highest_commit) {
      notice.violates("committed entry kept",
                      fmt::format("removed its entries from index {}, but had committed up to {}",
                                  first->first, server.highest_commit));
    }
    if (server.removed < 0) server.removed = first->first;
    server.log.erase(first, server.log.end());
  }

  void installed(SeenNotice& notice, Server& server) {
    const Index index = notice.integer("index");
    const Entry last{notice.integer("term"), ""};
    if (index == 0) return;
    if (const auto own = server.log.find(index);
        own == server.log.end() || !own->second.matches(last)) {
      truncate(notice, server, index);
      server.log = {{index, last}};
    }
    server.snapshot = index;
    // The term in which the entry was committed is unknown, so no leader is held to it yet.
    note_committed(notice, index, {last, notice.node, unknown_term});
  }

  void committed(SeenNotice& notice, Server& server) {
    const Index index = notice.integer("index");
    const Term term = notice.integer("term");
    reports_commits_ = true;
    check_append_only(notice, server, term);
    if (index < server.commit) {
      notice.violates("commit monotonic",
                      fmt::format("lowered its commit index from {} to {}", server.commit, index));
    }
    const Index last = server.log.empty() ? 0 : server.log.rbegin()->first;
    if (index > last && !created_.empty()) {
      notice.violates("commit within log",
                      fmt::format("committed index {}, but its log ends at {}", index, last));
    }
    if (index > server.commit && server.led == term) check_counting(notice, server, index);
    for (const auto& [at, entry] : server.entries(server.commit, index))
      note_committed(notice, at, {entry, notice.node, std::max(term, entry.term)});
    server.commit = index;
    server.highest_commit = std::max(server.highest_commit, index);
  }

  // Section 5.4.2. No other node can replace the entries of a cluster's only voter.
  static void check_counting(SeenNotice& notice, const Server& leader, Index index) {
    const auto entry = leader.log.find(index);
    if (leader.is_only_voter || entry == leader.log.end() || entry->second.term == leader.led)
      return;
    notice.violates("commit own term",
                    fmt::format("leads term {} and committed up to index {}, which has term {}",
                                leader.led, index, entry->second.term));
  }

  void note_committed(SeenNotice& notice, Index index, const Report& report) {
    const auto [found, is_new] = committed_.try_emplace(index, report);
    Report& first = found->second;
    if (!first.entry.matches(report.entry)) {
      return notice.violates(
          "commit agreement",
          fmt::format("committed {} at index {}, but {} had committed {}", report.entry.text(),
                      index, display_name(first.node), first.entry.text()));
    }
    if (first.entry.value.empty()) first.entry.value = report.entry.value;
    if (!is_new && first.term != unknown_term) return;
    first.term = report.term;
    for (const auto& [node, other] : servers_) {
      if (other.led <= first.term || other.holds(index, first.entry)) continue;
      return notice.violates(
          "leader completeness",
          fmt::format("committed {} at index {} in term {}, which the leader of term {}, {}, lacks",
                      first.entry.text(), index, first.term, other.led, display_name(node)));
    }
  }

  void applied(SeenNotice& notice, Server& server) {
    const Index index = notice.integer("index");
    if (index < server.applied) {
      notice.violates("apply order", fmt::format("applied index {}, but had already reached {}",
                                                 index, server.applied));
    } else if (reports_commits_ && index > std::max(server.highest_commit, server.snapshot)) {
      notice.violates("apply order", fmt::format("applied index {}, but has committed only {}",
                                                 index, server.highest_commit));
    }
    for (const auto& [at, entry] : server.entries(server.applied, index)) {
      Report& first = applied_.try_emplace(at, Report{entry, notice.node}).first->second;
      if (first.entry.value.empty() && first.entry.matches(entry)) first.entry = entry;
      if (first.entry.matches(entry)) continue;
      notice.violates("state machine safety",
                      fmt::format("applied {} at index {}, but {} had applied {}", entry.text(), at,
                                  display_name(first.node), first.entry.text()));
    }
    server.applied = index;
  }

  static void progressed(SeenNotice& notice, Server& server) {
    const Term term = notice.integer("term");
    const NodeId follower = notice.node_in("follower");
    const Index next = notice.integer("next");
    const Index match = notice.integer("match");
    check_append_only(notice, server, term);
    if (next <= match) {
      notice.violates("next index",
                      fmt::format("has the next index {} for {}, but the match index {}", next,
                                  display_name(follower), match));
    }
    const auto [before_term, before] = std::exchange(server.matches[follower], {term, match});
    if (before_term != term || match >= before) return;
    notice.violates("match index", fmt::format("lowered the match index of {} from {} to {}",
                                               display_name(follower), before, match));
  }

  // A leader starts again with a follower that was removed and added back.
  static void members_changed(const SeenNotice& notice, Server& server) {
    const std::set<NodeId> voters = voters_in(notice);
    server.is_only_voter = voters == std::set{notice.node};
    std::erase_if(server.matches, [&](const auto& match) { return !voters.contains(match.first); });
  }

  static constexpr Term unknown_term = INT64_MAX;

  std::map<NodeId, Server> servers_;
  // The rest outlasts crashes.
  std::map<Term, NodeId> leaders_;
  std::map<std::pair<NodeId, Term>, NodeId> votes_;
  std::map<std::pair<Index, Term>, Report> created_;
  std::map<Index, Report> committed_, applied_;
  bool reports_commits_ = false;
};

}  // namespace

std::set<NodeId> voters_in(const SeenNotice& notice) {
  std::set<NodeId> voters = notice.nodes_in("voters");
  if (notice.body.find("outgoing") != nullptr) voters.merge(notice.nodes_in("outgoing"));
  return voters;
}

std::unique_ptr<NoticeMonitor> raft_monitor(CheckDeclaration& declared, bool liveness) {
  if (liveness) declared.fail("has no liveness rule; declare a service, whose clients measure it");
  return std::make_unique<RaftMonitor>();
}

}  // namespace lockstep::hosted
