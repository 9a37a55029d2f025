#include "sim/check/consistency/convergence.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

namespace lockstep::sim::consistency {

namespace {

// In a history that names no nodes, each client stays at one node.
NodeId replica_of(const KeyUse& use) {
  return use.operation->server != nobody ? use.operation->server : use.operation->client;
}

bool ends_before(const KeyUse& first, const KeyUse& second) {
  return end_of(*first.operation) < start_of(*second.operation);
}

std::vector<KeyUse> find_final_reads(const KeyHistory& key, std::optional<Instant> settled) {
  std::optional<Moment> quiet;
  for (const KeyUse& write : key.writes) {
    const HistoryOperation& it = *write.operation;
    quiet = std::max(quiet, std::optional(is_acknowledged(it) ? end_of(it) : start_of(it)));
  }
  std::vector<KeyUse> reads;
  std::set<NodeId> replicas;
  for (auto read = key.reads.rbegin(); read != key.reads.rend(); ++read) {
    if (start_of(*read->operation) <= quiet) break;
    if (settled ? read->operation->invoked >= *settled : replicas.insert(replica_of(*read)).second)
      reads.push_back(*read);
  }
  std::ranges::reverse(reads);
  return reads;
}

// The latest of these acknowledged operations at each node.
using LatestAt = std::map<NodeId, const KeyUse*>;
const KeyUse* later_at_same_node(const LatestAt& latest, const KeyUse& use) {
  const auto found = latest.find(replica_of(use));
  return found != latest.end() && ends_before(use, *found->second) ? found->second : nullptr;
}

Result check_final_register(const KeyHistory& key, Index initial) {
  LatestAt latest;
  std::map<Index, std::vector<Index>> overwritten;  // by value: the proof; empty if it may remain
  for (const KeyUse& write : key.writes) {
    if (write.access->kind == Access::Kind::extend)
      return undecided("a register has appends to its text", "use puts, or lists");
    if (!is_acknowledged(*write.operation)) continue;
    latest[replica_of(write)] = &write;
    overwritten[initial] = {write.place};
  }
  overwritten.try_emplace(initial);
  for (const KeyUse& write : key.writes) {
    const KeyUse* const later = later_at_same_node(latest, write);
    if (later == nullptr) overwritten[write.access->value] = {};
    if (later != nullptr)
      overwritten.try_emplace(write.access->value, std::vector{write.place, later->place});
  }
  for (const KeyUse& read : key.reads) {
    if (!overwritten.contains(read.access->value))
      return violated("a read returns a value that was never written", {read.place});
  }
  for (const KeyUse& read : key.final_reads) {
    std::vector<Index> conflict = overwritten.at(read.access->value);
    if (conflict.empty()) continue;
    conflict.push_back(read.place);
    return violated("an acknowledged write is lost", conflict);
  }
  return {};
}

struct Element {
  std::vector<const KeyUse*> adds, removes;
  std::map<NodeId, const KeyUse*> first_shown;  // the read that returns it first at each node

  // The operations which prove that the element must remain; none if it need not.
  [[nodiscard]] std::vector<Index> must_remain(bool add_wins) const {
    const auto by_end = [](const KeyUse* use) { return end_of(*use->operation); };
    const KeyUse* const last = removes.empty() ? nullptr : std::ranges::max(removes, {}, by_end);
    for (const KeyUse* add : adds) {
      if (!is_acknowledged(*add->operation)) continue;
      if (last == nullptr) return {add->place};
      if (add_wins && ends_before(*last, *add)) return {last->place, add->place};
    }
    return {};
  }

