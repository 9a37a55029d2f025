#include "sim/check/consistency/sources.hpp"

#include <algorithm>

namespace lockstep::sim::consistency {

Sources::Sources(const Accesses& accesses, const Sessions& sessions, bool atomic)
    : all_(accesses), by_key_(accesses.keys.size()), left_out_(accesses.keys.size()) {
  for (Index key = 0; key < by_key_.size() && !all_.has_elements(); ++key)
    by_value_[{key, all_.initial[key]}] = by_key_[key] = {{no_index, all_.initial[key]}};
  add_steps(sessions, atomic);
  impossible_.resize(steps.size());
  for (Index step = 0; step < steps.size(); ++step) add_writes(step);
  for (const auto& [written, writes] : by_value_) {
    if (!all_.has_elements() || writes.size() == 1) continue;
    left_out_[written.first] = true;
    gap = undecided("an element is added twice to key " + all_.keys[written.first],
                    "use unique values");
  }
  for (Index step = 0; step < steps.size() && !violation; ++step) add_reads(step);
  if (!all_.has_elements()) require_writers();
}

void Sources::add_steps(const Sessions& sessions, bool atomic) {
  std::vector<Index> latest(sessions.count, no_index);
  for (const Index place : sessions.order) {
    const HistoryOperation& operation = all_.history[place];
    const Index session = sessions.session[place];
    const std::span<const Access> accesses = all_.of[place];
    const std::size_t size = !atomic && operation.is("txn") ? 1 : accesses.size();
    for (std::size_t first = 0; first < accesses.size(); first += size) {
      steps.push_back({place, session, latest[session], is_acknowledged(operation),
                       accesses.subspan(first, size)});
      if (is_acknowledged(operation)) latest[session] = static_cast<Index>(steps.size() - 1);
    }
  }
}

void Sources::add_writes(Index step) {
  std::map<Index, std::vector<Index>> written;
  for (const Access& access : steps[step].accesses) {
    if (access.kind == Access::Kind::write) written[access.key].push_back(access.value);
    if (access.kind != Access::Kind::extend) continue;
    left_out_[access.key] = true;
    gap =
        undecided("key " + all_.keys[access.key] + " has appends to a text", "use puts, or lists");
  }
  for (const auto& [key, values] : written) {
    steps[step].written_keys.push_back(key);
    const auto count = static_cast<Index>(values.size());
    for (Index position = all_.has_elements() ? 0 : count - 1; position < count; ++position) {
      by_key_[key].push_back({step, values[position], position, count});
      by_value_[{key, values[position]}].push_back(by_key_[key].back());
    }
  }
}

void Sources::add_reads(Index step) {
  std::map<Index, std::vector<Index>> own_writes;
  for (const Access& access : steps[step].accesses) {
    if (left_out_[access.key]) continue;
    std::vector<Index>& own = own_writes[access.key];
    if (!access.reads()) {
      own.push_back(access.value);
      continue;
    }
    Read read{step, &access};
    const std::vector<Index>& found = access.elements;
    const bool shows_own =
        all_.has_elements()
            ? found.size() >= own.size() && std::equal(own.rbegin(), own.rend(), found.rbegin())
            : own.empty() || own.back() == access.value;
    if (!shows_own) return reject(read, "a transaction does not read its own write", no_index);
    if (all_.has_elements()) find_elements(read, own);
    if (!all_.has_elements() && !own.empty()) continue;
    steps[step].reads.push_back(static_cast<Index>(reads.size()));
    reads.push_back(std::move(read));
  }
}

void Sources::find_elements(Read& read, const std::vector<Index>& own) {
  const std::vector<Index>& elements = read.access->elements;
  constexpr const char* fractured = "a read shows only a part of a transaction's appends";
  const Write* open = nullptr;  // its step appends more
  for (const Index element : std::span(elements).first(elements.size() - own.size())) {
    const auto found = by_value_.find({read.access->key, element});
    if (found == by_value_.end() || !may_read_from(read.step, found->second.front().step))
      return reject(read, "a read returns an element that it cannot have seen", element);
    const Write& write = found->second.front();
    if (open == nullptr ? write.position != 0
                        : write.step != open->step || write.position != open->position + 1)
      return reject(read, fractured, open == nullptr ? element : open->value);
    if (open == nullptr) read.writers.push_back(write.step);
    open = write.position + 1 < write.count ? &write : nullptr;
  }
  if (open != nullptr) return reject(read, fractured, open->value);
  std::vector<Index> sorted = elements;
  std::ranges::sort(sorted);
  if (const auto twice = std::ranges::adjacent_find(sorted); twice != sorted.end())
    reject(read, "a read returns an element twice", *twice);
}

void Sources::require_writers() {
  for (const Read& read : reads) impossible_[read.step] = !steps[read.step].acknowledged;
  for (bool again = true; std::exchange(again, false);) {
    for (Read& read : reads) {
      if (!impossible_[read.step] || choose(read, 0) == no_index) continue;
      impossible_[read.step] = false;
      again = true;
    }
  }
  for (Read& read : reads) {
    if (impossible_[read.step]) continue;
    const Index first = choose(read, 0);
    if (first == no_index)
      return reject(read, "a read returns a value that it cannot have seen", read.access->value);
    read.ambiguous = choose(read, first + 1) != no_index;
    choose(read, first);
  }
}

bool Sources::may_read_from(Index reader, Index writer) const {
  if (writer == no_index) return true;
  const bool is_later = steps[reader].acknowledged && writer > reader &&
                        steps[writer].session == steps[reader].session;
  return writer != reader && !is_later && !impossible_[writer];
}

Index Sources::choose(Read& read, Index choice) const {
  const Access& access = *read.access;
  const bool is_other = access.kind == Access::Kind::read_other;
  const auto equal = by_value_.find({access.key, access.value});
  if (!is_other && equal == by_value_.end()) return no_index;
  const std::vector<Write>& writes = is_other ? by_key_[access.key] : equal->second;
  const Moment end = end_of(all_.history[steps[read.step].place]);
  const auto has_begun = [&](const Write& write) {
    return write.step == no_index || start_of(all_.history[steps[write.step].place]) <= end;
  };
  const auto begun =
      static_cast<Index>(std::ranges::partition_point(writes, has_begun) - writes.begin());
  for (; choice < writes.size(); ++choice) {
    const Write& write = writes[choice < begun ? begun - 1 - choice : choice];
    if ((is_other && write.value == access.value) || !may_read_from(read.step, write.step))
      continue;
    read.writers.assign(write.step == no_index ? 0 : 1, write.step);
    return choice;
  }
  return no_index;
}

// Also names an operation that writes the value, such as one that failed.
void Sources::reject(const Read& read, const std::string& reason, Index value) {
  if (violation) return;
  violation = violated(reason, {steps[read.step].place});
  const auto writes_it = [&](const Access& access) {
    return !access.reads() && access.key == read.access->key && access.value == value;
  };
  for (Index place = 0; place < all_.of.size(); ++place) {
    if (std::ranges::any_of(all_.of[place], writes_it)) return violation->conflict.push_back(place);
  }
}

}  // namespace lockstep::sim::consistency
