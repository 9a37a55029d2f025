#include "node/api/responses.hpp"

#include <algorithm>
#include <utility>

#include "net/http/response_text.hpp"

namespace lockstep::node {
namespace {

template <class Tag>
void append_mark(std::string_view name, Strong<Tag> index, const ETags& etags, std::string& out) {
  out.append(",\"").append(name).append("\":\"");
  etags.append(index.value(), out);
  out += '"';
}

void append_stamp(const kv::Item& item, const ETags& etags, std::string& out) {
  append_mark("etag", item.revision, etags, out);
  if (item.lease != kv::LeaseId{}) append_mark("lease", item.lease, etags, out);
}

unsigned status_of(kv::Why why) {
  switch (why) {
    case kv::Why::unknown_token: return 401;
    case kv::Why::forbidden: return 403;
    case kv::Why::malformed: return 400;
    case kv::Why::no_lease:
    case kv::Why::no_such_name: return 404;
    case kv::Why::too_large: return 413;
    case kv::Why::store_full:
    case kv::Why::over_quota: return 507;
    case kv::Why::too_old: return 410;
    case kv::Why::name_taken: return 409;
  }
  return 500;
}

std::vector<bool> gets_among(const std::vector<kv::Step>& steps) {
  std::vector<bool> gets;
  for (const kv::Step& step : steps) gets.push_back(step.verb == kv::Verb::get);
  return gets;
}

}  // namespace

void append_change(const kv::Change& change, const ETags& etags, std::string& out) {
  const bool expired = change.what == kv::Happened::expire;
  out += '{';
  append_field(name_of(expired ? kv::Happened::erase : change.what), change.key, out);
  if (expired) {
    out += R"(,"expired":true)";
  } else if (change.what != kv::Happened::erase) {
    append_field("value", change.value, out += ',');
  }
  if (change.lease != kv::LeaseId{}) append_mark("lease", change.lease, etags, out);
  out += '}';
}

net::HttpResponse response_of(kv::Refused refused) {
  auto response = net::refusal_response(status_of(refused.why), advice_on(refused.why));
  if (refused.why == kv::Why::unknown_token)
    response.headers.emplace_back("WWW-Authenticate", "Bearer");
  if (refused.why == kv::Why::too_old) {
    response.body = R"({"outcome":"too_old",)";
    append_field("reason", advice_on(refused.why), response.body);
    response.body += "}\n";
  }
  return response;
}

net::HttpResponse value_response(kv::Item item, std::string_view known, const ETags& etags) {
  net::HttpResponse response{200, "application/octet-stream"};
  response.headers.reserve(3);
  response.headers.emplace_back("X-Content-Type-Options", "nosniff");
  // A stale read after a start may come before revisions have begun here.
  if (item.revision != kv::Revision{}) {
    const std::string& etag =
        response.headers.emplace_back("ETag", etags.etag(item.revision.value())).second;
    if (known == "*" || known.find(etag) != std::string_view::npos ||
        (!known.empty() && etags.index_in(known) == item.revision.value()))
      response.status = 304;
  }
  if (item.lease != kv::LeaseId{})
    response.headers.emplace_back("Lockstep-Lease", etags.text(item.lease));
  if (response.status == 200) response.body = std::move(item.value);
  return response;
}

net::HttpResponse page_response(kv::Page page, kv::Detail detail, const ETags& etags) {
  JsonAnswer answer;
  std::string& out = answer.text();
  out = R"({"count":)" + std::to_string(page.count);
  append_mark("position", page.revision, etags, out);
  page.more_after ? append_field("next", *page.more_after, out += ',')
                  : void(out += R"(,"next":null)");
  if (detail != kv::Detail::count) {
    out += R"(,"keys":[)";
    for (kv::Item& item : page.items) {
      out += &item == page.items.data() ? "{" : ",{";
      answer.add_field("key", std::move(item.key));
      append_stamp(item, etags, out);
      if (detail == kv::Detail::values) {
        out += ',';
        answer.add_field("value", std::move(item.value));
      }
      out += '}';
    }
    out += ']';
  }
  out += '}';
  return std::move(answer).finish();
}

Outline::Outline(const kv::Transaction& wish)
    : then(gets_among(wish.then)),
      otherwise(gets_among(wish.otherwise)),
      then_grants(grants_lease(wish.ttl, wish.then)),
      otherwise_grants(grants_lease(wish.ttl, wish.otherwise)) {}

net::HttpResponse transaction_response(kv::Committed committed, const Outline& outline,
                                       const ETags& etags) {
  const std::vector<bool>& gets = committed.succeeded ? outline.then : outline.otherwise;
  const auto got = static_cast<std::size_t>(std::count(gets.begin(), gets.end(), true));
  const bool names_lease =
      (outline.then_grants || outline.otherwise_grants) && committed.found.size() == got + 1;
  if (got != committed.found.size() && !names_lease)
    return net::refusal_response(409,
                                 "that Idempotency-Key was already used for a different request");
  JsonAnswer answer;
  std::string& out = answer.text();
  out.append(R"({"outcome":"done","succeeded":)").append(committed.succeeded ? "true" : "false");
  append_mark("position", committed.revision, etags, out);
  if (committed.succeeded ? outline.then_grants : outline.otherwise_grants)
    append_mark("lease", lease_granted(committed, got), etags, out);
  out += R"(,"results":[)";
  auto found = committed.found.begin();
  for (const bool is_get : gets) {
    if (out.back() != '[') out += ',';
    if (!is_get) {
      out += R"({"outcome":"done"})";
    } else if (kv::Item& item = *found++; item.revision == kv::Revision{}) {
      out += R"({"outcome":"missing"})";
    } else {
      out += R"({"outcome":"found",)";
      answer.add_field("value", std::move(item.value));
      append_stamp(item, etags, out);
      out += '}';
    }
  }
  out += "]}";
  return std::move(answer).finish();
}

}  // namespace lockstep::node
