#include "sim/check/consistency/accesses.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <unordered_map>

#include "core/text/parse_number.hpp"
#include "sim/base/json_tree.hpp"
#include "sim/check/operations.hpp"

namespace lockstep::sim::consistency {

namespace {

class AccessReader {
 public:
  explicit AccessReader(Accesses& all) : all_(all) {}

  std::vector<Access> read(const HistoryOperation& operation) {
    std::vector<Access> accesses;
    const bool is_keyed = all_.type != DataType::lists && !operation.is("txn");
    if (is_keyed && operation.is("get")) {
      if (is_acknowledged(operation))
        accesses.push_back(found(operation, operation.key, operation.found));
    } else if (is_keyed) {
      add_update(operation, accesses);
    } else if (operation.is("txn") && all_.type <= DataType::lists) {
      for (const HistoryOperation::Part& part : operation.parts) {
        if (part.writes)
          accesses.push_back({Kind::write, key(part.key), value(part.value)});
        else if (is_acknowledged(operation))
          accesses.push_back(found(operation, part.key, part.value));
      }
    } else {
      refuse_type(operation);
    }
    return accesses;
  }

 private:
  using Kind = Access::Kind;
  using Numbers = std::unordered_map<std::string, Index>;

  [[noreturn]] static void refuse(const HistoryOperation& operation, const std::string& why) {
    throw HistoryRefused(named(operation) + " " + why);
  }
  [[noreturn]] static void refuse_type(const HistoryOperation& operation) {
    throw HistoryRefused(named(operation) + " does not fit the data type", "choose another model");
  }

  static Index number(Numbers& numbers, std::vector<std::string>& texts, const std::string& text) {
    const auto [entry, is_new] = numbers.try_emplace(text, static_cast<Index>(texts.size()));
    if (is_new) texts.push_back(text);
    return entry->second;
  }
  Index key(const std::string& text) { return number(keys_, all_.keys, text); }
  Index value(const std::optional<std::string>& text) {
    return text ? number(values_, all_.values, *text) : 0;
  }

  Access found(const HistoryOperation& operation, const std::string& name,
               const std::optional<std::string>& text) {
    Access access{Kind::read, key(name)};
    if (all_.type == DataType::registers) {
      access.value = value(text);
    } else if (text && all_.type == DataType::counter) {
      const auto sum = text::parse_number<std::int64_t>(*text);
      if (!sum) refuse(operation, "must return an integer");
      access.number = *sum;
    } else if (text) {
      using hosted::JsonTree;
      const auto list = JsonTree::parse(*text);
      if (!list || !text->starts_with('[')) refuse(operation, "must return a list");
      for (const JsonTree& item : list->items)
        access.elements.push_back(
            value(item.kind == JsonTree::Kind::text ? item.scalar : item.dump()));
    }
    return access;
  }

  void add_update(const HistoryOperation& operation, std::vector<Access>& accesses) {
    constexpr std::int64_t largest = std::int64_t{1} << 36;  // sums must not overflow
    const Index name = key(operation.key);
    const bool registers = all_.type == DataType::registers;
    if (all_.type == DataType::counter && operation.is("add")) {
      const auto amount = text::parse_number<std::int64_t>(operation.value);
      if (!amount || *amount > largest || *amount < -largest)
        refuse(operation, "must add an integer between -2^36 and 2^36");
      accesses.push_back({Kind::write, name, 0, {}, *amount});
    } else if (operation.is(registers ? "put" : "add")) {
      accesses.push_back({Kind::write, name, value(operation.value)});
    } else if (all_.has_elements() && operation.is("remove")) {
      accesses.push_back({Kind::remove, name, value(operation.value)});
    } else if (registers && (operation.is("delete") || operation.is("append"))) {
      accesses.push_back({operation.is("delete") ? Kind::write : Kind::extend, name});
    } else if (registers && operation.is("cas")) {
      const bool swaps = !is_acknowledged(operation) || operation.swapped;
      if (!has_failed(operation))
        accesses.push_back(
            {swaps ? Kind::read : Kind::read_other, name, value(operation.expected)});
      if (swaps) accesses.push_back({Kind::write, name, value(operation.value)});
    } else {
      refuse_type(operation);
    }
  }

