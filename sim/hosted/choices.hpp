// Nondeterministic choices of a state machine. An ordinary run draws them from a seed. A search or
// a schedule dictates them instead, by taking each step within a ChoiceScope.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/random.hpp"

namespace lockstep::hosted {

// The index of the chosen option, for each choice in turn.
using Choices = std::vector<std::uint32_t>;

// Whether machines use seeded random numbers, of which a search tries only one sequence.
enum class RandomUse : std::uint8_t { none, possible, drawn };

// Applies to the machines that this thread runs. Scopes may be nested.
class ChoiceScope {
 public:
  // Further choices are drawn from the seed, so that a loop such as "choose until 1" ends.
  static constexpr std::size_t max_choices = 256;

  // A choice beyond the script takes the first option. Without a script, choices are drawn.
  explicit ChoiceScope(std::optional<Choices> script);
  ~ChoiceScope();
  ChoiceScope(const ChoiceScope&) = delete;
  ChoiceScope& operator=(const ChoiceScope&) = delete;

  // The machine's side. These also work outside of any scope.
  [[nodiscard]] static std::uint32_t choose(std::uint32_t count, Random& seeded);
  static void note(RandomUse use);
  [[nodiscard]] static bool is_active();

  // Omits choices that had only one option.
  [[nodiscard]] const Choices& taken() const { return taken_; }
  // The script of the next combination in lexicographic order, or nothing after the last one.
  [[nodiscard]] std::optional<Choices> next() const;
  [[nodiscard]] RandomUse random_use() const { return random_use_; }

 private:
  std::optional<Choices> script_;
  Choices taken_, counts_;
  RandomUse random_use_ = RandomUse::none;
  ChoiceScope* outer_;
};

}  // namespace lockstep::hosted
