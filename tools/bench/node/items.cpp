#include "tools/bench/node/items.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "node/config/json_bytes.hpp"
#include "tools/bench/node/loads.hpp"
#include "tools/bench/node/servers.hpp"

namespace lockstep::processes {
namespace {

constexpr unsigned items_a_fill = 100;  // both take 128 operations at most

std::string item_key(unsigned item) { return fmt::format("item/{:05}", item); }

std::string item_value(Kind kind) {
  const std::string value(value_bytes, 'x');
  return kind == Kind::etcd ? node::base64(value) : value;
}

net::HttpCall transaction_call(Kind kind, unsigned first, unsigned count, bool compares) {
  const bool of_etcd = kind == Kind::etcd;
  const std::string value = item_value(kind);
  std::string puts, condition;
  for (unsigned item = first; item < first + count; ++item) {
    if (item != first) puts += ',';
    puts += of_etcd ? fmt::format(R"({{"request_put":{{"key":"{}","value":"{}"}}}})",
                                  node::base64(item_key(item)), value)
                    : fmt::format(R"({{"put":"{}","value":"{}"}})", item_key(item), value);
  }
  if (compares)
    condition = of_etcd ? fmt::format(R"({{"key":"{}","target":"VALUE","value":"{}"}})",
                                      node::base64(item_key(first)), value)
                        : fmt::format(R"({{"key":"{}","value":"{}"}})", item_key(first), value);
  return {.method = "POST",
          .target = of_etcd ? "/v3/kv/txn" : "/v1/kv:transaction",
          .body = of_etcd ? fmt::format(R"({{"compare":[{}],"success":[{}]}})", condition, puts)
                          : fmt::format(R"({{"if":[{}],"then":[{}]}})", condition, puts)};
}

template <class Holds>
void expect_answer(Kind kind, std::uint16_t port, const net::HttpCall& call, Holds holds) {
  const net::HttpResult answer = call_once(port, call, seconds(30));
  const auto said = nlohmann::json::parse(answer.body, nullptr, false);
  if (answer.status == 200 && said.is_object() && holds(said)) return;
  throw std::runtime_error(fmt::format(
      "{} did not perform the operation that {} {} measures; see its log. The response was {} {}{}",
      name_of(kind), call.method, call.target, answer.status, answer.body.substr(0, 200),
      answer.error));
}

}  // namespace

void fill_items(Kind kind, std::uint16_t leader_port) {
  const auto succeeded = [](const nlohmann::json& said) { return said.value("succeeded", false); };
  for (unsigned first = 0; first < item_count; first += items_a_fill)
    expect_answer(kind, leader_port, transaction_call(kind, first, items_a_fill, false), succeeded);
  expect_answer(kind, leader_port, transaction_calls(kind).back(), succeeded);

  const std::string value = item_value(kind);
  unsigned next = 0;
  const auto is_next = [&](const nlohmann::json& entry) {
    const std::string key = item_key(next++);
    return entry.value("key", "") == (kind == Kind::etcd ? node::base64(key) : key) &&
           entry.value("value", "") == value;
  };
  for (const net::HttpCall& call : page_calls(kind)) {
    expect_answer(kind, leader_port, call, [&](const nlohmann::json& said) {
      const auto page = said.value(kind == Kind::etcd ? "kvs" : "keys", nlohmann::json::array());
      return page.size() == items_a_page && std::all_of(page.begin(), page.end(), is_next);
    });
  }
}

std::vector<net::HttpCall> page_calls(Kind kind) {
  std::vector<net::HttpCall> calls;
  for (unsigned first = 0; first < item_count; first += items_a_page) {
    if (kind == Kind::etcd) {
      // "item0" is the first key behind all that begin with "item/".
      calls.push_back({.method = "POST",
                       .target = "/v3/kv/range",
                       .body = fmt::format(R"({{"key":"{}","range_end":"{}","limit":{}}})",
                                           node::base64(item_key(first)), node::base64("item0"),
                                           items_a_page)});
    } else {
      calls.push_back({.target = fmt::format("/v1/kv?prefix=item/&values&limit={}{}", items_a_page,
                                             first == 0 ? "" : "&after=" + item_key(first - 1))});
    }
  }
  return calls;
}

std::vector<net::HttpCall> transaction_calls(Kind kind) {
  std::vector<net::HttpCall> calls;
  for (unsigned first = 0; first < keys; first += items_a_transaction)
    calls.push_back(transaction_call(kind, first, items_a_transaction, true));
  return calls;
}

}  // namespace lockstep::processes
