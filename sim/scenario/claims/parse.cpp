#include "sim/scenario/claims/parse.hpp"

#include <algorithm>

#include "sim/base/member_name.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/protocol_keys.hpp"
#include "sim/scenario/suggest.hpp"
#include "sim/scenario/units.hpp"

namespace lockstep::sim {
namespace {

std::string claim_text(const Value& claim) {
  std::string text = claim.json().dump();
  std::erase(text, '"');
  return claim.path() + " " + text;
}

std::vector<NodeId> nodes_named(const std::string& names, const Value& place, std::uint32_t nodes) {
  std::vector<NodeId> named;
  for (const std::string& name : words_of(names)) named.push_back(node_named(name, place, nodes));
  std::sort(named.begin(), named.end());
  return named;
}

FieldClaim read_text_field(const std::string& field, const Value& value) {
  using enum FieldClaim::Test;
  constexpr std::string_view differs = "!= ";
  const std::string text = value.json().is_null() ? "none" : value.string();
  if (!text.starts_with(differs)) return {field, text == "same" ? same : equal, {}, text};
  return {field, unequal, {}, text.substr(differs.size())};
}

FieldClaim read_field(const StateField& field, const Value& value, const ParseContext& context) {
  if (value.json() == "same") return read_text_field(field.name, value);
  if (field.kind == StateField::Kind::number)
    return {field.name, FieldClaim::Test::limit, read_limit(value, FigureKind::number)};
  FieldClaim claim = read_text_field(field.name, value);
  if (field.name == "role") require_role(claim.text, value, context.format);
  if (field.kind == StateField::Kind::nodes && claim.text != "none")
    claim.text = nodes_field(nodes_named(claim.text, value, context.nodes));
  return claim;
}

std::vector<FieldClaim> read_fields(Reader reader, const ParseContext& context) {
  std::vector<StateField> known{{"role", StateField::Kind::text}};
  known.insert(known.end(), context.format.state.begin(), context.format.state.end());
  std::vector<FieldClaim> fields;
  for (const StateField& field : known) {
    if (field.kind == StateField::Kind::table) {
      for (const auto& [key, value] : reader.object(field.name).value().members())
        fields.push_back(read_text_field(field.name + "." + key, value));
    } else if (const auto value = reader.take(field.name)) {
      fields.push_back(read_field(field, *value, context));
    }
  }
  reader.finish();
  if (fields.empty()) reader.fail(R"(asserts nothing; add a field, such as "role": "leader")");
  return fields;
}

NodesClaim read_part(const std::string& who, const Value& value, const ParseContext& context) {
  using enum NodesClaim::Who;
  NodesClaim part;
  part.who = who == "all" ? all : who == "any" ? any : who == "leader" ? leader : named;
  if (part.who == named && (who.empty() || !is_digit(who.back())))
    value.fail_at_key("unknown key " + in_quotes(who) + "; " +
                      suggestion(who, {"at", "from", "until", "n1", "all", "any", "leader"}));
  if (part.who == named) part.nodes = nodes_named(who, value, context.nodes);
  if (part.who == leader) require_role(who, value, context.format);
  part.fields = read_fields(value.object(), context);
  for (const FieldClaim& field : part.fields) {
    if (field.test == FieldClaim::Test::same && part.who != all && part.nodes.size() < 2)
      value.fail(R"('same' compares several nodes; write "all" or "n1 n2")");
  }
  return part;
}

std::optional<Instant> read_instant(const Value& value, Duration duration) {
  if (value.json() == "end") return std::nullopt;
  if (value.duration() > duration)
    value.fail("after the end of the scenario, " + to_text(duration) +
               R"(; make it earlier, or write "end")");
  return Instant() + value.duration();
}

void declare_state_keys(const Reader& expect) {
  key::declare(expect, "states[].at", "time or `end`",
               "The instant at which the state is checked.");
  key::declare(expect, "states[].from", "time or `end`",
               {"Start of the window in which the state is checked.", "the start of the run"});
  key::declare(expect, "states[].until", "time or `end`",
               {"End of that window.", "the end of the run"});
  key::declare(expect, "states[].all", "object",
               "Fields that every running node must match. At least one node must be up.");
  key::declare(expect, "states[].NODES.role", "name", "The role of the node, or `down`.");
  key::declare(expect, "states[].any", "object", "Fields that at least one node must match.");
  key::declare(expect, "states[].leader", "object", "Fields that the leader must match.");
}

StateClaim read_state(const Value& value, bool never, const ParseContext& context) {
  StateClaim claim{never, Instant(), std::nullopt, {}, claim_text(value), value.path()};
  for (const auto& [key, member] : value.members()) {
    const bool begins = key == "at" || key == "from", ends = key == "at" || key == "until";
    if (begins) claim.from = read_instant(member, context.duration);
    if (ends) claim.until = read_instant(member, context.duration);
    if (begins != ends && value.json().contains("at"))
      member.fail_at_key(
          "both an instant and a window are given; keep 'at', or 'from' and 'until'");
    if (!begins && !ends) claim.parts.push_back(read_part(key, member, context));
  }
  if (claim.until && (!claim.from || claim.until < claim.from))
    value.fail("the window ends before it begins; make 'until' later");
  if (claim.parts.empty())
    value.fail(R"(asserts nothing; add a node's state, such as "n1": { "role": "leader" })");
  return claim;
}

AnswerClaim read_answer(Reader reader, const Workload& load, const ParseContext& context) {
  AnswerClaim claim;
  claim.text = claim_text(reader.value());
  claim.path = reader.value().path();
  const std::uint32_t client = read_client(
      key::need(reader, "client", "client", "The client of the scripted operation."), context);
  claim.client = NodeId(client_base + client);
  claim.at =
      Instant() + key::get(reader, "at", key::duration, "The time of the scripted operation.");
  const auto require_line = [&](const std::string& verb, const char* key) {
    for (const Operation& line : load.script) {
      if (line.client == client && line.at == claim.at && (verb == "line" || line.verb == verb))
        return;
    }
    reader.fail(
        key, "workload.script has no " + verb +
                 " for this client at this time; use the client and time of a scripted operation");
  };
  require_line("line", "at");
  const std::vector<std::string> ends{"ok", "failed", "unknown", "!= ok"};
  std::string end = ends.front();
  key::read(reader, "ends", key::OneOf{&ends}, end,
            "The outcome. `unknown` means that the client gave up, or that the operation was still "
            "pending at the end.");
  claim.ends = end == ends.back() ? std::vector{ends[1], ends[2]} : std::vector{end};
  if (const auto reads =
          key::take(reader, "reads", "string or `null`",
                    "The value that a `get` returns, or `null` if the key is absent.")) {
    require_line("get", "reads");
    claim.reads.emplace(reads->json().is_null() ? std::nullopt : std::optional(reads->string()));
  }
  if (const auto swaps = key::take(reader, "swaps", key::boolean, "Whether a `cas` succeeds.")) {
    require_line("cas", "swaps");
    claim.swaps = swaps->boolean();
  }
  if (const auto takes = key::take(reader, "takes", "limit", "A limit on the operation's latency."))
    claim.takes = read_limit(*takes, FigureKind::duration);
  if (end != "ok" && (claim.reads || claim.swaps || claim.takes))
    reader.fail(
        "ends",
        "'reads', 'swaps' and 'takes' apply only to an operation that ends ok; remove them");
  reader.finish();
  return claim;
}

// Released files use "causality_violation" for any reordering in `sometimes`, but for the narrower
// "fresh_message_late" in `never`. Both keep their verdict.
std::string read_unseen(const Value& item, const std::vector<std::string>& witnesses) {
  const std::string& name = witnesses[item.choice(witnesses)];
  const auto narrower = std::find(witnesses.begin(), witnesses.end(), "fresh_message_late");
  return name == "causality_violation" && narrower != witnesses.end() ? *narrower : name;
}

}  // namespace

const FigureSpec& figure_named(const std::string& name, const Value& place,
                               const FigureSpecs& figures) {
  std::vector<std::string> names;
  for (const FigureSpec& figure : figures) {
    if (names.emplace_back(figure.name) == name) return figure;
  }
  place.fail("this scenario has no metric " + in_quotes(name) + "; " + suggestion(name, names));
}

RunClaims read_run_claims(Reader& expect, const Scenario& scenario, const ParseContext& context) {
  if (key::recording != nullptr) {
    declare_state_keys(expect);
    declare_sweep_claim_keys(expect);
  }
  RunClaims claims;
  const auto list = [&](const char* key) {
    const auto value = expect.take(key);
    return value ? value->items() : std::vector<Value>();
  };
  for (const auto& [name, value] : expect.object("figures").value().members())
    claims.figures.emplace_back(
        name, read_limit(value, figure_named(name, value, figures_of(scenario)).kind));
  for (const auto& [kind, value] : expect.object("messages").value().members()) {
    require_message(kind, value, context.format);
    claims.messages.emplace_back(kind, read_limit(value, FigureKind::count));
  }
  for (const Value& item : list("states"))
    claims.states.push_back(read_state(item, false, context));
  for (const Value& item : list("never")) {
    if (item.json().is_string())
      claims.unseen.push_back(read_unseen(item, context.format.witnesses));
    else
      claims.states.push_back(read_state(item, true, context));
  }
  for (const Value& item : list("answers"))
    claims.answers.push_back(read_answer(item.object(), scenario.workload, context));
  if (const auto within = expect.take("recovers_each_within"))
    claims.recovers_each_within = within->positive_duration();
  return claims;
}

}  // namespace lockstep::sim
