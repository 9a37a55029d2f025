#include "node/api/fencing_header.hpp"

#include <charconv>
#include <type_traits>
#include <utility>

#include "core/leadership/token_agent.hpp"

namespace lockstep::node {

std::optional<kv::Fence> fence_in(std::string_view header) {
  constexpr std::size_t longest_issuer = 256;
  std::string issuer = leadership::election_issuer;
  if (const std::size_t colon = header.rfind(':'); colon != std::string_view::npos) {
    if (colon == 0 || colon > longest_issuer) return std::nullopt;
    issuer = header.substr(0, colon);
    header.remove_prefix(colon + 1);
  }
  std::uint64_t epoch = 0, number = 0;
  const char* const end = header.data() + header.size();
  const auto first = std::from_chars(header.data(), end, epoch);
  if (first.ec != std::errc() || first.ptr == end || *first.ptr != '.') return std::nullopt;
  const auto second = std::from_chars(first.ptr + 1, end, number);
  if (second.ec != std::errc() || second.ptr != end) return std::nullopt;
  return kv::Fence{std::move(issuer), {Epoch(epoch), number}};
}

std::string token_text(const fencing::Token& token) {
  return std::to_string(token.epoch.value()) + "." + std::to_string(token.number);
}

kv::Operation fenced(kv::Operation operation, const kv::Fence& fence) {
  if (auto* asked = std::get_if<kv::Authorized>(&operation)) {
    if (auto* wish = std::get_if<kv::Transaction>(&asked->action)) wish->fence = fence;
    return operation;
  }
  return std::visit(
      [&]<class One>(One& one) -> kv::Operation {
        if constexpr (std::is_convertible_v<One, kv::Write>)
          return kv::Fenced{fence, std::move(one)};
        else
          return std::move(one);
      },
      operation);
}

}  // namespace lockstep::node
