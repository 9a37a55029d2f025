// Transfers: choosing the file and the suppliers of a fetch, and getting the manifest.
#include <algorithm>

#include "core/flood/names.hpp"
#include "core/flood/transfers.hpp"

namespace lockstep::flood {
namespace {

constexpr std::size_t most_banned = 256;
constexpr std::size_t most_outdated = 3;  // versions of a file that one fetch gives up

}  // namespace

void Transfers::found(Instant now, const Searches::Sought& sought, Out& out) {
  const std::size_t place = place_of(sought.title);
  if (place >= fetching_.size()) return;
  Fetching& fetching = fetching_[place];
  fetching.searching = !sought.over;
  if (fetching.finishing) return;
  if (sought.over && is_outdated(fetching, candidates(fetching, sought.sources))) {
    if (fetching.outdated.size() >= most_outdated)
      return fail(place, "the file keeps changing at its source; fetch it when it is final", out);
    begin_again(place, out);
  }
  const std::vector<Source> sources = candidates(fetching, sought.sources);
  if (!fetching.verified && ends_by_name(place, sources, out)) return;
  take_suppliers(now, fetching, sources);
  if (!sought.over && !fetching.has_source()) return;
  if (has_twin(fetching)) {  // it is copied when that one is whole
    fetching.file.reset();
    fetching.parked = true;
    fetching.suppliers.clear();
    fetching.search_at = now + config_.retry;
    return;
  }
  if (fetching.suppliers.empty()) fetching.shunned.clear();  // they may have it by then
  if (fetching.has_source() || fetching.writing > 0) {
    fetching.in_vain = 0;
  } else if (++fetching.in_vain >= config_.max_searches ||
             (!fetching.verified && fetching.in_vain >= config_.first_searches)) {
    return fail(place, "nobody has it", out);
  } else {
    fetching.search_at = now + config_.retry;
  }
  const auto here = fetching.file ? offered_.find(*fetching.file) : nullptr;
  if (here != nullptr && !fetching.verified) {  // under another name
    fetching.manifest = *here;
    fetching.verify();
    fetching.kept = fetching.chunks();
    finish(fetching, out);
  }
}

// Nobody has the missing chunks, and a former supplier offers another file under that name instead.
// A restarted peer does not know its former suppliers, and first gives them time to return.
bool Transfers::is_outdated(const Fetching& fetching, const std::vector<Source>& sources) const {
  if (!fetching.verified || fetching.has_source()) return false;
  const auto has_it = [&](NodeId node) {
    return std::any_of(sources.begin(), sources.end(), [&](const Source& source) {
      return source.owner == node && source.file.file == fetching.file;
    });
  };
  bool is_replaced = false;
  for (const Source& source : sources) {
    if (source.file.file == fetching.file && !fetching.suppliers.contains(source.owner))
      return false;
    const auto& owners = fetching.owners;
    const bool was_supplier = std::find(owners.begin(), owners.end(), source.owner) != owners.end();
    const bool has_waited = owners.empty() && fetching.in_vain >= config_.first_searches * 2;
    is_replaced = is_replaced || ((was_supplier || has_waited) && !has_it(source.owner));
  }
  return is_replaced;
}

// The fetch drops what it has, and chooses a file again.
void Transfers::begin_again(std::size_t place, Out& out) {
  Fetching& fetching = fetching_[place];
  disregard_records_of(fetching);
  write(Withdrawn{fetching.title}, std::nullopt, out);
  Fetching again;
  again.title = fetching.title;
  again.request = fetching.request;
  again.max_writing = fetching.max_writing;
  again.parked = fetching.parked;
  again.outdated = fetching.outdated;
  again.outdated.push_back(*fetching.file);
  fetching = std::move(again);
}

// Those that may be asked. While no file is chosen for good, the exact name goes before others.
std::vector<Source> Transfers::candidates(const Fetching& fetching,
                                          std::vector<Source> sources) const {
  const auto& shunned = fetching.shunned;
  const auto& outdated = fetching.outdated;
  std::erase_if(sources, [&](const Source& source) {
    return !refusal_of_name(source.file.title).empty() ||
           !answers_to(source.file.title, fetching.title) || source.owner == self_ ||
           banned(source.owner, source.file.file) ||
           std::find(outdated.begin(), outdated.end(), source.file.file) != outdated.end() ||
           std::find(shunned.begin(), shunned.end(), source.owner) != shunned.end();
  });
  const auto differs = [&](const Source& source) { return source.file.title != fetching.title; };
  if (!fetching.verified && !std::all_of(sources.begin(), sources.end(), differs))
    std::erase_if(sources, differs);
  return sources;
}

// Where nobody has exactly that name, it may mean a file that is here, or more than one.
bool Transfers::ends_by_name(std::size_t place, const std::vector<Source>& sources, Out& out) {
  const Fetching& fetching = fetching_[place];
  if (!sources.empty() && sources.front().file.title == fetching.title) return false;
  std::vector<Listing> meant = index_.find(By::name, fetching.title, most_listings);
  const bool is_here = !meant.empty();
  for (const Source& source : sources) meant.push_back(source.file);
  for (const Listing& other : meant) {
    if (other.file == meant.front().file || other.title == meant.front().title) continue;
    fail(place, "that may be " + meant.front().title + " or " + other.title + "; say which", out);
    return true;
  }
  if (!is_here) return false;
  if (fetching.request)
    out.push_back(Answer<Reply>{.id = *fetching.request, .reply = Fetched{meant.front().file}});
  forget(place);
  return true;
}

// The file that it would begin is on its way under another name.
bool Transfers::has_twin(const Fetching& fetching) const {
  if (!fetching.file || fetching.verified) return false;
  return std::any_of(fetching_.begin(), fetching_.end(), [&](const Fetching& other) {
    return &other != &fetching && other.file == fetching.file &&
           !(other.finishing && offered_.contains(*other.file));
  });
}

// Of the files of that name the one that most have, where none is chosen yet; the lowest id of
// these.
void Transfers::take_suppliers(Instant now, Fetching& fetching,
                               const std::vector<Source>& sources) {
  FlatMap<FileId, std::uint32_t> owners;
  for (const Source& source : sources) ++owners[source.file.file];
  if (!fetching.verified) {
    std::optional<FileId> chosen;
    for (const auto& [file, count] : owners) {
      if (!chosen || count > owners[*chosen]) chosen = file;
    }
    if (chosen != fetching.file) {
      fetching.file = chosen;
      fetching.manifest = {};
      fetching.suppliers.clear();
      fetching.owners.clear();
    }
  }
  for (const Source& source : sources) {
    if (source.file.file != fetching.file || fetching.suppliers.contains(source.owner)) continue;
    if (fetching.suppliers.size() >= config_.max_sources) {
      const auto useless =
          std::find_if(fetching.suppliers.begin(), fetching.suppliers.end(),
                       [&](const auto& each) { return !fetching.may_gain_from(each.second); });
      if (useless == fetching.suppliers.end()) return;
      fetching.suppliers.erase(useless, useless + 1);
    }
    fetching.suppliers[source.owner].map_again = now;
    paces_.insert(source.owner, Pace(config_));
    if (std::count(fetching.owners.begin(), fetching.owners.end(), source.owner) == 0)
      fetching.owners.push_back(source.owner);
  }
}

// One supplier at a time is asked for the manifest. Later, a supplier that has nothing to send is
// asked what it has got since.
void Transfers::ask_for_maps(Instant now, Fetching& fetching, Out& out) {
  for (auto& [node, supplier] : fetching.suppliers) {
    if (supplier.map_again > now || !fetching.may_ask_map(supplier)) continue;
    const Pace& pace = *paces_.find(node);
    if (fetching.verified) {
      supplier.map_until = now + pace.usual_timeout();
      supplier.map_again = now + config_.retry;
    } else {
      fetching.manifest = {};
      supplier.map_until = now + pace.timeout();
    }
    out.push_back(
        Send<Message>{.to = node, .message = ManifestWanted{*fetching.file, fetching.chunks()}});
  }
}

void Transfers::hear(Instant now, NodeId from, const ManifestPart& part, Out& out) {
  for (Fetching& fetching : fetching_) {
    if (fetching.file != part.file) continue;
    Supplier* supplier = fetching.suppliers.find(from);
    if (supplier == nullptr) return;
    const Pace& pace = *paces_.find(from);
    if (!fetching.verified) {
      // It may be the late answer to an earlier question.
      if (!supplier->map_until || part.first != fetching.manifest.chunks.size()) return;
      if (!take_manifest(fetching, part, out))
        return drop(now, fetching, from, Flaw::false_manifest, out);
    }
    if (!pace.is_silent() || !fetching.verified) supplier->missed = 0;
    if (!fetching.verified) {  // there is more
      supplier->map_until = now + pace.timeout();
      const auto first = static_cast<std::uint32_t>(fetching.manifest.chunks.size());
      out.push_back(Send<Message>{.to = from, .message = ManifestWanted{part.file, first}});
      return;
    }
    supplier->map_until.reset();
    supplier->has = part.have.empty() ? Bits(fetching.chunks(), true)
                                      : Bits::from_bytes(fetching.chunks(), part.have);
    return;
  }
}

// False when no manifest with the file's id can have this part.
bool Transfers::take_manifest(Fetching& fetching, const ManifestPart& part, Out& out) {
  Manifest& manifest = fetching.manifest;
  if (part.size > largest_file || part.chunks.size() > most_hashes) return false;
  if (part.first > 0 && (part.size != manifest.size || part.whole != manifest.whole)) return false;
  manifest.size = part.size;
  manifest.whole = part.whole;
  manifest.chunks.insert(manifest.chunks.end(), part.chunks.begin(), part.chunks.end());
  if (manifest.chunks.size() < fetching.chunks()) return !part.chunks.empty();
  if (!sound(manifest) || id_of(manifest) != *fetching.file) return false;
  fetching.verify();
  write(Begun{fetching.title, manifest}, std::nullopt, out);
  out.push_back(Notify<Notice>{FetchBegan{.file = part.file, .chunks = fetching.chunks()}});
  return true;
}

void Transfers::drop(Instant now, Fetching& fetching, NodeId node, Flaw flaw, Out& out) {
  if (Supplier* const supplier = fetching.suppliers.find(node)) fetching.release(*supplier);
  if (flaw != Flaw::slow) paces_.find(node)->forget(*fetching.file);
  fetching.suppliers.erase(node);
  if (flaw == Flaw::false_manifest || flaw == Flaw::false_chunk) {
    if (banned_.size() >= most_banned) banned_.erase(banned_.begin());
    const bool is_chunk = flaw == Flaw::false_chunk;
    banned_.push_back({node, is_chunk ? fetching.file : std::nullopt});
  } else if (!fetching.verified && fetching.shunned.size() < most_banned) {
    fetching.shunned.push_back(node);
  }
  out.push_back(Notify<Notice>{SourceDropped{.file = *fetching.file, .peer = node, .flaw = flaw}});
  if (!fetching.searching && !fetching.search_at) fetching.search_at = now + config_.retry;
}

}  // namespace lockstep::flood
