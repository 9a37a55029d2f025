#include "node/store/store_journal.hpp"

#include <optional>
#include <utility>

#include "core/groups/alphabet.hpp"
#include "core/journal/describe.hpp"
#include "core/journal/groups_event.hpp"
#include "core/journal/store_state.hpp"
#include "net/journal/journal_writer.hpp"
#include "node/system/version.hpp"

namespace lockstep::node {
namespace {

const std::vector<raft::Entry>& entries_in(const raft::Record& one) { return one.entries; }
const std::vector<raft::Entry>& entries_in(const groups::Record& one) { return one.record.entries; }

// The first event holds the whole log. Encoding one that cannot be kept would waste that memory.
template <class Record, class... Others>
std::uint64_t recovered_bytes(const std::variant<Started<Record>, Others...>& event) {
  const auto* started = std::get_if<Started<Record>>(&event);
  if (started == nullptr) return 0;
  std::uint64_t bytes = 0;
  for (const Record& record : started->records) {
    for (const raft::Entry& entry : entries_in(record)) bytes += entry.command.size();
  }
  return bytes;
}

void append_step(net::JournalWriter& writer, journal::Step& step) {
  writer.append(step);
  if (step.event.capacity() > 8 * journal::frame_bytes) std::string().swap(step.event);
}

class GroupsJournal final : public net::StepObserver<groups::Alphabet> {
 public:
  GroupsJournal(net::JournalWriter& writer, const journal::GroupsSetup& setup, net::Log& log)
      : writer_(writer), log_(log), setup_(journal::encode_groups_setup(setup)) {}

  void before_step(Instant now, const lockstep::Event<groups::Alphabet>& event) override {
    using Marker = journal::GroupsMarker;
    const std::string setup = std::exchange(setup_, {});
    step_.now = now;
    if (recovered_bytes(event) <= writer_.largest_event()) {
      journal::describe_event(now, event, step_);
      step_.event.insert(0,
                         static_cast<char>(setup.empty() ? Marker::event : Marker::start) + setup);
      if (step_.event.size() <= writer_.largest_event()) return;
    }
    // Unlike journal::Kind::omitted, this leaves the store's steps verifiable.
    step_.event.assign(1, static_cast<char>(Marker::omitted));
    if (!std::exchange(has_warned_, true))
      log_.warning(
          "an event of the groups is larger than a quarter of the journal's size limit, so a "
          "replay cannot verify their later steps; raise journal_bytes");
  }

  void after_step(const Effects<groups::Alphabet>* effects) override {
    if (effects != nullptr) journal::describe_effects(*effects, step_);
    append_step(writer_, step_);
  }

 private:
  net::JournalWriter& writer_;
  net::Log& log_;
  std::string setup_;  // empty after the first step
  journal::Step step_;
  bool has_warned_ = false;
};

class StoreJournal final : public StoreObserver {
 public:
  using Alphabet = kv::Replica::Alphabet;

  StoreJournal(const Config& config, journal::Header header, const kv::Replica& replica,
               net::Log& log)
      : log_(log),
        writer_(
            {config.journal, config.journal_bytes}, std::move(header),
            [&log, limit = config.journal_bytes](const std::string& text) {
              log.warning(text, {{"journal_bytes", limit}});
            },
            [&replica](const auto& write) { journal::save_replica(replica, write); }) {}

  void before_step(Instant now, const lockstep::Event<Alphabet>& event) override {
    omits_ = recovered_bytes(event) > writer_.largest_event();
    if (!omits_) journal::describe_event(now, event, step_);
  }

  void after_step(const Effects<Alphabet>* effects) override {
    if (effects != nullptr) journal::describe_effects(*effects, step_);
    if (omits_) step_.kind = journal::Kind::omitted;
    append_step(writer_, step_);
  }

  net::StepObserver<groups::Alphabet>* groups_observer(const groups::Config& config,
                                                       std::uint64_t seed) override {
    return &groups_.emplace(writer_, journal::GroupsSetup{config, seed}, log_);
  }

 private:
  net::Log& log_;
  net::JournalWriter writer_;
  journal::Step step_;
  bool omits_ = false;
  std::optional<GroupsJournal> groups_;
};

}  // namespace

std::unique_ptr<StoreObserver> open_store_journal(const Config& config, const kv::Replica& replica,
                                                  const kv::Config& settings, std::uint64_t seed,
                                                  net::Log& log) {
  if (config.journal.empty()) return nullptr;
  journal::Header header{.protocol = std::string(journal::store_protocol),
                         .node = config.id,
                         .seed = seed,
                         .setup = journal::encode_store_setup({replica.raft().folder(), settings}),
                         .cluster = config.cluster,
                         .build = std::string(commit_text())};
  try {
    auto opened = std::make_unique<StoreJournal>(config, std::move(header), replica, log);
    log.info("recording a journal, which is as secret as the data",
             {{"journal", config.journal}, {"journal_bytes", config.journal_bytes}});
    return opened;
  } catch (const net::JournalUnusable& error) {
    throw ConfigError(error.what());
  }
}

}  // namespace lockstep::node
