// In this part of the build, the headers instantiate the functions that they list.
#include "json/instances.hpp"

#include "json/fmt_instances.hpp"
