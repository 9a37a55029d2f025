#include "sim/world/random_faults/kinds.hpp"

#include <set>
#include <string>
#include <utility>

#include "sim/world/faults/processes.hpp"
#include "sim/world/random_faults/draw_treason.hpp"

namespace lockstep::sim {
namespace {

std::vector<std::string_view> names_of(Remedy remedies) {
  std::vector<std::string_view> names;
  for (const Remedy remedy : {Remedy::heal, Remedy::restart, Remedy::resume}) {
    if (includes(remedies, remedy)) names.push_back(key_of(remedy));
  }
  return names;
}

// A kind that cannot be generated has no `draw`. add_protocol() reports that, because an exception
// from here would escape an author's main().
FaultKind usual_kind(std::string_view name) {
  if (name == "traitor") return {"traitor", draw_traitor, Lasts::may, {}, 2, has_culprits};
  if (name == "twins") return {"twins", draw_twins, Lasts::may, {}, 2, has_culprits};
  if (name == "wipe") return {"wipe", draw_node, Lasts::must, {"restart"}, 1, nullptr, true};
  const FaultSpec* spec = find_fault_spec(name);
  if (spec == nullptr) {
    static std::set<std::string> unknown;
    return {unknown.emplace(name).first->c_str(), nullptr, Lasts::no, {}};
  }
  return {.name = std::string_view(spec->key).data(),  // a literal
          .draw = spec->draw,
          .ending = spec->lasts,
          .undone_by = names_of(spec->aftermath.undone_by),
          .least_nodes = spec->least_nodes,
          .fits = spec->fits,
          .spoils = spec->corrupts == Corrupts::disk};
}

}  // namespace

std::vector<FaultKind> usual(std::initializer_list<std::string_view> names) {
  std::vector<FaultKind> kinds;
  for (const std::string_view name : names) kinds.push_back(usual_kind(name));
  return kinds;
}

FaultKind crash_without_disk() {
  FaultKind crash = usual({"crash"}).front();
  crash.draw = draw_bare_crash;
  return crash;
}

FaultKind told(const char* verb, std::vector<std::string_view> undone_by) {
  return {verb, draw_node, Lasts::no, std::move(undone_by)};
}

Lasts ending_of(const FaultKind& kind, const Json& value) {
  const FaultSpec* spec = find_fault_spec(kind.name);
  const bool depends = spec != nullptr && spec->drawn_lasts != nullptr && kind.ending != Lasts::no;
  return depends ? spec->drawn_lasts(value) : kind.ending;
}

}  // namespace lockstep::sim
