#include "clients/cpp/place.hpp"

#include <doctest/doctest.h>

namespace lockstep::node {
namespace {

std::string places_read(std::string_view servers, const Login& login = {}) {
  std::string all;
  for (const Place& place : places_in(servers, login, means_https(servers, login)))
    all += place.text() + " ";
  return all;
}

TEST_CASE("an address without a scheme is plain unless something speaks of HTTPS") {
  CHECK(places_read("a:1,b:2,a:1") == "a:1 b:2 ");
  CHECK(places_read("a:1,https://b:2/,http://c:3") == "https://a:1 https://b:2 c:3 ");
  CHECK(places_read("a:1", {.trust = {.authority = "ca.pem"}}) == "https://a:1 ");
  CHECK(places_read("https://a,https://[::1],http://b") == "https://a:443 https://[::1]:443 b:80 ");
  for (const char* bad : {"", "a", "a:1,", "https://", "ftp://a:1", "https://a:1/path"})
    CHECK_THROWS_AS(places_read(bad), std::invalid_argument);
}

TEST_CASE("what a member names keeps the token, and never leads from HTTPS to HTTP") {
  const Place secure{"a", 1, true, {.token = "secret"}};
  CHECK(secure.names("b:2").value().text() == "https://b:2");
  CHECK(secure.names("https://b:2").value().login.token == "secret");
  CHECK_FALSE(secure.names("http://b:2").has_value());
  const Place plain{"a", 1};
  CHECK(plain.names("b:2").value().text() == "b:2");
  CHECK(plain.names("https://b:2").value().https);
}

}  // namespace
}  // namespace lockstep::node
