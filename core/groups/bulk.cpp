#include "core/groups/bulk.hpp"

#include <algorithm>
#include <iterator>
#include <type_traits>
#include <utility>

#include "core/wire/reader.hpp"

namespace lockstep::groups {
namespace {

constexpr std::size_t place_of_install = 9, place_of_drop = 12;
static_assert(std::is_same_v<std::variant_alternative_t<place_of_install, Call>, Install>);
static_assert(std::is_same_v<std::variant_alternative_t<place_of_drop, Call>, Drop>);

bool holds_bulk(const raft::Entry& entry) {
  if (entry.kind != raft::EntryKind::command) return entry.kind == raft::EntryKind::snapshot;
  wire::Reader reader(entry.command.view());
  std::size_t place = 0;
  reader.get(place);
  if (place != place_of_install) return place == place_of_drop;
  Install head;
  reader.get(head.move);
  reader.get(head.piece.from);
  return head.piece.from.copied == 0;
}

}  // namespace

bool is_bulk(const Record& record) {
  const std::vector<raft::Entry>& entries = record.record.entries;
  return !entries.empty() && std::all_of(entries.begin(), entries.end(), holds_bulk);
}

std::vector<Record> BulkQueue::pass(Instant now, std::vector<Record> records) {
  const bool is_awaited = !std::all_of(records.begin(), records.end(), is_bulk);
  if (is_awaited) until_ = now + longest;
  if (kept_.empty())
    kept_ = std::move(records);
  else
    std::move(records.begin(), records.end(), std::back_inserter(kept_));
  return is_awaited || now >= until_ ? std::exchange(kept_, {}) : std::vector<Record>();
}

}  // namespace lockstep::groups
