#include "sim/check/isolation/isolation_models.hpp"

#include <algorithm>
#include <vector>

namespace lockstep::sim::maelstrom {

namespace {

constexpr IsolationModel isolation_models[] = {
    {"read-uncommitted", IsolationLevel::read_uncommitted},
    {"strong-session-read-uncommitted", IsolationLevel::read_uncommitted, Recency::session},
    {"strong-read-uncommitted", IsolationLevel::read_uncommitted, Recency::real_time},
    {"read-committed", IsolationLevel::read_committed},
    {"strong-session-read-committed", IsolationLevel::read_committed, Recency::session},
    {"strong-read-committed", IsolationLevel::read_committed, Recency::real_time},
    {"cursor-stability", IsolationLevel::cursor_stability},
    {"monotonic-atomic-view", IsolationLevel::atomic_view},
    {"read-atomic", IsolationLevel::read_atomic},
    {"update-atomic", IsolationLevel::update_atomic},
    {"causal-cerone", IsolationLevel::causal},
    {"parallel-snapshot-isolation", IsolationLevel::parallel_snapshot},
    {"prefix", IsolationLevel::prefix},
    {"snapshot-isolation", IsolationLevel::snapshot},
    {"strong-session-snapshot-isolation", IsolationLevel::snapshot, Recency::session},
    {"strong-snapshot-isolation", IsolationLevel::snapshot, Recency::real_time},
    {"serializable", IsolationLevel::serializable},
    {"strong-session-serializable", IsolationLevel::serializable, Recency::session},
    {"strict-serializable", IsolationLevel::serializable, Recency::real_time}};

struct ModelSynonym {
  std::string_view name, model;  // `model` is defined earlier
  bool is_stronger = false;
};
constexpr ModelSynonym model_synonyms[] = {
    {"strong-serializable", "strict-serializable"},
    {"session-serializable", "strong-session-serializable"},
    {"repeatable-read", "serializable"},  // they differ only for predicate reads
    {"conflict-serializable", "serializable"},
    {"view-serializable", "serializable"},
    {"1SR", "serializable"},
    {"consistent-view", "parallel-snapshot-isolation"},
    {"monotonic-view", "monotonic-atomic-view", true},
    {"monotonic-snapshot-read", "read-committed", true},
    {"forward-consistent-view", "consistent-view", true},
    {"update-serializable", "consistent-view", true},
    {"PL-1", "read-uncommitted"},
    {"strong-session-PL-1", "strong-session-read-uncommitted"},
    {"strong-PL-1", "strong-read-uncommitted"},
    {"PL-2", "read-committed"},
    {"strong-session-PL-2", "strong-session-read-committed"},
    {"strong-PL-2", "strong-read-committed"},
    {"PL-CS", "cursor-stability"},
    {"PL-2L", "monotonic-view"},
    {"PL-MSR", "monotonic-snapshot-read"},
    {"PL-2+", "consistent-view"},
    {"PL-FCV", "forward-consistent-view"},
    {"PL-SI", "snapshot-isolation"},
    {"PL-2.99", "repeatable-read"},
    {"PL-3U", "update-serializable"},
    {"PL-3", "serializable"},
    {"PL-SS", "strict-serializable"}};

}  // namespace

bool IsolationModel::forbids_lost_updates() const {
  return level == IsolationLevel::cursor_stability || level == IsolationLevel::update_atomic ||
         level == IsolationLevel::parallel_snapshot || level >= IsolationLevel::snapshot;
}

std::span<const IsolationModel> distinct_models() { return isolation_models; }

std::span<const IsolationModel> all_models() {
  static const std::vector<IsolationModel> models = [] {
    std::vector<IsolationModel> all(std::begin(isolation_models), std::end(isolation_models));
    for (const ModelSynonym& synonym : model_synonyms) {
      IsolationModel model = *std::find_if(
          all.begin(), all.end(), [&](const auto& known) { return known.name == synonym.model; });
      model.name = synonym.name;
      if (synonym.is_stronger) model.checked_as = synonym.model;
      all.push_back(model);
    }
    return all;
  }();
  return models;
}

}  // namespace lockstep::sim::maelstrom
