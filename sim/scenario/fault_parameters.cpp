#include "sim/scenario/fault_parameters.hpp"

namespace lockstep::sim {

Parameters Parameters::separating(FaultType type, TargetList from, TargetList to) {
  if (type->targets == FaultTraits::Targets::groups) {
    Json::array_t groups(2);
    groups[0] = std::move(from).json();
    groups[1] = std::move(to).json();
    return Parameters(Json(std::move(groups)));
  }
  Parameters links = Parameters().from(std::move(from)).to(std::move(to));
  if (type == FaultType::lose) links.ratio("1/1");
  return links;
}

Parameters&& Parameters::with(std::string_view key, Json value) {
  const bool is_first = json_.is_null();
  if (is_first) json_ = Json::object();
  auto& members = json_.get_ref<Json::object_t&>();
  if (is_first) members.reserve(4);  // growing would copy the values
  for (auto& [name, member] : members) {
    if (name != key) continue;
    member = std::move(value);
    return std::move(*this);
  }
  members.emplace_back(key, std::move(value));
  return std::move(*this);
}

}  // namespace lockstep::sim
