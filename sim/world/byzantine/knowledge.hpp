// What the adversary has heard. It can use an honest node's signature only if that is in here.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "sim/world/byzantine/prototypes.hpp"

namespace lockstep::byzantine {

// Fields such as "round" and "prepared_round" form a family, and probably hold similar values.
[[nodiscard]] std::string_view family_of(std::string_view field);

class Knowledge {
 public:
  using Values = std::vector<const JsonTree*>;  // the latest last

  explicit Knowledge(const std::vector<hosted::Payload>& prototypes);

  // The result lives as long as this object, and is the same for equal messages.
  const ParsedMessage& hear(const hosted::Payload& message);

  [[nodiscard]] const Prototypes& prototypes() const { return prototypes_; }
  [[nodiscard]] const std::deque<ParsedMessage>& messages() const { return messages_; }
  // The different numbers, texts, booleans and nulls in the fields of that family.
  [[nodiscard]] const Values& scalars(std::string_view family) const;
  // The values that would fit the path: statements of its type, or else those of that field.
  [[nodiscard]] const Values& values_for(const std::string& path) const;
  // The statement with this content and this signer, or null.
  [[nodiscard]] const JsonTree* find(const JsonTree& statement, const std::string& path) const;

  // Gives each statement of an honest node the signature that was heard for it, and removes every
  // signature that was never heard. Returns the honest nodes whose statements stay invalid.
  std::set<NodeId> attest(ParsedMessage& message, const std::set<NodeId>& faulty) const;
  // Removes the signatures that attest() and the faulty nodes' keys would put back.
  void strip(JsonTree& value, const std::string& path, const std::set<NodeId>& faulty) const;

 private:
  void learn(const JsonTree& value, const std::string& path, bool is_prototype);
  [[nodiscard]] std::string identity_of(const JsonTree& statement, const std::string& path) const;
  void attest(JsonTree& value, const std::string& path, const std::set<NodeId>& faulty,
              std::set<NodeId>& unheard) const;

  Prototypes prototypes_;
  std::deque<ParsedMessage> messages_;
  // Nothing iterates over these four, so their order cannot affect a run.
  std::unordered_map<std::string, const ParsedMessage*> by_text_;
  std::unordered_map<std::string, const JsonTree*> statements_;  // by identity_of()
  std::unordered_set<std::string> signatures_, known_scalars_;
  std::map<std::string, Values, std::less<>> scalars_, structures_;
};

}  // namespace lockstep::byzantine
