#include "node/cmd/lockstepctl/all_keys.hpp"

#include <utility>

namespace lockstep::ctl {

void AllKeys::apply(const kv::Followed& followed, const std::optional<std::string>& listed) {
  std::map<std::string, kv::Revision> before;  // a transaction may write a key several times
  for (const kv::Change& change : followed.changes) {
    if (listed && change.key > *listed) continue;
    const auto found = items.find(change.key);
    const kv::Revision had = found != items.end() ? found->second.revision : kv::Revision();
    if (change.revision <= before.emplace(change.key, had).first->second) continue;
    if (change.what == kv::Happened::erase || change.what == kv::Happened::expire) {
      items.erase(change.key);
      continue;
    }
    kv::Item& item = items[change.key];
    item.revision = change.revision;
    if (change.what == kv::Happened::append)
      item.value += change.value;
    else
      item = {{}, change.value, change.revision, change.lease};
  }
  position = followed.upto;
}

// Changes are followed after each page, since groups keep few of them.
AllKeys read_all_keys(node::RemoteStore& store) {
  const kv::Span everything{"", true};
  AllKeys all;
  for (std::optional<std::string> listed = ""; listed;) {
    kv::Page page = store.page({everything, kv::Detail::values, *listed});
    if (listed->empty()) all.position = page.revision;
    listed = page.more_after;
    for (kv::Item& item : page.items) {
      std::string key = std::exchange(item.key, {});
      all.items.emplace(std::move(key), std::move(item));
    }
    // All that the page has is at or below a position that is asked for after it.
    const kv::Revision present = store.page({everything, kv::Detail::count, {}, 1}).revision;
    while (all.position < present) all.apply(store.changes(everything, all.position, {}), listed);
  }
  return all;
}

}  // namespace lockstep::ctl
