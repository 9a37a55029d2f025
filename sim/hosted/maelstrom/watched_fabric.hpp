// A network backend that forwards to another one, gives the testbed the time of each event before
// the event happens, and ends the run as soon as the test is over.
#pragma once

#include "sim/hosted/maelstrom/testbed.hpp"
#include "sim/world/fabric/fabric.hpp"

namespace lockstep::sim::maelstrom {

class WatchedFabric final : public Fabric, private Stepper {
 public:
  WatchedFabric(Fabric& fabric, Testbed& testbed) : fabric_(fabric), testbed_(testbed) {}

  Route route(std::uint32_t from, std::uint32_t to) override { return fabric_.route(from, to); }
  void start_flow(Instant now, std::uint32_t from, std::uint32_t to, std::uint64_t bytes,
                  Duration late, Slot slot) override {
    fabric_.start_flow(now, from, to, bytes, late, slot);
  }
  void throttle(std::uint32_t endpoint, std::uint64_t bandwidth) override {
    fabric_.throttle(endpoint, bandwidth);
  }
  void run(Stepper& world) override {
    world_ = &world;
    fabric_.run(*this);
  }
  [[nodiscard]] bool ended_early() const override { return testbed_.is_over(); }
  std::vector<const PlatformLink*> links_between(std::uint32_t from, std::uint32_t to) override {
    return fabric_.links_between(from, to);
  }
  [[nodiscard]] std::optional<PlatformHost> host_of(std::uint32_t endpoint) override {
    return fabric_.host_of(endpoint);
  }

 private:
  [[nodiscard]] bool finished() const override { return testbed_.is_over() || world_->finished(); }
  [[nodiscard]] std::optional<Instant> awaits_flows_until() const override {
    return testbed_.is_over() ? std::nullopt : world_->awaits_flows_until();
  }
  Agenda& agenda() override { return world_->agenda(); }
  void perform() override {
    testbed_.now = agenda().next().at;
    world_->perform();
  }

  Fabric& fabric_;
  Testbed& testbed_;
  Stepper* world_ = nullptr;
};

}  // namespace lockstep::sim::maelstrom