  // The operations which prove that a remove has seen each add; none if they do not exist.
  [[nodiscard]] std::vector<Index> must_be_gone() const {
    LatestAt latest;
    std::vector<Index> proof, proof_of_first;
    for (const KeyUse* remove : removes) {
      if (!is_acknowledged(*remove->operation)) continue;
      latest[replica_of(*remove)] = remove;
      const auto shown = first_shown.find(replica_of(*remove));
      const KeyUse* witness = remove->operation->found == "true" ? remove : nullptr;
      if (shown != first_shown.end() && ends_before(*shown->second, *remove))
        witness = shown->second;
      if (witness != nullptr && !adds.empty() &&
          (adds.size() == 1 || ends_before(*witness, *adds[1])))
        proof_of_first = {adds[0]->place, witness->place, remove->place};
    }
    for (const KeyUse* add : adds) {
      if (const KeyUse* const remove = later_at_same_node(latest, *add))
        proof = {add->place, remove->place};
      else if (add == adds.front() && !proof_of_first.empty())
        proof = proof_of_first;
      else
        return {};
    }
    return proof;
  }
};

Result check_final_elements(const KeyHistory& key, const Accesses& all) {
  std::map<Index, Element> elements;
  for (const KeyUse& write : key.writes) {
    Element& element = elements[write.access->value];
    if (write.access->kind == Access::Kind::write) element.adds.push_back(&write);
    if (write.access->kind == Access::Kind::remove && write.operation->found != "false")
      element.removes.push_back(&write);
  }
  for (const KeyUse& read : key.reads) {
    std::map<Index, std::size_t> counts;
    for (const Index value : read.access->elements) {
      Element& element = elements[value];
      if (++counts[value] > (all.type == DataType::lists ? element.adds.size() : 1) ||
          element.adds.empty())
        return violated(fmt::format("a read returns {} {}", all.values[value],
                                    element.adds.empty() ? "although it was never added" : "twice"),
                        {read.place});
      if (element.removes.empty()) continue;
      const KeyUse*& first = element.first_shown[replica_of(read)];
      if (first == nullptr || end_of(*read.operation) < end_of(*first->operation)) first = &read;
    }
  }
  std::vector<std::multiset<Index>> finals;
  for (const KeyUse& read : key.final_reads)
    finals.emplace_back(read.access->elements.begin(), read.access->elements.end());
  for (const auto& [value, element] : elements) {
    const auto is_ok = [](const KeyUse* add) { return is_acknowledged(*add->operation); };
    const auto copies =
        all.type == DataType::lists ? std::ranges::count_if(element.adds, is_ok) : 1;
    const auto remains = element.must_remain(all.type == DataType::observed_remove_set);
    const auto gone = element.must_be_gone();
    for (std::size_t read = 0; read < finals.size(); ++read) {
      const bool is_there = std::cmp_greater_equal(finals[read].count(value), copies);
      std::vector<Index> conflict = is_there ? gone : remains;
      if (conflict.empty()) continue;
      conflict.push_back(key.final_reads[read].place);
      return violated(fmt::format("the element {} is {}", all.values[value],
                                  is_there ? "back after its removal" : "lost"),
                      conflict);
    }
  }
  return {};
}

// The sums of all subsets, ascending. Empty if that takes too many steps.
std::vector<std::int64_t> subset_sums(const std::map<std::int64_t, std::int64_t>& counts,
                                      std::uint64_t steps) {
  std::vector<std::int64_t> sums{0};
  for (auto [amount, left] : counts) {
    for (std::int64_t taken = 1; left > 0; left -= taken, taken = std::min(2 * taken, left)) {
      if (10 * sums.size() > steps) return {};
      steps -= 10 * sums.size();
      std::vector<std::int64_t> shifted = sums, both;
      for (std::int64_t& sum : shifted) sum += amount * taken;
      std::ranges::set_union(sums, shifted, std::back_inserter(both));
      sums = std::move(both);
    }
  }
  return sums;
}

Result check_final_counter(const KeyHistory& key, std::uint64_t steps) {
  std::int64_t certain = 0, least = 0, most = 0, unknown_least = 0, unknown_most = 0;
  std::map<std::int64_t, std::int64_t> unknown;  // how often each amount occurs
  for (const KeyUse& write : key.writes) {
    const std::int64_t amount = write.access->number;
    (amount < 0 ? least : most) += amount;
    if (is_acknowledged(*write.operation)) {
      certain += amount;
    } else {
      (amount < 0 ? unknown_least : unknown_most) += amount;
      ++unknown[amount];
    }
  }
  for (const KeyUse& read : key.reads) {
    if (read.access->number < least || read.access->number > most)
      return violated(fmt::format("the adds can only give {} to {}", least, most), {read.place});
  }
  const std::vector<std::int64_t> sums = subset_sums(unknown, steps);
  for (const KeyUse& read : key.final_reads) {
    const std::int64_t rest = read.access->number - certain;
    if (sums.empty() ? rest >= unknown_least && rest <= unknown_most
                     : std::ranges::binary_search(sums, rest))
      continue;
    return violated(fmt::format("the acknowledged adds sum to {}, and no adds of unknown outcome "
                                "make up the difference",
                                certain),
                    {read.place});
  }
  return sums.empty() ? undecided("the adds of unknown outcome have too many sums") : Result();
}

// A write of unknown outcome may take effect between two reads, unless the store has settled.
Result check_agreement(const KeyHistory& key, DataType type, bool has_settled) {
  std::set<Index> unknown;
  for (const KeyUse& write : key.writes) {
    if (!has_settled && !is_acknowledged(*write.operation)) unknown.insert(write.access->value);
  }
  const auto certain_part = [&](Access read) {
    std::erase_if(read.elements, [&](Index value) { return unknown.contains(value); });
    return unknown.empty() ? read : Access{read.kind, read.key, 0, read.elements};
  };
  Result result;
  for (const KeyUse& read : key.final_reads) {
    const KeyUse& last = key.final_reads.back();
    if (same_result(type, *read.access, *last.access)) continue;
    const bool is_late = type != DataType::registers || unknown.contains(read.access->value) ||
                         unknown.contains(last.access->value);
    if (!is_late || !same_result(type, certain_part(*read.access), certain_part(*last.access)))
      return violated("the final reads disagree", {read.place, last.place});
    result = undecided("the final reads disagree, but a write of unknown outcome may be under way");
  }
  return result;
}

}  // namespace

std::vector<KeyHistory> key_histories(const Accesses& accesses, std::optional<Instant> settled) {
  std::vector<KeyHistory> keys(accesses.keys.size());
  const Sessions sessions(accesses.history, client_operations(accesses.history));
  for (const Index place : sessions.order) {
    const HistoryOperation& operation = accesses.history[place];
    for (const Access& access : accesses.of[place]) {
      if (!access.reads()) keys[access.key].writes.push_back({place, &operation, &access});
      if (access.kind == Access::Kind::read && is_acknowledged(operation))
        keys[access.key].reads.push_back({place, &operation, &access});
    }
  }
  for (KeyHistory& key : keys) key.final_reads = find_final_reads(key, settled);
  return keys;
}

bool same_result(DataType type, const Access& a, const Access& b) {
  if (a.value != b.value || a.number != b.number || a.elements.size() != b.elements.size())
    return false;
  return a.elements == b.elements ||
         (type != DataType::lists && std::set(a.elements.begin(), a.elements.end()) ==
                                         std::set(b.elements.begin(), b.elements.end()));
}

Result check_convergence(const Accesses& accesses, const Options& options) {
  const std::vector<KeyHistory> keys = key_histories(accesses, options.settled);
  Result worst;
  for (Index index = 0; index < keys.size(); ++index) {
    const KeyHistory& key = keys[index];
    const std::vector<Result> results{
        check_agreement(key, accesses.type, options.settled.has_value()),
        accesses.has_elements()              ? check_final_elements(key, accesses)
        : accesses.type == DataType::counter ? check_final_counter(key, options.steps)
                                             : check_final_register(key, accesses.initial[index]),
        key.final_reads.empty() && !key.writes.empty()
            ? undecided(
                  (accesses.keys[index].empty() ? "the history" : "key " + accesses.keys[index]) +
                      " has no final read",
                  "read it at every node after the writes have spread")
            : Result()};
    for (const Result& result : results) {
      if (result.verdict == Result::Verdict::violated) return result;
      if (worst.verdict == Result::Verdict::valid) worst = result;
    }
  }
  return worst;
}

}  // namespace lockstep::sim::consistency
