#include "sim/protocols/flood/picture.hpp"

namespace lockstep::sim {
namespace {

// Nine digits tell the queries of a report apart, and keep it small.
std::string short_query_id(flood::QueryId id) { return std::to_string(id.value() % 1'000'000'000); }

Facts::Values mischief_names(const Mischief& does) {
  Facts::Values names;
  if (does.false_hits) names.emplace_back("false hits");
  if (does.bad_chunks) names.emplace_back("bad chunks");
  if (does.ignores_ttl) names.emplace_back("ignores the TTL");
  if (does.storm > 0) names.emplace_back("query storm");
  return names;
}

// Empty if a repeated query finds no neighbour to go to.
std::string text_of_new_query(flood::QueryId id, const PicturedStep<Rogue>& step) {
  for (const auto& effect : step.effects) {
    const auto* send = std::get_if<Send<flood::Message>>(&effect);
    const auto* query = send == nullptr ? nullptr : std::get_if<flood::Query>(&send->message);
    if (query != nullptr && query->id == id) return query->text;
  }
  const auto* order = std::get_if<Requested<flood::Request>>(&step.event);
  if (order == nullptr) return {};
  if (const auto* search = std::get_if<flood::Search>(&order->request)) return search->text;
  const auto* fetch = std::get_if<flood::Fetch>(&order->request);
  return fetch == nullptr ? std::string() : fetch->title;
}

void add_query_events(Facts& facts, const PicturedStep<Rogue>& step) {
  bool is_dropped = false;
  for (const auto& effect : step.effects) {
    if (const auto* send = std::get_if<Send<flood::Message>>(&effect)) {
      const auto* hit = std::get_if<flood::Hit>(&send->message);
      if (hit != nullptr && hit->owner == step.machine.peer().self())
        facts.add_event("answers", {short_query_id(hit->query)});
    }
    const auto* notify = std::get_if<Notify<flood::Notice>>(&effect);
    if (notify == nullptr) continue;
    if (const auto* started = std::get_if<flood::QueryStarted>(&notify->notice))
      facts.add_event("asks", {short_query_id(started->query), std::to_string(started->ttl),
                               text_of_new_query(started->query, step)});
    if (const auto* ended = std::get_if<flood::SearchEnded>(&notify->notice))
      facts.add_event("ends", {short_query_id(ended->query), std::to_string(ended->sources)});
    is_dropped = is_dropped || std::holds_alternative<flood::QueryDropped>(notify->notice);
  }
  const auto* in = std::get_if<Received<flood::Message>>(&step.event);
  const auto* query = in == nullptr ? nullptr : std::get_if<flood::Query>(&in->message);
  if (query == nullptr) return;
  const bool ignores = is_dropped || step.machine.peer().directory().away();
  facts.add_event(ignores ? "drops" : "hears",
                  {short_query_id(query->id), std::to_string(in->from.value())});
}

}  // namespace

void flood_picture_facts(Facts& facts, const PicturedStep<Rogue>& step) {
  constexpr std::size_t most_titles = 64;
  const flood::Flood& peer = step.machine.peer();
  facts.set(picture_fact, {"flood"});
  Facts::Values neighbours, titles;
  // Links are mutual, so only the lower peer lists them. That halves the overlay in a report.
  for (const auto& [id, neighbour] : peer.directory().neighbours()) {
    if (id > peer.self()) neighbours.push_back(std::to_string(id.value()));
  }
  facts.set("higher_neighbours", std::move(neighbours));
  for (const flood::Listing& file : peer.index().files()) {
    if (titles.size() == most_titles) break;
    titles.push_back(file.title);
  }
  facts.set("offers", std::move(titles));
  facts.set("away", peer.directory().away() ? fact_numbers(1) : Facts::Values());
  if (const Mischief* does = step.machine.mischief()) facts.set("mischief", mischief_names(*does));
  add_query_events(facts, step);
}

}  // namespace lockstep::sim
