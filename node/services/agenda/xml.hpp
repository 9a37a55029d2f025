// XML as WebDAV's clients send it, through Expat, and text for the answers.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace lockstep::agenda {

struct Element {
  std::string name;  // "NAMESPACE NAME", as "DAV: prop"
  std::map<std::string, std::string> attributes = {};
  std::string text = {};
  std::vector<Element> inner = {};

  [[nodiscard]] const Element* find(std::string_view wanted) const;  // the first right inside it
  [[nodiscard]] std::string attribute(const std::string& wanted) const;
};

// Throws ApiError, also at a DOCTYPE, whose entities could grow without end, and beyond the limits
// in docs/reference/http_api.md.
[[nodiscard]] Element xml_in(std::string_view text);
// What XML cannot hold at all is left out.
void add_xml_text(std::string& out, std::string_view text);

}  // namespace lockstep::agenda
