#include "sim/program/run/output_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <map>
#include <optional>
#include <utility>

#include "sim/base/member_name.hpp"

namespace lockstep::sim {
namespace {

struct OutputHeader {
  std::int64_t ns;
  std::uint32_t node, stream_size;
  std::uint64_t size;
};

struct OutputRecord {
  Instant at;
  NodeId node;
  std::string_view stream, bytes;
  friend bool operator==(const OutputRecord&, const OutputRecord&) = default;
};

std::optional<OutputRecord> take_output(std::string_view& records) {
  OutputHeader header{};
  if (records.size() < sizeof header) return std::nullopt;
  std::memcpy(&header, records.data(), sizeof header);
  const std::string_view body = records.substr(sizeof header, header.stream_size + header.size);
  records.remove_prefix(sizeof header + body.size());
  return OutputRecord{Instant(header.ns), NodeId(header.node), body.substr(0, header.stream_size),
                      body.substr(header.stream_size)};
}

// The bytes around `offset`, in quotes.
std::string output_excerpt(std::string_view bytes, std::size_t offset) {
  constexpr std::size_t before = 32, after = 24;
  const std::size_t from = offset - std::min(offset, before);
  std::string text = from > 0 ? "…\"" : "\"";
  for (const char c : bytes.substr(from, offset - from + after)) {
    const bool is_plain = c >= ' ' && c <= '~' && c != '\\';
    text += is_plain    ? std::string(1, c)
            : c == '\n' ? "\\n"
            : c == '\r' ? "\\r"
                        : fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
  }
  return text + (offset + after < bytes.size() ? "\"…" : "\"");
}

std::string output_in_words(const std::optional<OutputRecord>& record) {
  if (!record) return "nothing more happened";
  return fmt::format("at {}, {} {}: {}", to_text(record->at), name_of_endpoint(record->node),
                     record->stream, output_excerpt(record->bytes, 0));
}

}  // namespace

void OutputLog::produced(Instant now, NodeId node, std::string_view stream,
                         std::string_view bytes) {
  if (records_.size() > (std::size_t{256} << 20)) return;
  const OutputHeader header{now.ns(), node.value(), static_cast<std::uint32_t>(stream.size()),
                            bytes.size()};
  records_.append(reinterpret_cast<const char*>(&header), sizeof header);
  records_.append(stream).append(bytes);
}

std::string first_differing_bytes(std::string_view first, std::string_view second) {
  std::map<std::pair<NodeId, std::string_view>, std::size_t> offsets;
  for (;;) {
    const auto a = take_output(first), b = take_output(second);
    if (!a && !b) return {};
    if (!a || !b || a->node != b->node || a->stream != b->stream || a->at != b->at) {
      return fmt::format(
          "the runs part with different events: in the first run, {}; in the "
          "second run, {}",
          output_in_words(a), output_in_words(b));
    }
    std::size_t& offset = offsets[{a->node, a->stream}];
    if (a != b) {
      const auto same = static_cast<std::size_t>(std::ranges::mismatch(a->bytes, b->bytes).in1 -
                                                 a->bytes.begin());
      return fmt::format(
          "at {}, the bytes that {} {} differ at offset {}: {} in the first run, {} in the second",
          to_text(a->at), name_of_endpoint(a->node), a->stream, offset + same,
          output_excerpt(a->bytes, same), output_excerpt(b->bytes, same));
    }
    offset += a->bytes.size();
  }
}

}  // namespace lockstep::sim
