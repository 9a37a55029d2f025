#include "sim/scenario/write_json.hpp"

#include "sim/scenario/json_text_writer.hpp"

namespace lockstep::sim {

std::string write_json(const Json& json, int indent) {
  if (json.is_object() && json.empty()) return "{}";  // as `config` and `setup` mostly are
  JsonTextWriter writer(indent);
  writer.write(json, 0);
  return writer.finish();
}

}  // namespace lockstep::sim
