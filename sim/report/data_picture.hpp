// The data of a protocol's picture: the facts of its nodes (sim/world/trace/facts.hpp).
// js/62_picture.js reads it.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "sim/report/columns.hpp"
#include "sim/report/report.hpp"

namespace lockstep::sim {

// The name of the run's picture, or an empty text. It refers to `lines`.
[[nodiscard]] std::string_view picture_name(const std::vector<TraceLine>& lines);

// Writes "picture" if the run has one:
//   name
//   stretches  [first, last] for the step numbers after which all facts are known
//   changes    for each change: steps since the previous one, row, name, count, and the values;
//              a value is a small number, or -1 - the place of its text
//   blocked    [fault, senders, receivers, senders, …] whenever the blocked links change
//   texts      to which names, values, senders and receivers refer
// A report covers the selected steps, as far as they fit into `most_bytes`. The debugger covers
// more steps than it selects, so that a picture can show what led up to them.
void write_picture(Members& page, const ReportInput& input, const std::vector<bool>& selected,
                   std::size_t most_bytes);

}  // namespace lockstep::sim
