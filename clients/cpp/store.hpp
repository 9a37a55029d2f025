// RemoteStore: the store of a cluster, for programs. Every call waits for its answer.
//
// Promises that reads are linearizable and that a write takes effect at most once, however often it
// had to be sent, and to whichever leader: one that returns took effect exactly once. A call
// without a result throws StoreError. It needs a cluster at raft::revisions_level
// (docs/reference/keys_api.md).
//
// Used by one thread at a time; another thread makes its own from servers(). Locks: lock.hpp.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "clients/cpp/remote_client.hpp"
#include "clients/cpp/store_error.hpp"

namespace lockstep::node {

struct Transacted : kv::Committed {
  kv::LeaseId lease = {};  // created by the transaction's `ttl`; 0 if there is none
};

class RemoteStore {
 public:
  // `servers`: "HOST:PORT,…" or "https://HOST:PORT,…"; one that answers is enough, and tells the
  // others. `timeout`: of each call. Also throws std::invalid_argument for what is no address, and
  // std::runtime_error for a file of `login` that cannot be used.
  explicit RemoteStore(std::string_view servers, const Login& login = {},
                       Duration timeout = seconds(5));
  // REQUIRES: servers not empty.
  RemoteStore(std::vector<Server> servers, Duration timeout);

  [[nodiscard]] std::optional<kv::Item> get(const std::string& key);
  // These three tell the revision of the write. `lease`: the key goes when that ends.
  kv::Revision put(std::string key, std::string value, kv::LeaseId lease = {});
  kv::Revision append(std::string key, std::string value);
  kv::Revision erase(std::string key);
  // Conditions that do not hold are no error: see `succeeded`.
  Transacted transact(kv::Transaction transaction);

  // All keys that begin so. Each page is of one moment, and `revision` that of the first: who
  // watches after it misses nothing, but may be told of a change that is in the list already.
  [[nodiscard]] kv::Page list(const std::string& prefix, kv::Detail detail = kv::Detail::values);
  [[nodiscard]] kv::Page page(kv::Range range);

  [[nodiscard]] kv::LeaseId grant(Duration ttl);
  // True: it lasts its time to live from when this was called. False: it has ended.
  [[nodiscard]] bool keep_alive(kv::LeaseId lease);
  // Its keys go. False: it had ended.
  bool revoke(kv::LeaseId lease);

  // The next changes after that revision, as soon as there are any; none when `wait` is over, or up
  // to a quarter of a second later. Refused as too_old where they are forgotten: list anew.
  [[nodiscard]] kv::Followed changes(const kv::Span& span, kv::Revision after, Duration wait);
  // Every change after that revision, once and in order, until `told` says false. It waits out
  // times without a leader.
  void watch(const kv::Span& span, kv::Revision after,
             const std::function<bool(const kv::Change&)>& told);

  [[nodiscard]] const std::vector<Server>& servers() const { return servers_; }
  [[nodiscard]] Duration timeout() const { return timeout_; }

 private:
  [[nodiscard]] kv::Result perform(kv::Action action);
  [[nodiscard]] bool perform_on_lease(kv::Action action);

  std::vector<Server> servers_;
  Duration timeout_;
  net::asio::io_context io_{1};
  RemoteClient client_;
};

}  // namespace lockstep::node
