#include "sim/report/data.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <unordered_map>

#include "sim/report/columns.hpp"
#include "sim/report/data_diagnosis.hpp"
#include "sim/report/data_parts.hpp"
#include "sim/report/data_picture.hpp"
#include "sim/report/data_programs.hpp"
#include "sim/report/diagnosis/trace_text.hpp"
#include "sim/report/rows.hpp"
#include "sim/report/select.hpp"
#include "sim/world/trace/leadership.hpp"
#include "sim/world/trace/program_events.hpp"

namespace lockstep::sim {

namespace {

struct Message {
  std::uint32_t from = 0;  // row
  std::int64_t to = 0;
  std::int64_t sent = 0;
  std::int64_t arrives = absent;
  std::int64_t sent_step = absent;  // places among the steps the page carries
  std::int64_t got_step = absent;
  std::int64_t dropped = 0;  // 1: on arrival; 2: by an edit
  const TracedSend* send = nullptr;
  std::size_t order = 0;  // of sending
  bool has_arrived = false;
};

class Writer {
 public:
  explicit Writer(const ReportInput& input)
      : input_(input),
        lines_(*input.lines),
        leadership_(read_leadership(lines_)),
        index_(lines_, input.steps_total),
        explained_(explain_report(index_, input)),
        programs_(input, explained_) {
    select();
    rows_ = {input.nodes, input.clients};
    // Some clients take no steps and appear only in the history.
    for (const HistoryOperation& operation : *input.history) {
      if (is_client(operation.client))
        rows_.clients = std::max(rows_.clients, operation.client.value() - client_base);
    }
    for (const TraceLine& line : lines_) {
      const auto* step = std::get_if<TracedStep>(&line);
      if (step == nullptr) continue;
      std::uint32_t& most = is_client(step->node) ? rows_.clients : rows_.nodes;
      most = std::max(most, step->node.value() - (is_client(step->node) ? client_base : 0));
    }
  }

  std::string write() {
    Members page(out_);
    write_json(page, "summary", input_.summary);
    write_json(page, "manifest", input_.manifest);
    page.number("nodes", rows_.nodes);
    page.number("clients", rows_.clients);
    page.number("duration", input_.duration.ns());
    page.number("stepsTotal", static_cast<std::int64_t>(input_.steps_total));
    write_spans(page);
    write_steps(page);
    write_messages(page);
    write_bands(page);
    write_broken(page, strings_, rows_, lines_);
    write_explanations(page, strings_, rows_, index_, explained_);
    write_crashes(page, strings_, rows_, index_);
    write_requests(page, strings_, index_, selected_);
    write_news(page);
    write_leadership(page, strings_, rows_, leadership_);
    write_spread(page, strings_, rows_, lines_);
    write_clients(page, strings_, rows_, input_);
    programs_.write(page, strings_, rows_);
    strings_.append_to(page.raw("strings"));
    // A picture adds at most a fifth to a report. The constant is a fifth of the page's fixed
    // parts, less the picture's scripts.
    write_picture(page, input_, selected_, out_.size() / 5 + 24'000);
    page.close();
    return fmt::to_string(out_);
  }

 private:
  // The chains that explain violations are included whatever the limits.
  void select() {
    SelectionLimits limits{input_.max_steps, input_.max_text};
    for (const auto& one : explained_) {
      for (const auto& mark : one.marks) limits.focus.push_back(mark.step->traced.at);
    }
    programs_.restrict(limits);
    selected_ = input_.latest_steps == 0 ? select_steps(lines_, leadership_, limits)
                                         : select_latest_steps(lines_, input_.latest_steps);
    for (const auto& one : explained_) {
      for (const auto* step : one.chain) selected_[step->line] = true;
    }
  }

  std::int64_t text(std::string_view value) { return strings_.at(value); }
  std::int64_t numbered_text(const TracedStep& step, std::string_view value) {
    const auto changed = diagnosis::with_operation_number(value, is_client(step.node));
    return changed ? text(*changed) : text(value);
  }
  void write_json(Members& page, std::string_view name, const nlohmann::json& value) {
    const std::string dumped = value.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace);
    fmt::memory_buffer& out = page.raw(name);
    for (const char c : dumped) {
      if (c == '<')
        fmt::format_to(std::back_inserter(out), "\\u003c");
      else
        out.push_back(c);
    }
  }

