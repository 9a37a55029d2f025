#include "core/audit/flaw.hpp"

namespace lockstep::audit {

std::string explain(const Flaw& flaw) {
  const std::string number = std::to_string(flaw.at.value());
  const std::string event = "event " + number;
  switch (flaw.wrong) {
    case Wrong::changed:
      return event + " was changed, or the events after it belong to another audit trail";
    case Wrong::dropped: return event + " is missing, although later events exist";
    case Wrong::reordered: return event + " is out of order";
    case Wrong::foreign:
      return event +
             " belongs to another audit trail, or was changed together with an adjacent event";
    case Wrong::other_snapshot:
      return "the snapshot after " + event + " does not match the state computed from the events";
    case Wrong::other_head:
      return "no event up to the last, " + number +
             ", has that hash: the end was cut off, the last event was changed, or it is another "
             "trail";
  }
  return "?";
}

}  // namespace lockstep::audit
