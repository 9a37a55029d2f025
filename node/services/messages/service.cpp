#include "node/services/messages/service.hpp"

#include <algorithm>
#include <utility>

#include "node/services/store_options.hpp"

namespace lockstep::node {

MessagesService::MessagesService(const Setting& node, Carry carry)
    : mode_(node.config.messages.machine.mode),
      host_(node.io, node.config, node.folder(),
            open_service_log(node.disk, node.config, kind, node.config.segment_bytes), node.log,
            std::move(carry)),
      api_(node.config, host_) {}

std::optional<NodeId> MessagesService::leader() const {
  const NodeId member = host_.machine().leader();
  return member == nobody ? std::nullopt : std::optional(member);
}

std::optional<ReconfigurationVote> MessagesService::opinion(RosterNumber roster,
                                                            const Seats& next) {
  const lamport::Lamport& machine = host_.machine();
  ReconfigurationVote said{kind, false, static_cast<std::uint64_t>(mode_), ""};
  if (machine.roster().number != roster) return said;
  said.consents = machine.consents(host_.now(), next);
  if (next.size() > lamport::most_members)
    said.lacks = "the message log supports " + std::to_string(lamport::most_members) +
                 " members at most; add fewer";
  if (mode_ != lamport::Mode::multicast) return said;
  const Seats& voters = machine.roster().voters;
  if (std::find_first_of(next.begin(), next.end(), voters.begin(), voters.end()) == next.end())
    said.lacks =
        "in multicast mode, one of the current voters has to stay; cancel, and make the change in "
        "two steps";
  if (machine.comes_back(next))
    said.lacks =
        "it has been a voter before, and in multicast mode can only return with an empty data "
        "directory";
  return said;
}

MemoryUse MessagesService::memory_use(std::uint64_t /*harmless*/) {
  const lamport::Log& log = host_.machine().log();
  return {.bytes = log.bytes() + log.size() * (message_overhead - lamport::Log::entry_bytes),
          .pending = api_.pending_bytes(),
          .retained = log.bytes()};
}

std::string MessagesService::stream_text() {
  streamed_ = 0;
  return R"({"lamport":)" + api_.status_json() + "}";
}

void MessagesService::tell(Streams& streams) {
  host_.report_to([&streams](std::string what, std::string text, Json fields) {
    streams.add_event(std::move(what), std::move(text), std::move(fields));
  });
  host_.watch([this, &streams](lamport::Stamp stamp) {
    if (!streams.watched() || streamed_ >= most_streamed) return;
    // The step that showed it may have found an earlier stamp of the same message.
    if (!host_.machine().log().order().contains(stamp)) return;
    ++streamed_;
    streams.send(R"({"message":)" + api_.message_json(stamp) + "}");
  });
}

}  // namespace lockstep::node