  void write_spans(Members& page) {
    std::vector<Span> spans = complete_spans(lines_, selected_);
    programs_.join(spans, selected_);
    const auto first = std::find_if(lines_.begin(), lines_.end(), [](const TraceLine& line) {
      return std::holds_alternative<TracedStep>(line);
    });
    const auto last = std::find_if(lines_.rbegin(), lines_.rend(), [](const TraceLine& line) {
      return std::holds_alternative<TracedStep>(line);
    });
    if (first != lines_.end()) {
      const auto place = static_cast<std::size_t>(first - lines_.begin());
      if (selected_[place] && std::get<TracedStep>(*first).number == 1)
        spans.front().from = Instant();
      const auto back = static_cast<std::size_t>(lines_.rend() - last) - 1;
      if (selected_[back] && std::get<TracedStep>(*last).number == input_.steps_total)
        spans.back().to = Instant() + input_.duration;
    }
    std::vector<Column> rows;
    for (const Span& span : spans)
      if (span.from < span.to) rows.push_back({span.from.ns(), span.to.ns()});
    page.columns("spans", rows);
  }

  void write_steps(Members& page) {
    Column number, at, who, event, name, from, what, role, term, commit, state, commits, second;
    Column before, trigger;  // the previous state, and how many steps ago the trigger was, or 0
    std::vector<Column> effects;
    std::map<std::pair<NodeId, bool>, std::uint64_t> committed;
    for (const diagnosis::LinkedStep& linked : index_.steps) {
      const TracedStep* step = &linked.traced;
      std::uint64_t& known = committed[{step->node, step->second_copy}];
      const bool commits_more = step->commit > known;
      if (!linked.is_of_adversary()) known = step->commit;
      if (!selected_[linked.line]) continue;
      if (commits_more) commits.push_back(static_cast<std::int64_t>(number.size()));
      if (step->second_copy) second.push_back(std::ssize(number));
      number.push_back(static_cast<std::int64_t>(step->number));
      at.push_back(step->at.ns());
      who.push_back(rows_.row(step->node));
      event.push_back(text(step->event));
      name.push_back(text(step->name));
      from.push_back(rows_.row(step->from));
      const bool is_unnamed = linked.is_of_adversary() && step->text.empty();
      what.push_back(numbered_text(*step, is_unnamed ? step->event : step->text));
      Column& list = effects.emplace_back();
      for (const std::string& effect : step->effects) list.push_back(numbered_text(*step, effect));
      role.push_back(text(step->role));
      term.push_back(static_cast<std::int64_t>(step->term));
      commit.push_back(static_cast<std::int64_t>(step->commit));
      state.push_back(text(step->state));
      before.push_back(linked.previous ? text(linked.previous->traced.state) : absent);
      trigger.push_back(static_cast<std::int64_t>(
          linked.trigger ? step->number - linked.trigger->traced.number : 0));
    }
    Members steps(page.raw("steps"));
    steps.column("number", deltas(number));
    steps.column("at", deltas(at));
    steps.column("who", who);
    steps.column("event", event);
    steps.column("name", name);
    steps.column("from", from);
    steps.column("text", what);
    steps.columns("effects", effects);
    steps.column("role", role);
    steps.column("term", term);
    steps.column("commit", commit);
    steps.column("state", state);
    steps.column("before", before);
    steps.column("trigger", trigger);
    steps.column("commits", commits);
    steps.column("secondCopy", second);
    steps.close();
  }

  // Those that a step of the page sent or received.
  std::vector<Message> messages() const {
    std::vector<Message> all;
    std::unordered_map<std::uint64_t, std::size_t> places;
    // The sender does not know the time of arrival on a real network, in a flow or behind a clog.
    const auto arrived = [&](std::uint64_t id, Instant at) -> Message* {
      const auto found = places.find(id);
      if (id == 0 || found == places.end()) return nullptr;
      // An edit's duplicate has the number of its original.
      if (Message copy = all[found->second]; copy.has_arrived) {
        copy.arrives = copy.got_step = absent;
        copy.dropped = 0;
        found->second = all.size();
        all.push_back(copy);
      }
      Message& message = all[found->second];
      message.has_arrived = true;
      if (message.arrives == absent) message.arrives = at.ns();
      return &message;
    };
    std::int64_t place = 0;
    for (std::size_t i = 0; i < lines_.size(); ++i) {
      if (const auto* drop = std::get_if<TracedDrop>(&lines_[i])) {
        const auto* next =
            i + 1 < lines_.size() ? std::get_if<TracedFault>(&lines_[i + 1]) : nullptr;
        if (Message* message = arrived(drop->message, drop->at))
          message->dropped = next != nullptr && next->kind == "edit" ? 2 : 1;
      }
      const auto* step = std::get_if<TracedStep>(&lines_[i]);
      if (step == nullptr) continue;
      const std::int64_t here = selected_[i] ? place++ : absent;
      if (Message* message = arrived(step->message, step->at)) message->got_step = here;
      for (const TracedSend& send : step->sent) {
        places.emplace(send.id, all.size());
        all.push_back({static_cast<std::uint32_t>(rows_.row(step->node)), rows_.row(send.to),
                       step->at.ns(), ns_or_absent(send.arrives), here, absent, 0, &send,
                       all.size()});
      }
    }
    std::erase_if(all, [](const Message& message) {
      return message.sent_step == absent && message.got_step == absent;
    });
    std::stable_sort(all.begin(), all.end(),
                     [](const Message& a, const Message& b) { return a.order < b.order; });
    return all;
  }

