#include "sim/check/cell.hpp"

#include <array>

namespace lockstep::sim {

namespace {

constexpr std::uint64_t prime = (std::uint64_t{1} << 61) - 1;
constexpr std::uint64_t bases[2] = {0x1F3D5B79A2C4E681u % prime, 0x0C96A3F1875D2B4Fu % prime};

__extension__ using Wide = unsigned __int128;

constexpr std::uint64_t multiply(std::uint64_t a, std::uint64_t b) {
  const Wide product = static_cast<Wide>(a) * b;
  const std::uint64_t sum =
      static_cast<std::uint64_t>(product & prime) + static_cast<std::uint64_t>(product >> 61);
  return sum >= prime ? sum - prime : sum;
}

std::uint64_t add(std::uint64_t a, std::uint64_t b) {
  const std::uint64_t sum = a + b;
  return sum >= prime ? sum - prime : sum;
}

constexpr std::uint64_t power_of(std::uint64_t base, std::uint64_t exponent) {
  std::uint64_t power = 1;
  for (; exponent > 0; exponent >>= 1) {
    if ((exponent & 1u) != 0) power = multiply(power, base);
    base = multiply(base, base);
  }
  return power;
}
// Fermat: what takes a factor away again.
constexpr std::uint64_t inverses[2] = {power_of(bases[0], prime - 2),
                                       power_of(bases[1], prime - 2)};

// A text is hashed in blocks, with one reduction for each block.
constexpr std::size_t hash_block = 32;
constexpr auto base_powers = [] {
  std::array<std::array<std::uint64_t, 2>, hash_block + 1> powers{};
  for (std::size_t i = 0; i < powers.size(); ++i)
    powers[i] = {power_of(bases[0], i), power_of(bases[1], i)};
  return powers;
}();

// REQUIRES: value < 2^124.
std::uint64_t reduce(Wide value) {
  const std::uint64_t sum =
      static_cast<std::uint64_t>(value & prime) + static_cast<std::uint64_t>(value >> 61);
  return add(sum & prime, sum >> 61);
}

}  // namespace

std::uint32_t Cell::number(std::optional<std::string_view> text) {
  if (!text) return absent;
  Text fresh;
  fresh.text = *text;
  fresh.size = text->size();
  for (std::size_t at = 0; at < text->size(); at += hash_block) {
    const std::string_view block = text->substr(at, hash_block);
    const auto& shift = base_powers[block.size()];
    Wide first = Wide{fresh.hash[0]} * shift[0], second = Wide{fresh.hash[1]} * shift[1];
    std::size_t exponent = block.size();
    for (const char c : block) {
      const std::uint64_t digit = static_cast<unsigned char>(c) + std::uint64_t{1};
      const auto& power = base_powers[--exponent];
      first += Wide{digit} * power[0];
      second += Wide{digit} * power[1];
    }
    fresh.hash[0] = reduce(first);
    fresh.hash[1] = reduce(second);
    fresh.power[0] = multiply(fresh.power[0], shift[0]);
    fresh.power[1] = multiply(fresh.power[1], shift[1]);
  }
  return intern(fresh);
}

std::uint32_t Cell::intern(const Text& text) {
  const Fingerprint key{text.hash[0], scatter(text.hash[1] ^ scatter(text.size))};
  const auto [number, fresh] = known_.insert(key, numbers());
  if (fresh)
    texts_.push_back(text);
  else if (texts_[number - 1].text.empty())
    texts_[number - 1].text = text.text;
  return number;
}

std::uint32_t Cell::unread() {
  if (unread_ == absent) {
    texts_.emplace_back();
    unread_ = static_cast<std::uint32_t>(texts_.size());
  }
  return unread_;
}

std::uint32_t Cell::without(std::uint32_t whole, std::uint32_t back) {
  const Text& a = texts_[whole - 1];
  const Text& b = texts_[back - 1];
  Text front;
  front.size = a.size - b.size;
  front.text = a.text.substr(0, front.size);
  for (std::size_t which = 0; which < 2; ++which) {
    const std::uint64_t shrink = power_of(inverses[which], b.size);
    front.hash[which] = multiply(add(a.hash[which], prime - b.hash[which]), shrink);
    front.power[which] = multiply(a.power[which], shrink);
  }
  return intern(front);
}

std::uint32_t Cell::join(std::uint32_t front, std::uint32_t back) {
  if (front == absent) return back;
  if (front == unread_) return unread_;
  const Fingerprint key = fingerprint_of((std::uint64_t{front} << 32) | back, 3);
  if (closed_ != absent) return joined_.find(key).value_or(closed_);
  const auto [number, fresh] = joined_.insert(key, absent);
  if (!fresh) return number;
  const Text& a = texts_[front - 1];
  const Text& b = texts_[back - 1];
  Text whole;
  whole.front = front;
  whole.back = back;
  whole.size = a.size + b.size;
  for (std::size_t which = 0; which < 2; ++which) {
    whole.hash[which] = add(multiply(a.hash[which], b.power[which]), b.hash[which]);
    whole.power[which] = multiply(a.power[which], b.power[which]);
  }
  return number = intern(whole);
}

std::optional<std::uint32_t> Cell::apply(std::uint32_t state, const Action& action) {
  switch (action.kind) {
    case Action::Kind::read:
      if (state != action.expected) return std::nullopt;
      return state;
    case Action::Kind::write: return action.value;
    case Action::Kind::append: return join(state, action.value);
    case Action::Kind::swap:
      if (state != action.expected) return std::nullopt;
      return action.value;
    case Action::Kind::no_swap:
      if (state == action.expected) return std::nullopt;
      return state;
  }
  return std::nullopt;
}

std::string Cell::describe(std::uint32_t state) const {
  if (state == absent) return "absent";
  if (state == unread_) return "a value that no client read";
  std::vector<std::uint32_t> parts{state};
  std::string text;
  while (!parts.empty() && text.size() < 60) {
    const Text& part = texts_[parts.back() - 1];
    parts.pop_back();
    if (part.front != absent) {
      parts.push_back(part.back);
      parts.push_back(part.front);
    } else {
      text += part.text;
    }
  }
  if (parts.empty() && text.size() <= 60) return "\"" + text + "\"";
  return "\"" + text.substr(0, 60) + "…\" (" + std::to_string(texts_[state - 1].size) + " bytes)";
}

}  // namespace lockstep::sim
