// A scenario's figures of an emergency room (sim/scenario/hospital.hpp), for the election.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/bully/measures.hpp"
#include "sim/scenario/reader.hpp"

namespace lockstep::sim {

[[nodiscard]] bully::Hospital read_hospital(const Value& value);
// As POST /v1/admin/vitals takes it.
[[nodiscard]] std::string hospital_json(const bully::Hospital& hospital);
// Nothing of another verb.
[[nodiscard]] std::optional<bully::Hospital> hospital_in(std::string_view verb);

}  // namespace lockstep::sim
