#include "sim/search/guided/crowds.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "sim/hosted/fuzzing.hpp"
#include "sim/scenario/promised_models.hpp"
#include "sim/search/guided/probes.hpp"

namespace lockstep::sim::guided {
namespace {

using hosted::PayloadType;
using hosted::Service;

class Crowd : FaultWriter {
 public:
  Crowd(const FaultWriter& writer, Duration from) : FaultWriter(writer), from_(from) {}

  Duration add_all() {
    const Duration until = prefers_waves() ? add_waves() : add_busy_clients();
    slow_down_links({from_, until});
    return until;
  }

 private:
  // The other models need sessions, and so clients. A continued run keeps its form.
  bool prefers_waves() {
    if (!accepts_waves(description_) || strategies_.needs_clients) return false;
    return sketch_.stage.clients == 0 || models_in(service_.consistency).size() == 1 ||
           dice_.one_in(2);
  }

  // A later write would hide a wrong merge from the final reads, so each key gets only a few. The
  // keys are independent attempts, which share the cost of the run's final phase.
  Duration add_waves() {
    sketch_.stage.clients = 0;
    const bool has_keys = service_.kind == Service::Kind::key_value || reuses_elements_;
    const std::uint32_t keys = has_keys ? dice_.pick({1U, 2U, 4U, 6U}) : 1;
    Duration until = from_;
    for (std::uint32_t key = 1; key <= keys; ++key)
      until = std::max(until, add_waves_on("k" + std::to_string(key)));
    if (restarts_ && uses(Strategy::crashes, 4)) until = std::max(until, add_reboot(keys));
    return until + lag_;
  }

  // A node loses a write that it may have passed on, and gets another one before it hears of that.
  Duration add_reboot(std::uint32_t keys) {
    const std::string node = draw_names(1).front();
    const Window slow{from_, from_ + dice_.duration(pace_ / 2, pace_ * 3)};
    if (allows(FaultType::slow_disk))
      add(slow, FaultType::slow_disk, Parameters().who(node).latency(slow.length()));
    add({slow.until, slow.until + instant * 10}, FaultType::crash, Parameters::only(node));
    const Duration after = slow.until + instant * 20;
    for (const Duration at : {draw_time(slow), after}) {
      const std::string key = "k" + std::to_string(dice_.between(1, keys));
      add_operation(DraftFault::at(at), node, draw_type(true), key);
    }
    return after;
  }

  // In a wave, the same few nodes get an operation, often the same one. The next wave follows
  // before they have heard of each other, or after some of them have.
  Duration add_waves_on(const std::string& key) {
    const Names nodes = draw_names(dice_.pick({2U, 2U, 3U}));
    Duration at = draw_time({from_, from_ + pace_});
    const std::uint32_t waves = dice_.pick({2U, 2U, 3U, 4U});
    for (std::uint32_t wave = 0; wave < waves; ++wave) {
      // An operation right after a send makes the message out of date while it is under way.
      const Names sent = draw_types(wave > 0 && dice_.one_in(2) ? 1 : 0);
      const Window soon{at + instant, at + instant + dice_.pick({lag_, pace_, pace_ * 2})};
      if (wave > 0) at = sent.empty() ? draw_time(soon) : soon.from + pace_;
      const PayloadType& usual = draw_type(wave == 0);
      for (const std::string& node : draw_some(nodes, dice_.one_in(3) ? 1 : nodes.size())) {
        DraftFault timing = sent.empty() ? DraftFault::at(at)
                                         : trigger(node, "sends " + sent.front(), {soon.from, at});
        add_operation(std::move(timing), node, dice_.one_in(3) ? draw_type(wave == 0) : usual, key);
      }
    }
    return at;
  }

  // A key needs a value before anything can remove or read it.
  const PayloadType& draw_type(bool is_first) {
    std::vector<std::uint32_t> weights;
    for (const PayloadType& type : service_.operations) {
      const bool removes = type.name == "remove" || type.name == "delete";
      weights.push_back(service_.is_read(type.name) ? 1 : !removes ? 8 : is_first ? 1 : 12);
    }
    return service_.operations[dice_.weighted(weights)];
  }

  void add_operation(DraftFault timing, const std::string& node, const PayloadType& type,
                     const std::string& key) {
    Parameters request;
    request.who(TargetList(hosted::fit_receiver(sketch_, type.name, node)));
    for (const hosted::Field& field : type.fields) {
      if (field.name == "key" || (field.name == "element" && reuses_elements_)) {
        request.with(field.name, key);
      } else if (field.otherwise.empty()) {
        request.with(field.name, hosted::draw_argument(sketch_, field, next_serial()));
      }
    }
    add_timed(std::move(timing), type.name, std::move(request));
  }

  // The clients barely pause, so a session can write at one node and read at another while an
  // update is still under way.
  Duration add_busy_clients() {
    // Many concurrent operations would make the check of an object or of transactions slow.
    const bool is_store = service_.kind != Service::Kind::custom;
    sketch_.stage.clients = is_store ? dice_.between(4, 6) : 3;
    const Duration think = hop_ / dice_.pick({1, 2, 8});
    hosted::draw_clients(sketch_, think);
    const Duration until = from_ + (think + hop_) * dice_.pick({8, 16, is_store ? 24 : 8});
    Json& load = sketch_.scenario["workload"];
    // A client that moves may have to wait until its new node has caught up.
    if (load.contains("move") && dice_.one_in(2)) load["move"] = "0/1";
    if (from_ > Duration(0)) load["start"] = to_text(from_);
    load["stop"] = to_text(until);
    return until;
  }

  // Either all messages cross, or news takes a detour and arrives before its cause.
  void slow_down_links(Window window) {
    if (!allows(FaultType::delay) || sketch_.stage.nodes < 2) return;
    const bool are_equal = dice_.one_in(sketch_.stage.clients == 0 ? 2 : 4);
    if (are_equal) {
      const std::string by =
          dice_.one_in(2) ? to_text(lag_) : "uniform " + to_text(lag_ / 8) + ".." + to_text(lag_);
      for (const std::string& node : draw_names(8))
        add(window, FaultType::delay, Parameters().from(node).to("all").with("by", by));
      return;
    }
    for (std::uint32_t links = dice_.between(1, 3); links > 0; --links) {
      const Names ends = draw_names(2);
      const Duration by = dice_.duration(lag_, lag_ * (sketch_.stage.clients == 0 ? 2 : 8));
      add(window, FaultType::delay, Parameters().from(ends[0]).to(ends[1]).by(by));
    }
  }

  const Service& service_ = description_.service.value();
  const bool reuses_elements_ = service_.find("remove") != nullptr;
  const Duration from_;
  const Duration lag_ = dice_.duration(pace_ / 8, pace_ * 2);  // of a slow link
};

}  // namespace

bool accepts_crowds(const hosted::Description& description) {
  return description.service && !description.service->open_clients && !description.byzantine &&
         !accepts_probes(description);
}

bool accepts_waves(const hosted::Description& description) {
  if (!accepts_crowds(description)) return false;
  const std::vector<std::string> declared = models_in(description.service->consistency);
  return std::ranges::any_of(description.service->models, [&](const auto& model) {
    return model.is_convergence() && std::ranges::count(declared, model.name) > 0;
  });
}

Duration add_crowd(const FaultWriter& writer, Duration from) {
  return Crowd(writer, from).add_all();
}

}  // namespace lockstep::sim::guided
