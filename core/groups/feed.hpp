// Groups use the store's change feed.
#pragma once

#include "core/groups/keys.hpp"
#include "core/kv/feed.hpp"

namespace lockstep::groups {

using kv::Feed;
using kv::History;
using kv::shorten;
using kv::size_of;

}  // namespace lockstep::groups
