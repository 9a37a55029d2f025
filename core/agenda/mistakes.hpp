// The refusals of the kind `malformed` that a client may want to tell apart. A Refusal is part of
// the replicated format, so these values of Refusal::about are identifiers, and cannot be reworded.
#pragma once

namespace lockstep::agenda::mistakes {

inline constexpr const char* name =
    "a name is a small letter, then up to 39 of those, digits and ._-";
inline constexpr const char* early_end = "an event does not end before it starts";
inline constexpr const char* long_event = "an event lasts ten years at most";
inline constexpr const char* long_series = "an event that recurs lasts a year at most";
inline constexpr const char* booking =
    "a room is booked for more than no time, and for 31 days at most";
inline constexpr const char* last_leader =
    "a group with members keeps a leader; name another one first";

}  // namespace lockstep::agenda::mistakes
