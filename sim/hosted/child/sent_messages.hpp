// What the nodes of a run have really sent. A message that arrives but is not among these has been
// forged or damaged, so its body may have any form, even if its apparent sender is honest.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <unordered_set>

#include "sim/hosted/definition.hpp"

namespace lockstep::child {

class SentMessages {
 public:
  // Null if nothing in the scenario forges or damages messages. All sessions of a run get the same
  // object.
  [[nodiscard]] static std::shared_ptr<SentMessages> of(const hosted::SessionOptions& options);

  void add(NodeId sender, const hosted::Payload& message);
  [[nodiscard]] bool contains(NodeId sender, const hosted::Payload& message) const;

  // A message's form consists of its type, the keys of its objects and the JSON kind of each value.
  void add_form(const hosted::Payload& message);
  // Whether each part of the message has a form that the same part of an added message had.
  [[nodiscard]] bool knows_form(const hosted::Payload& message) const;

 private:
  std::unordered_set<std::uint64_t> digests_;
  std::set<std::string> forms_;
};

}  // namespace lockstep::child
