#include "sim/check/judging/transactions.hpp"

#include <algorithm>
#include <set>

#include "sim/check/consistency/accesses.hpp"
#include "sim/check/isolation/isolation.hpp"
#include "sim/check/operation_label.hpp"
#include "sim/check/operations.hpp"

namespace lockstep::sim::judging {
namespace {

using maelstrom::Body;

// A server may return any bytes, but the check of isolation needs valid UTF-8.
Body text_body(const std::string& text) {
  if (std::ranges::all_of(text, [](unsigned char byte) { return byte < 128; })) return text;
  return Body::parse(Body(text).dump(-1, ' ', false, Body::error_handler_t::replace));
}

std::vector<HistoryOperation::Part> parts_of(const HistoryOperation& one,
                                             consistency::DataType type) {
  if (one.is("txn") && type <= consistency::DataType::lists) return one.parts;
  if (type == consistency::DataType::registers) {
    if (one.is("get")) return {{false, one.key, one.found}};
    if (one.is("put")) return {{true, one.key, one.value}};
  }
  throw HistoryRefused(named(one) + " is no transaction, get or put", "choose another model");
}

Body found_list(const HistoryOperation& one, const std::string& text) {
  Body list = Body::parse(text, nullptr, false);
  if (!list.is_array()) throw HistoryRefused(named(one) + " must return a list");
  for (Body& item : list) item = value_text(item);
  return list;
}

maelstrom::Rpc transaction_of(const HistoryOperation& one, consistency::DataType type) {
  const bool lists = type == consistency::DataType::lists;
  maelstrom::Rpc rpc;
  rpc.client = one.client.value();
  rpc.result = one.outcome;
  rpc.dest = operation_label(one.id);
  Body asked = Body::array(), done = Body::array();
  for (const HistoryOperation::Part& part : parts_of(one, type)) {
    if (part.writes && !part.value)
      throw HistoryRefused(named(one) + " deletes a key", "choose another model");
    const char* const write = lists ? "append" : "w";
    asked.push_back(Body::array({part.writes ? write : "r", text_body(part.key),
                                 part.writes ? text_body(*part.value) : Body()}));
    done.push_back(asked.back());
    if (!part.writes && part.value && rpc.ok())
      done.back()[2] = lists ? found_list(one, *part.value) : text_body(*part.value);
  }
  rpc.request = {{"type", "txn"}, {"txn", asked}};
  if (rpc.ok()) rpc.reply = Body{{"txn", done}}.dump();
  return rpc;
}

// Their times are ranks, because the order of events within an instant matters too.
maelstrom::History transactions_of(consistency::Operations history, consistency::DataType type) {
  std::vector<consistency::Moment> moments;
  for (const HistoryOperation& one : history)
    moments.insert(moments.end(), {consistency::start_of(one), consistency::end_of(one)});
  std::sort(moments.begin(), moments.end());
  const auto rank = [&](consistency::Moment moment) {
    return Instant(std::lower_bound(moments.begin(), moments.end(), moment) - moments.begin());
  };
  maelstrom::History transactions;
  std::set<std::string> written;
  for (const HistoryOperation& one : history) {
    maelstrom::Rpc& rpc = transactions.emplace_back(transaction_of(one, type));
    rpc.node = static_cast<std::uint32_t>(transactions.size() - 1);
    rpc.invoked = rank(consistency::start_of(one));
    rpc.returned = rank(consistency::end_of(one));
    for (const Body& step : rpc.request["txn"]) {
      if (step[0] != "r" && !written.insert(step.dump()).second)
        throw HistoryRefused(step.dump() + " occurs twice", "write each value only once");
    }
  }
  return transactions;
}

}  // namespace

std::string value_text(const Body& value) {
  return value.is_string() ? value.get<std::string>() : value.dump();
}

std::vector<HistoryOperation> operations_of(const maelstrom::History& transactions,
                                            bool zero_is_absent) {
  std::set<std::string> keys_with_zero;
  for (const maelstrom::Rpc& rpc : transactions) {
    for (const Body& part : rpc.request["txn"]) {
      if (part[0] != "r" && part[2] == 0) keys_with_zero.insert(value_text(part[1]));
    }
  }
  std::vector<HistoryOperation> operations;
  for (const maelstrom::Rpc& rpc : transactions) {
    HistoryOperation& operation = operations.emplace_back();
    operation.id = operations.size() - 1;
    operation.client = NodeId(client_base + 1 + rpc.client);
    operation.verb = "txn";
    operation.invoked = rpc.invoked;
    operation.returned = rpc.returned;
    operation.outcome = rpc.result;
    const Body parts = rpc.ok() ? rpc.replied("txn") : rpc.request["txn"];
    for (const Body& part : parts) {
      const std::string key = value_text(part[1]);
      const bool is_absent =
          part[2].is_null() || (zero_is_absent && part[2] == 0 && !keys_with_zero.contains(key));
      operation.parts.push_back(
          {part[0] != "r", key, is_absent ? std::nullopt : std::optional(value_text(part[2]))});
    }
  }
  return operations;
}

consistency::Result check_isolation_level(consistency::Operations history,
                                          const consistency::Options& options) {
  using Conclusion = consistency::Result::Verdict;
  // The checker prints the steps itself, so the label and the client are enough.
  const auto origin = [&](const maelstrom::Rpc& rpc) {
    const std::string text = options.describe(history[rpc.node]);
    return text.substr(0, text.find(' ', text.find(' ') + 1));
  };
  const maelstrom::Findings found = maelstrom::check_isolation(
      transactions_of(history, options.type),
      {options.type == consistency::DataType::lists, options.model, options.steps, origin});
  if (!found.violations.empty()) {
    const Violation& first = found.violations.front();
    return {Conclusion::violated, first.rule + ": " + first.text, first.rule,
            std::vector<std::uint32_t>(found.involved.begin(), found.involved.end())};
  }
  if (found.notes.empty()) return {};
  const std::string remedy = "use fewer operations, or appends";
  const std::string text = found.notes.front() + "; " + remedy;
  return {Conclusion::undecided, text, text, {}, remedy};
}

}  // namespace lockstep::sim::judging
