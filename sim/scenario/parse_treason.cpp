#include "sim/scenario/parse_treason.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "sim/scenario/byzantine_declaration.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/suggest.hpp"

namespace lockstep::sim {
namespace {

using Deed = Treason::Kind;

constexpr std::int64_t largest_amount = std::int64_t{1} << 53;  // what any JSON can hold

std::int64_t read_amount(const Value& value) {
  const auto& json = value.json();
  const bool negative = json.is_number_integer() && json.get<std::int64_t>() < 0;
  if (!negative) return static_cast<std::int64_t>(value.integer(0, largest_amount));
  if (json.get<std::int64_t>() < -largest_amount)
    value.fail("is too far below 0; use a value closer to 0");
  return json.get<std::int64_t>();
}

std::vector<const MessageFormat*> alterable_types(const ProtocolFormat& format) {
  std::vector<const MessageFormat*> types;
  types.reserve(2 * format.messages.size());
  for (const MessageFormat& type : format.messages) types.push_back(&type);
  if (format.byzantine == nullptr) return types;
  for (const MessageFormat& type : format.byzantine->messages) types.push_back(&type);
  for (const MessageFormat& type : format.byzantine->replies) types.push_back(&type);
  return types;
}

std::vector<std::string> with_type_names(std::vector<std::string> names,
                                         const ProtocolFormat& format) {
  for (const MessageFormat* type : alterable_types(format)) {
    if (std::count(names.begin(), names.end(), type->name) == 0) names.push_back(type->name);
  }
  return names;
}

class TreasonReader {
 public:
  TreasonReader(Deed kind, const Value& value, const ParseContext& context)
      : reader_(value.object()), context_(context), format_(context.format) {
    treason_.kind = kind;
    if (kind == Deed::collude) needs_declaration(value);
  }

  Treason read() {
    read_selectors();
    if (treason_.kind == Deed::forge) read_forgery();
    if (treason_.kind == Deed::lie) read_lie();
    if (treason_.kind == Deed::equivocate) read_equivocation();
    read_declared("sign", key::boolean, treason_.sign,
                  "With `false`, a changed message keeps its old signatures.");
    reader_.finish();
    return std::move(treason_);
  }

 private:
  static std::string one_of(const Value& value, const std::vector<std::string>& known) {
    return known[value.choice(known)];
  }

  void needs_declaration(const Value& value) {
    require_declaration(value, format_);
    treason_.needs_declaration = true;
  }
  // These keys need a Byzantine declaration. Errors suggest them only if there is one.
  template <class Type>
  std::optional<Value> take_declared(std::string_view name, Type type, key::About about) {
    if (format_.byzantine == nullptr && !reader_.has(name)) return std::nullopt;
    auto value = key::take(reader_, name, type, about);
    if (value) needs_declaration(*value);
    return value;
  }
  template <class Type, class Field>
  void read_declared(std::string_view name, Type type, Field& field, key::About about) {
    if (format_.byzantine != nullptr) key::describe(reader_, name, type, field, about);
    if (const auto value = take_declared(name, type, about)) field = type.read(*value);
  }

  void read_forgery() {
    const auto signer =
        take_declared("signer", "node",
                      "Also sends a copy that names this node as its signer, in place of `as`.");
    if (signer) {
      bool link = false;
      key::read(reader_, "link", key::boolean, link,
                "With `signer`: a copy that is signed as a whole arrives from that node.");
      treason_.field = link ? "link" : "signer";
    }
    treason_.sender =
        read_node(signer ? *signer
                         : key::need(reader_, "as", "node",
                                     {"The node that the message names as its sender.",
                                      "required without `signer`"}),
                  context_.nodes);
  }

  std::vector<NodeId> receivers(const Value& value) {
    std::vector<NodeId> ids;
    for (const Value& item : one_or_more(value)) {
      if (format_.byzantine == nullptr || !item.string().starts_with('c')) {
        ids.push_back(read_node(item, context_.nodes));
        continue;
      }
      needs_declaration(item);
      if (item.string() == "clients" && context_.clients > 0) {
        for (std::uint32_t c = 1; c <= context_.clients; ++c) ids.emplace_back(client_base + c);
      } else {
        ids.emplace_back(client_base + read_client(item, context_));
      }
    }
    return ids;
  }

