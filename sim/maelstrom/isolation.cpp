#include "sim/maelstrom/isolation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "sim/maelstrom/dependency_graph.hpp"

namespace lockstep::sim::maelstrom {

namespace {

using EdgeKind = DependencyGraph::Kind;
using Txn = std::size_t;                  // a position in the history
using Values = std::vector<std::string>;  // each as JSON

// Each level forbids everything that the levels before it forbid.
enum class Level : std::uint8_t { uncommitted, committed, atomic_view, atomic, snapshot, serial };
struct IsolationModel {
  const char* name;
  Level level;
  EdgeKind edges;  // the last kind of edge that may be part of a forbidden cycle
};
constexpr IsolationModel isolation_models[] = {
    {"read-uncommitted", Level::uncommitted, EdgeKind::ww},
    {"read-committed", Level::committed, EdgeKind::wr},
    {"monotonic-atomic-view", Level::atomic_view, EdgeKind::wr},
    {"read-atomic", Level::atomic, EdgeKind::wr},
    {"snapshot-isolation", Level::snapshot, EdgeKind::rw},
    {"strong-session-snapshot-isolation", Level::snapshot, EdgeKind::session},
    {"strong-snapshot-isolation", Level::snapshot, EdgeKind::real_time},
    {"repeatable-read", Level::serial, EdgeKind::rw},  // the same without predicate reads
    {"serializable", Level::serial, EdgeKind::rw},
    {"strong-session-serializable", Level::serial, EdgeKind::session},
    {"strong-serializable", Level::serial, EdgeKind::real_time},
    {"strict-serializable", Level::serial, EdgeKind::real_time}};

// The state of a key after one write, or before all writes.
struct Version {
  std::optional<Txn> writer;
  const Version* previous = nullptr;  // the writer's previous write to the key
  bool intermediate = false;          // the writer writes the key again
  std::set<Txn> readers, overwriters;
};

struct KeyHistory {
  Version initial;
  std::map<std::string, Version> versions;  // by the written value
  Values longest;                           // the longest list that was read
  Txn longest_reader = 0;
};

class IsolationCheck {
 public:
  IsolationCheck(const History& history, bool lists, const IsolationModel& model,
                 Findings& findings)
      : history_(history), lists_(lists), model_(model), findings_(findings) {}

  void run() {
    for (Txn txn = 0; txn < history_.size(); ++txn) index_writes(txn);
    for (Txn txn = 0; txn < history_.size(); ++txn) {
      if (history_[txn].ok()) replay(txn);
    }
    // Dependencies that rest on impossible reads would only confuse.
    if (!findings_.violations.empty()) return;
    for (auto& [name, key] : keys_) {
      if (lists_)
        order_list(key);
      else
        order_register(key);
      add_edges(key.initial);
      for (const auto& [value, version] : key.versions) add_edges(version);
    }
    add_session_edges();
    add_real_time_edges();
    if (model_.level == Level::atomic_view || model_.level == Level::atomic) find_fractured_read();
    find_cycle();
  }

 private:
  void index_writes(Txn txn) {
    std::map<std::string, Version*> latest;
    for (const Body& operation : history_[txn].request["txn"]) {
      if (operation[0] == "r") continue;
      const std::string key = operation[1].dump();
      Version& version = keys_[key].versions[operation[2].dump()];
      version.writer = txn;
      if (Version* const previous = std::exchange(latest[key], &version)) {
        version.previous = previous;
        previous->intermediate = true;
      }
    }
  }

  void replay(Txn txn) {
    std::map<std::string, Values> own_writes;
    std::map<std::string, Version*> last_read;
    const Body results = history_[txn].replied("txn");
    for (std::size_t index = 0; index < results.size(); ++index) {
      const Body& operation = history_[txn].request["txn"][index];
      const std::string key = operation[1].dump();
      if (operation[0] == "r") {
        last_read[key] = read(txn, key, values_in(results[index][2], keys_[key]), own_writes[key]);
        continue;
      }
      if (!lists_) own_writes[key].clear();
      own_writes[key].push_back(operation[2].dump());
      if (last_read[key] != nullptr) last_read[key]->overwriters.insert(txn);
    }
  }

  [[nodiscard]] Values values_in(const Body& result, const KeyHistory& key) const {
    // Many programs return 0 for a register that does not exist, and Maelstrom accepts that.
    if (result == 0 && !key.versions.contains("0")) return {};
    if (!lists_ && !result.is_null()) return {result.dump()};
    Values values;
    for (const Body& value : result) values.push_back(value.dump());
    return values;
  }

