#include "node/services/election/service.hpp"

#include <utility>

#include "node/services/store_options.hpp"

namespace lockstep::node {
namespace {

constexpr std::uint64_t largest_segment = 4 * 1024 * 1024;

}  // namespace

ElectionService::ElectionService(const Setting& node, quorum::Keyring keyring, Carry carry)
    : audit_file_(node.config.data + "/audit.db"),
      election_(node.io, node.config, std::move(keyring), node.folder(),
                open_service_log(node.disk, node.config, kind, largest_segment), node.log,
                std::move(carry)),
      api_(node.config, node.members, election_) {}

std::string ElectionService::stream_text() { return R"({"election":)" + api_.status_json() + "}"; }

void ElectionService::tell(Streams& streams) {
  election_.watch([&streams](const audit::Event& event) {
    if (streams.watched()) streams.send(R"({"election_event":)" + event_json(event) + "}");
  });
}

}  // namespace lockstep::node
