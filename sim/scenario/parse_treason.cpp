#include "sim/scenario/parse_treason.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "sim/scenario/byzantine_declaration.hpp"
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
    if (const auto sign = take_declared("sign")) treason_.sign = sign->boolean();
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
  std::optional<Value> take_declared(std::string_view key) {
    if (format_.byzantine == nullptr && !reader_.has(key)) return std::nullopt;
    auto value = reader_.take(key);
    if (value) needs_declaration(*value);
    return value;
  }

  void read_forgery() {
    const auto signer = take_declared("signer");
    if (signer) {
      const auto link = reader_.take("link");
      treason_.field = link && link->boolean() ? "link" : "signer";
    }
    treason_.sender = read_node(signer ? *signer : reader_.need("as"), context_.nodes);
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
    if (const auto to = reader_.take("to")) {
      if (to->json().is_array() && to->json().empty())
        to->fail("is empty; name a node or leave the key out");
      treason_.to = receivers(*to);
    }
    if (const auto message = reader_.take("message"))
      treason_.message = one_of(*message, with_type_names({}, format_));
    if (const auto phase = take_declared("phase"))
      treason_.phase = one_of(*phase, phase_names(format_));
    treason_.ratio = reader_.ratio("ratio", treason_.ratio);
    std::uint32_t& times = treason_.times;
    times = static_cast<std::uint32_t>(reader_.integer("times", times, 1, UINT32_MAX));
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
    const Value field = reader_.need("field");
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
    if (const auto as = reader_.take("as")) treason_.as = one_of(*as, with_type_names({}, format_));
    if (!treason_.as.empty() && !reader_.has("field")) return;
    read_field();
    require_one({"set", "add", "heard", "keep"});
    if (const auto set = reader_.take("set")) read_set(*set);
    if (const auto add = reader_.take("add")) treason_.amount = read_amount(*add);
    if (const auto heard = take_declared("heard")) treason_.heard = heard->integer(1, 64);
    if (const auto keep = take_declared("keep")) treason_.keep = keep->integer(0, 1'000'000);
    if (const auto item = take_declared("item")) treason_.item = read_amount(*item);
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
    if (const auto add = reader_.take("add")) treason_.amount = read_amount(*add);
    if (const auto camps = take_declared("camps")) read_camps(*camps);
    const auto values = take_declared("values");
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
  for (const Deed kind :
       {Deed::silent, Deed::lie, Deed::equivocate, Deed::replay, Deed::forge, Deed::collude}) {
    if (kind == Deed::collude && !context.format.byzantine && !item.has("collude")) continue;
    const auto value = item.take(name_of(kind));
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
