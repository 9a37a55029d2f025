// Api, batches: several operations in one request, each on its own.
#include <fmt/format.h>

#include <deque>
#include <utility>

#include "node/api/api.hpp"
#include "node/api/conditions.hpp"
#include "node/api/fencing_header.hpp"
#include "node/api/responses.hpp"
#include "node/config/json_bytes.hpp"
#include "node/config/value.hpp"

namespace lockstep::node {
namespace {

constexpr Duration batch_slice = milliseconds(1);

std::optional<kv::Operation> operation_of(const Json& json) {
  if (!json.is_object()) return std::nullopt;
  const auto value = bytes_in(json, "value");
  if (auto key = bytes_in(json, "get")) return kv::Get{*key};
  if (auto key = bytes_in(json, "delete")) return kv::Delete{*key};
  if (auto key = bytes_in(json, "put"); key && value) return kv::Put{*key, *value};
  if (auto key = bytes_in(json, "append"); key && value) return kv::Append{*key, *value};
  const auto expected = bytes_in(json, "expected");
  const bool absent = json.contains("expected") && json["expected"].is_null();
  if (auto key = bytes_in(json, "cas"); key && value && (expected || absent))
    return kv::CompareAndSet{*key, expected, *value};
  return std::nullopt;
}

// A batch of such operations leaves the same values behind if it runs twice.
bool is_repeatable(const kv::Operation& operation) {
  return std::holds_alternative<kv::Get>(operation) || std::holds_alternative<kv::Put>(operation) ||
         std::holds_alternative<kv::Delete>(operation);
}

// `json` is a batch, or a write in it. Only a cas has a condition.
std::optional<net::HttpResponse> refusal_of_fields(const Json& json, bool is_cas) {
  for (const auto& field : json.items()) {
    const std::string& name = field.key();
    const bool is_checked = is_cas && (name == "expected" || name == "expected_base64" ||
                                       name == "cas" || name == "cas_base64");
    if (!is_checked && is_condition_name(name))
      return refused(400, fmt::format("the field {} looks like a condition, which a batch does not "
                                      "check there, so nothing was done; use cas, or a transaction",
                                      in_quotes(name)));
  }
  return std::nullopt;
}

}  // namespace

struct Api::Batch {
  net::HttpRequest request;
  net::HttpAnswer answer;
  kv::TokenId by;
  std::optional<kv::Fence> fence;
  Json asked;  // the list of operations; those that were taken are null
  Instant slice_begun;
  std::deque<std::pair<kv::Operation, kv::Plain>> operations = {};  // checked, and not yet run
  std::size_t large_bytes = 0;
  JsonAnswer results = {};
};

void Api::run_batch(Exchange& exchange) {
  if (is_removed(exchange)) return;
  const Instant begun = net::now();
  Json json = json_of_client(std::exchange(exchange.request.body, {}));
  if (!json.is_object() || !json.contains("operations") || !json["operations"].is_array())
    return exchange.answer(refused(400, R"(a batch is {"operations":[…]})"));
  if (auto no = refusal_of_fields(json, false)) return exchange.answer(*std::move(no));
  std::optional<kv::Fence> fence;
  if (!takes_fence(exchange, fence)) return;
  check_batch(std::make_shared<Batch>(Batch{exchange.request, exchange.answer, exchange.by, fence,
                                            std::move(json["operations"]), begun}));
}

bool Api::pauses(const std::shared_ptr<Batch>& batch,
                 void (Api::*resume)(const std::shared_ptr<Batch>&)) {
  if (net::now() - batch->slice_begun < batch_slice) return false;
  paused_batches_->add([this, batch, resume] {
    batch->slice_begun = net::now();
    (this->*resume)(batch);
  });
  return true;
}

std::optional<net::HttpResponse> Api::take_operation(Batch& batch) {
  const std::size_t place = batch.operations.size();
  const Json asked = std::exchange(batch.asked[place], nullptr);
  auto operation = operation_of(asked);
  if (operation && !kv::is_read(*operation)) {
    if (auto no = refusal_of_fields(asked, std::holds_alternative<kv::CompareAndSet>(*operation)))
      return no;
  }
  if (!operation || key_in(*operation).empty() || key_in(*operation).size() > kv::longest_key)
    return refused(400, fmt::format("operations[{}] {}; nothing of the batch was done", place,
                                    operation ? fmt::format("has none: a key has 1 to {} bytes",
                                                            kv::longest_key)
                                              : "is none"));
  if (!is_repeatable(*operation) && batch.request.header("idempotency-key") != nullptr)
    return refused(400,
                   "Idempotency-Key does not protect an append or a cas in a batch, so nothing was "
                   "done; send the writes one by one, or as one transaction");
  if (batch.fence) operation = fenced(std::move(*operation), *batch.fence);
  kv::Plain plain = kv::Plain::none;
  if (has_actions()) {
    plain = make_action(*operation, authorized(batch.by, {}));
    const kv::Action& action = std::get<kv::Authorized>(*operation).action;
    if (const auto no = driver_.replica().store().tokens().refusal(batch.by, action))
      return response_of(*no);
  }
  batch.large_bytes += large_bytes_read(*operation);
  batch.operations.emplace_back(*std::move(operation), plain);
  return std::nullopt;
}

void Api::check_batch(const std::shared_ptr<Batch>& batch) {
  while (batch->operations.size() < batch->asked.size()) {
    if (auto no = take_operation(*batch)) return batch->answer(*std::move(no));
    if (pauses(batch, &Api::check_batch)) return;
  }
  if (lacks_room()) return batch->answer(no_room());
  if (go_elsewhere(Exchange{batch->request, {}, batch->answer, batch->by})) return;
  authenticator_.charge(batch->by, batch->operations.size());
  batch->results.text() = R"({"results":[)";
  if (batch->large_bytes == 0) return run_all(batch);
  const auto in_turn = [this, batch](const net::HttpAnswer& to) {
    batch->answer = to;
    run_all(batch);
  };
  large_reads_.add(net::now(), batch->answer, in_turn, batch->large_bytes);
}

void Api::run_all(const std::shared_ptr<Batch>& batch) {
  // Or a short request that gets one large value over and over would take all memory.
  constexpr std::size_t most_told = 2 * kv::largest_value;
  JsonAnswer& results = batch->results;
  while (!batch->operations.empty()) {
    if (pauses(batch, &Api::run_all)) return;
    if (!results.prepare()) continue;
    auto next = std::move(batch->operations.front());
    batch->operations.pop_front();
    if (!results.text().ends_with('[')) results.text() += ',';
    if (results.size() > most_told) {
      results.text() +=
          R"({"outcome":"failed","reason":"the answer is too large; send the rest again"})";
      continue;
    }
    auto done = [this, batch, plain = next.second](kv::ClientReply&& reply) {
      if (auto* finished = std::get_if<kv::Finished>(&reply)) {
        add_result(kv::plain_result(plain, std::move(finished->result)), batch->results);
      } else {
        batch->results.text() += response_of(reply).body;
      }
      run_all(batch);
    };
    return submit(std::move(next.first), std::move(done));
  }
  results.text() += "]}";
  batch->answer(std::move(results).finish());
}

}  // namespace lockstep::node
