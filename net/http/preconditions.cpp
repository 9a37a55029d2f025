#include "net/http/preconditions.hpp"

#include <algorithm>
#include <utility>

#include "net/http/response_text.hpp"

namespace lockstep::net {
namespace {

std::string_view without_any(std::string_view ends, std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(ends), text.size()));
  return text.substr(0, text.find_last_not_of(ends) + 1);
}

// No ETag of this server contains a comma.
bool lists_etag(std::string_view header, std::string_view etag, bool accepts_weak) {
  if (header == "*") return true;
  const auto is_comparable = [accepts_weak](std::string_view& tag) {
    const bool is_weak = tag.starts_with("W/");
    tag = without_any("\"", tag.substr(is_weak ? 2 : 0));
    return accepts_weak || !is_weak;
  };
  if (!is_comparable(etag)) return false;
  for (std::size_t at = 0; at < header.size();) {
    const std::size_t end = std::min(header.find(',', at), header.size());
    std::string_view listed = without_any(" \t", header.substr(at, end - at));
    if (is_comparable(listed) && listed == etag) return true;
    at = end + 1;
  }
  return false;
}

}  // namespace

bool matches_strongly(std::string_view header, std::string_view etag) {
  return lists_etag(header, etag, false);
}

bool matches_weakly(std::string_view header, std::string_view etag) {
  return lists_etag(header, etag, true);
}

std::unique_ptr<Preconditions> Preconditions::of_read(const HttpRequest& request) {
  const std::string* const wanted = request.header("if-match");
  const std::string* const unwanted = request.header("if-none-match");
  if (wanted == nullptr && unwanted == nullptr) return nullptr;
  if (request.method != "GET" && request.method != "HEAD") return nullptr;
  auto conditions = std::make_unique<Preconditions>();
  if (wanted != nullptr) conditions->match = *wanted;
  if (unwanted != nullptr) conditions->none_match = *unwanted;
  return conditions;
}

void Preconditions::apply(HttpResponse& response) const {
  const auto etag = std::find_if(response.headers.begin(), response.headers.end(),
                                 [](const auto& header) { return header.first == "ETag"; });
  if (etag == response.headers.end() || (response.status != 200 && response.status != 304)) return;
  HttpResponse instead{304};
  if (match && !matches_strongly(*match, etag->second)) {
    instead = refusal_response(412, "the ETag is not in If-Match; omit If-Match to read anyway");
  } else if (!none_match || !matches_weakly(*none_match, etag->second)) {
    return;
  }
  instead.headers = std::move(response.headers);
  response = std::move(instead);
}

}  // namespace lockstep::net
