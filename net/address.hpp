// HOST:PORT as people write it, and a socket that listens there.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "net/asio.hpp"

namespace lockstep::net {

// "10.0.0.1:7000", "node-1.example:7000", and an IPv6 address in brackets: "[::1]:7000".
[[nodiscard]] inline std::string address_text(const std::string& host, std::uint16_t port) {
  const bool six = host.find(':') != std::string::npos;
  return (six ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

// A name or an IPv4 address, or an IPv6 address if the text stood in brackets.
[[nodiscard]] inline bool is_host(std::string_view host, bool in_brackets) {
  const std::string_view signs = in_brackets ? ":.%" : ".-_";
  return !host.empty() && host.size() <= 253 && std::all_of(host.begin(), host.end(), [&](char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
           signs.find(c) != std::string_view::npos;
  });
}

// The inverse of address_text. Ignores white space around the address, and refuses port 0.
[[nodiscard]] inline std::optional<std::pair<std::string, std::uint16_t>> host_and_port(
    std::string_view text) {
  constexpr std::string_view space = " \t\r\n";
  const std::size_t begin = text.find_first_not_of(space), colon = text.rfind(':');
  if (colon == std::string_view::npos) return std::nullopt;
  std::string_view host = text.substr(begin, colon - begin);
  const bool in_brackets = host.size() > 2 && host.front() == '[' && host.back() == ']';
  if (in_brackets) host = host.substr(1, host.size() - 2);
  const char* const end = text.data() + text.find_last_not_of(space) + 1;
  std::uint16_t port = 0;  // stays 0 if the number is missing or too large
  const bool complete = std::from_chars(text.data() + colon + 1, end, port).ptr == end;
  if (!complete || port == 0 || !is_host(host, in_brackets)) return std::nullopt;
  return std::pair(std::string(host), port);
}

// Opens `acceptor`, which is closed, at an address or a name of this machine. Of the addresses of a
// name the first one is taken that the machine has: "localhost" may stand for ::1 as well where
// there is no IPv6. Throws boost::system::system_error.
template <class Acceptor>
void listen_at(Acceptor& acceptor, asio::io_context& io, const std::string& host,
               std::uint16_t port) {
  using asio::ip::tcp;
  const auto open = [&](const tcp::endpoint& at, ErrorCode& error) {
    acceptor.open(at.protocol(), error);
    if (!error) acceptor.set_option(asio::socket_base::reuse_address(true), error);
    if (!error) acceptor.bind(at, error);
    if (!error) acceptor.listen(asio::socket_base::max_listen_connections, error);
    ErrorCode ignored;  // the first error is the one that counts
    if (error) acceptor.close(ignored);
  };
  ErrorCode error;
  const auto address = asio::ip::make_address(host, error);
  if (!error) {
    open({address, port}, error);
  } else {
    for (const auto& found : tcp::resolver(io).resolve(
             host, std::to_string(port), tcp::resolver::passive | tcp::resolver::numeric_service)) {
      open(found.endpoint(), error);
      if (error != asio::error::address_family_not_supported &&
          error != boost::system::errc::address_not_available)
        break;
    }
  }
  if (error) throw boost::system::system_error(error);
}

}  // namespace lockstep::net
