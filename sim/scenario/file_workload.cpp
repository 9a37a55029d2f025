#include "sim/scenario/file_workload.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "sim/scenario/formats.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/scenario/workload_size.hpp"

namespace lockstep::sim {
namespace {

// Rounds up, so that a share above zero always has an effect.
std::uint32_t peers_in_share(Ratio share, std::uint32_t nodes) {
  return static_cast<std::uint32_t>(
      (std::uint64_t{nodes} * share.numerator + share.denominator - 1) / share.denominator);
}

}  // namespace

bool takes_file_workload(const ProtocolFormat& format) { return !format.search_strategies.empty(); }

FileWorkload read_file_workload(Reader& workload, const ProtocolFormat& format,
                                std::uint32_t nodes) {
  FileWorkload files;
  key::read(workload, "copies", key::Integer{0, nodes, "`nodes`"}, files.copies,
            "Number of peers that have each file at the start. They are chosen among all peers, "
            "including liars and free riders.");
  Ratio liars, free_riders;
  key::read(workload, "liars", key::ratio, liars,
            "Share of the peers that send a false hit for every query. They make no requests.");
  files.liars = peers_in_share(liars, nodes);
  if (files.liars == nodes)
    workload.fail("liars", "all peers would lie, and only honest peers search; lower the share");
  key::read(workload, "free_riders", key::ratio, free_riders,
            "Share of the peers that answer no query with their own files.");
  files.free_riders = peers_in_share(free_riders, nodes);
  if (const auto strategy = key::take(
          workload, "strategy", "name",
          {"`flood` with the hop limit `config.ttl`, `ring` or `walkers`. A fetch always floods.",
           "the first strategy, `flood`"}))
    files.strategy = static_cast<std::uint8_t>(strategy->choice(format.search_strategies));
  return files;
}

std::optional<FileWorkload> file_workload_of(const Scenario& scenario) {
  if (!scenario.workload.rate || scenario.format == nullptr ||
      !takes_file_workload(*scenario.format))
    return std::nullopt;
  const Document document = Document::from_text(scenario.file, scenario.resolved);
  Reader workload = Reader(document).object("workload");
  return read_file_workload(workload, *scenario.format, scenario.nodes);
}

void refuse_oversized_files(const Reader& workload, const Workload& load, const FileWorkload& files,
                            std::uint32_t nodes, Duration duration) {
  constexpr double most_bytes = 4.0 * (1 << 30);
  constexpr double overhead = 1024;     // of a request, and of a copy of a file
  constexpr double bytes_per_peer = 4;  // the checker remembers the path of each query
  const Instant end = Instant() + duration;
  const double length = (std::min(load.stop.value_or(end), end) - load.start).seconds();
  const double requests = std::min(static_cast<double>(load.operations.value_or(UINT64_MAX)),
                                   length * load.rate->numerator / load.rate->denominator);
  double all_weights = 0, fetch_weight = 0;
  for (const auto& [verb, weight] : load.mix) {
    all_weights += weight;
    if (verb == "fetch") fetch_weight += weight;
  }
  const double keys = load.keys;
  const double fetched = std::min(requests * fetch_weight / all_weights, keys * nodes);
  const double bytes = requests * (overhead + bytes_per_peer * nodes) +
                       (keys * (files.copies + 1) + fetched) * (overhead + load.value_bytes);
  if (bytes <= most_bytes) return;
  workload.fail(fmt::format(
      "{:.0f} requests among {} peers and {} files of {} B need about {} of memory, and the limit "
      "is {}; lower 'rate', 'keys', 'copies', 'value_bytes' or the duration",
      requests, nodes, load.keys, load.value_bytes, gibibytes(bytes), gibibytes(most_bytes)));
}

}  // namespace lockstep::sim
