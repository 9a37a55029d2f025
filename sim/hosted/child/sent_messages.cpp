#include "sim/hosted/child/sent_messages.hpp"

#include <algorithm>
#include <any>
#include <variant>

#include "core/base/digest.hpp"
#include "sim/base/json_tree.hpp"
#include "sim/scenario/rounds.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::child {
namespace {

bool is_forgery(const sim::Treason& treason) { return treason.kind == sim::Treason::Kind::forge; }

bool forges_or_damages(const sim::Scenario& scenario) {
  for (const sim::Fault& fault : scenario.faults) {
    const auto* traitor = std::get_if<sim::Traitor>(&fault.action);
    if (traitor != nullptr && std::ranges::any_of(traitor->does, is_forgery)) return true;
  }
  if (scenario.byzantine) {
    for (const byzantine::Round& round : scenario.byzantine->rounds) {
      if (std::ranges::any_of(round.changes, is_forgery, &byzantine::Change::does)) return true;
    }
  }
  return !scenario.network.checksum;
}

std::uint64_t digest_of_sent(NodeId sender, const hosted::Payload& message) {
  Digest digest;
  digest.word(sender.value());
  digest.bytes(message.type);
  digest.bytes(message.body);
  return digest.value();
}

void collect_forms(const hosted::JsonTree& value, const std::string& path,
                   std::set<std::string>& forms) {
  std::string form = path + ":" + std::to_string(static_cast<int>(value.kind));
  for (const hosted::JsonTree& item : value.items) {
    if (value.kind == hosted::JsonTree::Kind::object) form += " " + item.key;
    collect_forms(item, path + "." + item.key, forms);
  }
  forms.insert(std::move(form));
}

}  // namespace

std::shared_ptr<SentMessages> SentMessages::of(const hosted::SessionOptions& options) {
  if (options.scenario == nullptr || !forges_or_damages(*options.scenario)) return nullptr;
  if (!options.shared->has_value()) *options.shared = std::make_shared<SentMessages>();
  return std::any_cast<std::shared_ptr<SentMessages>>(*options.shared);
}

void SentMessages::add(NodeId sender, const hosted::Payload& message) {
  digests_.insert(digest_of_sent(sender, message));
}

bool SentMessages::contains(NodeId sender, const hosted::Payload& message) const {
  return digests_.contains(digest_of_sent(sender, message));
}

void SentMessages::add_form(const hosted::Payload& message) {
  collect_forms(hosted::JsonTree::parse(message.body).value(), message.type, forms_);
}

bool SentMessages::knows_form(const hosted::Payload& message) const {
  std::set<std::string> own;
  collect_forms(hosted::JsonTree::parse(message.body).value(), message.type, own);
  return std::ranges::includes(forms_, own);
}

}  // namespace lockstep::child
