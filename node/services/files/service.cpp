#include "node/services/files/service.hpp"

#include <utility>

#include "core/base/overloaded.hpp"
#include "node/services/answers.hpp"
#include "node/services/store_options.hpp"

namespace lockstep::node {
namespace {

// Nothing: not worth a line. Progress is in the status.
Json told(const flood::Notice& notice) {
  return std::visit(Overloaded{[](const flood::QueryStarted& e) {
                                 return Json{{"kind", e.name},
                                             {"query", std::to_string(e.query.value())},
                                             {"ttl", e.ttl}};
                               },
                               [](const flood::SearchEnded& e) {
                                 return Json{{"kind", e.name},
                                             {"query", std::to_string(e.query.value())},
                                             {"sources", e.sources}};
                               },
                               [](const flood::FoundLater& e) {
                                 return Json{{"kind", e.name},
                                             {"query", std::to_string(e.query.value())},
                                             {"owner", e.source.owner.value()},
                                             {"name", e.source.file.title}};
                               },
                               [](const flood::SourceDropped& e) {
                                 return Json{{"kind", e.name},
                                             {"file", e.file.hash.hex()},
                                             {"peer", e.peer.value()},
                                             {"reason", name_of(e.flaw)}};
                               },
                               [](const flood::NeighbourJoined& e) {
                                 return Json{{"kind", e.name}, {"peer", e.peer.value()}};
                               },
                               [](const flood::NeighbourLost& e) {
                                 return Json{{"kind", e.name}, {"peer", e.peer.value()}};
                               },
                               [](const flood::FileFinished& e) {
                                 return Json{{"kind", e.name}, {"file", e.file.hash.hex()}};
                               },
                               [](const auto&) { return Json(); }},
                    notice);
}

// How a search travels.
Json told(NodeId to, const flood::Message& message) {
  if (const auto* query = std::get_if<flood::Query>(&message))
    return {{"kind", "query_sent"}, {"query", std::to_string(query->id.value())},
            {"to", to.value()},     {"ttl", query->ttl},
            {"hops", query->hops},  {"text", query->text}};
  const auto& hit = std::get<flood::Hit>(message);
  return {{"kind", "hit_sent"},
          {"query", std::to_string(hit.query.value())},
          {"to", to.value()},
          {"owner", hit.owner.value()},
          {"files", hit.files.size()}};
}

}  // namespace

FilesService::FilesService(const Setting& node, Carry carry, FilesDriver::Hurry hurry)
    : host_(node.io, node.config,
            open_service_log(node.disk, node.config, kind, node.config.segment_bytes), node.log,
            std::move(carry), std::move(hurry)),
      api_(node.io, node.config, node.members, host_, node.log) {}

net::HttpResponse FilesService::read_backup(std::string_view /*cursor*/) const {
  return answers::refused(404, "a backup omits shared files; copy the shared folder instead");
}

// Counting walks over all files, so it is done about once a second.
MemoryUse FilesService::memory_use(std::uint64_t /*harmless*/) {
  constexpr std::uint64_t per_chunk = 32;
  if (const Instant now = net::now(); now >= next_count_) {
    next_count_ = now + milliseconds(900);
    counted_bytes_ = 0;
    for (const flood::Listing& file : host_.machine().index().files())
      counted_bytes_ += bytes_per_file + file.size / flood::chunk_size * per_chunk;
  }
  return {.bytes = counted_bytes_};
}

std::string FilesService::stream_text() {
  streamed_ = 0;
  return R"({"files":)" + api_.status_json() + "}";
}

void FilesService::tell(Streams& streams) {
  const auto send = [&streams](const Json& json) {
    if (!json.is_null()) streams.send(R"({"files_event":)" + dumped(json) + "}");
  };
  host_.watch(
      [this, &streams, send](const flood::Notice& notice) {
        api_.hear(notice);
        if (streams.watched()) send(told(notice));
      },
      [this, &streams, send](NodeId to, const flood::Message& message) {
        if (!streams.watched() || streamed_ >= most_streamed) return;
        ++streamed_;
        send(told(to, message));
      });
}

}  // namespace lockstep::node
