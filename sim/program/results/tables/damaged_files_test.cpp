// Every kind of text and bytes that the simulator reads, damaged: it is read, or refused in the way
// that its reader promises, and nothing else happens. LOCKSTEP_FUZZ_FRAMES says how many of each.
//
// What once went wrong stands among the good ones of its kind, so that it is tried for ever.
#include <doctest/doctest.h>
#include <elf.h>

#include <array>
#include <functional>

#include "core/base/mutated_for_tests.hpp"
#include "core/raft/messages.hpp"
#include "core/text/saved_text.hpp"
#include "core/wire/codec.hpp"
#include "core/wire/frame.hpp"
#include "core/wire/log_scan.hpp"
#include "sim/base/process/programs.hpp"
#include "sim/check/external/histories_of_others.hpp"
#include "sim/check/external/judge.hpp"
#include "sim/hosted/isolation/variable_symbols.hpp"
#include "sim/hosted/programs/clients/encodings.hpp"
#include "sim/hosted/programs/clients/http_template.hpp"
#include "sim/hosted/programs/network/name_server.hpp"
#include "sim/program/results/tables/csv_text.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/scenario/round_trip_table.hpp"
#include "sim/scenario/topology/graph_file.hpp"
#include "sim/world/fabric/platform_config.hpp"
#include "sim/world/trace/history_reader.hpp"
#include "sim/world/trace/program_events.hpp"

using namespace lockstep;
using namespace lockstep::sim;

namespace {

using Views = std::vector<std::string_view>;

// `read` says whether the text was accepted; what it throws is a mistake.
void try_damaged(std::uint64_t seed, const Views& good, const Views& words,
                 const std::function<bool(std::string_view)>& read, std::uint64_t usual = 2'000) {
  for (const std::string_view text : good) (void)read(text);
  Random random(seed);
  std::uint64_t accepted = 0;
  const std::uint64_t rounds = mutation::rounds_wanted(usual);
  for (std::uint64_t round = 0; round < rounds; ++round) {
    const std::string text = mutation::mutated(random, good, words);
    CAPTURE(round);
    CAPTURE(text);
    REQUIRE_NOTHROW(accepted += mutation::in_exact_memory(text, read) ? 1 : 0);
  }
  CHECK(accepted > 0);
  CHECK(accepted < rounds);
}

// Accepted histories are judged as well, within few steps.
bool judges(ModelName model, const std::function<std::vector<HistoryOperation>()>& read) {
  try {
    SearchLimit limit;
    limit.steps = 2'000;
    (void)judge(model, read(), limit);
    return true;
  } catch (const HistoryRefused&) {
    return false;
  }
}

template <class Read>
auto read_as_file(std::string_view content, Read read) {
  const ScratchFile file{std::string(content)};
  return read("/proc/self/fd/" + std::to_string(file.descriptor()));
}

}  // namespace

TEST_CASE("damaged scenarios") {
  const Views good{
      R"({"format": 1, "title": "t", "protocol": "raft", "nodes": 5, "duration": "20 s",
 "network": {"latency": "uniform 1..5 ms", "loss": "1/1000", "bandwidth": "1 Gbps"},
 "workload": {"clients": 4, "rate": "50 /s", "mix": {"put": 3, "get": 5, "cas": 2}},
 "faults": [{"at": "5 s", "crash": "leader", "for": "3 s"}, // a remark
            {"at": "12 s", "partition": [["leader", "any"], ["rest"]], "for": "4 s"}],
 "expect": {"linearizable": true, "recovers_within": "2 s"}})",
      R"({"format": 1, "title": "f", "protocol": "flood", "nodes": 9, "duration": "9 s"})"};
  const Views words{"{",    "}",    "[",      "]",      ",",        ":",     "\"",  "/*",
                    "\\u",  "null", "true",   "5.0",    "-1",       "1e999", "5 s", "\"raft\":",
                    "\xFF", "\\",   "\u201C", "\u00A0", "\"5 ms\"", "0.01",  "//"};
  try_damaged(1, good, words, [](std::string_view text) {
    try {
      (void)parse_scenario("f.json", text);
      return true;
    } catch (const ScenarioError&) {
      return false;
    }
  });
}

