#include <stdexcept>

#include "sim/scenario/key.hpp"
#include "sim/scenario/packed_text.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/scenario/read_files.hpp"
#include "sim/scenario/regions.hpp"
#include "sim/scenario/round_trip_table.hpp"

namespace lockstep::sim {
namespace {

std::vector<std::size_t> read_placement(const std::optional<Value>& value,
                                        const std::vector<std::string>& regions) {
  std::vector<std::size_t> placement;
  if (!value) {
    for (std::size_t i = 0; i < regions.size(); ++i) placement.push_back(i);
    return placement;
  }
  for (const Value& item : value->items()) placement.push_back(item.choice(regions));
  if (placement.empty()) value->fail("is empty; name a region or leave the key out");
  return placement;
}

// A JSON file or a table, whatever its name.
Regions read_regions(const Value& name, const std::vector<Value>& wanted,
                     const std::optional<Value>& unit) {
  const std::string path = find_file(name);
  std::string content;
  try {
    content = unpacked_text(path);
  } catch (const std::runtime_error& error) {
    name.fail(std::string(error.what()) + "; a file of regions is CSV or JSON");
  }
  const std::size_t first = content.find_first_not_of(" \t\r\n");
  if (first == std::string::npos || (content[first] != '{' && content[first] != '/'))
    return read_round_trip_table(path, content, wanted, unit);
  if (unit) unit->fail("a JSON file of regions has its own units; leave this key out");
  return load_regions(path);
}

// What is read of them is read again, for use, by the fabric.
void judge_hosts(const Value& value, const ParseContext& context) {
  std::vector<std::string> hosts;
  for (const Value& item : value.items()) hosts.push_back(item.string());
  if (hosts.size() < context.nodes) {
    value.fail("names " + std::to_string(hosts.size()) + " hosts for " +
               std::to_string(context.nodes) +
               " nodes; name one host for each node (repeat a host if nodes share it)");
  }
}

void read_place(Reader& reader, const ParseContext& context,
                const std::optional<Value>& client_placement, Network& network) {
  const auto regions = key::take(reader, "regions", "path",
                                 "Path of a [region file](reference/scenarios.md#region-files) in "
                                 "CSV or JSON. Example: `\"platforms/gcp3.json\"`.");
  const auto placement = key::take(reader, "placement", "list of regions",
                                   {"Regions of n1, n2 and so on. The list repeats if it is too "
                                    "short. Example: `[\"Iowa\", \"Taiwan\"]`.",
                                    "all regions in order"});
  const auto unit = key::take(reader, "regions_unit", "unit",
                              {"Unit of the plain numbers in a CSV file: `ns`, `us`, `ms` or `s`.",
                               "from the table, or else milliseconds"});
  const auto platform = key::take(
      reader, "platform", "path",
      "Path of a [SimGrid platform](reference/scenarios.md#simgrid-platforms). Cannot be combined "
      "with `regions`, `latency` or any bandwidth. Example: `\"platforms/star.xml\"`.");
  const auto hosts = key::take(reader, "hosts", "list of hosts",
                               {"Platform hosts for n1, n2, … and then c1, c2, …. Name a host for "
                                "each node; a name may appear several times. The list repeats for "
                                "further clients. Example: `[\"Ruby\", \"Perl\"]`.",
                                "order of the platform file"});
  if (regions && platform)
    platform->fail("a platform and regions exclude each other; keep one of them");
  for (const auto& places : {placement, client_placement}) {
    if (places && !regions)
      places->fail("a placement without regions; name a regions file or leave it out");
  }
  if (unit && !regions) unit->fail("a unit without regions; name a regions file or leave it out");
  if (regions) {
    std::vector<Value> wanted = placement ? placement->items() : std::vector<Value>();
    if (placement && client_placement) {
      for (const Value& item : client_placement->items()) wanted.push_back(item);
    }
    network.regions = read_regions(*regions, wanted, unit);
    if (client_placement)
      network.regions->client_placement = read_placement(client_placement, network.regions->names);
    network.regions->placement = read_placement(placement, network.regions->names);
    network.latency = Latency{Latency::Shape::constant, Duration(0), Duration(0), 0};
  }
  if (hosts && !platform)
    hosts->fail("hosts without a platform; name a platform file or leave it out");
  if (!platform) return;
  network.platform = find_file(*platform);
  if (hosts) judge_hosts(*hosts, context);
}

// A platform says how long messages take.
void refuse_beside_platform(const Reader& reader, const Network& network) {
  for (const char* key : {"bandwidth", "upload", "download"}) {
    if (reader.has(key))
      reader.fail(key, "the platform file sets the bandwidths; leave this key out");
  }
  if (reader.has("latency") && !(network.latency == Latency{}))
    reader.fail("latency", "the platform file sets the latencies; leave this key out");
}

}  // namespace

Network read_network(Reader reader, const ParseContext& context,
                     const std::optional<Value>& client_placement) {
  Network network;
  read_place(reader, context, client_placement, network);
  key::read(reader, "latency", key::latency, network.latency,
            "One-way latency, sampled for every message and added to the latency between regions. "
            "With `regions`, the default is zero.");
  key::read(reader, "bandwidth", key::bandwidth, network.bandwidth,
            {"Bandwidth of each node's and each client's link, in each direction. Messages [queue "
             "for it](explanation/performance_model.md#links).",
             "unlimited"});
  key::read(reader, "upload", key::bandwidth, network.upload,
            {"Bandwidth of each link towards the network. [Single nodes can "
             "differ](reference/scenarios.md#per-node-settings).",
             "`bandwidth`"});
  key::read(reader, "download", key::bandwidth, network.download,
            {"Bandwidth of each link from the network.", "`bandwidth`"});
  if (!network.platform.empty()) refuse_beside_platform(reader, network);
  key::read(reader, "loss", key::ratio, network.loss, "Probability that a message is lost.");
  key::read(reader, "duplicate", key::ratio, network.duplicate,
            "Probability that a message arrives twice.");
  key::read(reader, "duplicate_by", key::duration, network.duplicate_by,
            "Maximum extra delay of the second copy, on top of the latency. Cannot be combined "
            "with `fifo`.");
  key::read(reader, "reorder", key::ratio, network.reorder,
            "Probability that a message is held back.");
  key::read(reader, "reorder_by", key::positive_duration, network.reorder_by,
            "Maximum time for which a message is held back.");
  key::read(reader, "ordering", key::choice("any", "fifo"), network.fifo,
            "With `fifo`, messages from one node to another arrive in order. `fifo` cannot be "
            "combined with `reorder`.");
  if (network.fifo && !network.reorder.never())
    reader.fail(
        "ordering",
        "fifo ordering never reorders messages, which conflicts with 'reorder'; keep one of them");
  if (network.fifo && network.duplicate_by > Duration(0))
    reader.fail("ordering",
                "fifo ordering never reorders messages, but a late duplicate would arrive out of "
                "order; keep one of them");
  const auto& definition = context.format.definition;
  network.connections = definition && definition->description().connections;
  if (network.connections && !network.fifo && reader.has("ordering"))
    reader.fail("ordering",
                "the protocol's connections keep messages in order; leave this key out");
  network.fifo = network.fifo || network.connections;
  key::read(reader, "wire", key::boolean, network.wire,
            key::simulated("Encode and decode every message, as a real node does."));
  key::read(
      reader, "checksum", key::boolean, network.checksum,
      "With `false`, a message damaged by a `corrupt` fault is decoded instead of discarded.");
  key::read(reader, "bulk_from", key::size, network.bulk_from,
            key::simulated("Applies only with `\"queues\": false`: the encoded size from which "
                           "messages share bandwidth on the SimGrid backend."));
  key::read(
      reader, "queues", key::boolean, network.queues,
      key::not_in_lockstepd("With `false`, messages [do not wait for one "
                            "another](explanation/performance_model.md#links-without-queues), so a "
                            "link can exceed its bandwidth."));
  key::read(reader, "headers", key::boolean, network.headers,
            key::simulated("Links also carry the [headers of Ethernet, IP and "
                           "TCP](explanation/performance_model.md#headers-and-signatures). Applies "
                           "only with queues."));
  key::read(reader, "full_signatures", key::boolean, network.full_signatures,
            key::simulated("Simulated signatures in JSON messages are [as long as real "
                           "ones](explanation/performance_model.md#headers-and-signatures)."));
  if (key::read(reader, "quantum", key::size, network.quantum,
                key::simulated({"The bytes that a flow sends in one [turn on a "
                                "link](explanation/performance_model.md#fair-and-fifo-queues), "
                                "from 1500 B to 64 KiB. Applies only with queues.",
                                "follows the bandwidth"}))) {
    if (*network.quantum < 1500 || *network.quantum > 65'536)
      reader.fail("quantum", "is out of range; use a size from \"1500 B\" to \"64 KiB\"");
  }
  reader.finish();
  return network;
}

Disk read_disk(Reader reader) {
  Disk disk;
  key::read(reader, "latency", key::latency, disk.latency,
            "Time until a write is durable, sampled for every write.");
  key::read(reader, "bandwidth", key::bandwidth, disk.bandwidth,
            {"Rate at which a [sync writes its records](explanation/performance_model.md#disks).",
             "unlimited"});
  key::read(reader, "lies", key::boolean, disk.lies,
            "Report every write as durable immediately. A crash still loses the writes whose "
            "latency had not elapsed.");
  reader.finish();
  return disk;
}

}  // namespace lockstep::sim
