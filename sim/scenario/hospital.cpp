#include "sim/scenario/hospital.hpp"

namespace lockstep::sim {

Json read_hospital_figures(const Value& value) {
  Reader reader = value.object();
  Json figures;
  for (const char* key :
       {"visits", "beds_free", "beds_total", "doctors_free", "doctors_total", "critical"})
    figures[key] = reader.integer(key, 0, 0, 1'000'000);
  reader.finish();
  if (figures["beds_free"] > figures["beds_total"])
    reader.fail("beds_free", "there are more free beds than beds in total; raise 'beds_total'");
  if (figures["doctors_free"] > figures["doctors_total"])
    reader.fail("doctors_free",
                "there are more free doctors than doctors in total; raise 'doctors_total'");
  return figures;
}

}  // namespace lockstep::sim
