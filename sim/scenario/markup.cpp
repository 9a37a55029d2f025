#include "sim/scenario/markup.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>

#include "core/text/saved_text.hpp"

namespace lockstep::sim {
namespace {

constexpr std::string_view blank = " \t\r\n";

// What stands between '&' and ';'; nothing where nobody knows it.
std::optional<std::string> meaning_of(std::string_view entity) {
  constexpr std::pair<std::string_view, const char*> known[] = {
      {"amp", "&"}, {"lt", "<"}, {"gt", ">"}, {"quot", "\""}, {"apos", "'"}};
  for (const auto& [name, text] : known) {
    if (entity == name) return text;
  }
  if (!entity.starts_with('#')) return std::nullopt;
  entity.remove_prefix(1);
  const bool hex = entity.starts_with('x') || entity.starts_with('X');
  if (hex) entity.remove_prefix(1);
  std::uint32_t code = 0;
  const char* const end = entity.data() + entity.size();
  const auto number = std::from_chars(entity.data(), end, code, hex ? 16 : 10);
  if (number.ec != std::errc() || number.ptr != end || code > 0x10FFFF) return std::nullopt;
  if (code >= 0xD800 && code < 0xE000) return std::nullopt;  // a surrogate is not a character
  std::string text;
  text::append_character(code, text);
  return text;
}

}  // namespace

std::optional<std::string_view> Markup::Tag::attribute(std::string_view wanted) const {
  const auto found = std::find_if(attributes.begin(), attributes.end(),
                                  [&](const auto& one) { return one.first == wanted; });
  return found == attributes.end() ? std::nullopt : std::optional(found->second);
}

std::size_t Markup::line_here() {
  const auto from = text_.begin() + static_cast<std::ptrdiff_t>(counted_);
  line_ += static_cast<std::size_t>(
      std::count(from, text_.begin() + static_cast<std::ptrdiff_t>(at_), '\n'));
  counted_ = at_;
  return line_;
}

void Markup::pass(std::string_view end) {
  const std::size_t found = text_.find(end, at_);
  if (found == std::string_view::npos) cut_off_ = line_here();
  at_ = found == std::string_view::npos ? text_.size() : found + end.size();
}

// <!DOCTYPE …>, which may hold declarations of its own in brackets.
void Markup::pass_declaration() {
  const std::size_t end = text_.find('>', at_), inner = text_.find('[', at_);
  if (inner < end) {
    pass("]");
    if (!cut_off_) pass(">");
  } else {
    pass(">");
  }
}

std::optional<Markup::Tag> Markup::next() {
  while (!cut_off_) {
    at_ = text_.find('<', at_);
    if (at_ == std::string_view::npos) {
      at_ = text_.size();
      return std::nullopt;
    }
    const std::string_view rest = text_.substr(at_);
    if (rest.starts_with("<!--")) {
      pass("-->");
    } else if (rest.starts_with("<![CDATA[")) {
      pass("]]>");
    } else if (rest.starts_with("<?")) {
      pass("?>");
    } else if (rest.starts_with("<!")) {
      pass_declaration();
    } else {
      return read_tag();
    }
  }
  return std::nullopt;
}

std::optional<Markup::Tag> Markup::read_tag() {
  Tag tag;
  tag.line = line_here();
  const auto gone = [&] {
    cut_off_ = tag.line;
    return std::nullopt;
  };
  const auto skip_blanks = [&] {
    at_ = std::min(text_.find_first_not_of(blank, at_), text_.size());
  };
  // Up to one of `ends`, or to the end of the text.
  const auto word = [&](std::string_view ends) {
    const std::size_t from = at_;
    at_ = std::min(text_.find_first_of(ends, from), text_.size());
    return text_.substr(from, at_ - from);
  };
  ++at_;
  tag.closes = text_.substr(at_).starts_with('/');
  if (tag.closes) ++at_;
  tag.name = word(" \t\r\n/>");
  tag.name.remove_prefix(std::min(tag.name.find(':') + 1, tag.name.size()));
  for (;;) {
    skip_blanks();
    if (at_ == text_.size()) return gone();
    if (text_[at_] == '>') return ++at_, tag;
    if (text_[at_] == '/') {
      ++at_;
      continue;
    }
    const std::string_view name = word(" \t\r\n=/>");
    skip_blanks();
    if (at_ == text_.size()) return gone();
    if (text_[at_] != '=') continue;  // an attribute without a value, as in HTML
    ++at_;
    skip_blanks();
    if (at_ == text_.size()) return gone();
    const char quote = text_[at_];
    if (quote != '"' && quote != '\'') {
      tag.attributes.emplace_back(name, word(" \t\r\n/>"));
      continue;
    }
    ++at_;
    tag.attributes.emplace_back(name, word(std::string_view(&quote, 1)));
    if (at_ == text_.size()) return gone();
    ++at_;
  }
}

std::string without_entities(std::string_view written) {
  std::string text;
  while (!written.empty()) {
    const std::size_t amp = std::min(written.find('&'), written.size());
    text += written.substr(0, amp);
    written.remove_prefix(amp);
    if (written.empty()) break;
    const std::size_t end = written.find(';');
    const auto meaning =
        end == std::string_view::npos ? std::nullopt : meaning_of(written.substr(1, end - 1));
    text += meaning ? *meaning : "&";
    written.remove_prefix(meaning ? end + 1 : 1);
  }
  return text;
}

}  // namespace lockstep::sim
