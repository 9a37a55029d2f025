#include "sim/world/byzantine/coalition.hpp"

#include <algorithm>
#include <functional>

#include "sim/world/byzantine/compact_json.hpp"

namespace lockstep::byzantine {
namespace {

using sim::Treason;

constexpr std::size_t most_parsed_messages = 16;

template <class T>
void move_to_front(std::deque<T>& memory, const T& item) {
  const auto known = std::find(memory.begin(), memory.end(), item);
  if (known != memory.end()) {
    if (known == memory.begin()) return;
    memory.erase(known);
  }
  memory.push_front(item);
  if (memory.size() > sim::TraitorPolicy::remembered_messages) memory.pop_back();
}

// Only the last occurrence of a value decides its place.
void keep_last(auto& wanted, const std::string& key, std::string_view value) {
  const auto known = std::ranges::find_if(
      wanted, [&](const auto& one) { return one.second == value && one.first == key; });
  if (known == wanted.end()) {
    wanted.emplace_back(key, value);
  } else {
    std::rotate(known, known + 1, wanted.end());
  }
}

std::string last_key(const std::string& path) { return path.substr(path.rfind('.') + 1); }

sim::MessageHeader header_of(const Envelope& envelope) {
  return {envelope.from.node, envelope.to, envelope.name, envelope.position.phase};
}

// The values that a lie changes. With `item`, a list stands for its items, unless the list is to be
// shortened or replaced by one that was heard.
std::vector<JsonTree*> lie_targets(const Treason& treason, JsonTree& body) {
  std::vector<JsonTree*> fields = fields_at(body, treason.field);
  if (!treason.item) return fields;
  std::vector<JsonTree*> values;
  for (JsonTree* field : fields) {
    if (field->kind != JsonTree::Kind::list || treason.keep || treason.heard != 0) {
      values.push_back(field);
    } else {
      for (JsonTree& item : field->items) values.push_back(&item);
    }
  }
  const std::int64_t index = *treason.item + (*treason.item < 0 ? std::ssize(values) : 0);
  if (index < 0 || index >= std::ssize(values)) return {};
  return {values[static_cast<std::size_t>(index)]};
}

}  // namespace

bool selects(const Treason& treason, const Envelope& envelope) {
  return sim::selects(treason, header_of(envelope));
}

void Coalition::join(const quorum::Keyring& keyring) {
  members_.insert(keyring.self);
  keys_.add(keyring);
}

void Coalition::prepare(const Treason& treason) {
  replays_ = replays_ || treason.kind == Treason::Kind::replay;
  if (treason.heard != 0 && values_.try_emplace(last_key(treason.field)).second) parsed_.clear();
}

void Coalition::hear_request(const Payload& request) {
  if (values_.empty()) return;
  auto known = std::ranges::find_if(parsed_, [&](const auto& one) { return one.first == request; });
  if (known == parsed_.end()) {
    if (parsed_.size() == most_parsed_messages) parsed_.pop_back();
    Wanted& wanted = parsed_.emplace_front(request, Wanted()).second;
    const auto is_field = [&](const auto& one) {
      return is_plain_key(one.first) && one.first != request.type;
    };
    if (is_compact_json(request.body) && std::ranges::all_of(values_, is_field)) {
      for (const auto& [name, memory] : values_) {
        for (const std::string_view value : members_named(request.body, name))
          keep_last(wanted, name, value);
      }
    } else {
      collect(request.type, body_of(request), wanted);
    }
    known = parsed_.begin();
  }
  for (const auto& [key, value] : known->second) move_to_front(values_.at(key), value);
}

void Coalition::hear_message(const Payload& message, bool is_reply) {
  hear_request(message);
  if (replays_) move_to_front(is_reply ? replies_ : messages_, message);
}

void Coalition::collect(const std::string& key, const JsonTree& value, Wanted& wanted) const {
  for (const auto& [name, memory] : values_) {
    if (name == key) keep_last(wanted, key, value.dump());
  }
  for (const JsonTree& item : value.items) collect(item.key, item, wanted);
}

std::vector<Outgoing> Coalition::alter(const Envelope& envelope, const Payload& message,
                                       const std::vector<const Treason*>& behaviours) {
  hear_message(message, is_client(envelope.to));
  std::vector<Outgoing> out{{Outgoing::Kind::untouched, envelope.from.node, message}};
  const auto edit = [&](const Treason& treason) -> std::optional<std::string_view> {
    if (!execute(treason, envelope.to, out)) return std::nullopt;
    return out.front().message.type;
  };
  if (!policy_.apply(behaviours, header_of(envelope), random_, std::ref(edit)))
    out.front().kind = Outgoing::Kind::omitted;
  return out;
}

bool Coalition::execute(const Treason& treason, NodeId to, std::vector<Outgoing>& out) {
  const NodeId sender = out.front().sender;
  switch (treason.kind) {
    case Treason::Kind::lie:
    case Treason::Kind::equivocate: return rewrite(treason, to, out.front());
    case Treason::Kind::forge: {
      Outgoing forged = out.front();
      impersonate(treason, to, treason.sender, forged);
      if (treason.field.empty()) {
        out.front() = std::move(forged);
        return true;
      }
      if (forged.message == out.front().message) return false;
      // A receiver can expose a false sender only if the whole message is signed, and it need not
      // verify messages from itself. Any other copy leaves on the traitor's own link.
      const bool on_their_link = treason.field == "link" && treason.sender != to &&
                                 body_of(forged.message).find("signer") != nullptr;
      if (!on_their_link) forged.sender = sender;
      out.push_back(std::move(forged));
      return true;
    }
    case Treason::Kind::replay:
      out.push_back(
          {Outgoing::Kind::altered, sender, random_.pick(is_client(to) ? replies_ : messages_)});
      return true;
    case Treason::Kind::collude:
      for (const NodeId member : members_) {
        if (member == sender || member == to) continue;
        out.push_back(out.front());
        impersonate(treason, to, member, out.back());
      }
      return out.back().sender != sender;
    default: return false;
  }
}

bool Coalition::rewrite(const Treason& treason, NodeId to, Outgoing& outgoing) {
  Payload message = outgoing.message;
  JsonTree body = body_of(message);
  for (const auto& type : is_client(to) ? declaration_.replies : declaration_.messages) {
    if (type.name != treason.as || type.name == message.type) continue;
    keep_fields_of(body, type);
    message.type = type.name;
  }
  for (JsonTree* field : lie_targets(treason, body)) change(treason, to, *field);
  message.body = body.dump();
  if (message == outgoing.message) return false;
  if (!sign(treason, to, message)) {
    if (treason.set || !treason.values.empty()) misfits_.insert(message.type + "." + treason.field);
    return false;
  }
  if (message == outgoing.message) return false;  // the protocol's repair undid the change
  outgoing = {Outgoing::Kind::altered, outgoing.sender, std::move(message)};
  return true;
}

void Coalition::change(const Treason& treason, NodeId to, JsonTree& field) const {
  if (treason.heard != 0) {
    std::deque<std::string> others = values_.at(last_key(treason.field));
    std::erase(others, field.dump());
    if (!others.empty()) set_json(field, others[(treason.heard - 1) % others.size()]);
  } else if (treason.keep) {
    if (field.kind == JsonTree::Kind::list && field.items.size() > *treason.keep)
      field.items.resize(*treason.keep);
  } else if (!treason.values.empty()) {
    const bool by_camp = treason.kind == Treason::Kind::equivocate;
    set_json(field, treason.values[by_camp ? sim::camp_of(treason, to) : 0]);
  } else {
    const std::int64_t amount = sim::amount_for(treason, to);
    treason.set ? set_amount(field, amount) : add_amount(field, amount, choices_);
  }
}

void Coalition::impersonate(const Treason& treason, NodeId to, NodeId sender,
                            Outgoing& outgoing) const {
  JsonTree body = body_of(outgoing.message);
  replace_signer(body, outgoing.sender, sender);
  Payload message{outgoing.message.type, body.dump()};
  if (sign(treason, to, message)) outgoing.message = std::move(message);
  outgoing.kind = Outgoing::Kind::altered;
  outgoing.sender = sender;
}

bool Coalition::sign(const Treason& treason, NodeId to, Payload& message) const {
  const Resign& resign = is_client(to) ? declaration_.resign_reply : declaration_.resign;
  if (!resign) return true;
  return treason.sign ? resign(message, keys_) : resign(message, CorruptedKeys());
}

}  // namespace lockstep::byzantine
