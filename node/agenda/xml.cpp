#include "node/agenda/xml.hpp"

#include <expat.h>
#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "node/agenda/trouble.hpp"

namespace lockstep::agenda {
namespace {

constexpr std::size_t deepest_element = 32, longest_name = 256;

struct XmlReading {
  XML_Parser parser;
  std::vector<Element> open{1};  // the document, and the elements that have not ended
  bool is_refused = false;

  void refuse() {
    is_refused = true;
    XML_StopParser(parser, XML_FALSE);
  }
};

XmlReading& reading_at(void* data) { return *static_cast<XmlReading*>(data); }

void begin_element(void* data, const char* name, const char** attributes) {
  XmlReading& reading = reading_at(data);
  Element& element = reading.open.emplace_back(Element{name});
  for (; *attributes != nullptr; attributes += 2) {
    if (std::string_view(attributes[0]).size() <= longest_name)
      element.attributes[attributes[0]] = attributes[1];
  }
  if (reading.open.size() > deepest_element || element.name.size() > longest_name) reading.refuse();
}

void end_element(void* data, const char* /*name*/) {
  std::vector<Element>& open = reading_at(data).open;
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
  const std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> parser(
      XML_ParserCreateNS(nullptr, ' '), XML_ParserFree);
  if (!parser) throw std::bad_alloc();
  XmlReading reading{parser.get()};
  XML_SetUserData(parser.get(), &reading);
  XML_SetElementHandler(parser.get(), begin_element, end_element);
  XML_SetCharacterDataHandler(parser.get(), [](void* data, const char* piece, int size) {
    reading_at(data).open.back().text.append(piece, static_cast<std::size_t>(size));
  });
  XML_SetStartDoctypeDeclHandler(parser.get(),
                                 [](void* data, auto... /*what*/) { reading_at(data).refuse(); });
  if (XML_Parse(parser.get(), text.data(), static_cast<int>(text.size()), XML_TRUE) ==
      XML_STATUS_OK)
    return std::move(reading.open.front().inner.front());
  throw malformed(fmt::format("line {} of the body: {}; send XML as RFC 4918 has it",
                              XML_GetCurrentLineNumber(parser.get()),
                              reading.is_refused
                                  ? "a DOCTYPE, a very long name or deep nesting"
                                  : XML_ErrorString(XML_GetErrorCode(parser.get()))));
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
