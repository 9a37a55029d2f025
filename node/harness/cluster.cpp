#include "node/harness/cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <random>

#include "node/config/keys.hpp"

namespace lockstep::processes {
namespace {

constexpr Duration starts_within = seconds(20);
constexpr Duration answers_within = milliseconds(500);
constexpr Duration reads_within = seconds(5);
constexpr Duration leaves_within = seconds(6);

// 32 hexadecimal digits that nobody guesses.
std::string random_token() {
  std::random_device source;
  std::string token;
  for (int i = 0; i < 4; ++i) token += fmt::format("{:08x}", source());
  return token;
}

}  // namespace

Cluster::Cluster(Clock& clock, Protocol& protocol, const sim::Scenario& scenario,
                 const real::Placement& placement, Died died)
    : clock_(clock),
      protocol_(protocol),
      scenario_(scenario),
      died_(std::move(died)),
      ports_(std::size_t{2} * scenario.nodes),
      injection_(scenario) {
  std::string members;
  for (std::uint32_t n = 0; n < scenario.nodes; ++n) {
    members += fmt::format("{}{}=127.0.0.1:{}/127.0.0.1:{}", n == 0 ? "" : ",", n + 1,
                           ports_[2 * n], ports_[2 * n + 1]);
  }
  const std::string token = random_token();
  const std::string cluster = "processes-" + std::to_string(ports_[0]);
  const auto folder = std::filesystem::absolute(placement.folder / "nodes");
  for (std::uint32_t n = 0; n < scenario.nodes; ++n) {
    const auto own = folder / fmt::format("n{}", n + 1);
    std::filesystem::create_directories(own);
    homes_.push_back({n, cluster, folder.string(), (own / "data").string()});
    const Settings settings{{"id", std::to_string(n + 1)},
                            {"cluster", cluster},
                            {"members", members},
                            {"data", homes_[n].data},
                            {"wal.segment_bytes", "4194304"},
                            {"admin.token", token},
                            {"enable_faults", "true"},
                            {"log.format", "json"}};
    Program program{placement.program, {}, {}, (own / "log.ndjson").string()};
    for (const auto& part : {settings, protocol.settings(), protocol.prepare(homes_[n])}) {
      for (const auto& [key, text] : part) program.environment[node::variable_of(key)] = text;
    }
    nodes_.push_back(std::make_unique<NodeProcess>(
        clock, NodeProcess::Setting{n, ports_[2 * n + 1], token, std::move(program)}, protocol));
  }
}

void Cluster::start() {
  std::size_t ready = 0, wanted = 0;
  const auto& down = scenario_.down;
  for (std::uint32_t n = 0; n < size(); ++n) {
    if (std::find(down.begin(), down.end(), NodeId(n + 1)) != down.end()) continue;
    ++wanted;
    nodes_[n]->launch([this, n, &ready] { configure(n, ready); });
  }
  const auto all = [&] {
    for (std::uint32_t n = 0; n < size(); ++n) {
      if (const auto end = nodes_[n]->take_end())
        throw std::runtime_error(fmt::format("n{}: lockstepd ended with {} before it was ready{}",
                                             n + 1, end->text(), nodes_[n]->last_words()));
    }
    return ready == wanted;
  };
  clock_.run_until(all, starts_within);
  if (ready != wanted)
    throw std::runtime_error(fmt::format("only {} of {} nodes were ready within {}; see {}", ready,
                                         wanted, to_text(starts_within), nodes_[0]->log()));
}

// It is ready when it has taken all it is told.
void Cluster::configure(std::uint32_t n, std::size_t& ready) {
  auto left = std::make_shared<std::size_t>(1);
  const auto told = [this, n, left, &ready](bool yes) {
    if (!yes)
      throw std::runtime_error(
          fmt::format("n{} rejected the request; see {}", n + 1, nodes_[n]->log()));
    if (--*left == 0) ++ready;
  };
  for (auto& body : injection_.take_untold(n)) {
    ++*left;
    nodes_[n]->command("/v1/admin/faults", std::move(body), told);
  }
  protocol_.configure(*nodes_[n], told);
}

std::vector<node::Server> Cluster::servers() const {
  std::vector<node::Server> servers;
  for (std::uint32_t n = 0; n < size(); ++n)
    servers.push_back({NodeId(n + 1), "127.0.0.1", ports_[2 * n + 1]});
  return servers;
}

void Cluster::ask() {
  for (const auto& node : nodes_) {
    if (node->answers()) node->ask(answers_within);
  }
}

void Cluster::crash(std::uint32_t node) {
  nodes_[node]->crash();
  protocol_.stopped(node);
}

void Cluster::launch(std::uint32_t node) {
  injection_.forget(node);
  nodes_[node]->launch([this, node] {
    tell_faults(node);
    protocol_.configure(*nodes_[node], [](bool) {});
  });
}

void Cluster::resume(std::uint32_t node) {
  nodes_[node]->resume();
  tell_faults(node);
}

void Cluster::inject(std::uint32_t node, const std::string& key, double value) {
  injection_.set(node, key, value);
  tell_faults(node);
}

void Cluster::set_links(const sim::Links& links, bool calm) {
  injection_.set_links(links, calm);
  for (std::uint32_t n = 0; n < size(); ++n) tell_faults(n);
}

void Cluster::tell_faults(std::uint32_t node) {
  if (!nodes_[node]->answers()) return;
  for (auto& body : injection_.take_untold(node)) {
    nodes_[node]->command("/v1/admin/faults", body, [this, node, body](bool yes) {
      if (!yes && nodes_[node]->answers() && !over_)
        broken(node, clock_.now(), fmt::format("n{} did not accept the fault {}", node + 1, body));
    });
  }
}

void Cluster::broken(std::uint32_t node, Instant at, std::string text) {
  violations_.push_back({"internal check", std::move(text), NodeId(node + 1), at});
}

void Cluster::look_for_dead() {
  for (std::uint32_t n = 0; n < size(); ++n) {
    const auto end = nodes_[n]->take_end();
    if (!end) continue;
    protocol_.stopped(n);
    broken(n, clock_.now(),
           fmt::format("n{} exited unexpectedly with {}{}", n + 1, end->text(),
                       nodes_[n]->last_words()));
    died_(violations_.back());
  }
}

void Cluster::finish(Instant ended) {
  over_ = true;
  ask();
  clock_.run_until([] { return false; }, milliseconds(200));
  for (const auto& node : nodes_) {
    if (!node->answers()) continue;
    const auto done = std::make_shared<bool>(false);
    protocol_.read_node(*node, [done] { *done = true; });
    clock_.run_until([&] { return *done; }, reads_within);
  }
  stop(ended);
  for (const Home& home : homes_) protocol_.read_disk(home, clock_, ended);
}

void Cluster::stop(Instant ended) {
  look_for_dead();
  for (const auto& node : nodes_) node->terminate();
  const auto gone = [&] {
    for (std::uint32_t n = 0; n < size(); ++n) {
      const auto end = nodes_[n]->take_end();
      if (end && *end != End{})
        broken(n, ended,
               fmt::format("n{} ended after SIGTERM with {}{}", n + 1, end->text(),
                           nodes_[n]->last_words()));
    }
    return std::none_of(nodes_.begin(), nodes_.end(),
                        [](const auto& node) { return node->is_up(); });
  };
  clock_.run_until(gone, leaves_within);
  for (std::uint32_t n = 0; n < size(); ++n) {
    if (!nodes_[n]->is_up()) continue;
    broken(n, ended,
           fmt::format("n{} did not end within {} of SIGTERM", n + 1, to_text(leaves_within)));
    nodes_[n]->crash();
  }
}

}  // namespace lockstep::processes
