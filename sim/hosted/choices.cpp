#include "sim/hosted/choices.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::hosted {
namespace {

thread_local ChoiceScope* innermost_scope = nullptr;

}  // namespace

ChoiceScope::ChoiceScope(std::optional<Choices> script)
    : script_(std::move(script)), outer_(std::exchange(innermost_scope, this)) {}

ChoiceScope::~ChoiceScope() { innermost_scope = outer_; }

std::uint32_t ChoiceScope::choose(std::uint32_t count, Random& seeded) {
  check(count > 0, "a choice has at least one option");
  if (count == 1) return 0;
  ChoiceScope* const scope = innermost_scope;
  if (scope == nullptr || !scope->script_ || scope->taken_.size() == max_choices) {
    note(RandomUse::drawn);
    return static_cast<std::uint32_t>(seeded.below(count));
  }
  const std::size_t index = scope->taken_.size();
  const std::uint32_t wanted = index < scope->script_->size() ? (*scope->script_)[index] : 0;
  scope->counts_.push_back(count);
  return scope->taken_.emplace_back(std::min(wanted, count - 1));
}

void ChoiceScope::note(RandomUse use) {
  if (is_active()) innermost_scope->random_use_ = std::max(innermost_scope->random_use_, use);
}

bool ChoiceScope::is_active() { return innermost_scope != nullptr; }

std::optional<Choices> ChoiceScope::next() const {
  for (Choices script = taken_; !script.empty(); script.pop_back()) {
    if (++script.back() < counts_[script.size() - 1]) return script;
  }
  return std::nullopt;
}

}  // namespace lockstep::hosted
