// Api, batches: several operations in one request, each on its own.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "node/config/json_bytes.hpp"
#include "node/kv/told.hpp"
#include "node/server/api.hpp"
#include "node/server/fencing_header.hpp"

namespace lockstep::node {
namespace {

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

}  // namespace

struct Api::Batch {
  net::HttpAnswer answer;
  std::vector<std::pair<kv::Operation, kv::Plain>> operations = {};  // the last one goes first
  std::string results = {};
};

void Api::run_batch(Exchange& exchange) {
  if (is_removed(exchange)) return;
  const net::HttpAnswer& answer = exchange.answer;
  const Json json = json_of_client(exchange.request.body);
  if (!json.is_object() || !json.contains("operations") || !json["operations"].is_array())
    return answer(refused(400, R"(a batch is {"operations":[…]})"));
  std::optional<kv::Fence> fence;
  if (!takes_fence(exchange, fence)) return;
  const auto batch = std::make_shared<Batch>(Batch{answer});
  std::size_t bytes = 0;
  for (const Json& one : json["operations"]) {
    auto operation = operation_of(one);
    if (!operation || key_in(*operation).empty() || key_in(*operation).size() > kv::longest_key)
      throw BadWish(
          fmt::format("operations[{}] {}; nothing of the batch was done", batch->operations.size(),
                      operation ? fmt::format("has none: a key has 1 to {} bytes", kv::longest_key)
                                : "is none"));
    if (fence) operation = fenced(std::move(*operation), *fence);
    kv::Plain plain = kv::Plain::none;
    if (has_actions()) {
      plain = make_action(*operation, authorized(exchange.by, {}));
      const kv::Action& action = std::get<kv::Authorized>(*operation).action;
      if (const auto no = host_.replica().store().tokens().refusal(exchange.by, action))
        return answer(response_of(*no));
    }
    bytes += large_bytes_read(*operation);
    batch->operations.emplace_back(*std::move(operation), plain);
  }
  if (lacks_room()) return answer(no_room());
  if (go_elsewhere(exchange)) return;
  door_.charge(exchange.by, batch->operations.size());
  std::reverse(batch->operations.begin(), batch->operations.end());
  if (bytes == 0) return run_all(batch);
  const auto in_turn = [this, batch](const net::HttpAnswer& to) {
    batch->answer = to;
    run_all(batch);
  };
  large_reads_.add(net::now(), answer, in_turn, bytes);
}

void Api::run_all(const std::shared_ptr<Batch>& batch) {
  // Or a short request that gets one large value over and over would take all memory.
  constexpr std::size_t most_told = 2 * kv::largest_value;
  std::string& results = batch->results;
  for (; results.size() > most_told && !batch->operations.empty(); batch->operations.pop_back())
    results += R"(,{"outcome":"failed","reason":"the answer is too large; send the rest again"})";
  if (batch->operations.empty())
    return batch->answer({200, "application/json", R"({"results":[)" + results + "]}", {}});
  auto next = std::move(batch->operations.back());
  batch->operations.pop_back();
  submit(std::move(next.first), [this, batch, plain = next.second](kv::ClientReply&& reply) {
    if (!batch->results.empty()) batch->results += ',';
    if (auto* finished = std::get_if<kv::Finished>(&reply)) {
      batch->results += dumped(result_json(kv::plain_result(plain, std::move(finished->result))));
    } else {
      batch->results += response_of(reply).body;
    }
    run_all(batch);
  });
}

}  // namespace lockstep::node
