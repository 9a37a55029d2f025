#include <doctest/doctest.h>

#include "node/config/config.hpp"
#include "node/config/file_for_tests.hpp"

namespace lockstep::node {
namespace {

// In UTF-16 as Windows writes it, and with other things that people and their programs do.
TEST_CASE("a configuration is read as it was saved and typed") {
  const std::string text = R"({ "id": "1", "data": "x", "cluster": "caf\u00E9",
  "members": [ { "id": 1.0, "peer": "a:1 ", "api": " a:2" } ],
  "log": { "level": "INFO" }, "datagrams": "False", "keep_awake": "20 µs" })";
  std::string windows = "\xFF\xFE";
  for (const char c : text) {
    if (c == '\xC2') continue;  // of µ, which is two bytes here and one unit there
    if (c == '\n') windows += std::string("\r\0", 2);
    windows += c;
    windows += '\0';
  }
  for (const std::string& saved : {text, "\xEF\xBB\xBF" + text, windows}) {
    const File file(saved);
    const Config config = load_config(file.path(), {}, {}).config;
    CHECK(config.id == NodeId(1));
    CHECK(config.self().api == Address{"a", 2});
    CHECK(config.cluster == "caf\u00E9");
    CHECK(config.keep_awake == microseconds(20));
  }
  const Config config =
      load_config("", {{"LOCKSTEP_MEMBERS", "2=a:1/a:2"}, {"LOCKSTEP_DATA", "x y\r\n"}},
                  {{"admin.token", "sesame\r"}, {"id", "2.0 "}})
          .config;
  CHECK(config.data == "x y");
  CHECK(config.admin_token == "sesame");
  CHECK_THROWS_WITH((void)load_config("", {{"LOCKSTEP_DATA", "/srv/x "}}, {}),
                    doctest::Contains("begins or ends with a blank"));
}

}  // namespace
}  // namespace lockstep::node