  Accesses& all_;
  Numbers keys_, values_;
};

}  // namespace

Moment start_of(const HistoryOperation& operation) {
  return {operation.invoked, operation.invoked_order};
}
Moment end_of(const HistoryOperation& operation) {
  return operation.outcome == HistoryOperation::Outcome::unknown
             ? Moment(Instant(INT64_MAX), UINT64_MAX)
             : Moment(operation.returned, operation.returned_order);
}
bool is_acknowledged(const HistoryOperation& operation) {
  return operation.outcome == HistoryOperation::Outcome::ok;
}
bool has_failed(const HistoryOperation& operation) {
  return operation.outcome == HistoryOperation::Outcome::failed;
}

Accesses::Accesses(Operations operations, DataType data_type)
    : history(operations), type(data_type), values{"absent"} {
  AccessReader reader(*this);
  for (const HistoryOperation& operation : history) {
    std::vector<Access>& accesses = of.emplace_back(reader.read(operation));
    initial.resize(keys.size());
    if (operation.client != nobody) continue;
    for (const Access& access : accesses) initial[access.key] = access.value;
    accesses.clear();
  }
}

Sessions::Sessions(Operations history, std::vector<Index> places)
    : order(std::move(places)), session(history.size()), previous(history.size(), no_index) {
  std::ranges::stable_sort(order, {}, [&](Index place) { return start_of(history[place]); });
  std::map<NodeId, std::vector<Index>> of_client;
  std::vector<Index> latest;  // by session
  for (const Index place : order) {
    const Moment start = start_of(history[place]);
    std::vector<Index>& own = of_client[history[place].client];
    auto idle = std::ranges::find_if(own, [&](Index candidate) {
      return latest[candidate] == no_index || end_of(history[latest[candidate]]) <= start;
    });
    if (idle == own.end()) {
      overlap = overlap || !own.empty();
      idle = own.insert(own.end(), count++);
      latest.push_back(no_index);
    }
    session[place] = *idle;
    previous[place] = latest[*idle];
    timed = timed && (previous[place] == no_index || end_of(history[previous[place]]) < start);
    if (is_acknowledged(history[place])) latest[*idle] = place;
  }
}

std::vector<Index> client_operations(Operations history) {
  std::vector<Index> places;
  for (Index place = 0; place < history.size(); ++place) {
    if (!has_failed(history[place]) && history[place].client != nobody) places.push_back(place);
  }
  return places;
}

Result violated(std::string reason, std::vector<Index> conflict) {
  return {Result::Verdict::violated, "", std::move(reason), std::move(conflict)};
}
Result undecided(std::string reason, std::string remedy) {
  if (!remedy.empty()) reason += "; " + remedy;
  return {Result::Verdict::undecided, "", std::move(reason), {}, std::move(remedy)};
}

Result out_of_steps(const std::string& search) {
  Result result = undecided(search + " reached its limit");
  result.is_out_of_steps = true;
  return result;
}

Result unless_overlapping(const Sessions& sessions, Result result) {
  if (result.verdict != Result::Verdict::valid || !sessions.overlap) return result;
  return undecided("operations of one client overlap", "let each client wait for its replies");
}

Result with_text(Operations history, const Options& options, Result result) {
  std::vector<Index>& conflict = result.conflict;
  std::ranges::sort(conflict, {}, [&](Index at) { return std::pair(start_of(history[at]), at); });
  conflict.erase(std::unique(conflict.begin(), conflict.end()), conflict.end());
  if (conflict.size() > most_named) {
    result.reason += " (the last " + std::to_string(most_named) + " of " +
                     std::to_string(conflict.size()) + " operations)";
    conflict.erase(conflict.begin(), conflict.end() - most_named);
  }
  result.text = result.reason;
  for (const Index place : conflict) {
    const HistoryOperation& operation = history[place];
    result.text += place == conflict.front() ? ": " : "; ";
    if (options.describe)
      result.text += options.describe(operation);
    else
      result.text += is_acknowledged(operation) ? describe(operation) : named(operation);
    if (!is_acknowledged(operation))
      result.text += has_failed(operation) ? " (failed)" : " (outcome unknown)";
  }
  return result;
}

}  // namespace lockstep::sim::consistency
