// The calls that differ between SimGrid 3 and SimGrid 4.
#pragma once

#include <simgrid/forward.h>  // defines macros that version.h uses without including them
#include <simgrid/version.h>

#include <functional>
#include <string>

#include "sim/world/fabric/simgrid_platform.hpp"

namespace lockstep::sim::simgrid_calls {

namespace sg = simgrid::s4u;

// The hosts of one region, around a router.
struct Star {
  sg::NetZone* zone;
  simgrid::kernel::routing::NetPoint* router;
};

#if SIMGRID_VERSION_MAJOR >= 4

inline sg::NetZone* root_zone() { return simgrid_engine().get_netzone_root(); }

inline Star add_region(sg::NetZone& root, const std::string& name, const std::string& router) {
  auto* zone = root.add_netzone_star(name);
  zone->set_gateway(zone->add_router(router));
  return {zone, zone->get_gateway()};
}

inline sg::Host* add_host(sg::NetZone& zone, const std::string& name, double speed) {
  return zone.add_host(name, speed);
}

inline sg::Link* add_link(sg::NetZone& zone, const std::string& name, double bandwidth) {
  return zone.add_link(name, bandwidth);
}

inline sg::SplitDuplexLink* add_duplex_link(sg::NetZone& zone, const std::string& name,
                                            double bandwidth) {
  return zone.add_split_duplex_link(name, bandwidth);
}

inline void add_uplink(sg::NetZone& star, const sg::Host& host, const sg::LinkInRoute& link) {
  star.add_route(&host, nullptr, {link}, true);
}

inline void add_one_way(sg::NetZone& root, Star from, Star to, const sg::LinkInRoute& link) {
  root.add_route(from.zone, to.zone, {link}, false);
}

inline sg::ActorPtr add_actor(const std::string& name, sg::Host* host,
                              const std::function<void()>& code) {
  return simgrid_engine().add_actor(name, host, code);
}

#else

inline sg::NetZone* root_zone() {
  (void)simgrid_engine();  // the first zone would make an engine of its own, without our settings
  return sg::create_full_zone("world");
}

inline Star add_region(sg::NetZone& root, const std::string& name, const std::string& router) {
  auto* zone = sg::create_star_zone(name);
  zone->set_parent(&root);
  return {zone, zone->create_router(router)};
}

inline sg::Host* add_host(sg::NetZone& zone, const std::string& name, double speed) {
  return zone.create_host(name, speed);
}

inline sg::Link* add_link(sg::NetZone& zone, const std::string& name, double bandwidth) {
  return zone.create_link(name, bandwidth);
}

inline sg::SplitDuplexLink* add_duplex_link(sg::NetZone& zone, const std::string& name,
                                            double bandwidth) {
  return zone.create_split_duplex_link(name, bandwidth);
}

inline void add_uplink(sg::NetZone& star, const sg::Host& host, const sg::LinkInRoute& link) {
  star.add_route(host.get_netpoint(), nullptr, nullptr, nullptr, {link}, true);
}

inline void add_one_way(sg::NetZone& root, Star from, Star to, const sg::LinkInRoute& link) {
  root.add_route(from.zone->get_netpoint(), to.zone->get_netpoint(), from.router, to.router, {link},
                 false);
}

inline sg::ActorPtr add_actor(const std::string& name, sg::Host* host,
                              const std::function<void()>& code) {
  return sg::Actor::create(name, host, code);
}

#endif

}  // namespace lockstep::sim::simgrid_calls
