#include "node/api/event_source.hpp"

#include <memory>
#include <string>
#include <utility>

#include "node/api/json_answer.hpp"
#include "node/config/json_body.hpp"
#include "node/config/json_bytes.hpp"

namespace lockstep::node {
namespace {

class ReconnectingAnswer final : public net::HttpAnswer::Sink {
 public:
  ReconnectingAnswer(net::HttpAnswer answer, std::string last_id)
      : answer_(std::move(answer)), last_id_(std::move(last_id)) {}

  void send(net::HttpResponse&& response) override {
    if (response.status != 503 && response.status != 429) return answer_(std::move(response));
    std::string text = "retry: 1000\n";
    // An event without an ID at the start of a stream can make a client forget its position.
    if (!last_id_.empty()) text.append("id: ").append(last_id_) += '\n';
    text += R"(data: {"event":"ended",)";
    append_field("reason", bytes_in(json_of_client(response.body), "reason").value_or(""), text);
    answer_({200, "text/event-stream", text + "}\n\n", {{"Cache-Control", "no-store"}}});
  }

 private:
  net::HttpAnswer answer_;
  std::string last_id_;
};

}  // namespace

bool is_event_source(const net::HttpRequest& request) {
  if (request.parameter("watch") == nullptr || request.method != "GET") return false;
  const std::string* const accepted = request.header("accept");
  return !request.websocket && accepted != nullptr && *accepted == "text/event-stream";
}

net::HttpAnswer reconnecting(const net::HttpRequest& request, net::HttpAnswer answer) {
  const std::string* const last_id = request.header("last-event-id");
  return net::HttpAnswer(
      std::make_shared<ReconnectingAnswer>(std::move(answer), last_id == nullptr ? "" : *last_id));
}

}  // namespace lockstep::node
