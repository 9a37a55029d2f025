#include "node/auth/origin_policy.hpp"

#include <doctest/doctest.h>

namespace lockstep::node {
namespace {

using Headers = std::vector<std::pair<std::string, std::string>>;

// Members node-1:7000, 10.0.0.2:7000 and [::1]:7003, of which the first lives at 10.0.0.1.
struct Door {
  Door() {
    for (std::uint32_t id = 1; id <= 3; ++id)
      config.members.push_back({NodeId(id), {"peer-" + std::to_string(id), 7100}, {}});
    config.members[0].api = {"node-1", 7000};
    config.members[1].api = {"10.0.0.2", 7000};
    config.members[2].api = {"::1", 7003};
  }
  OriginPolicy::Verdict judge(Headers headers, const char* method = "GET",
                              Caller caller = Caller::client) const {
    OriginPolicy access(config, [](const std::string&, const OriginPolicy::Found&) {});
    return judge(access, std::move(headers), method, caller);
  }
  static OriginPolicy::Verdict judge(OriginPolicy& access, Headers headers,
                                     const char* method = "GET", Caller caller = Caller::client) {
    net::HttpRequest request;
    request.method = method;
    request.headers = std::move(headers);
    return access.judge(request, caller);
  }
  // By that name, and by no page.
  [[nodiscard]] bool knows(const char* host) const { return judge({{"host", host}}).refusal == ""; }
  // A page reads here, and writes.
  [[nodiscard]] bool admits(const char* origin, const char* host = "node-1:7000") const {
    const auto reads = judge({{"host", host}, {"origin", origin}});
    const auto writes = judge({{"host", host}, {"origin", origin}}, "PUT");
    CHECK(reads.refusal == writes.refusal);
    CHECK(reads.page_may_read == reads.refusal.empty());
    return reads.refusal.empty();
  }

