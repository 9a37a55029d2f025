// What actions (actions.hpp) come to.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/kv/ids.hpp"

namespace lockstep::kv {

struct Item {
  std::string key;  // in a page of a prefix; elsewhere the asker knows it
  std::string value;
  Revision revision;  // of its latest write; 0: it is absent
  LeaseId lease;
  static constexpr std::string_view name = "item";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("value", self.value);
    visit("revision", self.revision);
    visit("lease", self.lease);
  }
  friend bool operator==(const Item&, const Item&) = default;
};

struct Committed {
  Revision revision;
  bool succeeded = true;         // the conditions held
  std::vector<Item> found = {};  // one for each get of the branch that was taken
  static constexpr std::string_view name = "committed";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("revision", self.revision);
    visit("succeeded", self.succeeded);
    visit("found", self.found);
  }
  friend bool operator==(const Committed&, const Committed&) = default;
};

// The lease that a write granted; `gets` counts the gets of the branch that the write took. Never
// convert a revision to a lease id elsewhere: a sharded cluster numbers the two independently, and
// names the lease in one further item of `found`.
[[nodiscard]] inline LeaseId lease_granted(const Committed& committed, std::size_t gets) {
  return committed.found.size() > gets ? committed.found.back().lease
                                       : LeaseId(committed.revision.value());
}

// All of it is of one moment.
struct Page {
  Revision revision;             // that moment
  std::vector<Item> items = {};  // keys ascend, as bytes do
  std::uint64_t count = 0;
  std::optional<std::string> more_after = {};  // its last key, where others follow
  static constexpr std::string_view name = "page";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("revision", self.revision);
    visit("items", self.items);
    visit("count", self.count);
    visit("more_after", self.more_after);
  }
  friend bool operator==(const Page&, const Page&) = default;
};

enum class Happened : std::uint8_t { put, append, erase, expire };
constexpr std::string_view name_of(Happened what) {
  switch (what) {
    case Happened::put: return "put";
    case Happened::append: return "append";
    case Happened::erase: return "delete";
    case Happened::expire: return "expire";
  }
  return "?";
}
constexpr std::size_t enumerator_count(Happened) { return 4; }

struct Change {
  Revision revision;
  Happened what = Happened::put;
  std::string key;
  std::string value = {};  // of an append: what was appended, so that each byte is told once
  LeaseId lease = {};      // of a put
  static constexpr std::string_view name = "change";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("revision", self.revision);
    visit("what", self.what);
    visit("key", self.key);
    visit("value", self.value);
    visit("lease", self.lease);
  }
  friend bool operator==(const Change&, const Change&) = default;
};

// Every change of the span up to `upto`, in order; the next Follow goes on after that.
struct Followed {
  Revision upto;
  std::vector<Change> changes = {};
  static constexpr std::string_view name = "followed";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("upto", self.upto);
    visit("changes", self.changes);
  }
  friend bool operator==(const Followed&, const Followed&) = default;
};

enum class Why : std::uint8_t {
  unknown_token,  // none was shown, or it is revoked
  forbidden,      // not among its roles, or another token's lease
  malformed,
  no_lease,  // it has ended, or never was
  too_large,
  store_full,
  over_quota,
  too_old,  // the changes are forgotten: read anew
  name_taken,
  no_such_name,
};
constexpr std::string_view name_of(Why why) {
  switch (why) {
    case Why::unknown_token: return "unknown_token";
    case Why::forbidden: return "forbidden";
    case Why::malformed: return "malformed";
    case Why::no_lease: return "no_lease";
    case Why::too_large: return "too_large";
    case Why::store_full: return "store_full";
    case Why::over_quota: return "over_quota";
    case Why::too_old: return "too_old";
    case Why::name_taken: return "name_taken";
    case Why::no_such_name: return "no_such_name";
  }
  return "?";
}
constexpr std::size_t enumerator_count(Why) { return 10; }
// A sentence for people: what is wrong, and what to do.
[[nodiscard]] std::string_view advice_on(Why why);

// Nothing was changed.
struct Refused {
  Why why = Why::forbidden;
  static constexpr std::string_view name = "refused";
  static constexpr void fields(auto& self, auto&& visit) { visit("why", self.why); }
  friend bool operator==(const Refused&, const Refused&) = default;
};

}  // namespace lockstep::kv
