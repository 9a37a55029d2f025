#include "node/cmd/serve/directory_card.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/wire/codec.hpp"

namespace lockstep::serve {
namespace {

FolderId directory_in(const DirectoryCard& card, NodeId id) {
  if (id == card.member) return card.start.folder;
  return id.value() <= card.known.size() ? card.known[id.value() - 1].folder : FolderId();
}

bool agree_on_any_node(const DirectoryCard& one, const DirectoryCard& other) {
  for (NodeId id(1); id.value() <= std::max(one.known.size(), other.known.size()); ++id) {
    const FolderId directory = directory_in(one, id);
    if (directory != FolderId() && directory == directory_in(other, id)) return true;
  }
  return false;
}

// Tells a directory with a past elsewhere from one that began empty in the judge's cluster.
bool is_of_another_cluster(const DirectoryCard& judge, const DirectoryCard& subject) {
  return (subject.is_upgraded || directory_in(subject, judge.member) != FolderId()) &&
         !agree_on_any_node(judge, subject);
}

}  // namespace

std::string encoded_card(DirectoryCard card, const std::vector<FolderId>& retired) {
  constexpr std::size_t largest_card = 500;  // see net::Introductions
  for (const FolderId directory : retired) card.known.push_back({directory, 0, {}});
  for (;; card.known.pop_back()) {
    std::string bytes;
    wire::encode(card, bytes);
    if (bytes.size() <= largest_card || card.known.empty()) return bytes;
  }
}

std::vector<FolderId> take_retired(DirectoryCard& card, std::uint32_t nodes) {
  std::vector<FolderId> retired;
  for (; card.known.size() > nodes; card.known.pop_back())
    retired.push_back(card.known.back().folder);
  return retired;
}

std::string objection_of(const DirectoryCard& judge, const DirectoryCard& subject,
                         bool tolerates_wipes) {
  const std::uint32_t id = subject.member.value();
  if (id > judge.known.size()) return {};
  const node::Start& known = judge.known[id - 1];
  const bool is_known = known.folder != FolderId();
  const auto objection = [&](std::string_view what) {
    const std::string otherwise =
        tolerates_wipes ? ""
                        : fmt::format(" and --replaces {}, which may lose writes",
                                      is_known ? std::to_string(known.folder.value()) : "unknown");
    return fmt::format(
        "node {} finds that node {} has {}; start node {} with its latest data directory, or with "
        "an empty one{}",
        judge.member.value(), id, what, id, otherwise);
  };
  if (is_known && is_of_another_cluster(judge, subject))
    return objection("the data directory of another cluster");
  if (std::ranges::count(subject.replaces, known.folder) > 0) return {};
  if (!is_known) {
    if (tolerates_wipes || !judge.is_upgraded || subject.predates_cards) return {};
    return objection("a new data directory in a cluster from before an upgrade");
  }
  if (node::is_of_older_copy(known, subject.start))
    return objection("an older copy of its data directory");
  if (known.folder == subject.start.folder) return {};
  return tolerates_wipes ? "" : objection("a different data directory than before");
}

NodeId disputed_node(const DirectoryCard& one, const DirectoryCard& other) {
  for (NodeId id(1); id.value() <= one.known.size(); ++id) {
    if (id == one.member || id == other.member) continue;
    const FolderId first = directory_in(one, id), second = directory_in(other, id);
    if (first != FolderId() && second != FolderId() && first != second) return id;
  }
  return nobody;
}

}  // namespace lockstep::serve
