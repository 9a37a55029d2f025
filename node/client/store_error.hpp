// Forwards the released path of this header to clients/cpp.
#pragma once

#include "clients/cpp/store_error.hpp"
