// The keys of a moving range that have changed; see core/kv/tail.hpp.
#pragma once

#include "core/kv/tail.hpp"

namespace lockstep::groups {

using kv::Tail;

}  // namespace lockstep::groups
