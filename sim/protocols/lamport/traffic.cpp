#include "sim/protocols/lamport/traffic.hpp"

#include <algorithm>
#include <utility>

#include "core/lamport/log.hpp"
#include "core/lamport/window.hpp"
#include "core/text/to_text.hpp"

namespace lockstep::sim {

LamportTraffic::LamportTraffic(std::uint32_t nodes, const lamport::Config& config)
    : window_(config.max_bytes_in_flight), links_(nodes) {}

void LamportTraffic::started(NodeId node) { links_[node.value() - 1].clear(); }

void LamportTraffic::forgot(NodeId node) {
  for (auto& [to, link] : links_[node.value() - 1]) {
    link.furthest.clear();
    ++link.restarts;
  }
}

// A receiver that has lost messages, or its whole folder, needs them again.
void LamportTraffic::heard(NodeId node, NodeId from, const lamport::Message& message) {
  const auto note = [&](FolderId folder, const lamport::Counts& held, bool asks) {
    Link& link = links_[node.value() - 1][from];
    if (std::exchange(link.folder, folder) != folder) {
      link.furthest.clear();
      link.reported.clear();
      ++link.restarts;
    }
    if (asks) ++link.restarts;
    for (const auto& [stream, number] : held) {
      lamport::Number& reported = link.reported[stream];
      if (asks && number < reported) link.furthest.erase(stream);
      reported = std::max(reported, number);
    }
  };
  if (const auto* named = std::get_if<lamport::MemberHolding>(&message))
    return note(named->folder, named->held, named->asks);
  const auto* holding = std::get_if<lamport::Holding>(&message);
  if (holding == nullptr) return;
  lamport::Counts held;
  for (std::uint32_t i = 0; i < holding->numbers.size(); ++i)
    held[NodeId(i + 1)] = holding->numbers[i];
  note({}, held, holding->asks);
}

std::optional<std::string> LamportTraffic::sent(NodeId node, NodeId to,
                                                const lamport::Message& message) {
  if (!lamport::is_bulk(message)) return std::nullopt;
  Link& link = links_[node.value() - 1][to];
  std::optional<std::string> excess;
  if (const auto* copies = std::get_if<lamport::Copies>(&message)) {
    excess = count(link, copies->entries);
  } else if (const auto* named = std::get_if<lamport::MemberCopies>(&message)) {
    excess = count(link, named->entries);
  } else if (const auto* post = std::get_if<lamport::Forward>(&message)) {
    const std::uint64_t bytes = lamport::Log::entry_bytes + post->text.size();
    largest_ = std::max(largest_, bytes);
    link.forwarded_in_step += bytes;
    excess = judge_step(link.forwarded_in_step);
  }
  return excess ? std::optional("the node has sent " + to_text(to) + " " + *excess) : std::nullopt;
}

// A window grows by what is acknowledged, so losing it costs no more than what has arrived since
// the last loss, plus a first window. That makes twice the new bytes; the rule allows three times.
std::optional<std::string> LamportTraffic::count(Link& link,
                                                 const std::vector<lamport::Entry>& entries) {
  if (lamport::is_note(entries)) return std::nullopt;
  for (const lamport::Entry& entry : entries) {
    const std::uint64_t bytes = lamport::Log::entry_bytes + entry.text.size();
    largest_ = std::max(largest_, bytes);
    link.bytes += bytes;
    link.copied_in_step += bytes;
    lamport::Number& furthest = link.furthest[entry.stamp.node];
    if (entry.number > furthest) link.new_bytes += bytes;
    furthest = std::max(furthest, entry.number);
  }
  const std::uint64_t first = std::min(window_, lamport::Window::first_bytes) + largest_;
  if (link.bytes <= link.new_bytes * 3 + link.restarts * first)
    return judge_step(link.copied_in_step);
  return std::to_string(link.bytes) + " bytes of copies for " + std::to_string(link.new_bytes) +
         " bytes of messages";
}

std::optional<std::string> LamportTraffic::judge_step(std::uint64_t bytes) const {
  if (bytes <= window_ + largest_) return std::nullopt;
  return std::to_string(bytes) + " bytes in one step, although max_bytes_in_flight is " +
         std::to_string(window_);
}

void LamportTraffic::step_ends(NodeId node) {
  for (auto& [to, link] : links_[node.value() - 1])
    link.copied_in_step = link.forwarded_in_step = 0;
}

}  // namespace lockstep::sim
