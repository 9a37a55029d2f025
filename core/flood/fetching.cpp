#include "core/flood/fetching.hpp"

#include <algorithm>

namespace lockstep::flood {

void Fetching::verify() {
  verified = true;
  durable = Bits(chunks());
  taken = Bits(chunks());
}

std::optional<std::uint32_t> Fetching::next_chunk(const Supplier& supplier) const {
  if (!verified || !supplier.has) return std::nullopt;
  std::optional<std::uint32_t> rarest;
  std::size_t fewest = 0;
  std::uint32_t looked = 0;
  std::uint32_t at = supplier.has->next_without(taken, 0);
  if (suppliers.size() == 1 && at < chunks()) return at;  // all are as rare
  for (; at < chunks() && looked < choices; at = supplier.has->next_without(taken, at + 1)) {
    ++looked;
    std::size_t holders = 0;
    for (const auto& [node, other] : suppliers) holders += other.has && other.has->test(at);
    if (!rarest || holders < fewest) {
      rarest = at;
      fewest = holders;
    }
  }
  return rarest;
}

bool Fetching::may_ask_map(const Supplier& supplier) const {
  if (!verified) {  // one after the other, so that whoever sends a false part of it is known
    for (const auto& [node, other] : suppliers) {
      if (other.map_until) return false;
    }
    return true;
  }
  const bool idle = !supplier.map_until && supplier.asked.empty() && writing < max_writing;
  return idle && (!supplier.has || !supplier.has->all());
}

std::optional<Instant> Fetching::due() const {
  std::optional<Instant> first;
  const auto at = [&](Instant instant) {
    if (!first || instant < *first) first = instant;
  };
  if (finishing) return first;
  for (const auto& [node, supplier] : suppliers) {
    if (supplier.map_until) at(*supplier.map_until);
    if (may_ask_map(supplier)) at(supplier.map_again);
  }
  return first;
}

void Fetching::release(Supplier& supplier) {
  for (const auto& [number, at] : supplier.asked) taken.reset(number);
  supplier.asked.clear();
}

bool Fetching::may_gain_from(const Supplier& supplier) const {
  return !supplier.has || !supplier.asked.empty() ||
         supplier.has->next_without(durable, 0) < chunks();
}

bool Fetching::has_source() const {
  return std::any_of(suppliers.begin(), suppliers.end(),
                     [this](const auto& each) { return may_gain_from(each.second); });
}

bool Fetching::lacks(std::uint32_t number) const {
  if (finishing || number >= chunks()) return false;
  return !taken.test(number) ||
         std::any_of(suppliers.begin(), suppliers.end(),
                     [&](const auto& each) { return each.second.asked.contains(number); });
}

void Fetching::withdraw_request(std::uint32_t number) {
  for (auto& [node, supplier] : suppliers) supplier.asked.erase(number);
}

void Fetching::expect(NodeId node, std::uint32_t number, Instant now) {
  Supplier* const supplier = suppliers.find(node);
  if (supplier == nullptr || finishing || number >= chunks() || taken.test(number)) return;
  taken.set(number);
  supplier->asked.insert(number, now);
}

}  // namespace lockstep::flood