TEST_CASE("damaged histories") {
  const Views edn{
      "[{:process 0, :type :invoke, :f :cas, :value [0 3]} ; a remark\n"
      " #jepsen.history.Op{:process 0 :type :ok :f :cas :value [0 3]} #_ hidden\n"
      " {:process 1, :type :invoke, :f :read} {:process 1, :type :ok, :f :read, :value 3}]",
      "{:process 1 :type :invoke :f :write :value [7 #{1 2}]}",
      R"([{"process": 1, "type": "invoke", "f": "write", "value": null}])",
      "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n",
      "x{GMT}\tINFO\t[w] jepsen.util: 0\t:invoke\t:write\t1\n",
      "{:process 1 :type :invoke :f :acquire}",
      "{:process 1 :type :invoke :f :txn :value [[:r :x nil] [:w :y 3]]}"};
  const Views edn_words{"{",
                        "}",
                        "[",
                        "]",
                        "#{",
                        "#_",
                        "#a",
                        "\"",
                        ";",
                        "\n",
                        "nil",
                        ":ok",
                        ":info",
                        ":process",
                        ":value",
                        "\\",
                        "0",
                        "[[[[",
                        "jepsen.util: ",
                        "\t"};
  for (const ModelName model :
       {ModelName::cas_register, ModelName::mutex, ModelName::multi_register}) {
    try_damaged(2, edn, edn_words, [&](std::string_view text) {
      return judges(model, [&] { return read_jepsen(text, model); });
    });
  }
  const Views lines{
      R"(
{"t": 1, "client": "c1", "id": 1, "event": "invoke", "verb": "append", "key": "x", "value": "a"}
{"t": 2, "order": 2, "client": "c1", "id": 1, "event": "ok"}
{"t": 3, "client": "c2", "id": 2, "event": "invoke", "verb": "get", "key": "x"}
{"t": 4, "client": "c2", "id": 2, "event": "ok", "found": "a"}
{"t": null, "client": "c1", "id": 3, "event": "unknown"})",
      R"(
{"t": 1, "client": "c1", "id": 1, "event": "invoke", "verb": "cas", "key": "x", "value": "a"}
{"t": 2, "client": "c1", "id": 1, "event": "ok", "swapped": true})"};
  const Views line_words{
      "\n",   "{", "}",          "\"ok\"",    "\"t\": -9",   "9223372036854775807",
      "null", ",", "\"delete\"", "\"id\": 1", "\"order\": 0"};
  try_damaged(3, lines, line_words, [](std::string_view text) {
    return judges(ModelName::kv, [&] { return read_history_ndjson(text); });
  });
  const Views porcupine{
      "{:process 5, :type :invoke, :f :append, :key \"0\", :value \"x 5 5 y\"}\n"
      "{:process 5, :type :ok, :f :append, :key \"0\", :value \"x 5 5 y\"}\n"
      "{:process 0, :type :invoke, :f :get, :key \"0\", :value nil}\n"
      "{:process 0, :type :ok, :f :get, :key \"0\", :value \"x 5 5 y\"}"};
  try_damaged(4, porcupine, edn_words, [](std::string_view text) {
    return judges(ModelName::kv, [&] { return read_porcupine_kv(text); });
  });
  const Views etcd{
      "INFO  jepsen.util - 0\t:invoke\t:write\t4\nINFO  jepsen.util - "
      "0\t:info\t:write\t:timed-out\n"
      "INFO  jepsen.util - 1\t:invoke\t:cas\t[4 2]\nINFO  jepsen.util - 1\t:fail\t:cas\t[4 2]\n"};
  try_damaged(5, etcd, edn_words, [](std::string_view text) {
    return judges(ModelName::cas_register, [&] { return read_etcd_log(text); });
  });
}

