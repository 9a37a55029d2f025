#include "sim/hosted/programs/clients/http_reply.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

namespace lockstep::sim::programs {
namespace {

using ReplyState = HttpReply::State;

std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(" \t")));
  return text.substr(0, text.find_last_not_of(" \t\r") + 1);
}

std::optional<std::string_view> take_http_line(std::string_view& bytes) {
  const std::size_t end = bytes.find('\n');
  if (end == std::string_view::npos) return std::nullopt;
  const std::string_view line = bytes.substr(0, end);
  bytes.remove_prefix(end + 1);
  return without_blanks(line);
}

std::optional<std::size_t> whole_number(std::string_view text, int base) {
  std::size_t number = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number, base);
  return error == std::errc() && end == text.end() ? std::optional(number) : std::nullopt;
}

ReplyState take_headers(std::string_view& bytes, std::map<std::string, std::string>& headers) {
  while (const auto line = take_http_line(bytes)) {
    if (line->empty()) return ReplyState::complete;
    const std::size_t colon = line->find(':');
    if (colon == std::string_view::npos) return ReplyState::malformed;
    std::string& value = headers[in_lower_case(line->substr(0, colon))];
    value.append(value.empty() ? "" : ", ").append(without_blanks(line->substr(colon + 1)));
  }
  return ReplyState::incomplete;
}

ReplyState take_chunks(std::string_view& bytes, HttpReply& reply) {
  while (const auto line = take_http_line(bytes)) {
    const auto size = whole_number(without_blanks(line->substr(0, line->find(';'))), 16);
    if (!size) return ReplyState::malformed;
    if (*size == 0) return take_headers(bytes, reply.headers);
    if (bytes.size() < *size) break;
    reply.body += bytes.substr(0, *size);
    bytes.remove_prefix(*size);
    const auto rest = take_http_line(bytes);
    if (rest && !rest->empty()) return ReplyState::malformed;
  }
  return ReplyState::incomplete;
}

ReplyState take_body(std::string_view& bytes, bool is_closed, HttpReply& reply) {
  if (reply.status == 204 || reply.status == 304) return ReplyState::complete;
  if (const auto coding = reply.headers.find("transfer-encoding"); coding != reply.headers.end()) {
    return in_lower_case(coding->second) == "chunked" ? take_chunks(bytes, reply)
                                                      : ReplyState::malformed;
  }
  std::optional<std::size_t> size = bytes.size();
  if (const auto length = reply.headers.find("content-length"); length != reply.headers.end())
    size = whole_number(length->second, 10);
  else if (!is_closed)
    return ReplyState::incomplete;
  if (!size) return ReplyState::malformed;
  if (bytes.size() < *size) return ReplyState::incomplete;
  reply.body = bytes.substr(0, *size);
  bytes.remove_prefix(*size);
  return ReplyState::complete;
}

}  // namespace

std::string in_lower_case(std::string_view text) {
  std::string lower(text);
  for (char& letter : lower) {
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
  }
  return lower;
}

HttpReply parse_http_reply(std::string_view bytes, bool is_closed) {
  constexpr std::string_view version = "HTTP/1.";
  HttpReply reply;
  bool is_old = false;
  while (reply.status < 200) {  // interim replies precede the final one
    if (!version.starts_with(bytes.substr(0, version.size()))) return {ReplyState::malformed};
    const auto line = take_http_line(bytes);
    if (!line) return {};
    const auto status = line->size() >= 12 ? whole_number(line->substr(9, 3), 10) : std::nullopt;
    if (!status) return {ReplyState::malformed};
    is_old = line->starts_with("HTTP/1.0");
    reply = {.status = static_cast<int>(*status)};
    const ReplyState head = take_headers(bytes, reply.headers);
    if (head != ReplyState::complete) return {head};
  }
  reply.state = take_body(bytes, is_closed, reply);
  const auto wish = reply.headers.find("connection");
  const std::string option = wish == reply.headers.end() ? "" : in_lower_case(wish->second);
  reply.keeps_connection =
      !is_closed && bytes.empty() &&
      (is_old ? option == "keep-alive" : option.find("close") == std::string::npos);
  return reply;
}

}  // namespace lockstep::sim::programs
