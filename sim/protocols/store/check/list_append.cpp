#include "sim/protocols/store/check/list_append.hpp"

#include <string_view>

#include "sim/protocols/store/check/dependencies.hpp"

namespace lockstep::sim::store {
namespace {

using Elements = std::vector<std::string_view>;

Elements elements_of(std::string_view list) {
  Elements elements;
  while (!list.empty()) {
    const std::size_t end = std::min(list.find(' '), list.size() - 1) + 1;
    elements.push_back(list.substr(0, end));
    list.remove_prefix(end);
  }
  return elements;
}

class ListCheck {
 public:
  ListCheck(std::span<const Call* const> calls, Findings& findings)
      : calls_(calls), findings_(findings), graph_(calls) {}

  void judge();

 private:
  struct Appended {
    std::size_t by;
    bool is_aborted;
    bool is_last;  // of its branch, to that list
  };
  struct Read {
    std::size_t by;
    std::string_view list;
  };
  struct List {
    std::map<std::string_view, Appended> appended;
    std::vector<Read> reads;
  };

  void note_appends(std::size_t by, const std::vector<kv::Step>& steps);
  void note_reads(std::size_t by);
  [[nodiscard]] bool has_one_order(const std::string& key, const List& list, const Read& longest);
  void link(const std::string& key, const List& list, const Elements& order);
  void anomaly(std::size_t by, const std::string& key, const std::string& what) {
    findings_.broke("list anomaly", named(*calls_[by]) + " reads " + cited(key) + " " + what,
                    calls_[by]->ended.at);
  }

  std::span<const Call* const> calls_;
  Findings& findings_;
  Dependencies graph_;
  std::map<std::string, List> lists_;
};

void ListCheck::note_appends(std::size_t by, const std::vector<kv::Step>& steps) {
  const bool is_aborted = !calls_[by]->is_open() && calls_[by]->steps_taken() != &steps;
  std::set<std::string_view> appended_later;
  for (auto step = steps.rbegin(); step != steps.rend(); ++step) {
    if (step->verb != kv::Verb::append) continue;
    const bool is_last = appended_later.insert(step->key).second;
    lists_[step->key].appended.emplace(step->value, Appended{by, is_aborted, is_last});
  }
}

void ListCheck::note_reads(std::size_t by) {
  const std::vector<kv::Item>& found = calls_[by]->got<kv::Committed>()->found;
  struct Known {
    std::string end;  // of the list
    bool is_all = false;
  };
  std::map<std::string_view, Known> own;
  auto item = found.begin();
  for (const kv::Step& step : *calls_[by]->steps_taken()) {
    Known& known = own[step.key];
    if (step.verb == kv::Verb::append) known.end += step.value;
    if (step.verb != kv::Verb::get) continue;
    if (item == found.end()) return anomaly(by, step.key, "and gets no result");
    const std::string& list = item++->value;
    if (known.is_all ? list != known.end : !list.ends_with(known.end))
      anomaly(by, step.key, "as " + cited(list) + ", which contradicts its own earlier steps");
    known = {list, true};
    lists_[step.key].reads.push_back({by, list});
  }
}

bool ListCheck::has_one_order(const std::string& key, const List& list, const Read& longest) {
  std::set<std::string_view> seen;
  for (const std::string_view element : elements_of(longest.list)) {
    const auto appended = list.appended.find(element);
    const char* const flaw = appended == list.appended.end() ? "which no client appended"
                             : appended->second.is_aborted   ? "whose append was aborted"
                             : !seen.insert(element).second  ? "twice"
                                                             : nullptr;
    if (flaw == nullptr) continue;
    anomaly(longest.by, key, "with " + cited(std::string(element)) + ", " + flaw);
    return false;
  }
  for (const Read& read : list.reads) {
    if (longest.list.starts_with(read.list) && (read.list.empty() || read.list.back() == ' '))
      continue;
    anomaly(read.by, key,
            "as " + cited(std::string(read.list)) + ", which is not a prefix of what " +
                named(*calls_[longest.by]) + " reads");
    return false;
  }
  return true;
}

void ListCheck::link(const std::string& key, const List& list, const Elements& order) {
  const auto writer = [&](std::size_t place) { return list.appended.at(order[place]).by; };
  for (std::size_t place = 1; place < order.size(); ++place)
    graph_.add(writer(place - 1), writer(place), Dependency::ww);
  // What is acknowledged and was never read comes behind all that was.
  const std::set<std::string_view> seen(order.begin(), order.end());
  std::vector<std::size_t> unseen;
  for (const auto& [element, appended] : list.appended) {
    if (!appended.is_aborted && !calls_[appended.by]->is_open() && !seen.contains(element))
      unseen.push_back(appended.by);
  }
  for (const std::size_t later : unseen) {
    if (!order.empty()) graph_.add(writer(order.size() - 1), later, Dependency::ww);
  }
  for (const Read& read : list.reads) {
    const auto size = static_cast<std::size_t>(std::count(read.list.begin(), read.list.end(), ' '));
    if (size > 0) {
      const Appended& last = list.appended.at(order[size - 1]);
      if (last.by != read.by && !last.is_last)
        anomaly(read.by, key, "between two appends of " + named(*calls_[last.by]));
      graph_.add(last.by, read.by, Dependency::wr);
    }
    if (size < order.size()) {
      graph_.add(read.by, writer(size), Dependency::rw);
    } else {
      for (const std::size_t later : unseen) graph_.add(read.by, later, Dependency::rw);
    }
  }
}

void ListCheck::judge() {
  for (std::size_t by = 0; by < calls_.size(); ++by) {
    const auto& wish = *calls_[by]->asks<kv::Transaction>();
    note_appends(by, wish.then);
    note_appends(by, wish.otherwise);
    if (calls_[by]->steps_taken() != nullptr) note_reads(by);
  }
  for (const auto& [key, list] : lists_) {
    const auto longest = std::max_element(
        list.reads.begin(), list.reads.end(),
        [](const Read& a, const Read& b) { return a.list.size() < b.list.size(); });
    if (longest != list.reads.end() && has_one_order(key, list, *longest))
      link(key, list, elements_of(longest->list));
  }
  findings_.dependencies += graph_.added();
  if (const auto cycle = graph_.cycle())
    findings_.broke("dependency cycle", cycle->text, cycle->at);
}

}  // namespace

void check_list_appends(std::span<const Call* const> calls, Findings& findings) {
  ListCheck(calls, findings).judge();
}

}  // namespace lockstep::sim::store