  void read_selectors() {
    if (const auto to = key::take(reader_, "to", "node or list of nodes",
                                  {"The receivers of the affected messages.", "all nodes"})) {
      if (to->json().is_array() && to->json().empty())
        to->fail("is empty; name a node or leave the key out");
      treason_.to = receivers(*to);
    }
    if (const auto message = key::take(reader_, "message", "name",
                                       {"The type of the affected messages.", "all types"}))
      treason_.message = one_of(*message, with_type_names({}, format_));
    if (const auto phase =
            take_declared("phase", "name", {"The phase of the affected messages.", "all phases"}))
      treason_.phase = one_of(*phase, phase_names(format_));
    key::read(reader_, "ratio", key::ratio, treason_.ratio,
              "The fraction of the matching messages that is affected.");
    std::uint32_t& times = treason_.times;
    key::read(reader_, "times", key::Integer{1, UINT32_MAX}, times,
              {"The strategy ends after affecting this many messages.", "no limit"});
  }

  // Of one type of message, or with an empty name of all types.
  [[nodiscard]] std::vector<std::string> fields(const std::string& message) const {
    std::set<std::string> paths;
    for (const MessageFormat* type : alterable_types(format_)) {
      if (!message.empty() && type->name != message) continue;
      for (std::string path : type->fields) {
        while (paths.insert(path).second && format_.byzantine != nullptr)
          path.resize(std::min(path.size(), path.rfind('.')));
      }
    }
    return {paths.begin(), paths.end()};
  }

  void read_field() {
    const Value field = key::need(reader_, "field", key::string,
                                  {"The path of the changed field, such as `entries.term`.",
                                   "required, except in a `lie` with `as`"});
    const std::string& message = treason_.as.empty() ? treason_.message : treason_.as;
    treason_.field = field.string();
    for (const MessageFormat* type : alterable_types(format_)) {
      if ((message.empty() || type->name == message) &&
          std::ranges::count(type->fields, treason_.field) > 0)
        return;
    }
    const auto own = fields(message);
    if (std::binary_search(own.begin(), own.end(), treason_.field)) return;
    treason_.field = one_of(field, fields({}));
    if (std::binary_search(own.begin(), own.end(), treason_.field)) return;
    field.fail(in_quotes(message) + " has no field " + in_quotes(treason_.field) + "; it has " +
               (own.empty() ? "none" : fmt::format("{}", fmt::join(own, ", "))));
  }

  void require_one(std::initializer_list<const char*> keys) const {
    const char* found = nullptr;
    for (const char* key : keys) {
      if (!reader_.has(key)) continue;
      if (found != nullptr)
        Reader(reader_).need(key).fail_at_key(
            fmt::format("'{}' and '{}' exclude each other; keep one of them", found, key));
      found = key;
    }
    if (found != nullptr) return;
    if (format_.byzantine == nullptr) reader_.fail("the change to the field is missing; add 'add'");
    reader_.fail(fmt::format("the change to the field is missing; add one of '{}'",
                             fmt::join(keys, "', '")));
  }

  void read_lie() {
    if (const auto as =
            key::take(reader_, "as", "name",
                      "The type that the message gets. It keeps the fields that both types have."))
      treason_.as = one_of(*as, with_type_names({}, format_));
    if (!treason_.as.empty() && !reader_.has("field")) return;
    read_field();
    require_one({"set", "add", "heard", "keep"});
    if (const auto set = key::take(
            reader_, "set", "any value",
            "The new value of the field. Without a Byzantine declaration, it must be a number."))
      read_set(*set);
    if (const auto add =
            key::take(reader_, "add", "signed number",
                      "The amount that is added to a number, or appended to a string."))
      treason_.amount = read_amount(*add);
    read_declared("heard", key::Integer{1, 64}, treason_.heard,
                  {"Uses another value that a faulty node sent or received in a field of this "
                   "name. 1 selects the latest.",
                   "none"});
    read_declared("keep", key::Integer{0, 1'000'000}, treason_.keep,
                  "Shortens a list to this length.");
    if (const auto item = take_declared(
            "item", "signed number",
            {"Changes only this item of a list. 0 is the first item, and -1 the last.",
             "all items"}))
      treason_.item = read_amount(*item);
  }

