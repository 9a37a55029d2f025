// ElectionApi: what clients and operators ask of the election over HTTP
// (docs/reference/services_api.md).
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "net/http/server.hpp"
#include "node/config/config.hpp"
#include "node/config/json.hpp"
#include "node/services/election/election.hpp"
#include "node/telemetry/exposition.hpp"

namespace lockstep::node {

class ElectionApi {
 public:
  using Respond = std::function<void(net::HttpResponse)>;

  ElectionApi(const Config& config, const std::vector<Member>& members, Election& election)
      : config_(config), members_(members), election_(election) {}

  [[nodiscard]] std::string status_json() const;
  [[nodiscard]] std::string events_json(const net::HttpRequest& request) const;
  void start(const Respond& answer);
  // On the resources of single members, below level 3.
  void act(const std::string& key, const net::HttpRequest& request, const Respond& answer);

  // For those who were let in as operators.
  void hand_over(const Respond& answer);
  [[nodiscard]] net::HttpResponse set_vitals(std::string_view body);
  [[nodiscard]] net::HttpResponse vote_twice();

  // Where the store keeps the guarded values: its newest token, and whether that is this member's.
  void show(const fencing::Token& newest, bool granted) {
    stored_ = newest;
    granted_ = granted;
  }
  // 307 to that leader, or 503.
  [[nodiscard]] net::HttpResponse elsewhere(NodeId leader, const std::string& target) const;

  void add_metrics(Exposition& out) const;

 private:
  void ask(advanced_bully::Request request, const Respond& answer, Election::OnReply on_reply);
  [[nodiscard]] net::HttpResponse response_of(const advanced_bully::Reply& reply,
                                              const std::string& target) const;

  const Config& config_;
  const std::vector<Member>& members_;
  Election& election_;
  fencing::Token stored_;
  bool granted_ = false;
};

// {"sequence":9,"time":…,"kind":…,"text":…,"fields":{…}}
[[nodiscard]] std::string event_json(const audit::Event& event);

}  // namespace lockstep::node
