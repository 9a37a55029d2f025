#include "node/store/store_journal.hpp"

#include "core/journal/describe.hpp"
#include "core/journal/store_state.hpp"
#include "net/journal/journal_writer.hpp"
#include "node/system/version.hpp"

namespace lockstep::node {
namespace {

class StoreJournal final : public StoreObserver {
 public:
  using Alphabet = kv::Replica::Alphabet;

  StoreJournal(const Config& config, journal::Header header, const kv::Replica& replica,
               net::Log& log)
      : writer_(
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
    writer_.append(step_);
    if (step_.event.size() > 4 * journal::frame_bytes) {
      step_.event.clear();
      step_.event.shrink_to_fit();
    }
  }

 private:
  // The first event holds the whole log. Encoding one that cannot be kept would waste that memory.
  static std::uint64_t recovered_bytes(const lockstep::Event<Alphabet>& event) {
    const auto* started = std::get_if<Started<raft::Record>>(&event);
    if (started == nullptr) return 0;
    std::uint64_t bytes = 0;
    for (const raft::Record& record : started->records) {
      for (const raft::Entry& entry : record.entries) bytes += entry.command.size();
    }
    return bytes;
  }

  net::JournalWriter writer_;
  journal::Step step_;
  bool omits_ = false;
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
