// Checks the requests that clients send to a generic node, so that a malformed request does not
// reach the state machine.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/hosted/child/client.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::serve {

class RequestReader {
 public:
  // The scenario must outlive the reader.
  explicit RequestReader(const sim::Scenario& scenario);

  [[nodiscard]] const std::vector<std::string>& names() const { return scenario_.format->verbs; }
  // Empty if the protocol has this request.
  [[nodiscard]] std::string name_error(const std::string& name) const;
  // Returns the verb of a Tell action. `arguments` is a JSON object, or blank. Throws
  // std::runtime_error.
  [[nodiscard]] std::string verb_of(const std::string& name, std::string_view arguments);

 private:
  void check_in_program(const std::string& verb);

  const sim::Scenario& scenario_;
  // The requests of a Python protocol that have lists or other compound fields. Only the library
  // knows those types, so a second interpreter checks these requests.
  std::vector<std::string> compound_;
  std::optional<child::Client> program_;
};

}  // namespace lockstep::serve