  // Returns the version by another transaction that the read saw, if it saw one.
  Version* read(Txn txn, const std::string& name, Values values, const Values& own_writes) {
    KeyHistory& key = keys_[name];
    if (values.size() < own_writes.size() ||
        !std::equal(own_writes.rbegin(), own_writes.rend(), values.rbegin())) {
      report("internal consistency", txn, "does not read its own latest write to key " + name);
      return nullptr;
    }
    if (!lists_ && !own_writes.empty()) return nullptr;
    // Below snapshot isolation, other appends may still come before the transaction's own.
    const Values whole = values;
    values.resize(values.size() - own_writes.size());
    Version* version = &key.initial;
    for (const std::string& value : values) {
      version = version_read(txn, name, value);
      if (version == nullptr) return nullptr;
    }
    if (lists_) note_list(txn, name, model_.level >= Level::snapshot ? whole : values);
    if (version->intermediate && model_.level >= Level::committed) {
      report("intermediate read", txn,
             fmt::format("reads key {} between two writes of {} (G1b)", name,
                         described(*version->writer)));
    }
    version->readers.insert(txn);
    reads_[txn].push_back(version);
    return version;
  }

  // Null if the transaction cannot have read this value.
  Version* version_read(Txn txn, const std::string& name, const std::string& value) {
    auto& versions = keys_[name].versions;
    const auto found = versions.find(value);
    const auto reject = [&](const char* rule, const char* why) -> Version* {
      report(rule, txn, fmt::format("reads {} from key {}, {}", excerpt(value), name, why));
      return nullptr;
    };
    if (found == versions.end() || history_[*found->second.writer].invoked > history_[txn].returned)
      return reject("unwritten value", "which no client had written");
    const Txn writer = *found->second.writer;
    if (writer == txn) return reject("internal consistency", "before writing that value itself");
    if (history_[writer].result == Rpc::Result::failed && model_.level >= Level::committed)
      return reject("aborted read", "which a failed transaction wrote (G1a)");
    return &found->second;
  }

  void note_list(Txn txn, const std::string& name, const Values& list) {
    KeyHistory& key = keys_[name];
    if (std::set<std::string>(list.begin(), list.end()).size() < list.size())
      report("duplicate value", txn, "reads an element twice in key " + name);
    const auto [ours, theirs] =
        std::mismatch(list.begin(), list.end(), key.longest.begin(), key.longest.end());
    if (ours == list.end()) return;
    if (theirs == key.longest.end()) {
      key.longest = list;
      key.longest_reader = txn;
    } else if (model_.level >= Level::committed) {
      report("incompatible order", txn,
             fmt::format("and {} read lists from key {} of which neither starts with the other",
                         described(key.longest_reader), name));
    }
  }

  void order_list(KeyHistory& key) {
    std::set<std::string> seen;
    Version* last = &key.initial;
    for (const std::string& value : key.longest) {
      Version& next = key.versions.at(value);
      if (history_[*next.writer].result == Rpc::Result::failed) continue;
      if (next.previous != (last->intermediate ? last : nullptr)) {
        report("write cycle", key.longest_reader,
               "reads a list in which the appends of one transaction are not consecutive (G0)");
      }
      std::exchange(last, &next)->overwriters.insert(*next.writer);
      seen.insert(value);
    }
    // If reads may disagree, the longest list says nothing about the elements that it lacks.
    if (model_.level < Level::committed) return;
    for (const auto& [value, version] : key.versions) {
      if (history_[*version.writer].ok() && !seen.contains(value))
        last->overwriters.insert(*version.writer);
    }
  }

  void order_register(KeyHistory& key) {
    std::multimap<Instant, Txn> writers;  // the acknowledged ones, by their start
    for (const auto& [value, version] : key.versions) {
      const Rpc& writer = history_[*version.writer];
      if (writer.ok() || !version.readers.empty()) key.initial.overwriters.insert(*version.writer);
      if (writer.ok()) writers.emplace(writer.invoked, *version.writer);
    }
    if (model_.edges < EdgeKind::session) return;
    order_writes_of_clients(key);
    if (model_.edges < EdgeKind::real_time) return;
    // Of the writers that start after a version was acknowledged, take the first that finishes.
    std::optional<Txn> first;
    for (auto writer = writers.rbegin(); writer != writers.rend(); ++writer) {
      if (!first || history_[writer->second].returned < history_[*first].returned)
        first = writer->second;
      writer->second = *first;
    }
    for (auto& [value, version] : key.versions) {
      const Rpc& writer = history_[*version.writer];
      const auto later = writers.upper_bound(writer.returned);
      if (writer.ok() && later != writers.end()) version.overwriters.insert(later->second);
    }
  }

  void order_writes_of_clients(KeyHistory& key) const {
    std::map<Txn, Version*> acknowledged;
    for (auto& [value, version] : key.versions) {
      if (history_[*version.writer].ok() && !version.intermediate)
        acknowledged[*version.writer] = &version;
    }
    std::map<Txn, Version*> latest;  // by client
    for (const auto& [txn, version] : acknowledged) {
      if (Version* const previous = std::exchange(latest[history_[txn].client], version))
        previous->overwriters.insert(txn);
    }
  }

