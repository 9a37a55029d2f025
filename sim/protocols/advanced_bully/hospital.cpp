#include "sim/protocols/advanced_bully/hospital.hpp"

#include "sim/scenario/hospital.hpp"

namespace lockstep::sim {

bully::Hospital read_hospital(const Value& value) {
  const Json figures = read_hospital_figures(value);
  bully::Hospital hospital;
  bully::Hospital::fields(
      hospital, [&](const char* key, std::uint32_t& figure) { figures.at(key).get_to(figure); });
  return hospital;
}

std::string hospital_json(const bully::Hospital& hospital) {
  Json json;
  bully::Hospital::fields(hospital,
                          [&](const char* key, std::uint32_t figure) { json[key] = figure; });
  return json.dump();
}

std::optional<bully::Hospital> hospital_in(std::string_view verb) {
  if (!verb.starts_with(hospital_verb)) return std::nullopt;
  const auto figures = Document::from_text("order", std::string(verb.substr(hospital_verb.size())));
  return read_hospital(Value(figures));
}

}  // namespace lockstep::sim
