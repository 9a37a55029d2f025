#include "sim/world/output_writer.hpp"

#include <doctest/doctest.h>

#include "core/base/fields.hpp"
#include "core/quorum/signature.hpp"

namespace lockstep::sim {
namespace {

struct EmptyOutput {
  LOCKSTEP_FIELDS(EmptyOutput);
};
struct MixedOutput {
  NodeId leader = NodeId(2);
  Duration lease = milliseconds(5);
  std::optional<std::string> value = "a\"\n";
  std::vector<std::pair<bool, int>> pairs = {{true, -1}, {false, 7}};
  std::variant<EmptyOutput> result;
  LOCKSTEP_FIELDS(MixedOutput, leader, lease, value, pairs, result);
};

std::string written_as(OutputWriter::Form form, const auto& value) {
  std::string out;
  OutputWriter(form, out).put_named(value);
  return out;
}

TEST_CASE("a short output has the text of a trace") {
  const hosted::Payload payload{"found", R"({"a":[1,null,"é\\"],"b":{},"c":true})"};
  CHECK(written_as(OutputWriter::Form::text, payload) == to_text(payload));
  CHECK(written_as(OutputWriter::Form::text, MixedOutput()) == to_text(MixedOutput()));
}

TEST_CASE("an output as JSON names the types of variants, and has hex for other bytes than UTF-8") {
  MixedOutput output;
  CHECK(written_as(OutputWriter::Form::json, output) ==
        R"({"type":"mixed_output","body":{"leader":2,"lease":5000000,"value":"a\"\u000a",)"
        R"("pairs":[[true,-1],[false,7]],"result":{"type":"empty_output","body":{}}}})");
  output.value = "\xFF\x01";
  CHECK(written_as(OutputWriter::Form::json, output).find(R"("value":{"hex":"ff01"})") !=
        std::string::npos);
}

TEST_CASE("long strings and lists of an output are whole") {
  MixedOutput output;
  output.value = std::string(100, 'x');
  output.pairs.resize(100);
  output.pairs.back().second = 99;
  const std::string line = written_as(OutputWriter::Form::text, output);
  CHECK(line.find(*output.value) != std::string::npos);
  CHECK(line.ends_with("false:0 false:99] result=empty_output}"));
}

TEST_CASE("a signature is whole in an output, but not in a trace, and a secret key is in neither") {
  quorum::Signature signature;
  signature.bytes.back() = 0xA7;
  const std::string digits = std::string(126, '0') + "a7";
  CHECK(written_as(OutputWriter::Form::text, signature) == "signature{bytes=" + digits + "}");
  CHECK(written_as(OutputWriter::Form::json, signature) ==
        R"({"type":"signature","body":{"bytes":")" + digits + "\"}}");
  CHECK(to_text(signature) == "signature{bytes=0000000000000000...(64 bytes)}");
  CHECK(written_as(OutputWriter::Form::text, quorum::SecretKey()) == "secret_key");
}

}  // namespace
}  // namespace lockstep::sim