TEST_CASE("damaged graphs") {
  const Views good{"# a remark\n0 1\n1 2\n2\t3\n", "from,to\n1,2\n2,3\n3,4\n",
                   "graph { a -- b; b -- c; c -- d; }",
                   "%%MatrixMarket matrix coordinate pattern symmetric\n4 4 3\n2 1\n3 2\n4 3\n"};
  const Views words{"\n", "\r",      ",",       ";",  "\t",
                    "#",  "%",       "--",      "->", "{",
                    "}",  "\"",      "<graph>", "-1", "99999999999999999999",
                    "a",  "\x1F\x8B"};
  try_damaged(6, good, words, [](std::string_view text) {
    try {
      (void)graph_from(std::string(text), 4);
      return true;
    } catch (const GraphError&) {
      return false;
    }
  });
}

TEST_CASE("damaged tables") {
  const Views good{"a,b\n1,2\n", "a,\"b\nc\",\"d\"\"e\"\r\n1,2,3\r\n\r\n", "a;b\n1,5;2\n"};
  const Views words{"\"", ",", "\n", "\r\n", ";", "\t", "\"\"", " "};
  std::uint64_t fields = 0;
  try_damaged(7, good, words, [&](std::string_view text) {
    const auto lines = csv_lines(std::string(text));
    for (const std::string& line : lines) fields += csv_fields(line).size();
    return lines.size() > 1;
  });
  CHECK(fields > 0);
}

TEST_CASE("damaged bytes: frames, messages, stored logs, and texts of any encoding") {
  std::string frame, log, scratch;
  const std::string message = [] {
    std::string bytes;
    wire::encode(raft::Message{}, bytes);
    return bytes;
  }();
  wire::append_frame(message, frame);
  std::uint32_t chain = 0;
  for (std::uint64_t number = 1; number < 4; ++number)
    chain = wire::append_log_record({0x01020304, number, 0, chain, message}, scratch, log);
  const Views good{message, frame, log, "\xFF\xFE{\0", "\xEF\xBB\xBFtext"};
  const Views words{std::string_view("\0\0\0\0", 4), "\xFF\xFF\xFF\xFF", "\x01", "\x80",
                    "\xFE\xFF"};
  try_damaged(8, good, words, [](std::string_view bytes) {
    const bool decoded = wire::decode<raft::Message>(bytes).has_value();
    const auto read = wire::read_frame(bytes);
    std::uint64_t records = 0;
    const auto count = [&](std::size_t, const wire::LogRecord& record) {
      records += record.bytes.size() < bytes.size() ? 1 : 0;
    };
    const wire::LogEnd end = wire::scan_log(bytes, {0, 0x01020304, 1, 0}, count);
    CHECK(end.offset <= bytes.size());
    (void)text::to_utf8(bytes);
    return decoded || std::holds_alternative<wire::Frame>(read) || records > 0;
  });
}

TEST_CASE("damaged tables of round trips") {
  const Views good{"rtt (ms),a,b\na,1,20\nb,20,1\n", "sep=;\r\n;a;b\r\na;0,5;\r\nb;\"7,5\";1\r\n",
                   "from\tto\tms\na\tb\t3\nb\tc\t4\na\tc\t5\n",
                   "| | a | b |\n|---|---|---|\n| a | 1 ms | 2 s |\n| b | - | 3 us |\n"};
  const Views words{"\n",      ",", ";", "|", "\t", "\"", "-", "e99", "nan", "9223372036854775807",
                    "\xFF\xFE"};
  try_damaged(9, good, words, [](std::string_view text) {
    try {
      (void)read_round_trip_table("t.csv", text, {}, std::nullopt);
      return true;
    } catch (const ScenarioError&) {
      return false;
    }
  });
}

TEST_CASE("damaged settings of a platform") {
  const Views good{R"(<?xml version="1.0"?><platform><!-- a --><config>
<prop id="network/latency-factor" value="2"/>
<prop id='network/model' value="&#76;V08"/></config>)"};
  const Views words{"<", ">", "\"", "'", "&#x", "&#99999999999;", "<!--", "<![CDATA[", "e999", "="};
  try_damaged(10, good, words, [](std::string_view text) {
    return read_as_file(text, read_platform_config).latency_factor != 1;
  });
}

