// All keys of a sharded cluster below feature level 5, for its backup: the pages of a list, each
// brought up to date by the changes since the first. It holds them in memory.
#pragma once

#include <map>
#include <string>

#include "clients/cpp/store.hpp"

namespace lockstep::ctl {

struct AllKeys {
  std::map<std::string, kv::Item> items;
  kv::Revision position;

  // Of a span of which `items` has the keys up to `listed`, or all. What a page had already is not
  // applied again.
  void apply(const kv::Followed& followed, const std::optional<std::string>& listed);
};

// Throws node::StoreError.
[[nodiscard]] AllKeys read_all_keys(node::RemoteStore& store);

}  // namespace lockstep::ctl
