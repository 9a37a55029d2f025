#include "net/http/response_text.hpp"

#include <doctest/doctest.h>

namespace lockstep::net {
namespace {

TEST_CASE("no byte of a header's value ends its line, wherever it stands") {
  const std::string head =
      "before HTTP/1.1 204 No Content\r\nDate: Thu, 01 Jan 1970 00:00:00 GMT\r\nName: ";
  std::size_t wrong = 0;
  for (unsigned byte = 0; byte < 256; ++byte) {
    for (std::size_t place = 0; place < 20; ++place) {
      std::string value(20, 'v');
      value[place] = static_cast<char>(byte);
      std::string out = "before ";
      append_response(out, {.status = 204, .headers = {{"Name", value}}},
                      {.keep_alive = true, .date = 0});
      if (byte < ' ' && byte != '\t') value[place] = ' ';
      if (out != std::string(head).append(value).append("\r\n\r\n")) ++wrong;
    }
  }
  CHECK(wrong == 0);
}

TEST_CASE("an answer with all that the server adds to it") {
  std::string out;
  append_response(out, {511, "text/plain", "why"},
                  {.keep_alive = true, .old = true, .date = 1'000'000'000});
  CHECK(out ==
        "HTTP/1.1 511 Network Authentication Required\r\n"
        "Date: Sun, 09 Sep 2001 01:46:40 GMT\r\nContent-Type: text/plain\r\n"
        "Content-Length: 3\r\nConnection: keep-alive\r\n\r\nwhy");
}

}  // namespace
}  // namespace lockstep::net
