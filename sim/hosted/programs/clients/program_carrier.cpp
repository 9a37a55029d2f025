// Talks to a client program in lines of JSON, and replaces the program whenever it may be out of
// step with its server.
#include <fmt/format.h>

#include <algorithm>

#include "core/text/to_text.hpp"
#include "sim/hosted/programs/clients/carrier.hpp"
#include "sim/hosted/programs/clients/message_verbs.hpp"
#include "sim/hosted/programs/clients/transactions.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr std::size_t longest_result_line = 64 << 20;
// A failure that takes longer may be the program's own timeout, with the reply still to come.
constexpr Duration prompt_failure = milliseconds(100);

bool is_offset(const Json& value) {
  return value.is_number_unsigned() && value.get<std::uint64_t>() < INT64_MAX;
}
bool is_polled_message(const Json& pair) {
  return pair.is_array() && pair.size() == 2 && is_offset(pair[0]) && pair[1].is_string();
}
bool is_list_or_null(const Json& value) { return value.is_array() || value.is_null(); }

class ProgramCarrier final : public Carrier {
 public:
  ProgramCarrier(ClientContext& context, NodeId self, ClientHost& host)
      : context_(context), self_(self), host_(host) {}

  void begin(const HistoryOperation& operation, ServerPort server) override {
    constexpr const char* type_names[] = {"register", "list", "set", "list", "queue", "log"};
    Json line = {{"id", operation.id}, {"op", operation.verb}, {"key", operation.key}};
    const bool reads = operation.is(read_verb_of(context_.key_type));
    if (!reads && !operation.is("delete")) line["value"] = operation.value;
    if (reads && operation.is(poll_verb)) line["offset"] = first_offset_of(operation).value();
    if (operation.is("cas"))
      line["expected"] = operation.expected ? Json(*operation.expected) : Json();
    for (const HistoryOperation::Part& part : operation.parts) {
      const char* const verb = part.writes ? write_step_of(context_.settings) : "get";
      line["steps"].push_back(Json{{"op", verb}, {"key", part.key}});
      if (part.writes) line["steps"].back()["value"] = part.value.value();
    }
    line["type"] = type_names[static_cast<std::size_t>(context_.key_type)];
    line.update(described(server));
    for (const ServerPort& each : context_.servers) line["nodes"].push_back(described(each));
    line["client"] = display_name(self_);
    line["timeout"] = (context_.scenario.workload.timeout * 9 / 10).seconds();
    line["memory"] = context_.memory;
    input_ = lenient_dump(line) + "\n";
    operation_ = operation;
    if (!std::exchange(is_running_, true)) host_.start(*context_.settings.program);
  }

  std::optional<ClientResult> advance(Instant now) override {
    if (!is_running_) return std::nullopt;
    if (!input_.empty()) began_ = now;
    const supervisor::Step step = host_.run(std::exchange(input_, {}));
    if (step.state == supervisor::Step::State::stuck) refuse(step.reason);
    const bool has_exited = step.state == supervisor::Step::State::exited;
    output_ += step.output;
    if (has_exited) output_ += '\n';
    std::optional<ClientResult> result;
    for (std::size_t end = 0; (end = output_.find('\n')) != std::string::npos;) {
      if (auto one = read_line(output_.substr(0, end), now)) result = std::move(one);
      output_.erase(0, end + 1);
    }
    if (output_.size() > longest_result_line) refuse("wrote 64 MiB to stdout without a line end");
    if (has_exited && operation_) {
      const std::string line = host_.telling_line();
      result = ClientResult::unknown("the client " + step.reason +
                                     (line.empty() ? "" : ": " + line.substr(0, 200)));
    }
    if (has_exited || (result && may_be_out_of_step(*result, now))) stop();
    return result;
  }

  ClientResult abandon() override {
    stop();
    return ClientResult::unknown(has_answered_ ? "no result within the timeout"
                                               : "no result within the timeout (does the client "
                                                 "print its id and a line end, and flush stdout?)");
  }

 private:
  [[nodiscard]] Json described(ServerPort server) const {
    return {{"node", display_name(server.node)},
            {"host", ip_text(context_.hosts.ip_of(server.node))},
            {"port", server.port}};
  }

  [[nodiscard]] bool may_be_out_of_step(const ClientResult& result, Instant now) const {
    if (result.is_ok() || context_.settings.is_careful) return false;
    return result.outcome == HistoryOperation::Outcome::unknown || now - began_ >= prompt_failure;
  }

  void stop() {
    host_.stop();
    is_running_ = false;
    output_.clear();
    operation_.reset();
  }

