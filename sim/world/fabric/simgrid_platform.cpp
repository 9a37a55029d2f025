#include "sim/world/fabric/simgrid_platform.hpp"

#include <signal.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <stdexcept>

#include "sim/scenario/document.hpp"
#include "sim/scenario/markup.hpp"
#include "sim/scenario/read_files.hpp"
#include "sim/scenario/suggest.hpp"
#include "sim/world/fabric/platform_config.hpp"
#include "sim/world/fabric/simgrid_trial.hpp"
#include "sim/world/fabric/simgrid_versions.hpp"

namespace lockstep::sim {
namespace {

namespace sg = simgrid::s4u;

// What nobody who writes a scenario can know is refused by the name it has in the platform.
[[noreturn]] void refuse(const std::string& why) { throw std::runtime_error(why); }

// SimGrid reads only uncompressed UTF-8 without a byte order mark.
bool is_plain_text(const std::string& file, const std::string& text) {
  std::error_code error;
  return text.size() == std::filesystem::file_size(file, error);
}

// The copy stays as long as the process.
std::string copy_in_memory(const std::string& file, const std::string& text) {
  const int copy = memfd_create("platform", 0);
  if (copy < 0 || write(copy, text.data(), text.size()) != static_cast<ssize_t>(text.size()))
    refuse(file + " cannot be copied; save it as UTF-8 without a byte order mark");
  return "/proc/self/fd/" + std::to_string(copy);
}

// The platform, or a copy if SimGrid cannot read the platform or one of its profiles. The files
// that a copy names are still found beside the original.
std::string readable(const std::string& file) {
  const auto text = platform_text(file);
  if (!text) return file;
  const std::string renamed =
      with_renamed_companions(*text, file, [](const std::string& written, const std::string& path) {
        const auto profile = platform_text(path);
        if (!profile || is_plain_text(path, *profile)) return written;
        // SimGrid takes the name as relative to the folder of the platform's copy.
        return "../../.." + copy_in_memory(path, *profile);
      });
  if (renamed == *text && is_plain_text(file, *text)) return file;
  const auto folder = std::filesystem::absolute(file).parent_path();
  simgrid_engine().set_config("path:" + folder.string());
  return copy_in_memory(file, renamed);
}

// SimGrid's flows take a bandwidth of 0 for no limit at all.
void slow_to_a_trickle(const sg::Link& link) {
  constexpr double trickle = 0.01;  // bytes per second, which still counts as an outage
  if (link.get_bandwidth() <= 0) sg::Link::by_name(link.get_name())->set_bandwidth(trickle);
}

// In the order of the file; SimGrid itself has them in that of their names.
std::vector<sg::Host*> load_hosts(const std::string& file) {
  struct Seen {
    std::vector<sg::Host*> in_order;
    std::set<sg::Host*> all;
  };
  // SimGrid keeps the callback, and tells of every host once more when the run begins.
  const auto seen = std::make_shared<Seen>();
  sg::Host::on_creation_cb([seen](sg::Host& host) {
    if (seen->all.insert(&host).second) seen->in_order.push_back(&host);
  });
  simgrid_engine().load_platform(readable(file));
  for (const sg::Link* link : simgrid_engine().get_all_links()) slow_to_a_trickle(*link);
  sg::Link::on_bandwidth_change_cb(slow_to_a_trickle);
  return seen->in_order;
}

std::vector<sg::Host*> named_hosts(const std::vector<sg::Host*>& hosts,
                                   const std::vector<std::string>& wanted) {
  std::vector<std::string> names;
  for (const sg::Host* host : hosts) names.push_back(host->get_name());
  std::vector<sg::Host*> found;
  for (const std::string& name : wanted) {
    const auto at = std::find(names.begin(), names.end(), name);
    if (at == names.end())
      refuse("there is no host " + in_quotes(name) + "; " + suggestion(name, names));
    found.push_back(hosts[static_cast<std::size_t>(at - names.begin())]);
  }
  return found;
}

SimGridPlatform place(const Scenario& scenario, const Endpoints& endpoints) {
  std::vector<sg::Host*> hosts = load_hosts(scenario.network.platform);
  const Json::json_pointer names("/network/hosts");
  const Json text = Json::parse(scenario.resolved);
  if (text.contains(names)) hosts = named_hosts(hosts, text[names].get<std::vector<std::string>>());
  if (hosts.size() < endpoints.nodes) {
    refuse(std::to_string(hosts.size()) + " hosts for " + std::to_string(endpoints.nodes) +
           " nodes; use fewer nodes");
  }
  simgrid_engine().run_until(0);  // before that, hosts are not connected with themselves
  SimGridPlatform placed;
  for (std::uint32_t e = 0; e < endpoints.size(); ++e)
    placed.hosts.push_back(hosts[e % hosts.size()]);
  return placed;
}

// The hosts and links that a profile turns off and on.
std::set<std::string> intermittent(const std::string& file) {
  const std::string text = platform_text(file).value_or("");
  std::set<std::string> names;
  Markup markup(text);
  while (const auto tag = markup.next()) {
    const auto kind = tag->attribute("kind");
    if (tag->attribute("state_file").value_or("") != "")
      names.insert(without_entities(tag->attribute("id").value_or("")));
    if (tag->name == "trace_connect" && (!kind || kind->ends_with("_AVAIL")))
      names.insert(without_entities(tag->attribute("element").value_or("")));
  }
  return names;
}

void judge_way(const sg::Host& from, const sg::Host& to,
               const std::set<std::string>& intermittent) {
  const std::string ends = from.get_name() + " and " + to.get_name();
  const Way way = way_between(from, to);
  if (way.links.empty() && way.latency <= 0) {
    refuse("no connecting path between " + ends +
           "; add a route, or name other hosts in network.hosts");
  }
  for (const sg::Link* link : way.links) {
    const std::string& name = link->get_name();
    if (link->get_sharing_policy() == sg::Link::SharingPolicy::WIFI)
      refuse(in_quotes(name) + ", between " + ends +
             ", is a wifi link, which is not simulated; make it a SHARED one");
    // One direction of a split link has a name of its own.
    const std::string whole = name.substr(0, name.find_last_of('_'));
    if (intermittent.contains(name) || intermittent.contains(whole))
      refuse("the link " + in_quotes(name) +
             " is switched off and on by a profile, which is not simulated; remove the profile and "
             "cut the link with a fault");
  }
}

// All pairs that talk, where they are not too many; otherwise each one's ways to the first and to
// the next.
void judge(const std::string& file, const SimGridPlatform& placed, const Endpoints& endpoints) {
  constexpr std::uint32_t few = 128;
  const auto off = intermittent(file);
  for (const sg::Host* host : placed.hosts) {
    if (off.contains(host->get_name()))
      refuse("the host " + in_quotes(host->get_name()) +
             " is switched off and on by a profile, which is not simulated; remove the profile and "
             "crash the node with a fault");
  }
  for (std::uint32_t node = 0; node < endpoints.nodes; ++node) {
    const bool all = node == 0 || endpoints.size() <= few;
    const std::uint32_t end = all ? endpoints.size() : std::min(node + 2, endpoints.size());
    for (std::uint32_t other = node + 1; other < end; ++other) {
      judge_way(*placed.hosts[node], *placed.hosts[other], off);
      judge_way(*placed.hosts[other], *placed.hosts[node], off);
    }
  }
}

}  // namespace

sg::Engine& simgrid_engine() {
  // No context factory is named: SimGrid's default is the fastest that the processor has.
  static std::vector<std::string> arguments{"lockstep",
                                            "--cfg=network/model:CM02",
                                            "--cfg=network/crosstraffic:0",
                                            "--cfg=network/TCP-gamma:0",
                                            "--log=root.thresh:error",
                                            "--log=root.fmt:%m%n",
                                            "--log=xbt_cfg.thresh:error"};
  static auto* instance = [] {
    static std::vector<char*> pointers;
    for (auto& argument : arguments) pointers.push_back(argument.data());
    static int count = static_cast<int>(pointers.size());
    pointers.push_back(nullptr);
    // SimGrid's own handler of Ctrl-C exits with 1, which would mean "violated".
    struct sigaction ours {};
    sigaction(SIGINT, nullptr, &ours);
    auto* const engine = new sg::Engine(&count, pointers.data());
    sigaction(SIGINT, &ours, nullptr);
    return engine;
  }();
  return *instance;
}

SimGridPlatform build_platform(const Layout& layout, const std::string& file) {
  using namespace simgrid_calls;
  auto* world = root_zone();
  std::vector<Star> zones;
  for (std::size_t r = 0; r < layout.regions(); ++r)
    zones.push_back(add_region(*world, "region" + std::to_string(r), "router" + std::to_string(r)));
  const double bandwidth =
      layout.bandwidth() == 0 ? simgrid_unlimited : static_cast<double>(layout.bandwidth()) / 8;
  SimGridPlatform platform;
  for (std::uint32_t e = 0; e < layout.endpoints().size(); ++e) {
    const std::size_t r = layout.region(e);
    const std::string name = "host" + std::to_string(e);
    auto* host = add_host(*zones[r].zone, name, 1e9);
    auto* link = add_duplex_link(*zones[r].zone, "link" + std::to_string(e), bandwidth);
    link->set_latency(layout.one_way(r, r).seconds() / 2);
    link->seal();
    add_uplink(*zones[r].zone, *host, {link, sg::LinkInRoute::Direction::UP});
    platform.hosts.push_back(host);
    platform.links.push_back(link);
  }
  for (const auto& star : zones) star.zone->seal();
  for (std::size_t a = 0; a < zones.size(); ++a) {
    for (std::size_t b = 0; b < zones.size(); ++b) {
      if (a == b) continue;
      const double inside = (layout.one_way(a, a).seconds() + layout.one_way(b, b).seconds()) / 2;
      const double between = layout.one_way(a, b).seconds() - inside;
      if (between < 0) {
        throw ScenarioError(
            file, {}, "network.regions",
            "two regions are nearer to each other than hosts inside one of them, which SimGrid's "
            "routes cannot express; use --fabric loop");
      }
      auto* link = add_link(*world, "between" + std::to_string(a) + "to" + std::to_string(b),
                            simgrid_unlimited);
      link->set_sharing_policy(sg::Link::SharingPolicy::FATPIPE)->set_latency(between)->seal();
      add_one_way(*world, zones[a], zones[b], sg::LinkInRoute(link));
    }
  }
  world->seal();
  return platform;
}

void judge_simgrid_platform(const Scenario& scenario) {
  const std::string& platform = scenario.network.platform;
  if (platform.empty()) return;
  const Endpoints endpoints{scenario.nodes, scenario.workload.clients};
  std::string why = failure_of([&] { judge(platform, place(scenario, endpoints), endpoints); });
  if (why == "stod" || why == "invalid double")  // all that SimGrid reports of a malformed number
    why =
        "a profile or a setting has text where a number belongs; give each factor in <config> one "
        "number, and each line of a profile a time and a value, such as \"1.5 1e6\"";
  if (!why.empty())
    throw ScenarioError(scenario.file, {}, "network.platform", platform + ": " + why);
}

SimGridPlatform load_platform(const Scenario& scenario, const Endpoints& endpoints) {
  judge_simgrid_platform(scenario);
  return place(scenario, endpoints);
}

Way way_between(const sg::Host& from, const sg::Host& to) {
  Way way;
  from.route_to(&to, way.links, &way.latency);
  for (const auto* link : way.links) {
    way.links_latency += link->get_latency();
    way.bandwidth = std::min(way.bandwidth, link->get_bandwidth());
  }
  return way;
}

bool has_changed(const Way& way) {
  double latency = 0, bandwidth = simgrid_unlimited;
  for (const auto* link : way.links) {
    latency += link->get_latency();
    bandwidth = std::min(bandwidth, link->get_bandwidth());
  }
  return latency != way.links_latency || bandwidth != way.bandwidth;
}

}  // namespace lockstep::sim
