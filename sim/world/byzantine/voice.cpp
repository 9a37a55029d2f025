#include "sim/world/byzantine/voice.hpp"

#include <algorithm>
#include <string>
#include <string_view>

#include "core/text/to_text.hpp"
#include "sim/scenario/formats.hpp"

namespace lockstep::byzantine {

Voice::Voice(const Host& host, const Coalition& coalition, bool records)
    : host_(host),
      declaration_(*host.scenario.format->byzantine),
      coalition_(coalition),
      records_(records),
      knowledge_(declaration_.prototypes) {}

Voice::Result Voice::say(NodeId traitor, const std::vector<NodeId>& to, ParsedMessage message) {
  Result result{.unheard = knowledge_.attest(message, coalition_.members())};
  knowledge_.strip(message.body, message.type, coalition_.members());
  const Payload written{message.type, records_ ? message.body.dump() : ""};
  knowledge_.attest(message, coalition_.members());
  Payload payload{message.type, message.body.dump()};
  if (declaration_.resign && !declaration_.resign(payload, coalition_.keys())) return result;
  for (const sim::MessageFormat& type : declaration_.messages) {
    const auto is_missing = [&](const std::string& path) {
      return message.body.find(std::string_view(path).substr(0, path.find('.'))) == nullptr;
    };
    if (type.name == message.type && std::ranges::any_of(type.fields, is_missing)) return result;
  }
  if (records_) record(traitor, to, written);
  has_spoken_ = true;
  result.first = host_.send(traitor, to, payload);
  return result;
}

void Voice::record(NodeId traitor, const std::vector<NodeId>& to, const Payload& message) {
  const auto add = [this](const auto&... parts) { ((script_ += parts), ...); };
  if (!script_.empty()) add(',');
  add(R"({"at":")", to_text(host_.faults.world().now().since_start()), R"(","from":"n)",
      std::to_string(traitor.value()), R"(","to":[)");
  for (const NodeId& node : to)
    add(&node == to.data() ? "\"n" : ",\"n", std::to_string(node.value()), '"');
  add(R"(],"message":{)", hosted::json_string(message.type), ':', message.body, "}}");
}

}  // namespace lockstep::byzantine
