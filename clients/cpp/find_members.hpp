// The members of a cluster with their ids, by which they name their leader, from any one address.
#pragma once

#include <vector>

#include "clients/cpp/place.hpp"
#include "clients/cpp/remote_client.hpp"

namespace lockstep::node {

// Asks all at once, and believes the first that answers. Throws StoreError with what each said.
[[nodiscard]] std::vector<Server> find_members(const std::vector<Place>& places, Duration timeout);

}  // namespace lockstep::node
