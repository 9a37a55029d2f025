#include <algorithm>
#include <charconv>
#include <numeric>

#include "sim/scenario/claims/parse.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/protocol_keys.hpp"
#include "sim/scenario/suggest.hpp"

namespace lockstep::sim {
namespace {

bool lists(const std::vector<std::string>& words, const std::string& word) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

// One value of the axis, or a list of them.
std::vector<std::string> values_meant(const Value& value, const SweepAxis& axis) {
  const bool one = !value.json().is_array() || lists(axis.values, value.json().dump());
  std::vector<std::string> meant;
  for (const Value& item : one ? std::vector{value} : value.items()) {
    if (!lists(axis.values, meant.emplace_back(item.json().dump())))
      item.fail("is not a value of this axis; " + suggestion(meant.back(), axis.values));
  }
  return meant;
}

std::vector<std::size_t> read_where(Reader where, const Sweep& sweep,
                                    const std::vector<PointFormat>& points) {
  std::vector<std::size_t> meant(points.size());
  std::iota(meant.begin(), meant.end(), 0);
  for (std::size_t a = 0; a < sweep.axes.size(); ++a) {
    const auto value = where.take(sweep.axes[a].path);
    if (!value) continue;
    const auto values = values_meant(*value, sweep.axes[a]);
    std::erase_if(meant, [&](std::size_t p) { return !lists(values, points[p].values[a].second); });
  }
  where.finish();
  if (meant.empty()) where.fail("no point of the sweep has all of these values; name fewer");
  return meant;
}

// What some of the points have.
ProtocolFormat words_at(const std::vector<std::size_t>& meant,
                        const std::vector<PointFormat>& points) {
  ProtocolFormat all;
  const auto add = [](std::vector<std::string>& words, const std::vector<std::string>& more) {
    for (const std::string& word : more) {
      if (!lists(words, word)) words.push_back(word);
    }
  };
  for (const std::size_t p : meant) {
    add(all.witnesses, points[p].format->witnesses);
    add(all.rules, points[p].format->rules);
    add_missing(all.figures, points[p].figures);
  }
  return all;
}

void read_share(const Value& value, const ProtocolFormat& known, SweepClaim& claim) {
  const std::string text = value.string();
  const std::size_t sign = text.find_first_of("<>=!");
  if (sign != std::string::npos) {
    claim.column = text.substr(0, sign);
    std::erase(claim.column, ' ');
    claim.counts =
        limit_in(text.substr(sign), value, figure_named(claim.column, value, known.figures).kind);
  } else if (lists(known.rules, text)) {
    claim.column = "broke";
    claim.rule = text;
  } else if (lists(known.witnesses, text)) {
    claim.column = std::string(witness_column) + text;
  } else {
    std::vector<std::string> words = known.rules;
    words.insert(words.end(), known.witnesses.begin(), known.witnesses.end());
    value.fail(
        "expected a metric with a limit (such as \"recovery_ms > 500\"), an invariant or a "
        "coverage condition; " +
        suggestion(text, words));
  }
}

std::optional<double> quantile_named(const std::string& key, const Value& place) {
  if (key == "mean") return std::nullopt;
  const std::string name = key == "min"      ? "p0"
                           : key == "median" ? "p50"
                           : key == "max"    ? "p100"
                                             : key;
  double percent = -1;
  const char* const end = name.data() + name.size();
  if (name.starts_with('p') && std::from_chars(name.data() + 1, end, percent).ptr == end &&
      percent >= 0 && percent <= 100)
    return percent / 100;
  place.fail_at_key("unknown key " + in_quotes(key) + "; " +
                    suggestion(key, {"mean", "median", "min", "max", "p99", "share", "sometimes",
                                     "is", "where", "pooled"}));
}

void add_claims(Reader reader, const Sweep& sweep, const std::vector<PointFormat>& points,
                std::vector<SweepClaim>& claims) {
  SweepClaim claim;
  claim.points = read_where(reader.object("where"), sweep, points);
  claim.pooled = reader.boolean("pooled", reader.has("sometimes"));
  const ProtocolFormat known = words_at(claim.points, points);
  auto said = reader.value().members();
  std::erase_if(said, [](const auto& one) { return lists({"where", "pooled", "is"}, one.first); });
  if (said.empty())
    reader.fail("asserts nothing; add 'mean', a quantile such as 'p99', 'share' or 'sometimes'");
  const std::string key = said.front().first;
  const Value value = reader.need(key);
  if (key == "sometimes") {
    claim.is = limit_in("> 0", value, FigureKind::share);
    for (const Value& item : value.items()) {
      read_share(item, known, claims.emplace_back(claim));
      claims.back().text = "sometimes " + item.string();
    }
    return reader.finish();
  }
  FigureKind kind = FigureKind::share;
  if (key == "share") {
    read_share(value, known, claim);
  } else {
    claim.quantile = quantile_named(key, value);
    claim.column = value.string();
    kind = figure_named(claim.column, value, known.figures).kind;
  }
  claim.is = read_limit(reader.need("is"), kind);
  claim.text = key + " of " + value.string() + " is " + claim.is.text;
  claims.push_back(std::move(claim));
  reader.finish();
}

}  // namespace

void declare_sweep_claim_keys(const Reader& expect) {
  for (const std::string statistic : {"mean", "median", "min", "max"})
    key::declare(expect, "sweep[]." + statistic, key::string,
                 "The metric for which `is` limits this statistic of the runs.");
  key::declare(expect, "sweep[].share", key::string,
               "A metric with a limit, a coverage condition or an invariant. `is` limits the "
               "fraction of runs in which it occurs.");
  key::declare(expect, "sweep[].sometimes", "list of conditions",
               "Each of these conditions, written as for `share`, occurs in at least one run.");
  key::declare(expect, "sweep[].is", "limit",
               {"The limit on the statistic or the share.", "required without `sometimes`"});
  key::declare(expect, "sweep[].where", "object",
               {"Selects points by the values of their axes. Example: `{ \"nodes\": [5, 7] }`.",
                "all points"});
  key::declare(expect, "sweep[].pooled", key::boolean,
               {"Apply the assertion to the runs of all points together, instead of each point.",
                "on only with `sometimes`"});
}

std::vector<SweepClaim> read_sweep_claims(const Value& list, const Sweep& sweep,
                                          const std::vector<PointFormat>& points) {
  constexpr std::size_t most = 256;
  if (list.items().size() > most)
    list.fail("more than 256 assertions; let one assertion cover several points");
  std::vector<SweepClaim> claims;
  for (const Value& item : list.items()) add_claims(item.object(), sweep, points, claims);
  return claims;
}

}  // namespace lockstep::sim
