#include "net/http/response_text.hpp"

#include <algorithm>
#include <array>
#include <boost/beast/http/status.hpp>
#include <charconv>
#include <cstdint>
#include <cstring>

namespace lockstep::net {
namespace {

// Writes into room that was made before: a string's own appends were a tenth of what a get costs.
class Pen {
 public:
  explicit Pen(char* at) : at_(at) {}
  [[nodiscard]] char* at() const { return at_; }

  [[gnu::always_inline]] Pen& operator<<(std::string_view text) {
    at_ = std::copy(text.begin(), text.end(), at_);
    return *this;
  }
  Pen& operator<<(std::size_t number) {
    constexpr std::size_t most_digits = 20;
    at_ = std::to_chars(at_, at_ + most_digits, number).ptr;
    return *this;
  }
  // Nothing in it ends the line.
  void header(std::string_view name, std::string_view value) {
    char* next = at_;
    *this << name << ": " << value;
    while (at_ - next >= 8 && !has_control(next)) next += 8;
    for (; next < at_; ++next) {
      if (static_cast<unsigned char>(*next) < ' ' && *next != '\t') *next = ' ';
    }
    *this << "\r\n";
  }

 private:
  // Among eight bytes: only one below a space borrows without having had its top bit set.
  static bool has_control(const char* bytes) {
    constexpr std::uint64_t each = 0x0101010101010101;
    std::uint64_t word = 0;
    std::memcpy(&word, bytes, sizeof word);
    return ((word - each * ' ') & ~word & each * 0x80) != 0;
  }

  char* at_;
};

// Formats the line once a second. No program here leaves the C locale, whose names HTTP uses.
std::string_view date_line(std::time_t date) {
  thread_local std::time_t formatted = -1;
  thread_local std::array<char, 48> line;
  thread_local std::size_t size = 0;
  if (std::tm parts; date != formatted && gmtime_r(&date, &parts) != nullptr) {
    size = std::strftime(line.data(), line.size(), "Date: %a, %d %b %Y %T GMT\r\n", &parts);
    formatted = date;
  }
  return {line.data(), size};
}

}  // namespace

void append_response(std::string& out, const HttpResponse& response, const ResponseForm& form) {
  const auto reason =
      boost::beast::http::obsolete_reason(boost::beast::http::int_to_status(response.status));
  constexpr std::size_t own_words = 224;  // more than all that is written here without being given
  std::size_t room = own_words + reason.size() + response.type.size();
  for (const auto& [name, value] : response.headers) room += name.size() + value.size() + 4;
  out.resize(out.size() + room);
  Pen pen(out.data() + out.size() - room);
  pen << "HTTP/1.1 " << response.status << " " << std::string_view(reason.data(), reason.size())
      << "\r\n"
      << date_line(form.date);
  // The only protocol that this server upgrades to (RFC 9110, 15.5.22).
  if (response.status == 426) pen << "Upgrade: websocket\r\nConnection: Upgrade\r\n";
  const bool without_body =
      response.status == 101 || response.status == 204 || response.status == 304;
  if (!without_body && !response.type.empty()) pen.header("Content-Type", response.type);
  if (!without_body && !form.endless) {
    pen << "Content-Length: " << (response.rest ? response.rest->size() : response.body.size())
        << "\r\n";
  }
  for (const auto& [name, value] : response.headers) pen.header(name, value);
  if (!form.keep_alive) {
    pen << "Connection: close\r\n";
  } else if (form.old) {
    pen << "Connection: keep-alive\r\n";
  }
  pen << "\r\n";
  out.resize(static_cast<std::size_t>(pen.at() - out.data()));
  if (!without_body && !form.head && !response.rest) out.append(response.body);
}

HttpResponse refusal_response(unsigned status, std::string_view reason) {
  HttpResponse response;
  response.status = status;
  response.body = R"({"outcome":"refused","reason":")";
  for (const char c : reason) {
    if (c == '"' || c == '\\') response.body.push_back('\\');
    response.body.push_back(static_cast<unsigned char>(c) < ' ' ? ' ' : c);
  }
  response.body += "\"}\n";
  return response;
}

}  // namespace lockstep::net
