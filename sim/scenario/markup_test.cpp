#include "sim/scenario/markup.hpp"

#include <doctest/doctest.h>

#include <string>

namespace lockstep::sim {
namespace {

// Each tag as "line:name(attribute=value …)".
std::string tags_of(std::string_view text) {
  Markup markup(text);
  std::string tags;
  while (const auto tag = markup.next()) {
    tags += std::to_string(tag->line) + (tag->closes ? ":/" : ":") + std::string(tag->name) + "(";
    for (const auto& [name, value] : tag->attributes)
      tags += std::string(name) + "=" + std::string(value) + " ";
    tags += ") ";
  }
  if (markup.cut_off()) tags += "cut off in " + std::to_string(*markup.cut_off());
  return tags;
}

TEST_CASE("tags come one by one with their attributes and lines") {
  CHECK(tags_of("<a><b x='1'\n  y=\"2 > 1\"/>text</a>") == "1:a() 1:b(x=1 y=2 > 1 ) 2:/a() ");
  CHECK(tags_of("<g:edge id = \"7\" open>") == "1:edge(id=7 ) ");
  CHECK(tags_of("<a x=1/>") == "1:a(x=1 ) ");
  CHECK(tags_of("") == "");
  CHECK(tags_of("no markup") == "");
}

TEST_CASE("comments, declarations and CDATA are passed over") {
  CHECK(tags_of("<?xml version='1.0'?>\n<!DOCTYPE a [ <!ENTITY b \"c\"> ]>\n<!-- <x> -->\n"
                "<![CDATA[<y>]]><z/>") == "4:z() ");
}

TEST_CASE("a text that ends within a tag says where it began") {
  for (const char* text :
       {"<a/>\n<b", "<a/>\n<b x", "<a/>\n<b x=", "<a/>\n<b x='1", "<a/>\n<b x='1'"})
    CHECK(tags_of(text) == "1:a() cut off in 2");
  CHECK(tags_of("<a/>\n<!-- ") == "1:a() cut off in 2");
}

TEST_CASE("entities mean what they mean, and what is none stays") {
  CHECK(without_entities("a &amp; b &lt;&gt;&quot;&apos;") == "a & b <>\"'");
  CHECK(without_entities("&#65;&#x42;&#xe9;&#x20AC;&#x1F600;") == "AB\u00e9\u20ac\U0001F600");
  CHECK(without_entities("&nope; & &#x110000; &") == "&nope; & &#x110000; &");
  CHECK(without_entities("&#xD800;&#xDFFF;") == "&#xD800;&#xDFFF;");
}

}  // namespace
}  // namespace lockstep::sim
