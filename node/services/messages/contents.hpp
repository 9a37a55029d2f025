// MessageContents: the retained entries of the message log whose place is final, by their stamps.
//
// Entries are compared rather than the messages that are shown, because retention decides whether
// a member still knows that an entry repeats an earlier message.
#pragma once

#include "core/lamport/lamport.hpp"
#include "node/services/contents.hpp"

namespace lockstep::node {

class MessageContents final : public ReplicatedContents {
 public:
  MessageContents(const lamport::Lamport& machine, lamport::Mode mode)
      : machine_(machine), mode_(mode) {}

  [[nodiscard]] std::vector<ContentPart> parts() const override;
  [[nodiscard]] std::optional<ContentRange> extent(std::uint64_t part) const override;
  [[nodiscard]] std::optional<ContentSample> sample(std::uint64_t part, const ContentRange& range,
                                                    std::uint64_t least_position,
                                                    SampleLimit limit) const override;

 private:
  [[nodiscard]] lamport::Number first_from(NodeId stream, const std::string& cursor) const;
  [[nodiscard]] bool is_orphan(const lamport::Entry& entry) const;

  const lamport::Lamport& machine_;
  const lamport::Mode mode_;  // the number of the only part, so that two modes are never compared
};

}  // namespace lockstep::node
