#include "sim/report/data_picture.hpp"

#include <map>
#include <string>
#include <utility>

#include "sim/world/trace/facts.hpp"

namespace lockstep::sim {
namespace {

constexpr std::uint64_t steps_pictured_in_debugger = 20'000;

class PictureWriter {
 public:
  // A step that is left out. The next stretch begins with the facts that it has set.
  void skip(const TracedStep& step) {
    for (const TracedFact& fact : step.facts) {
      if (!fact.is_event) pending_[{step.node, fact.name}] = &fact;
    }
  }

  // Returns false, and leaves the step out, if the data would then exceed `most_bytes`.
  bool add(const TracedStep& step, std::size_t most_bytes) {
    const auto number = static_cast<std::int64_t>(step.number);
    const std::size_t before = changes_.size();
    for (const auto& [key, fact] : pending_) add_change(number, key.first, *fact);
    pending_.clear();
    for (const TracedFact& fact : step.facts) add_change(number, step.node, fact);
    if (bytes_ > most_bytes) {
      changes_.resize(before);
      return false;
    }
    if (stretches_.empty() || stretches_.back()[1] + 1 != number)
      stretches_.push_back({number, number});
    stretches_.back()[1] = number;
    return true;
  }

  // A schedule and an older trace have only `cut_links`.
  void add(const TracedFault& fault) {
    Column blocked;
    for (const auto& [senders, receivers] : fault.blocked)
      blocked.insert(blocked.end(), {text(senders), text(receivers)});
    if (fault.blocked.empty()) {
      for (const auto& [from, to] : fault.cut_links) {
        if (is_client(from) || is_client(to)) continue;
        blocked.insert(blocked.end(),
                       {text(std::to_string(from.value())), text(std::to_string(to.value()))});
      }
    }
    if (blocked != std::exchange(latest_blocked_, blocked)) {
      blocked.insert(blocked.begin(), faults_);
      bytes_ += 4 * blocked.size();
      blocked_.push_back(std::move(blocked));
    }
    ++faults_;
  }

  void write(Members& picture) const {
    picture.columns("stretches", stretches_);
    picture.column("changes", changes_);
    picture.columns("blocked", blocked_);
    texts_.append_to(picture.raw("texts"));
  }

 private:
  void add_change(std::int64_t step, NodeId node, const TracedFact& fact) {
    if (fact.name == picture_fact) return;
    const std::int64_t name = text(fact.name);
    // For the page, a fact is empty until it is set.
    if (!fact.is_event) {
      bool& has_values = has_values_[{node, name}];
      if (!std::exchange(has_values, !fact.values.empty()) && fact.values.empty()) return;
    }
    put(step - std::exchange(latest_step_, step));
    put(std::int64_t{node.value()} - 1);
    put(name);
    put(std::ssize(fact.values));
    for (const std::string& value : fact.values) put(encoded(value));
  }
  std::int64_t encoded(const std::string& value) {
    const bool is_small_number = !value.empty() && value.size() <= 5 &&
                                 value.find_first_not_of("0123456789") == std::string::npos &&
                                 (value.size() == 1 || value.front() != '0');
    return is_small_number ? std::stoi(value) : -1 - text(value);
  }
  void put(std::int64_t number) {
    changes_.push_back(number);
    bytes_ += fmt::formatted_size("{},", number);
  }
  std::int64_t text(std::string_view value) {
    const std::int64_t place = texts_.at(value);
    if (place == text_count_) {
      ++text_count_;
      bytes_ += value.size() + 3;
    }
    return place;
  }

  std::map<std::pair<NodeId, std::string_view>, const TracedFact*> pending_;
  std::map<std::pair<NodeId, std::int64_t>, bool> has_values_;
  std::vector<Column> stretches_, blocked_;
  Column changes_, latest_blocked_;
  StringTable texts_;
  std::int64_t latest_step_ = 0, faults_ = 0, text_count_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace

std::string_view picture_name(const std::vector<TraceLine>& lines) {
  for (const TraceLine& line : lines) {
    const auto* step = std::get_if<TracedStep>(&line);
    const TracedFact* fact = step == nullptr ? nullptr : find_fact(*step, picture_fact);
    if (fact != nullptr && !fact->values.empty()) return fact->values.front();
  }
  return {};
}

void write_picture(Members& page, const ReportInput& input, const std::vector<bool>& selected,
                   std::size_t most_bytes) {
  const std::vector<TraceLine>& lines = *input.lines;
  const std::string_view name = picture_name(lines);
  if (name.empty()) return;
  // The debugger drops steps but keeps their facts. A gap in another trace has lost them.
  const bool is_debugger = input.latest_steps != 0;
  PictureWriter writer;
  for (const TraceLine& line : lines) {
    if (const auto* fault = std::get_if<TracedFault>(&line)) writer.add(*fault);
  }
  std::uint64_t previous = 0;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const auto* step = std::get_if<TracedStep>(&lines[i]);
    if (step == nullptr) continue;
    if (!is_debugger && step->number > std::exchange(previous, step->number) + 1) break;
    if (is_debugger ? step->number + steps_pictured_in_debugger <= input.steps_total : !selected[i])
      writer.skip(*step);
    else if (!writer.add(*step, is_debugger ? static_cast<std::size_t>(-1) : most_bytes))
      break;
  }
  Members picture(page.raw("picture"));
  append_json(picture.raw("name"), name, Inside::html);
  writer.write(picture);
  picture.close();
}

}  // namespace lockstep::sim
