#include "sim/hosted/programs/network/name_server.hpp"

#include <cctype>

namespace lockstep::sim::programs {

std::optional<std::string> answer_name_query(const Hosts& hosts, std::string_view query,
                                             std::set<std::string>& unknown) {
  using namespace std::string_view_literals;
  constexpr std::size_t header_size = 12, type_and_class_size = 4;
  std::string name;
  std::size_t at = header_size;
  while (at < query.size() && query[at] != '\0') {
    const std::size_t size = static_cast<unsigned char>(query[at++]);
    if (!name.empty()) name += '.';
    for (const char letter : query.substr(at, size))
      name += static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
    at += size;
  }
  if (++at + type_and_class_size > query.size()) return std::nullopt;

  const std::optional<Ip> ip = hosts.ip_named(name);
  if (!ip && !name.ends_with(".arpa")) unknown.insert(name);
  const bool has_record = ip && query.substr(at, 2) == "\0\1"sv;  // of type A
  std::string reply(query.substr(0, 2));
  reply += ip ? "\x85\x80"sv : "\x85\x83"sv;  // an authoritative answer, or "no such name"
  reply += has_record ? "\0\1\0\1\0\0\0\0"sv : "\0\1\0\0\0\0\0\0"sv;  // the sections' counts
  reply += query.substr(header_size, at + type_and_class_size - header_size);
  if (!has_record) return reply;
  reply += "\xc0\x0c\0\1\0\1\0\0\0\x3c\0\4"sv;  // the question's name, A, IN, 60 s, four bytes
  for (const int shift : {24, 16, 8, 0}) reply += static_cast<char>(*ip >> shift);
  return reply;
}

}  // namespace lockstep::sim::programs
