// `lockstepctl backup` and `restore`: the store at one moment as a file, and a new cluster of that.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <ctime>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <thread>
#include <utility>

#include "core/kv/protocol.hpp"
#include "core/wire/codec.hpp"
#include "net/true_random.hpp"
#include "node/cmd/lockstepctl/all_keys.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/new_cluster.hpp"
#include "node/cmd/lockstepctl/order.hpp"
#include "node/cmd/lockstepctl/servers.hpp"
#include "node/cmd/lockstepctl/words.hpp"
#include "node/config/value.hpp"
#include "node/services/backup_page.hpp"

namespace lockstep::ctl {
namespace {

struct BackupWords {
  std::string file, at, data;
  std::uint32_t id = 1;
  bool local = false, keeps_leases = false;
};

// Asks again while the member says that it cannot yet.
Answer insist(const Common& common, Order order) {
  require_token(common);
  const auto end = std::chrono::steady_clock::now() + std::chrono::nanoseconds(common.timeout.ns());
  Answer answer = give(common, order);
  while (answer.status == 503 && std::chrono::steady_clock::now() < end) {
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
    answer = give(common, order);
  }
  return answer;
}

std::string insist(const Common& common, const Place& place, const std::string& target) {
  const Order order{.place = place, .target = target};
  Answer answer = insist(common, order);
  expect_taken(order, answer);
  return std::move(answer.body);
}

Stop no_member_at(const Place& place) {
  return {exit_no_server,
          place.text() + " did not respond like a cluster member; choose another server with --at"};
}

std::uint64_t read_index(const Common& common, const Place& place) {
  const auto json =
      nlohmann::json::parse(insist(common, place, "/v1/admin/read_index"), nullptr, false);
  if (!json.contains("index") || !json["index"].is_number_unsigned()) throw no_member_at(place);
  return json["index"].get<std::uint64_t>();
}

void print_summary(const Common& common, const std::string& file, const BackupSummary& is) {
  if (common.json) {
    const nlohmann::json json{{"cluster", is.origin.cluster},
                              {"index", is.origin.index.value()},
                              {"time", is.origin.time},
                              {"keys", is.keys},
                              {"messages", is.messages},
                              {"audit_events", is.audit_events},
                              {"bytes", is.bytes}};
    fmt::print("{}\n", json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
  } else {
    fmt::print("{} is intact: {} keys of cluster {} after entry {}, {} bytes\n", file, is.keys,
               json_text(is.origin.cluster), is.origin.index.value(), is.bytes);
    if (is.messages + is.audit_events > 0)
      fmt::print("It also holds {} messages and {} audit events\n", is.messages, is.audit_events);
  }
}

AllKeys keys_of_groups(const Common& common) {
  fmt::print(
      stderr,
      "warning: this sharded cluster is below feature level 5, so the backup may hold a write "
      "without an earlier one in another group; stop the writers, or finish the upgrade\n");
  try {
    node::RemoteStore store(members(common), common.timeout);
    return read_all_keys(store);
  } catch (const node::StoreError& error) {
    throw Stop(exit_failed,
               fmt::format("{}; a backup needs every group to be available, and raft.watch_bytes "
                           "must be large enough for the writes made while one page is read",
                           error.what()));
  }
}

// Leases end with a restore, and their keys with them.
void write_keys(BackupWriter& writer, AllKeys&& keys) {
  constexpr std::size_t part_bytes = 1 << 20;
  while (!keys.items.empty()) {
    std::vector<kv::Saved> part;
    for (std::size_t bytes = 0; !keys.items.empty() && bytes < part_bytes;) {
      auto one = keys.items.extract(keys.items.begin());
      if (one.mapped().lease != kv::LeaseId()) continue;
      bytes += one.key().size() + one.mapped().value.size();
      part.emplace_back(kv::SavedValue{std::move(one.key()), std::move(one.mapped().value)});
    }
    std::string encoded;
    wire::encode(part, encoded);
    if (!part.empty()) writer.add(encoded);
  }
}

// The store's own key is how the groups were founded.
void write_without_keys(BackupWriter& writer, std::string_view state, const Place& place) {
  auto part = wire::decode<std::vector<kv::Saved>>(state);
  if (!part) throw no_member_at(place);
  std::erase_if(*part, [](const kv::Saved& one) {
    return std::holds_alternative<kv::SavedValue>(one) ||
           std::holds_alternative<kv::SavedStamp>(one);
  });
  std::string encoded;
  wire::encode(*part, encoded);
  if (!part->empty()) writer.add(encoded);
}

bool has_bound_leases(std::string_view state) {
  const auto part = wire::decode<std::vector<kv::Saved>>(state);
  return part && std::any_of(part->begin(), part->end(), [](const kv::Saved& one) {
           return std::holds_alternative<kv::SavedBoundLeases>(one);
         });
}

// False: the cluster is sharded and cannot take a consistent cut yet, so `keys` must be given.
bool copy_store(const Common& common, const BackupWords& words, const Place& place,
                const std::string& cluster, BackupWriter& writer, std::optional<AllKeys> keys) {
  const std::string target = fmt::format("/v1/admin/backup?name={}&after={}{}", net::true_random(),
                                         words.local ? 0 : read_index(common, place),
                                         keys ? "&without_keys" : "&bound_leases");
  for (std::uint64_t number = 0;; ++number) {
    const Order order{.place = place, .target = fmt::format("{}&part={}", target, number)};
    const Answer answer = insist(common, order);
    if (answer.status == 409 && number == 0 && !keys) return false;
    expect_taken(order, answer);
    const auto part = wire::decode<kv::BackupPart>(answer.body);
    if (!part) throw no_member_at(place);
    if (number == 0) {
      const raft::LogIndex index = keys ? std::max(part->index, keys->position) : part->index;
      writer.begin({cluster, index, part->term, std::time(nullptr)});
      if (keys) write_keys(writer, std::exchange(*keys, {}));
    }
    if (part->state.empty()) return true;
    if (has_bound_leases(part->state.view())) writer.require_format_2();
    keys ? write_without_keys(writer, part->state.view(), place) : writer.add(part->state.view());
  }
}

void copy_service(const Common& common, const Place& place, node::ServiceId service,
                  BackupWriter& writer) {
  const node::BackupSection& section = kind_of(service).backup.value();
  Order order{
      place, fmt::format("/v1/admin/backup/{}", section.endpoint), {}, "application/octet-stream"};
  do {
    const Answer answer = insist(common, order);
    if (answer.status == 404 && order.body.empty()) return;  // the member does not run it
    if (answer.status == 409 && !section.warning.empty())
      return fmt::print(stderr, "warning: {}\n",
                        fmt::format(fmt::runtime(section.warning), place.text()));
    expect_taken(order, answer);
    auto page = wire::decode<node::BackupPage>(answer.body);
    if (!page || page->records.empty()) throw no_member_at(place);
    writer.enter(service);
    writer.add(page->records);
    order.body = std::move(page->cursor);
  } while (!order.body.empty());
}

// A member whose contents differ may be all that is left, so its backup is not refused.
void warn_of_differing_contents(const Status& status) {
  const nlohmann::json health = nlohmann::json::parse(status.json)["health"];
  if (!health.contains("contents")) return;
  for (const auto& one : health["contents"].items()) {
    if (!one.value().contains("differing")) continue;
    const nlohmann::json& differing = one.value()["differing"];
    if (std::find(differing.begin(), differing.end(), status.id) == differing.end()) continue;
    fmt::print(stderr,
               "warning: the {} contents of member {} differ from another member's, so this backup "
               "may hold wrong data; run lockstepctl status, and choose another member with --at\n",
               node::one_line(one.key()), status.id);
  }
}

int backup(const Common& common, const BackupWords& words) {
  BackupWriter writer(words.file);
  const Place place = words.at.empty() ? anybody(common) : place_of(common, words.at);
  const auto status =
      parse_status(ask({.place = place, .target = "/v1/status"}, common.timeout).body);
  if (!status) throw no_member_at(place);
  warn_of_differing_contents(*status);
  const bool has_groups = nlohmann::json::parse(status->json).value("groups", false);
  if (has_groups && words.local)
    throw Stop(exit_usage,
               "cannot use --local on a sharded cluster, because one node may not hold every key; "
               "omit --local");
  if (!copy_store(common, words, place, status->cluster, writer, std::nullopt))
    copy_store(common, words, place, status->cluster, writer, keys_of_groups(common));
  else if (has_groups)
    writer.require_format_2();
  for (const node::ServiceId service : node::services_in_backup())
    copy_service(common, place, service, writer);
  print_summary(common, words.file, writer.finish());
  return exit_ok;
}

// A lock may have changed hands since the backup, so its earlier holder must not get it back.
std::set<kv::LeaseId> leases_without_locks(const std::string& file) {
  std::set<kv::LeaseId> leases, of_locks;
  read_backup(file, [&](std::vector<kv::Saved>&& part) {
    for (const kv::Saved& saved : part) {
      if (const auto* lease = std::get_if<kv::SavedLease>(&saved)) leases.insert(lease->id);
      const auto* const one = std::get_if<kv::SavedStamp>(&saved);
      if (one != nullptr && one->key.starts_with(kv::lock_prefix))
        of_locks.insert(one->stamp.lease);
    }
  });
  for (const kv::LeaseId lease : of_locks) leases.erase(lease);
  return leases;
}

void refuse_used_folder(const std::string& folder) {
  std::error_code missing;  // it is made, or making it says what is wrong
  for (const auto& entry : std::filesystem::directory_iterator(folder, missing)) {
    if (entry.path().filename() != "lost+found")
      throw Stop(exit_no,
                 folder + " is not empty; move its contents away, or choose another directory");
  }
}

int restore(const Common& common, const BackupWords& words) {
  refuse_used_folder(words.data);
  const BackupSummary summary = read_backup(words.file);
  if (!words.data.empty()) {
    const auto kept =
        words.keeps_leases ? leases_without_locks(words.file) : std::set<kv::LeaseId>();
    try {
      NewCluster cluster(words.data, NodeId(words.id), summary.origin, offline_services());
      read_backup(
          words.file, [&](std::vector<kv::Saved>&& part) { cluster.add(std::move(part), kept); },
          [&](node::ServiceId service, std::string_view page) { cluster.restore(service, page); });
      cluster.finish();
    } catch (const std::runtime_error& error) {
      throw Stop(exit_cannot_write,
                 fmt::format("{}; but first empty {} and restore again", error.what(), words.data));
    }
  }
  print_summary(common, words.file, summary);
  if (common.json) return exit_ok;
  if (words.data.empty()) {
    fmt::print("Nothing was restored; pass --data FOLDER to restore into a data directory\n");
  } else {
    fmt::print(
        "{} is member {} of a new cluster of that name. Start it, then add the other members, each "
        "with an empty data directory: lockstepctl members add ID=PEER/API ID=PEER/API\n",
        words.data, words.id);
    fmt::print("{}\n", advice_on_sharding);
  }
  return exit_ok;
}

}  // namespace

Word backup_word(const Common& common) {
  Word word("backup", "Write a point-in-time backup of the store to a file");
  auto& words = word.keep<BackupWords>();
  word.argument("FILE", words.file, "Backup file to create");
  word.flag("--at SERVER", words.at, "Server to read from: a member ID or HOST:PORT");
  word.flag("--local", words.local,
            "Back up that member's local state without consulting the leader");
  asks_servers(word, common, [&] { return backup(common, words); });
  return word;
}

Word restore_word(const Common& common) {
  Word word("restore", "Verify a backup and restore it as a new cluster");
  auto& words = word.keep<BackupWords>();
  word.argument("FILE", words.file, "File written by lockstepctl backup");
  word.flag("--data FOLDER", words.data,
            "Data directory of the first member, which must be empty or absent; without this flag, "
            "the backup is only verified");
  word.flag("--id N", command_line::within(words.id, 1, 1000), "ID of the first member");
  word.flag("--keep-leases", words.keeps_leases,
            "Keep leases and their keys, except leases that hold a lock");
  word.runs([&] { return restore(common, words); });
  return word;
}

}  // namespace lockstep::ctl
