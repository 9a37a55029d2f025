// Builds the value of a fault's action: its targets and its options, in the order of the calls.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/fault_type.hpp"

namespace lockstep::sim {

using Names = std::vector<std::string>;

// One target, such as "n1" or "leader", or a list of them.
class TargetList {
 public:
  TargetList(const char* name) : json_(name) {}
  TargetList(std::string name) : json_(std::move(name)) {}
  TargetList(const Names& names) : json_(names) {}
  // As an installed generator returns it.
  explicit TargetList(Json json) : json_(std::move(json)) {}

  [[nodiscard]] const Json& json() const& { return json_; }
  [[nodiscard]] Json json() && { return std::move(json_); }

 private:
  Json json_;
};

class Parameters {
 public:
  // An object, which needs at least one of the calls below.
  Parameters() = default;
  // As an installed generator returns it.
  explicit Parameters(Json json) : json_(std::move(json)) {}
  // For an action that has nothing but its targets.
  [[nodiscard]] static Parameters only(TargetList who) { return Parameters(std::move(who).json()); }
  // For a fault that stops all messages from one side to the other. A partition stops both ways.
  [[nodiscard]] static Parameters separating(FaultType type, TargetList from, TargetList to);

  // Each call replaces an earlier value of its key.
  Parameters&& who(TargetList targets) { return with("who", std::move(targets).json()); }
  Parameters&& from(TargetList targets) { return with("from", std::move(targets).json()); }
  Parameters&& to(TargetList targets) { return with("to", std::move(targets).json()); }
  Parameters&& at_end(bool is_sender, TargetList targets) {
    return is_sender ? from(std::move(targets)) : to(std::move(targets));
  }
  Parameters&& messages(const std::string& type) { return with("messages", type); }
  Parameters&& ratio(const char* ratio) { return with("ratio", ratio); }
  Parameters&& by(Duration delay) { return with("by", to_text(delay)); }
  Parameters&& latency(Duration latency) { return with("latency", to_text(latency)); }
  Parameters&& with(std::string_view key, Json value);

  [[nodiscard]] Json json() && { return std::move(json_); }

 private:
  Json json_;
};

}  // namespace lockstep::sim
