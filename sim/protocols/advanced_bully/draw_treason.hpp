// Forwards the released path of this header to sim/fuzz.
#pragma once

#include "sim/fuzz/draw_treason.hpp"
