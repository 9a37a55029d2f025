#include "json/instances.hpp"

LOCKSTEP_JSON_INSTANCES(template, nlohmann::json);
LOCKSTEP_JSON_INSTANCES(template, nlohmann::ordered_json);
