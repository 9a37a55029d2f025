// In this part of the build, the header instantiates the functions that it lists.
#include "json/instances.hpp"
