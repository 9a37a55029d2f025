#include "sim/world/byzantine/coalition.hpp"

#include <algorithm>

namespace lockstep::byzantine {
namespace {

using sim::Treason;

constexpr std::size_t remembered_items = 64;

template <class T>
void move_to_front(std::deque<T>& memory, const T& item) {
  std::erase(memory, item);
  memory.push_front(item);
  if (memory.size() > remembered_items) memory.pop_back();
}

std::string last_key(const std::string& path) { return path.substr(path.rfind('.') + 1); }

std::optional<std::size_t> camp_of(const Treason& treason, NodeId receiver) {
  for (std::size_t i = 0; i < treason.camps.size(); ++i) {
    if (std::count(treason.camps[i].begin(), treason.camps[i].end(), receiver) != 0) return i;
  }
  return std::nullopt;
}

void equivocate(const Treason& treason, NodeId to, JsonTree& field, const Choices& choices) {
  const std::size_t camp = camp_of(treason, to).value_or(to.value() % client_base);
  if (!treason.values.empty()) return set_json(field, treason.values[camp]);
  add_amount(field, static_cast<std::int64_t>(static_cast<std::uint64_t>(treason.amount) * camp),
             choices);
}

}  // namespace

bool selects(const Treason& treason, const Envelope& envelope) {
  const auto& to = treason.to;
  if (!to.empty() && std::count(to.begin(), to.end(), envelope.to) == 0) return false;
  if (!treason.camps.empty() && !camp_of(treason, envelope.to)) return false;
  if (!treason.message.empty() && treason.message != envelope.name) return false;
  const bool selects_all =
      to.empty() && treason.camps.empty() && treason.message.empty() && treason.phase.empty();
  return selects_all ? !is_client(envelope.to) : envelope.in_phase(treason.phase);
}

void Coalition::join(const quorum::Keyring& keyring) {
  members_.insert(keyring.self);
  keys_.add(keyring);
}

void Coalition::prepare(const Treason& treason) {
  replays_ = replays_ || treason.kind == Treason::Kind::replay;
  if (treason.heard != 0) values_.try_emplace(last_key(treason.field));
}

void Coalition::hear_request(const Payload& request) {
  if (!values_.empty()) remember(request.type, body_of(request));
}

void Coalition::hear_message(const Payload& message, bool is_reply) {
  hear_request(message);
  if (replays_) move_to_front(is_reply ? replies_ : messages_, message);
}

void Coalition::remember(const std::string& key, const JsonTree& value) {
  if (const auto wanted = values_.find(key); wanted != values_.end())
    move_to_front(wanted->second, value.dump());
  for (const JsonTree& item : value.items) remember(item.key, item);
}

std::vector<Outgoing> Coalition::alter(const Envelope& envelope, const Payload& message,
                                       const std::vector<const Treason*>& behaviours) {
  hear_message(message, is_client(envelope.to));
  std::vector<Outgoing> out{{Outgoing::Kind::untouched, envelope.from.node, message}};
  Envelope current = envelope;
  for (const Treason* treason : behaviours) {
    if (!selects(*treason, current) || !random_.chance(treason->ratio)) continue;
    std::uint32_t& uses = uses_[envelope.from.node][treason];
    if (uses == treason->times || !apply(*treason, envelope.to, out)) continue;
    ++uses;
    done_.insert(treason->kind);
    if (out.front().kind == Outgoing::Kind::omitted) break;
    current.name = out.front().message.type;
  }
  return out;
}

bool Coalition::apply(const Treason& treason, NodeId to, std::vector<Outgoing>& out) {
  const NodeId sender = out.front().sender;
  switch (treason.kind) {
    case Treason::Kind::silent: out.front().kind = Outgoing::Kind::omitted; return true;
    case Treason::Kind::lie:
    case Treason::Kind::equivocate: return rewrite(treason, to, out.front());
    case Treason::Kind::forge: {
      Outgoing forged = out.front();
      impersonate(treason, to, treason.sender, forged);
      if (treason.field.empty()) {
        out.front() = std::move(forged);
        return true;
      }
      // Only the field `signer` is forged, so the copy leaves on the traitor's own link.
      if (forged.message == out.front().message) return false;
      out.push_back({Outgoing::Kind::altered, sender, std::move(forged.message)});
      return true;
    }
    case Treason::Kind::replay: {
      const std::deque<Payload>& past = is_client(to) ? replies_ : messages_;
      out.push_back({Outgoing::Kind::altered, sender, past[random_.below(past.size())]});
      return true;
    }
    case Treason::Kind::collude:
      for (const NodeId member : members_) {
        if (member == sender || member == to) continue;
        out.push_back(out.front());
        impersonate(treason, to, member, out.back());
      }
      return out.back().sender != sender;
  }
  return false;
}

bool Coalition::rewrite(const Treason& treason, NodeId to, Outgoing& outgoing) {
  Payload message = outgoing.message;
  JsonTree body = body_of(message);
  for (const auto& type : is_client(to) ? declaration_.replies : declaration_.messages) {
    if (type.name != treason.as || type.name == message.type) continue;
    keep_fields_of(body, type);
    message.type = type.name;
  }
  for (JsonTree* field : fields_at(body, treason.field))
    treason.kind == Treason::Kind::lie ? lie(treason, *field)
                                       : equivocate(treason, to, *field, choices_);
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

void Coalition::lie(const Treason& treason, JsonTree& field) const {
  if (treason.heard != 0) {
    std::deque<std::string> others = values_.at(last_key(treason.field));
    std::erase(others, field.dump());
    if (!others.empty()) set_json(field, others[(treason.heard - 1) % others.size()]);
  } else if (treason.keep) {
    if (field.kind == JsonTree::Kind::list && field.items.size() > *treason.keep)
      field.items.resize(*treason.keep);
  } else if (!treason.values.empty()) {
    set_json(field, treason.values.front());
  } else {
    treason.set ? set_amount(field, treason.amount) : add_amount(field, treason.amount, choices_);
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
