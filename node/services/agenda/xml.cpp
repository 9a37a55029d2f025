#include "node/services/agenda/xml.hpp"

#include <expat.h>
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "node/services/agenda/api_error.hpp"

namespace lockstep::agenda {
namespace {

constexpr std::size_t deepest_element = 32, longest_name = 256, most_attributes = 64;
// A calendar-multiget within the default limits.body_bytes has fewer.
constexpr std::size_t most_xml_nodes = 32'768;
constexpr std::size_t longest_tag = std::size_t{32} * 1024;

class XmlParser {
 public:
  XmlParser(XML_Parser made, void* data) : parser_(made, XML_ParserFree) {
    if (!parser_) throw std::bad_alloc();
    XML_SetUserData(get(), data);
  }
  [[nodiscard]] XML_Parser get() const { return parser_.get(); }

  void parse(std::string_view text, bool is_last) const {
    if (XML_Parse(get(), text.data(), static_cast<int>(text.size()), is_last) != XML_STATUS_OK)
      refuse(stopped_for_.empty() ? XML_ErrorString(XML_GetErrorCode(get())) : stopped_for_);
  }
  // For handlers, which must not throw through Expat.
  void stop(std::string why) {
    stopped_for_ = std::move(why);
    XML_StopParser(get(), XML_FALSE);
  }
  [[noreturn]] void refuse(const std::string& why) const {
    throw malformed(fmt::format("line {} of the body: {}; send XML as RFC 4918 has it",
                                XML_GetCurrentLineNumber(get()), why));
  }

 private:
  std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> parser_;
  std::string stopped_for_;
};

// A first pass without namespaces. With them, Expat copies a namespace's name into the name of
// every attribute of a tag before any handler can stop it.
class XmlLimits {
 public:
  void check(std::string_view text) {
    XML_SetElementHandler(
        parser_.get(),
        [](void* data, const char* name, const char** pairs) { at_event(data).begin(name, pairs); },
        [](void* data, const char* /*name*/) { --at_event(data).depth_; });
    XML_SetDefaultHandler(parser_.get(), [](void* data, auto... /*text*/) { at_event(data); });
    XML_SetStartDoctypeDeclHandler(parser_.get(), [](void* data, auto... /*what*/) {
      at_event(data).parser_.stop("a DOCTYPE is not allowed");
    });
    for (; text.size() > longest_tag; text.remove_prefix(longest_tag)) {
      parser_.parse(text.substr(0, longest_tag), false);
      if (!std::exchange(has_advanced_, false))
        parser_.refuse(fmt::format("more than {} bytes in one tag or comment", longest_tag));
    }
    parser_.parse(text, true);
  }

 private:
  static XmlLimits& at_event(void* data) {
    auto& limits = *static_cast<XmlLimits*>(data);
    limits.has_advanced_ = true;
    return limits;
  }

  void begin(std::string_view name, const char** pairs) {
    std::size_t attributes = 0, longest = name.size();
    for (; *pairs != nullptr; pairs += 2, ++attributes) {
      const std::string_view attribute = pairs[0], value = pairs[1];
      longest =
          std::max({longest, attribute.size(), attribute.starts_with("xmlns") ? value.size() : 0});
    }
    limit(++depth_, deepest_element, "levels");
    limit(nodes_ += 1 + attributes, most_xml_nodes, "elements and attributes");
    limit(attributes, most_attributes, "attributes in one element");
    limit(longest, longest_name, "bytes in a name or a namespace");
  }

  void limit(std::size_t count, std::size_t most, const char* what) {
    if (count > most) parser_.stop(fmt::format("more than {} {}", most, what));
  }

  XmlParser parser_{XML_ParserCreate(nullptr), this};
  std::size_t depth_ = 0, nodes_ = 0;
  bool has_advanced_ = false;
};

// The document, and the elements that have not ended.
std::vector<Element>& open_at(void* data) { return *static_cast<std::vector<Element>*>(data); }

void begin_element(void* data, const char* name, const char** attributes) {
  Element& element = open_at(data).emplace_back(Element{name});
  for (; *attributes != nullptr; attributes += 2) element.attributes[attributes[0]] = attributes[1];
}

void end_element(void* data, const char* /*name*/) {
  std::vector<Element>& open = open_at(data);
  open[open.size() - 2].inner.push_back(std::move(open.back()));
  open.pop_back();
}

}  // namespace

const Element* Element::find(std::string_view wanted) const {
  const auto found = std::find_if(inner.begin(), inner.end(),
                                  [&](const Element& one) { return one.name == wanted; });
  return found == inner.end() ? nullptr : &*found;
}

std::string Element::attribute(const std::string& wanted) const {
  const auto found = attributes.find(wanted);
  return found == attributes.end() ? "" : found->second;
}

Element xml_in(std::string_view text) {
  XmlLimits().check(text);
  std::vector<Element> open(1);
  const XmlParser parser(XML_ParserCreateNS(nullptr, ' '), &open);
  XML_SetElementHandler(parser.get(), begin_element, end_element);
  XML_SetCharacterDataHandler(parser.get(), [](void* data, const char* piece, int size) {
    open_at(data).back().text.append(piece, static_cast<std::size_t>(size));
  });
  parser.parse(text, true);
  return std::move(open.front().inner.front());
}

void add_xml_text(std::string& out, std::string_view text) {
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '&')
      out += "&amp;";
    else if (c == '<')
      out += "&lt;";
    else if (c == '>')
      out += "&gt;";
    else if (c == '"')
      out += "&quot;";
    else if (c == '\r')
      out += "&#13;";  // or a reader drops it
    else if (c == '\xEF' &&
             (text.substr(at, 3) == "\xEF\xBF\xBE" || text.substr(at, 3) == "\xEF\xBF\xBF"))
      at += 2;
    else if (static_cast<unsigned char>(c) >= ' ' || c == '\n' || c == '\t')
      out += c;
  }
}

}  // namespace lockstep::agenda
