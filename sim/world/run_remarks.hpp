// Turns the remarks of a run into its printed lines, and derives the released lists of texts.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/world/remarks.hpp"

namespace lockstep::sim {

struct Outcome;

// The kinds of the remarks that arrive as bare texts: from a protocol that was written before
// remarks had kinds, or from the results of an earlier release.
inline constexpr RemarkKind untyped_warning{"protocol_warning"};
inline constexpr RemarkKind untyped_note{"protocol_note", Severity::note};

// Adds a remark whose text is all that is known of it. Its subject is the text without numbers.
// Does nothing if the list has that text already.
void add_by_text(const RemarkKind& kind, const std::string& text, Remarks& remarks);
// The same for a printed line. Returns false unless it begins with "warning: " or "note: ".
bool add_by_line(const std::string& line, Remarks& remarks);

// Takes over the untyped warnings of a protocol. Then appends the lines of all remarks to the
// reasons, and sets `protocol_warnings` to the texts of the warnings.
void conclude_remarks(Outcome& outcome);
// Adds further remarks to an outcome that is concluded already.
void append_remarks(const Remarks& more, Outcome& outcome);

// The same remarks, each as if this many runs had made it. 0 stands for an unknown number.
[[nodiscard]] Remarks in_runs(const Remarks& remarks, std::uint64_t runs);
[[nodiscard]] std::vector<std::string> texts_of(const Remarks& remarks, Severity severity);
// The sum over all subjects of the kind.
[[nodiscard]] std::uint64_t runs_with(const Remarks& remarks, const RemarkKind& kind);

}  // namespace lockstep::sim
