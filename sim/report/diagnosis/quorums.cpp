#include "sim/report/diagnosis/quorums.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "core/text/to_text.hpp"
#include "sim/report/diagnosis/trace_text.hpp"

namespace lockstep::sim::diagnosis {
namespace {

constexpr std::size_t longest_collection = 300;  // in steps of the collecting node

// The node's earlier receipts of the same type of message, the latest first.
std::vector<const LinkedStep*> earlier_receipts(const LinkedStep& last) {
  std::vector<const LinkedStep*> receipts;
  if (last.traced.from == nobody || is_client(last.traced.node)) return receipts;
  const LinkedStep* step = last.previous;
  for (std::size_t left = longest_collection; step != nullptr && left > 0; --left) {
    if (step->traced.from != nobody && step->traced.name == last.traced.name)
      receipts.push_back(step);
    step = step->previous;
  }
  return receipts;
}

// The first field of a message usually names its round or its request.
bool has_same_subject(const ValueTree& a, const ValueTree& b) {
  return a.items.empty() || b.items.empty() || a.items.front() == b.items.front();
}

std::ptrdiff_t common_fields(const ValueTree& a, const ValueTree& b) {
  return std::ranges::count_if(
      a.items, [&](const ValueTree& item) { return std::ranges::count(b.items, item) > 0; });
}

// The line in which the node sent the request that `reply` answers; 0 if there is none.
std::size_t line_of_request(const LinkedStep& reply) {
  const LinkedStep* step = reply.trigger;
  while (step != nullptr && step->traced.event == "persisted") step = step->trigger;
  step = step == nullptr ? nullptr : step->trigger;
  return step != nullptr && step->traced.node == reply.traced.node ? step->line : 0;
}

// A signed message speaks for its signer, whoever has passed it on.
NodeId author_of(const LinkedStep& step, const ValueTree& message) {
  const ValueTree* signer = message.find("signer=");
  if (signer == nullptr) return step.traced.from;
  const auto number =
      leading_number(std::string_view(signer->head).substr(signer->head.starts_with('n') ? 1 : 0));
  return number ? NodeId(static_cast<std::uint32_t>(*number)) : step.traced.from;
}

struct Collected {
  const LinkedStep* step = nullptr;
  ValueTree message;
};

std::vector<Collected> collected_before(const LinkedStep& decisive, const ValueTree& last) {
  std::vector<Collected> all;
  bool acted_since = false;
  for (const LinkedStep* step : earlier_receipts(decisive)) {
    const ValueTree message = message_of(*step);
    if (acts(*step)) {
      if (message == last) break;
      acted_since = true;
    } else if (has_same_subject(message, last) || (leaves_a_mark(*step) && !acted_since)) {
      all.push_back({step, message});
    }
  }
  // If the state shows what the node has collected, the other messages were ignored.
  const auto is_stored = [](const Collected& one) { return leaves_a_mark(*one.step); };
  const std::size_t since =
      std::ranges::any_of(all, is_stored) ? decisive.line : line_of_request(decisive);
  std::erase_if(all,
                [&](const Collected& one) { return !is_stored(one) && one.step->line < since; });
  return all;
}

}  // namespace

bool leaves_a_mark(const LinkedStep& step) {
  const TracedStep& traced = step.traced;
  if (traced.state.empty() && traced.event != "persisted") return true;
  if (step.previous != nullptr && step.previous->traced.state != traced.state) return true;
  return std::ranges::any_of(traced.effects, [](const std::string& effect) {
    return effect.starts_with("persist ") || effect.starts_with("notify ");
  });
}

bool acts(const LinkedStep& step) {
  const std::string_view received = text_after(text_after(step.traced.text, " "), " ");
  return std::ranges::any_of(step.traced.effects, [&](const std::string& effect) {
    if (effect.starts_with("send ")) return text_after(text_after(effect, " "), " ") != received;
    return effect.starts_with("persist ") || effect.starts_with("notify ") ||
           effect.starts_with("answer ");
  });
}

ValueTree message_of(const LinkedStep& step) {
  ValueTree message = read_value(text_after(text_after(step.traced.text, " "), " "));
  const std::string sender = display_name(step.traced.from);
  std::erase_if(message.items, [&](const ValueTree& item) {
    return item.name() == "signer" && (item.head == sender || "n" + item.head == sender);
  });
  return message;
}

std::vector<const LinkedStep*> rest_of_quorum(const LinkedStep& decisive) {
  if (decisive.traced.from == nobody || !acts(decisive)) return {};
  const ValueTree last = message_of(decisive);
  const std::vector<Collected> all = collected_before(decisive, last);
  std::map<NodeId, const ValueTree*> counted{{author_of(decisive, last), &last}};
  for (const Collected& one : all) {
    const ValueTree*& best = counted[author_of(*one.step, one.message)];
    if (best == nullptr || common_fields(one.message, last) > common_fields(*best, last))
      best = &one.message;
  }
  std::vector<const LinkedStep*> quorum;
  for (const Collected& one : all) {
    const ValueTree* best = counted[author_of(*one.step, one.message)];
    const bool counts_twice = leaves_a_mark(*one.step) && one.message == *best;
    if (best == &one.message || counts_twice) quorum.push_back(one.step);
  }
  return quorum;
}

bool follows_quorum(const LinkedStep& step) {
  const std::vector<const LinkedStep*> earlier = earlier_receipts(step);
  const auto decisive = std::ranges::find_if(earlier, [](const auto* one) { return acts(*one); });
  return decisive != earlier.end() && (*decisive)->traced.from != step.traced.from &&
         message_of(**decisive) == message_of(step);
}

}  // namespace lockstep::sim::diagnosis
