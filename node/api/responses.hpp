// What actions came to, as clients are told it (docs/reference/keys_api.md).
//
// Written as text at once: pages and events are long or many, and a document that is built first
// costs more than all that the store does for them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/kv/operation.hpp"
#include "net/http/server.hpp"
#include "node/api/etags.hpp"
#include "node/api/json_answer.hpp"

namespace lockstep::node {

void append_change(const kv::Change& change, const ETags& etags, std::string& out);

[[nodiscard]] net::HttpResponse response_of(kv::Refused refused);
// Of one key. `known`: the client's If-None-Match.
[[nodiscard]] net::HttpResponse value_response(kv::Item item, std::string_view known,
                                               const ETags& etags);
[[nodiscard]] net::HttpResponse page_response(kv::Page page, kv::Detail detail, const ETags& etags);

// What the answer needs to know of a transaction.
struct Outline {
  explicit Outline(const kv::Transaction& wish);
  std::vector<bool> then, otherwise;  // which steps are gets
  bool then_grants = false, otherwise_grants = false;
};
[[nodiscard]] net::HttpResponse transaction_response(kv::Committed committed,
                                                     const Outline& outline, const ETags& etags);

}  // namespace lockstep::node