  void read_set(const Value& value) {
    const auto& json = value.json();
    const bool huge = json.is_number_unsigned()
                          ? json.get<std::uint64_t>() > largest_amount
                          : json.is_number_integer() && json.get<std::int64_t>() > largest_amount;
    treason_.set = true;
    if (format_.byzantine == nullptr || (json.is_number() && !huge)) {
      treason_.amount = read_amount(value);
      return;
    }
    needs_declaration(value);
    treason_.values = {json.dump()};
  }

  void read_equivocation() {
    read_field();
    require_one({"add", "values"});
    if (const auto add = key::take(
            reader_, "add", "signed number",
            "The amount by which the field differs from one receiver or camp to the next."))
      treason_.amount = read_amount(*add);
    if (const auto camps =
            take_declared("camps", "list of groups",
                          "Groups of receivers. All members of a group get the same value."))
      read_camps(*camps);
    const auto values =
        take_declared("values", "list", "One value of the field for each camp, in place of `add`.");
    if (!values) return;
    for (const Value& item : one_or_more(*values)) treason_.values.push_back(item.json().dump());
    if (treason_.values.size() != treason_.camps.size())
      values->fail(fmt::format("there are {} values for {} camps; give each of 'camps' one value",
                               treason_.values.size(), treason_.camps.size()));
  }

  void read_camps(const Value& camps) {
    std::set<NodeId> named;
    for (const Value& camp : one_or_more(camps)) {
      for (const NodeId member : treason_.camps.emplace_back(receivers(camp))) {
        if (!named.insert(member).second) camp.fail("a receiver is named twice; name it once");
      }
    }
  }

  Reader reader_;
  const ParseContext& context_;
  const ProtocolFormat& format_;
  Treason treason_;
};

}  // namespace

Treason read_treason(Reader item, const ParseContext& context) {
  std::optional<std::pair<Deed, Value>> found;
  static constexpr std::pair<Deed, const char*> strategies[] = {
      {Deed::silent, "Drops the message."},
      {Deed::lie, "Changes a field of the message, or its type."},
      {Deed::equivocate, "Changes a field differently for each receiver."},
      {Deed::replay, "Also sends an earlier message again."},
      {Deed::forge, "Names another node as the sender or the signer."},
      {Deed::collude, "Also sends the message in the name of every other faulty node."}};
  for (const auto& [kind, description] : strategies) {
    if (kind == Deed::collude && !context.format.byzantine && !item.has("collude")) continue;
    const auto value = key::take(item, name_of(kind), "object", description);
    if (!value) continue;
    if (found) value->fail_at_key("two behaviours in one entry; split it into two entries");
    found.emplace(kind, *value);
  }
  item.finish();
  if (!found) item.fail("does nothing; add 'silent', 'lie', 'equivocate', 'replay' or 'forge'");
  return TreasonReader(found->first, found->second, context).read();
}

void require_declaration(const Value& value, const ProtocolFormat& format) {
  if (format.byzantine != nullptr) return;
  value.fail_at_key("the protocol " + format.name +
                    " has no Byzantine declaration; leave the key out, or add a declaration "
                    "(docs/how-to/test_byzantine_protocols.md)");
}

std::vector<std::string> phase_names(const ProtocolFormat& format) {
  return with_type_names(format.byzantine->phases, format);
}

std::vector<Value> one_or_more(const Value& value) {
  if (!value.json().is_array()) return {value};
  if (value.json().empty()) value.fail("is empty; add an item or leave the list out");
  return value.items();
}

}  // namespace lockstep::sim
