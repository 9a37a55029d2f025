#include "sim/report/diagnosis/value_tree.hpp"

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <utility>

#include "core/text/one_line.hpp"
#include "sim/report/diagnosis/trace_text.hpp"

namespace lockstep::sim::diagnosis {
namespace {

constexpr std::size_t deepest_value = 12;                      // deeper parts stay text
constexpr std::uint64_t first_made_up_client = 1'000'000'000;  // sim/hosted/service/simulated.hpp
// The fields of quorum::Signed, and of `Signed` in Python and Go.
constexpr std::string_view signer_key = "signer=", signature_key = "signature=";

char closing_bracket(char open) { return open == '(' ? ')' : open == '[' ? ']' : '}'; }

// The length of "name=" or "key:" at the start of an item, or 0.
std::size_t key_length(std::string_view item) {
  std::size_t depth = 0;
  char quote = 0;
  for (std::size_t i = 0; i < item.size(); ++i) {
    const char c = item[i];
    if (quote != 0) {
      if (c == '\\') ++i;
      if (c == quote) quote = 0;
    } else if (c == '"' || c == '\'') {
      quote = c;
    } else if (c == '(' || c == '[' || c == '{') {
      ++depth;
    } else if (depth > 0 && (c == ')' || c == ']' || c == '}')) {
      --depth;
    } else if (depth == 0 && (c == '=' || c == ':')) {
      return i + 1;
    }
  }
  return 0;
}

// Python writes a member of an enum as "<Status.DEAD: 2>".
void shorten_enum(std::string& text) {
  const std::size_t dot = text.find('.'), colon = text.find(": ");
  if (text.starts_with('<') && text.ends_with('>') && dot < colon && colon != std::string::npos)
    text = text.substr(dot + 1, colon - dot - 1);
}

ValueTree parse_value(std::string_view text, std::size_t depth);

std::vector<ValueTree> parse_items(std::string_view text, std::size_t depth) {
  std::vector<ValueTree> items;
  for (std::string_view item : split_items(text)) {
    if (item.ends_with(',')) item.remove_suffix(1);
    const std::size_t key = key_length(item);
    const bool follows_field = !items.empty() && !items.back().key.empty();
    const bool is_count = item == "items" || (!items.empty() && items.back().head == "...");
    if (key == 0 && is_count && !items.empty() && items.back().key.empty()) {  // "... 20 items"
      items.back().head.append(" ").append(item);
      continue;
    }
    if (key == 0 && follows_field && items.back().bracket == 0) {  // as in "wait=5 ms"
      items.back().head.append(" ").append(item);
      shorten_enum(items.back().head);
      continue;
    }
    items.push_back(parse_value(item.substr(key), depth));
    items.back().key = item.substr(0, key);
  }
  return items;
}

ValueTree parse_value(std::string_view text, std::size_t depth) {
  const std::size_t open = text.find_first_of("([{\"' ");
  const bool is_nested = open != std::string_view::npos && depth < deepest_value &&
                         std::string_view("([{").find(text[open]) != std::string_view::npos &&
                         text.back() == closing_bracket(text[open]);
  if (!is_nested) return {.head = std::string(text)};
  return {.head = std::string(text.substr(0, open)),
          .bracket = text[open],
          .items = parse_items(text.substr(open + 1, text.size() - open - 2), depth + 1)};
}

void move_signatures(ValueTree& value) {
  for (ValueTree& item : value.items) move_signatures(item);
  for (const std::string_view key : {signer_key, signature_key}) {
    std::stable_partition(value.items.begin(), value.items.end(),
                          [&](const ValueTree& item) { return item.key != key; });
  }
}

// REQUIRES: the signer is the last field of each.
bool differ_only_in_signer(const ValueTree& a, const ValueTree& b) {
  return a.key.empty() && b.key.empty() && a.head == b.head && !a.items.empty() &&
         a.items.size() == b.items.size() && a.items.back().key.starts_with("signer") &&
         b.items.back().key == signer_key &&
         std::equal(a.items.begin(), a.items.end() - 1, b.items.begin());
}

std::vector<ValueTree> with_joined_signers(const std::vector<ValueTree>& items) {
  std::vector<ValueTree> kept;
  for (const ValueTree& item : items) {
    const auto same = std::find_if(kept.begin(), kept.end(), [&](const ValueTree& earlier) {
      return differ_only_in_signer(earlier, item);
    });
    if (same == kept.end()) {
      kept.push_back(item);
    } else {
      same->items.back().key = "signers=";
      same->items.back().head += "," + item.items.back().head;
    }
  }
  return kept;
}

// Eight digits tell hashes apart.
void shorten_hash(std::string& text) {
  constexpr std::size_t least_digits = 24, kept = 8;
  const std::size_t start = text.starts_with('"') || text.starts_with('\'') ? 1 : 0;
  const std::size_t end = std::min(text.find_first_not_of("0123456789abcdef", start), text.size());
  const bool is_whole = end + start == text.size() || text.compare(end, 3, "...") == 0;
  if (end - start >= least_digits && is_whole) text = text.substr(start, kept) + "…";
}

void drop_formalities(ValueTree& value) {
  shorten_hash(value.head);
  const ValueTree *client = value.find("client="), *serial = value.find("serial=");
  const bool is_made_up = client != nullptr && serial != nullptr && serial->head == "1" &&
                          leading_number(client->head).value_or(0) > first_made_up_client;
  std::erase_if(value.items, [&](const ValueTree& item) {
    return item.key == signature_key ||
           (is_made_up && (item.key == "client=" || item.key == "serial="));
  });
  for (ValueTree& item : value.items) drop_formalities(item);
}

ValueTree cleaned(ValueTree value) {
  move_signatures(value);
  drop_formalities(value);
  return value;
}

std::string enclosed(const ValueTree& value, const std::vector<std::string>& parts) {
  std::string inner;
  for (const std::string& part : parts) inner.append(inner.empty() ? "" : " ").append(part);
  if (value.bracket == ' ') return inner;
  return value.head + value.bracket + inner + closing_bracket(value.bracket);
}

// The end of a log matters more than its start.
std::vector<std::string> last_items(const ValueTree& list, std::size_t room) {
  std::vector<std::string> parts;
  for (auto item = list.items.rbegin(); item != list.items.rend(); ++item) {
    std::string part = item->key + item->text();
    if (part.size() + 2 > room) {
      const bool has_room = parts.empty() && room > item->key.size() + 12;
      if (has_room) parts.push_back(item->key + item->text(room - item->key.size() - 2));
      if (parts.size() < list.items.size()) parts.emplace_back("…");
      break;
    }
    room -= part.size() + 1;
    parts.push_back(std::move(part));
  }
  std::reverse(parts.begin(), parts.end());
  return parts;
}

// Short fields take what they need, and the longer ones share the rest. Signers come last.
std::vector<std::string> shared_fields(const ValueTree& value, std::size_t room) {
  constexpr std::size_t always_whole = 24;
  std::vector<std::string> parts;
  parts.reserve(value.items.size());
  for (const ValueTree& item : value.items) parts.push_back(item.key + item.text());
  std::vector<std::size_t> order(parts.size());
  std::iota(order.begin(), order.end(), 0);
  const auto rank = [&](std::size_t i) {
    return std::pair(value.items[i].key.starts_with("signer"),
                     std::max(parts[i].size(), always_whole));
  };
  std::ranges::stable_sort(order, {}, rank);
  std::size_t left = parts.size();
  for (const std::size_t i : order) {
    const ValueTree& item = value.items[i];
    const std::size_t share = std::max(room / left--, std::min(room, always_whole));
    if (parts[i].size() >= share) {
      const bool has_room = share > item.key.size() + 3;
      const std::string text = has_room ? item.text(share - item.key.size() - 1) : "";
      // A bare name and a stump of a word tell nothing.
      const bool tells = item.bracket == 0 ? text.size() > 12 : has_room && !text.ends_with("…");
      parts[i] = tells ? item.key + text : "";
    }
    if (!parts[i].empty()) room -= std::min(room, columns_of(parts[i]) + 1);
  }
  if (std::erase(parts, "") > 0 && (parts.empty() || parts.back() != "…")) parts.emplace_back("…");
  return parts;
}

}  // namespace

std::string_view ValueTree::name() const {
  std::string_view name = key;
  if (!name.empty()) name.remove_suffix(1);
  const bool is_quoted = name.size() > 2 && (name.front() == '\'' || name.front() == '"');
  return is_quoted ? name.substr(1, name.size() - 2) : name;
}

const ValueTree* ValueTree::find(std::string_view its_key) const {
  const auto found = std::ranges::find(items, its_key, &ValueTree::key);
  return found == items.end() ? nullptr : &*found;
}

bool ValueTree::has_keys() const {
  return std::ranges::any_of(items, [](const ValueTree& item) { return !item.key.empty(); });
}

std::string ValueTree::text() const {
  if (bracket == 0) return head;
  std::vector<std::string> parts;
  parts.reserve(items.size());
  for (const ValueTree& item : with_joined_signers(items)) parts.push_back(item.key + item.text());
  return enclosed(*this, parts);
}

std::string ValueTree::text(std::size_t width) const {
  std::string whole = text();
  if (whole.size() <= width) return whole;
  if (bracket == 0 || width < head.size() + 3)
    return std::string(text::beginning_of(head, std::max<std::size_t>(width, 1) - 1)) + "…";
  const std::size_t room = width - head.size() - 2;
  const ValueTree joined{.items = with_joined_signers(items)};
  const bool is_long_list =
      joined.items.size() > 3 &&
      std::ranges::none_of(items, [](const ValueTree& item) { return item.key.ends_with('='); });
  return enclosed(*this, is_long_list ? last_items(joined, room) : shared_fields(joined, room));
}

ValueTree read_value(std::string_view text) {
  return cleaned(parse_value(text::one_line(with_short_request_ids(text)), 0));
}

ValueTree read_state(std::string_view text) {
  ValueTree state{.bracket = ' ',
                  .items = parse_items(text::one_line(with_short_request_ids(text)), 0)};
  const bool is_one_struct =
      state.items.size() == 1 && state.items[0].key.empty() && state.items[0].has_keys();
  if (is_one_struct) state.items = std::vector(state.items[0].items);
  return cleaned(std::move(state));
}

std::string with_signatures_last(std::string_view message) {
  if (message.find(signature_key) == std::string_view::npos) return std::string(message);
  ValueTree value = parse_value(message, 0);
  move_signatures(value);
  return value.text();
}

}  // namespace lockstep::sim::diagnosis