  void add_edges(const Version& version) {
    const std::size_t junction = graph_.add_junction();
    for (const Txn overwriter : version.overwriters) {
      if (version.writer) graph_.add(*version.writer, overwriter, EdgeKind::ww);
      graph_.add(junction, overwriter, EdgeKind::onward);
    }
    std::optional<Txn> updater;
    for (const Txn reader : version.readers) {
      if (version.writer) graph_.add(*version.writer, reader, EdgeKind::wr);
      if (!version.overwriters.contains(reader)) {
        graph_.add(reader, junction, EdgeKind::rw);
      } else if (!updater) {
        updater = reader;  // the junction would lead it back to itself
        for (const Txn other : version.overwriters) graph_.add(reader, other, EdgeKind::rw);
      } else if (model_.level >= Level::snapshot) {
        report("lost update", reader,
               fmt::format("and {} read the same version of a key, and both write that key",
                           described(*updater)));
      }
    }
  }

  void add_session_edges() {
    std::map<std::uint32_t, Txn> latest;
    for (Txn txn = 0; txn < history_.size(); ++txn) {
      const std::uint32_t client = history_[txn].client;
      if (latest.contains(client)) graph_.add(latest[client], txn, EdgeKind::session);
      if (history_[txn].ok()) latest[client] = txn;
    }
  }

  // The replies form a chain of junctions, from which edges lead to the later requests.
  void add_real_time_edges() {
    std::multimap<Instant, std::size_t> replies;
    for (Txn txn = 0; txn < history_.size(); ++txn) {
      if (!history_[txn].ok()) continue;
      const auto reply = replies.emplace(history_[txn].returned, graph_.add_junction());
      graph_.add(txn, reply->second, EdgeKind::real_time);
    }
    std::optional<std::size_t> previous;
    for (const auto& [time, junction] : replies) {
      if (previous) graph_.add(*previous, junction, EdgeKind::onward);
      previous = junction;
    }
    for (Txn txn = 0; txn < history_.size(); ++txn) {
      const auto later = replies.lower_bound(history_[txn].invoked);
      if (later != replies.begin()) graph_.add(std::prev(later)->second, txn, EdgeKind::onward);
    }
  }

  void find_fractured_read() {
    for (const auto& [txn, versions] : reads_) {
      for (auto seen = versions.begin(); seen != versions.end(); ++seen) {
        const std::optional<Txn> writer = (*seen)->writer;
        const auto is_older = [&](const Version* other) {
          return other->overwriters.contains(*writer);
        };
        const auto from = model_.level == Level::atomic ? versions.begin() : seen;
        if (writer && std::any_of(from, versions.end(), is_older))
          return report("fractured read", txn, "sees only some writes of " + described(*writer));
      }
    }
  }

  // Reports the cycle with the weakest kinds of edges.
  void find_cycle() {
    struct Anomaly {
      EdgeKind kind;
      const char *edge, *rule;
    };
    constexpr Anomaly anomalies[] = {{EdgeKind::ww, "ww", "write cycle"},
                                     {EdgeKind::wr, "wr", "read cycle"},
                                     {EdgeKind::rw, "rw", "anti-dependency cycle"},
                                     {EdgeKind::session, "session", "session cycle"},
                                     {EdgeKind::real_time, "real time", "real-time cycle"}};
    for (const Anomaly& anomaly : anomalies) {
      if (anomaly.kind > model_.edges) return;
      const auto cycle = graph_.find_cycle({anomaly.kind, model_.level == Level::serial});
      if (cycle.empty()) continue;
      std::string path;
      Instant end;
      for (Txn from = cycle.back().to; const auto& [to, kind] : cycle) {
        path += fmt::format("{} ({}) -{}-> ", operations_text(from), history_[from].origin(),
                            anomalies[static_cast<int>(kind) - 1].edge);
        end = std::max(end, history_[from].invoked);
        from = to;
      }
      return findings_.report(
          anomaly.rule, end,
          fmt::format("{} forbids the cycle {}", model_.name, excerpt(path + "the first", 2000)));
    }
  }

  [[nodiscard]] std::string operations_text(Txn txn) const {
    const Rpc& rpc = history_[txn];
    return rpc.ok() ? member_text(rpc.reply, "txn") : rpc.request["txn"].dump();
  }
  [[nodiscard]] std::string described(Txn txn) const {
    return fmt::format("{} ({})", excerpt(operations_text(txn)), history_[txn].origin());
  }
  void report(const char* rule, Txn txn, const std::string& text) {
    findings_.report(rule, history_[txn].returned, described(txn) + " " + text);
  }

  const History& history_;
  bool lists_;
  const IsolationModel& model_;
  Findings& findings_;
  std::map<std::string, KeyHistory> keys_;
  std::map<Txn, std::vector<const Version*>> reads_;
  DependencyGraph graph_{history_.size()};
};

}  // namespace

const std::vector<std::string>& model_names() {
  static const std::vector<std::string> names = [] {
    std::vector<std::string> all;
    for (const IsolationModel& model : isolation_models) all.emplace_back(model.name);
    return all;
  }();
  return names;
}

void check_isolation(const History& history, bool lists, const std::string& model,
                     Findings& findings) {
  for (const IsolationModel& known : isolation_models) {
    if (known.name == model) IsolationCheck(history, lists, known, findings).run();
  }
}

}  // namespace lockstep::sim::maelstrom
