// In this part of the build, the headers instantiate the functions that they list
// (core/base/compiled_once.hpp).
#include "sim/scenario/scenario.hpp"
