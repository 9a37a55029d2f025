#include <doctest/doctest.h>

#include "sim/hosted/programs/clients/encodings.hpp"
#include "sim/hosted/programs/clients/http_template.hpp"
#include "sim/hosted/programs/clients/json_path.hpp"

namespace lockstep::sim::programs {
namespace {

HttpTemplates templates_from(const char* text) {
  const Document document = Document::from_text("test", text);
  return read_http_templates(Reader(document), {});
}

std::string meaning_of(const HttpTemplate& request, int status, const char* body) {
  const ClientResult result = request.interpret({HttpReply::State::complete, status, {}, body});
  if (result.is_ok()) return result.swapped ? "done" : result.value.dump();
  return result.outcome == HistoryOperation::Outcome::failed ? "fail" : "unknown";
}

TEST_CASE("http client: a reply is complete only with its last byte") {
  for (const std::string bytes :
       {"HTTP/1.1 200 OK\r\ncontent-LENGTH: 5\r\n\r\nhello",
        "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200\nContent-Length:5\n\nhello",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2;x=y\r\nhe\r\n3\r\nllo\r\n0\r\n"
        "Trailer: 1\r\n\r\n"}) {
    for (std::size_t size = 0; size < bytes.size(); ++size)
      REQUIRE(parse_http_reply(bytes.substr(0, size), true).state == HttpReply::State::incomplete);
    const HttpReply reply = parse_http_reply(bytes, false);
    CHECK(reply.state == HttpReply::State::complete);
    CHECK(reply.body == "hello");
    CHECK(reply.keeps_connection);
    CHECK_FALSE(parse_http_reply(bytes + "x", false).keeps_connection);
  }
  CHECK(parse_http_reply("HTTP/1.0 200 OK\r\n\r\nab", false).state == HttpReply::State::incomplete);
  CHECK(parse_http_reply("HTTP/1.0 200 OK\r\n\r\nab", true).body == "ab");
  CHECK_FALSE(parse_http_reply("HTTP/1.0 204 OK\r\n\r\n", false).keeps_connection);
  CHECK_FALSE(
      parse_http_reply("HTTP/1.1 204\r\nConnection: Close\r\n\r\n", false).keeps_connection);
  for (const char* bytes : {"-ERR", "HTTP/1.1 x\n", "HTTP/1.1 200\nContent-Length: -1\n\n"})
    CHECK(parse_http_reply(bytes, false).state == HttpReply::State::malformed);
}

TEST_CASE("http client: slices select what RFC 9535 says, and other selectors are refused") {
  const Json json = Json::parse(R"({"a": [0, 1, 2, 3, 4, 5, 6], "b": [{"v": 1}, {"v": 2}]})");
  for (const auto& [path, expected] :
       std::map<std::string, std::string>{{"$.a[1:3]", "[1,2]"},
                                          {"$.a[5:]", "[5,6]"},
                                          {"$.a[1:5:2]", "[1,3]"},
                                          {"$.a[5:1:-2]", "[5,3]"},
                                          {"$.a[::-1]", "[6,5,4,3,2,1,0]"},
                                          {"$.a[-2:]", "[5,6]"},
                                          {"$.a[-99:1]", "[0]"},
                                          {"$.a[9:]", "[]"},
                                          {"$.a[-1]", "6"},
                                          {"$.b[1:].v", "[2]"},
                                          {"$.b[*].v", "[1,2]"}}) {
    CAPTURE(path);
    CHECK(JsonPath::parse(path).value().find_in(json).value().dump() == expected);
  }
  for (const char* path :
       {"$.a[?@>1]", "$.a[0,1]", "$.a[1:2:3:4]", "$.a[1:x]", "$.a[::0]", "$.a[1"})
    CHECK_FALSE(JsonPath::parse(path).has_value());
}

TEST_CASE("http client: the encodings are those of RFC 4648 and RFC 3986") {
  const std::pair<const char*, const char*> cases[] = {
      {"", ""}, {"f", "Zg=="}, {"fo", "Zm8="}, {"foobar", "Zm9vYmFy"}, {"\xff\xfe", "//4="}};
  for (const auto& [plain, encoded] : cases) {
    CHECK(encode_as("base64", plain) == encoded);
    CHECK(decode_from("base64", encoded) == plain);
    CHECK(decode_from("hex", *encode_as("hex", plain)) == plain);
  }
  CHECK_FALSE(decode_from("base64", "Z"));
  CHECK_FALSE(decode_from("base64", "a b"));
  CHECK(encode_as("url", "a+/ ~\xc3") == "a%2B%2F%20~%C3");
}

TEST_CASE("http client: a template fills in its placeholders") {
  const HttpTemplate put = templates_from(R"({"headers": {"host": "{node}"}, "put": {
      "path": "/kv/{key}?b={key|base64}", "body": {"v": ["{value}", "{other}"]}}})")
                               .at("put");
  const PlaceholderValues values{{"key", "a/"}, {"value", "\"{key}"}, {"node", "n1"}};
  CHECK(put.request("unused", put.target(values), values) ==
        "PUT /kv/a%2F?b=YS8%3D HTTP/1.1\r\nContent-Length: 27\r\nContent-Type: application/json\r\n"
        "host: n1\r\n\r\n{\"v\":[\"\\\"{key}\",\"{other}\"]}");
}

TEST_CASE("http client: a doubtful reply is unknown") {
  const HttpTemplates all = templates_from(R"({
      "get": {"path": "/{key}", "value": "$.kvs[*].value|base64", "fail": 503,
              "absent": {"json": {"$.header": "*", "$.kvs": null}}},
      "cas": {"path": "/{key}/{expected}/{value}", "not_swapped": [412, {"body": "false"}],
              "unknown": {"body": "error"}}})");
  const HttpTemplate &get = all.at("get"), &cas = all.at("cas");
  CHECK(meaning_of(get, 200, R"({"kvs": [{"value": "YQ=="}]})") == R"(["a"])");
  CHECK(meaning_of(get, 200, R"({"header": 1})") == "null");
  CHECK(meaning_of(get, 503, "") == "fail");
  CHECK(meaning_of(get, 500, R"({"header": 1})") == "unknown");
  for (const char* body : {"", "{}", R"({"header": 1)", R"({"kvs": [{"value": "?"}]})"})
    CHECK(meaning_of(get, 200, body) == "unknown");
  CHECK(meaning_of(get, 404, "") == "unknown");
  CHECK(meaning_of(cas, 200, "true") == "done");
  CHECK(meaning_of(cas, 200, "false") == "null");
  CHECK(meaning_of(cas, 412, "") == "null");
  CHECK(meaning_of(cas, 202, "") == "unknown");
  CHECK(meaning_of(cas, 200, "error") == "unknown");
  CHECK(meaning_of(cas, 500, "false") == "unknown");
}

}  // namespace
}  // namespace lockstep::sim::programs
