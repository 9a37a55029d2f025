#include "sim/scenario/hospital.hpp"

#include "sim/scenario/key.hpp"

namespace lockstep::sim {

Json read_hospital_figures(const Value& value) {
  Reader reader = value.object();
  Json figures;
  static constexpr std::pair<const char*, const char*> counts[] = {
      {"visits", "Number of visits to the emergency room."},
      {"beds_free", "Number of free beds."},
      {"beds_total", "Number of all beds."},
      {"doctors_free", "Number of free doctors."},
      {"doctors_total", "Number of all doctors."},
      {"critical", "Number of critical patients."}};
  for (const auto& [name, description] : counts) {
    std::uint64_t count = 0;
    key::read(reader, name, key::Integer{0, 1'000'000}, count, description);
    figures[name] = count;
  }
  reader.finish();
  if (figures["beds_free"] > figures["beds_total"])
    reader.fail("beds_free", "there are more free beds than beds in total; raise 'beds_total'");
  if (figures["doctors_free"] > figures["doctors_total"])
    reader.fail("doctors_free",
                "there are more free doctors than doctors in total; raise 'doctors_total'");
  return figures;
}

}  // namespace lockstep::sim