TEST_CASE("damaged replies of a server") {
  const Document document = Document::from_text("test", R"({"get": {"path": "/{key}",
      "value": "$.kvs[*].value|base64", "absent": {"json": {"$.kvs": null}}}})");
  const auto get = programs::read_http_templates(Reader(document), {}).at("get");
  const Views good{
      "HTTP/1.0 200 OK\r\n\r\n{\"kvs\": [{\"value\": \"YQ==\"}]}",
      "HTTP/1.1 100 Continue\n\nHTTP/1.1 307\nLocation: /a\nContent-Length: 2\n\n61",
      "HTTP/1.1 200\r\nTransfer-Encoding: chunked\r\n\r\n2;x\r\n{}\r\n0\r\nA: 1\r\n\r\n"};
  const Views words{
      "\r\n", "\n", ":", "-", "=", "[", "null", "fffffffffffffff", "1844674407370955161", "\xFF"};
  try_damaged(11, good, words, [&](std::string_view bytes) {
    const programs::HttpReply reply = programs::parse_http_reply(bytes, true);
    if (reply.state != programs::HttpReply::State::complete) return false;
    (void)programs::decode_from("hex", reply.body);
    return get.redirects(reply) || get.interpret(reply).is_ok();
  });
}

TEST_CASE("damaged DNS queries") {
  using namespace std::string_view_literals;
  programs::Hosts hosts;
  hosts.add(NodeId(1));
  const Views good{"ab\1\0\0\1\0\0\0\0\0\0\2n1\0\0\1\0\1"sv,
                   "ab\1\0\0\1\0\0\0\0\0\0\2n1\3org\0\0\34\0\1"sv};
  const Views words{"\0"sv, "\1", "\xC0\x0C", "\x3F", "\xFF"};
  try_damaged(12, good, words, [&](std::string_view query) {
    std::set<std::string> unknown;
    return programs::answer_name_query(hosts, query, unknown).has_value();
  });
}

TEST_CASE("damaged events of servers in a trace") {
  const Views good{"@5000000 n1 sync_began - 7 0 data/wal\n@6 c1 connecting n2 1 0 port 1\n"};
  const Views words{"@",     " ",   "\n", "-", "n0", "4294967295", "9223372036854775807",
                    "\x1B[", "\xE2"};
  try_damaged(13, good, words, [](std::string_view text) {
    TracedStep step;
    append_program_event(step.news, {.at = {}, .node = NodeId(1), .text = std::string(text)});
    CHECK(read_program_events({step}).size() == 1);  // a log line cannot forge an event
    step.news = text;
    return !read_program_events({step}).empty();
  });
}

TEST_CASE("damaged symbol tables") {
  struct Image {
    Elf64_Ehdr header;
    Elf64_Shdr names, symbols;
    Elf64_Sym variable;
    char text[24] = ".data\0runtime.m0";
  } image{};
  std::copy_n(ELFMAG, SELFMAG, image.header.e_ident);
  image.header.e_shoff = offsetof(Image, names);
  image.header.e_shentsize = sizeof(Elf64_Shdr);
  image.header.e_shnum = 2;
  image.names.sh_offset = offsetof(Image, text);
  image.symbols.sh_type = SHT_SYMTAB;
  image.symbols.sh_offset = offsetof(Image, variable);
  image.symbols.sh_size = sizeof(Elf64_Sym);
  image.variable.st_name = 6;
  image.variable.st_info = STT_OBJECT;
  const Views good{{reinterpret_cast<const char*>(&image), sizeof image}};
  try_damaged(14, good, {"\xFF\xFF\xFF\xFF\xFF\xFF\xFF\xFF"}, [](std::string_view bytes) {
    return hosted::go_variables(read_as_file(bytes, hosted::variable_symbols)).has_value();
  });
}