  [[noreturn]] void refuse(const std::string& predicate) const {
    throw ScenarioError(context_.scenario.file, {}, "config.client",
                        fmt::format("the program of {} {}; see docs/reference/program_clients.md",
                                    display_name(self_), predicate));
  }
  [[noreturn]] void refuse(const std::string& line, const std::string& fault) const {
    refuse(fmt::format("printed {}, which {}", in_quotes(line), fault));
  }

  std::optional<ClientResult> read_line(const std::string& line, Instant now) {
    if (!line.starts_with('{')) return std::nullopt;
    Json json = Json::parse(line, nullptr, false);
    if (!json.is_object()) refuse(line, "is not JSON");
    if (json.contains("violation")) note_violation(line, json, now);
    if (json.contains("remember")) {
      if (!json["remember"].is_object()) refuse(line, "needs an object in 'remember'");
      context_.memory.update(json["remember"]);
    }
    if (!json.contains("result") && (json.contains("violation") || json.contains("remember")))
      return std::nullopt;
    if (!json["id"].is_number_unsigned()) refuse(line, "lacks the operation's 'id'");
    if (!operation_ || json["id"] != operation_->id) return std::nullopt;  // it comes too late
    ClientResult result = read_result(line, json);
    has_answered_ = true;
    operation_.reset();
    return result;
  }

  ClientResult read_result(const std::string& line, Json& json) const {
    const std::string error = json["error"].is_null() ? "" : bare_text(json["error"]);
    const std::string reason = error.empty() ? "the client gave no reason" : error.substr(0, 200);
    if (json["result"] == "fail") return ClientResult::failed(reason);
    if (json["result"] == "unknown") {
      ClientResult result = ClientResult::unknown(reason);
      result.value = std::move(json["value"]);  // a dequeue may know its message
      return result;
    }
    if (json["result"] != "ok") refuse(line, R"(needs "ok", "fail" or "unknown" in 'result')");
    if (operation_->is(read_verb_of(context_.key_type)) && !json.contains("value"))
      refuse(line, "answers a " + operation_->verb + " without 'value'; null means absent");
    if (operation_->is("cas") && !json["swapped"].is_boolean())
      refuse(line, "answers a cas without true or false in 'swapped'");
    const auto gets = std::ranges::count(operation_->parts, false, &HistoryOperation::Part::writes);
    if (gets > 0 && (!json["value"].is_array() || std::ssize(json["value"]) != gets))
      refuse(line, "needs a list in 'value', with a value or null for each get of the transaction");
    if (const char* const wanted = missing_in(json["value"]))
      refuse(line, fmt::format("needs {} in 'value'", wanted));
    ClientResult result{.swapped = json["swapped"] == true};
    result.value = std::move(json["value"]);
    return result;
  }

  // What the value of a successful operation on a list or a log lacks; null if it is complete.
  [[nodiscard]] const char* missing_in(const Json& value) const {
    const auto is_list_of = [&](bool (*fits)(const Json&)) {
      return is_list_or_null(value) && std::all_of(value.begin(), value.end(), fits);
    };
    if (context_.key_type == KeyType::transactional_list) {
      if (operation_->is("get") && !is_list_or_null(value)) return "a list or null";
      const bool reads = !std::ranges::all_of(operation_->parts, &HistoryOperation::Part::writes);
      if (reads && !is_list_of(is_list_or_null)) return "a list or null for each get";
    } else if (context_.key_type == KeyType::log) {
      if (operation_->is(send_verb) && !is_offset(value)) return "an offset of 0 or more";
      if (operation_->is(poll_verb) && !is_list_of(is_polled_message))
        return "a list of [offset, string]";
    }
    return nullptr;
  }

  void note_violation(const std::string& line, Json& json, Instant now) {
    const std::string rule = bare_text(json["violation"]);
    if (json["violation"].is_null()) return;
    if (std::ranges::count(context_.settings.rules, rule) == 0)
      refuse(line, "names a rule that is not in config.client.rules");
    if (std::ranges::count(context_.violations, rule, &Violation::rule) > 0) return;
    const std::string during = operation_ ? fmt::format(" during #{}", operation_->id) : "";
    const std::string text = json["text"].is_null() ? rule : bare_text(json["text"]);
    context_.violations.push_back(
        {rule, fmt::format("{} reports{}: {}", display_name(self_), during, text), self_, now});
  }

  ClientContext& context_;
  NodeId self_;
  ClientHost& host_;
  bool is_running_ = false, has_answered_ = false;
  std::optional<HistoryOperation> operation_;  // until its result
  Instant began_;
  std::string input_, output_;
};

}  // namespace

std::unique_ptr<Carrier> make_program_carrier(ClientContext& context, NodeId self,
                                              ClientHost& host) {
  return std::make_unique<ProgramCarrier>(context, self, host);
}

}  // namespace lockstep::sim::programs
