// docs/reference/transport.md has a table of the handshake's messages: their places on the wire and
// fields.
#include <doctest/doctest.h>

#include <fstream>
#include <iterator>
#include <string>
#include <variant>

#include "net/transport/handshake.hpp"

namespace lockstep::net {
namespace {

// "| 0 | hello | `protocol`, `cluster`, … |"
template <class Message>
std::string row_of(std::size_t place) {
  std::string fields;
  Message message;
  Message::fields(message, [&](const char* name, const auto&) {
    fields += (fields.empty() ? "`" : ", `") + std::string(name) + "`";
  });
  return "| " + std::to_string(place) + " | " + std::string(Message::name) + " | " +
         (fields.empty() ? "" : fields + " ") + "|";
}

TEST_CASE("the page has the handshake as it is") {
  std::ifstream in("docs/reference/transport.md");
  const std::string page{std::istreambuf_iterator<char>(in), {}};
  static_assert(std::variant_size_v<Handshake> == 4);
  for (const std::string& row : {row_of<std::variant_alternative_t<0, Handshake>>(0),
                                 row_of<std::variant_alternative_t<1, Handshake>>(1),
                                 row_of<std::variant_alternative_t<2, Handshake>>(2),
                                 row_of<std::variant_alternative_t<3, Handshake>>(3)})
    CHECK_MESSAGE(page.find("\n" + row) != std::string::npos, "docs/reference/transport.md lacks ",
                  row);
  const std::string version = "protocol version (" + std::to_string(protocol_version) + ")";
  CHECK(page.find(version) != std::string::npos);
}

}  // namespace
}  // namespace lockstep::net
