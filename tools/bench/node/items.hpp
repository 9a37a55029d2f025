// Lists and transactions: the same keys and the same work, in the words of ours and of etcd's
// gateway. REQUIRES, throughout: Kind::lockstep or Kind::etcd. ZooKeeper has zookeeper/items.hpp.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "net/http/client.hpp"
#include "tools/bench/node/kind.hpp"

namespace lockstep::processes {

inline constexpr unsigned item_count = 10'000, items_a_page = 1000, items_a_transaction = 4;

// Writes all items. Since wrk looks at no answer, this also sees that every page has its keys and
// values and that a transaction's condition holds. Throws std::runtime_error where not.
void fill_items(Kind kind, std::uint16_t leader_port);

// The pages of all items with their values, each read linearizably.
[[nodiscard]] std::vector<net::HttpCall> page_calls(Kind kind);
// Each compares the value of one item, and then puts it and the three behind it.
[[nodiscard]] std::vector<net::HttpCall> transaction_calls(Kind kind);

}  // namespace lockstep::processes
