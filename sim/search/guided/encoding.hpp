// Recipes and feedback as JSON, for their way to and from a worker process.
#pragma once

#include "sim/scenario/document.hpp"
#include "sim/search/guided/guide.hpp"
#include "sim/search/guided/recipe.hpp"

namespace lockstep::sim::guided {

[[nodiscard]] Json encode(const Recipe& recipe);
[[nodiscard]] Json encode(const Feedback& feedback);
[[nodiscard]] Recipe decode_recipe(const Json& json);
[[nodiscard]] Feedback decode_feedback(const Json& json);

}  // namespace lockstep::sim::guided
