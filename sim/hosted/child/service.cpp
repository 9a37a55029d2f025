#include "sim/hosted/child/service.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/hosted/child/answer.hpp"
#include "sim/hosted/child/client.hpp"
#include "sim/hosted/child/encoding.hpp"
#include "sim/hosted/child/session.hpp"
#include "sim/hosted/service/declaration.hpp"
#include "sim/scenario/suggest.hpp"

namespace lockstep::child {
namespace {

hosted::Service::Kind read_service_kind(const std::string& name) {
  const std::vector<std::string> kinds{"register", "key_value", "custom"};
  const auto found = std::find(kinds.begin(), kinds.end(), name);
  if (found == kinds.end())
    bad_answer("unknown kind of service '" + name + "'; " + sim::suggestion(name, kinds));
  return static_cast<hosted::Service::Kind>(found - kinds.begin());
}

hosted::Payload apply_model(const std::string& program, std::string& state,
                            const hosted::Payload& operation) {
  const JsonTree answer =
      Client(program).ask(fmt::format(R"({{"op":"apply","state":{},"type":{},"body":{}}})", state,
                                      hosted::json_string(operation.type), operation.body));
  allow_keys(answer, {"state", "type", "body"});
  const JsonTree* const next = answer.find("state");
  if (next == nullptr) bad_answer("the answer to 'apply' needs 'state' and the reply's 'type'");
  state = next->dump();
  return read_payload(answer);
}

}  // namespace

hosted::Description with_service(hosted::Description description, const std::string& program,
                                 const JsonTree& answer) {
  const JsonTree* const declared = member(answer, "service", JsonTree::Kind::object);
  if (declared == nullptr) return description;
  hosted::Service service{.kind = read_service_kind(need_text(*declared, "kind"))};
  if (service.kind == hosted::Service::Kind::custom) {
    allow_keys(*declared,
               {"kind", "operations", "deduplicates", "own_client", "reads", "initial", "per_key"});
    service.reads = texts_at(*declared, "reads");
    service.per_key = boolean_at(*declared, "per_key", false);
    if (const JsonTree* initial = declared->find("initial"))
      service.initial_state = initial->dump();
    service.apply = std::bind_front(apply_model, program);
  } else {
    allow_keys(*declared, {"kind", "operations", "deduplicates", "own_client"});
  }
  service.operations = payload_types_at(*declared, "operations");
  service.deduplicates = boolean_at(*declared, "deduplicates", false);
  if (boolean_at(*declared, "own_client", false)) {
    service.open_clients = [program, description](const hosted::SessionOptions& options) {
      return open_session(program, description, options);
    };
  }
  description.service = std::move(service);
  hosted::complete_service(description);
  return description;
}

}  // namespace lockstep::child