  void write_messages(Members& page) {
    Column from, to, sent, flight, kind, lost, sent_step, got_step, dropped;
    std::vector<Column> altered;  // [message, original text, altered text]
    for (const Message& message : messages()) {
      if (const TracedSend& send = *message.send; !send.original.empty() || !send.altered.empty())
        altered.push_back({std::ssize(from), text(send.original), text(send.altered)});
      from.push_back(message.from);
      to.push_back(message.to);
      sent.push_back(message.sent);
      flight.push_back(message.arrives == absent ? absent : message.arrives - message.sent);
      kind.push_back(text(message.send->name));
      lost.push_back(message.arrives != absent ? absent : text(message.send->lost));
      sent_step.push_back(message.sent_step);
      got_step.push_back(message.got_step);
      dropped.push_back(message.dropped);
    }
    Members columns(page.raw("messages"));
    columns.column("from", from);
    columns.column("to", to);
    columns.column("sent", deltas(sent));
    columns.column("flight", flight);
    columns.column("kind", kind);
    columns.column("lost", lost);
    columns.column("sentStep", sent_step);
    columns.column("gotStep", got_step);
    columns.column("dropped", dropped);
    columns.columns("altered", altered);
    columns.close();
  }

  // The first lines that the protocol adds to the timeline: [at, step, text].
  void write_news(Members& page) {
    constexpr std::size_t most = 200;
    std::vector<Column> news;
    std::int64_t total = 0;
    for (const TraceLine& line : lines_) {
      const auto* step = std::get_if<TracedStep>(&line);
      if (step == nullptr || step->news.empty() || holds_program_events(step->news)) continue;
      ++total;
      if (news.size() < most)
        news.push_back({step->at.ns(), static_cast<std::int64_t>(step->number), text(step->news)});
    }
    if (news.empty()) return;
    page.columns("news", news);
    page.number("newsTotal", total);
  }

  // Stretches of one role and term: [row, from, to or -1, role, term, first step].
  void write_bands(Members& page) {
    std::vector<Column> bands;
    std::unordered_map<std::uint32_t, std::size_t> open;
    const auto close = [&](NodeId node, Instant at) {
      const auto it = open.find(node.value());
      if (it == open.end()) return;
      bands[it->second][2] = at.ns();
      open.erase(it);
    };
    for (const TraceLine& line : lines_) {
      if (const auto* fault = std::get_if<TracedFault>(&line);
          fault != nullptr && fault->kind == "crash")
        for (const NodeId node : fault->nodes) close(node, fault->at);
      const auto* step = std::get_if<TracedStep>(&line);
      if (step == nullptr || step->role.empty() || step->second_copy) continue;
      const std::int64_t role = text(step->role);
      const auto term = static_cast<std::int64_t>(step->term);
      if (const auto it = open.find(step->node.value()); it != open.end()) {
        if (bands[it->second][3] == role && bands[it->second][4] == term) continue;
        close(step->node, step->at);
      }
      open[step->node.value()] = bands.size();
      bands.push_back({rows_.row(step->node), step->at.ns(), absent, role, term,
                       static_cast<std::int64_t>(step->number)});
    }
    page.columns("bands", bands);
  }

  const ReportInput& input_;
  const std::vector<TraceLine>& lines_;
  Leadership leadership_;
  diagnosis::TraceIndex index_;
  std::vector<diagnosis::ExplainedViolation> explained_;
  ProgramTimeline programs_;
  std::vector<bool> selected_;
  Rows rows_;
  StringTable strings_;
  fmt::memory_buffer out_;
};

}  // namespace

std::string page_data(const ReportInput& input) { return Writer(input).write(); }

}  // namespace lockstep::sim