  Config config;
};

TEST_CASE("a member is asked by addresses, and by names that are its own") {
  Door door;
  for (const char* host :
       {"10.0.0.1:7000", "127.0.0.1", "127.1:7000", "[::1]:7003", "[fd00::1]", "localhost:80",
        "LocalHost", "node-1:7000", "NODE-1", "node-1.:80", "peer-2", ""})
    CHECK_MESSAGE(door.knows(host), host);
  for (const char* host : {"other.example", "other.example:7000", "node-1.other.example", "node-4",
                           "1.2.3.4.other.example", "localhost.other.example", "10.0.0.1x"})
    CHECK_MESSAGE(!door.knows(host), host);
  CHECK(door.judge({}).refusal == "");  // HTTP/1.0
  CHECK(door.judge({{"host", "kv.example"}}).refusal.find("add the name to listen.names") !=
        std::string::npos);
  CHECK(door.judge({{"host", "kv.example"}}).unknown_host);
  CHECK_FALSE(door.judge({{"host", "node-1"}, {"origin", "http://other.example"}}).unknown_host);

  door.config.names = {"lab"};
  door.config.advertise.all = "https://kv.example:8443";
  CHECK(door.knows("lab:7000"));
  CHECK(door.knows("kv.example"));
  CHECK_FALSE(door.knows("other.example"));
  door.config.names = {"*"};
  CHECK(door.knows("other.example"));
}

TEST_CASE("monitors ask by any name, and so does who is surely no page") {
  const Door door;
  CHECK(door.judge({{"host", "any.example"}}, "GET", Caller::monitor).refusal == "");
  const Headers page{{"host", "node-1"}, {"origin", "http://other.example"}};
  CHECK(door.judge(page, "GET", Caller::monitor).refusal == "");
  CHECK_FALSE(door.judge(page, "GET", Caller::monitor).page_may_read);
  CHECK(door.judge({{"host", "any.example"}, {"sec-lockstep-client", "1"}}).refusal == "");
}

TEST_CASE("the member's own page is let in, by whatever name it was opened") {
  Door door;
  door.config.names = {"lab.example"};
  CHECK(door.admits("http://node-1:7000"));
  CHECK(door.admits("http://LAB.example:8080", "lab.example:8080"));
  CHECK(door.admits("https://lab.example", "lab.example"));
  CHECK(door.admits("https://lab.example", "lab.example:443"));
  CHECK(door.admits("http://localhost:9000", "127.0.0.1:9000"));
  CHECK(door.admits("http://[::1]:9000", "[::1]:9000"));
}

TEST_CASE("so are pages of other members") {
  Door door;
  CHECK(door.admits("http://10.0.0.2:7000"));
  CHECK(door.admits("http://[::1]:7003"));
  CHECK(door.admits("http://localhost:7003"));
  CHECK_FALSE(door.admits("http://lab.example:7000"));
  door.config.names = {"lab.example"};
  CHECK(door.admits("http://lab.example:7000"));
  CHECK_FALSE(door.admits("http://lab.example"));  // another server on that machine
  CHECK_FALSE(door.admits("https://kv.example"));
  door.config.advertise.each[NodeId(2)] = "https://kv.example";
  CHECK(door.admits("https://kv.example"));
  CHECK_FALSE(door.admits("https://kv.example:8443"));
}

TEST_CASE("a page that was opened at the address of a member's name is let in once that is known") {
  const Door door;
  std::vector<std::string> asked;
  OriginPolicy access(door.config, [&](const std::string& name, const OriginPolicy::Found& found) {
    asked.push_back(name);
    found({"10.0.0.1", "fd00::1"});
  });
  const auto admits = [&](const char* origin) {
    return Door::judge(access, {{"host", "10.0.0.2:7000"}, {"origin", origin}}).refusal.empty();
  };
  CHECK_FALSE(admits("http://10.0.0.1:7000"));
  CHECK(admits("http://10.0.0.1:7000"));
  CHECK(admits("http://[fd00::1]:7000"));
  CHECK(asked == std::vector<std::string>{"node-1"});
  CHECK_FALSE(admits("http://10.0.0.1:7001"));
  CHECK_FALSE(admits("http://10.0.0.9:7000"));
}

TEST_CASE("pages of others are not, however near they look") {
  const Door door;
  for (const char* origin :
       {"http://evil.example", "http://evil.example:7000", "http://10.0.0.2:7001",
        "https://10.0.0.2", "http://10.0.0.2:7000.evil.example", "http://node-1", "null", "",
        "file://", "node-1:7000", "http://localhost:8080", "http://10.0.0.2:7000@evil.example"})
    CHECK_MESSAGE(!door.admits(origin), origin);
  CHECK(door.judge({{"origin", "http://evil.example"}})
            .refusal.starts_with("cross_site: a page of http://evil.example may not read"));
}

TEST_CASE("a front end is let in by its origin: scheme, host and port") {
  Door door;
  door.config.origins = {"http://localhost:8080", "https://app.example"};
  CHECK(door.admits("http://localhost:8080"));
  CHECK(door.admits("https://app.example"));
  for (const char* origin : {"http://localhost:8081", "http://app.example", "null",
                             "https://app.example.other.example", "https://a.app.example"})
    CHECK_MESSAGE(!door.admits(origin), origin);
  CHECK_FALSE(door.knows("app.example"));
}

TEST_CASE("admin calls are a matter of their token") {
  const auto verdict =
      Door().judge({{"host", "node-1"}, {"origin", "http://tools.example"}}, "POST", Caller::admin);
  CHECK(verdict.refusal == "");
  CHECK(verdict.page_may_read);
}

TEST_CASE("without an Origin a browser's word on the site counts, but a link may be followed") {
  const Door door;
  const Headers others{{"host", "node-1"}, {"sec-fetch-site", "cross-site"}};
  CHECK(door.judge(others).refusal != "");
  CHECK(door.judge(others, "POST").refusal != "");
  Headers link = others;
  link.emplace_back("sec-fetch-mode", "navigate");
  CHECK(door.judge(link).refusal == "");
  CHECK(door.judge(link, "POST").refusal != "");
  for (const char* site : {"same-origin", "same-site", "none"})
    CHECK(door.judge({{"host", "node-1"}, {"sec-fetch-site", site}}, "PUT").refusal == "");
}

}  // namespace
}  // namespace lockstep::node
