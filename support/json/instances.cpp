// Compiles the functions that the header lists.
#define LOCKSTEP_INSTANCE template
#include "support/json/instances.hpp"
