// Cluster: the agenda's commands and reads, through this node's coordinator. Reads are
// linearizable.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/agenda/encoding.hpp"
#include "core/kv/operation.hpp"
#include "net/asio.hpp"
#include "node/services/agenda/api_error.hpp"

namespace lockstep::agenda {

template <class Record>
[[nodiscard]] Record record_in(const std::string& key, std::string_view value) {
  std::optional<Record> record = decoded<Record>(value);
  if (!record) throw api_error_of({Why::damaged, key});
  return *std::move(record);
}

// Calls job(0) to job(count - 1), so many at a time, and then `done`. Each job calls `next` once,
// or `stop`: then nothing more begins, and the first trouble goes to `fail`.
using Job =
    std::function<void(std::size_t place, const Fail& stop, const std::function<void()>& next)>;
void run_jobs(std::size_t count, std::size_t at_a_time, Fail fail, Job job,
              std::function<void()> done);

class Cluster {
 public:
  // Nothing: there was no answer. `is_exempt`: a full store takes the write too.
  using Act = std::function<void(kv::Action, bool is_exempt,
                                 std::function<void(std::optional<kv::Result>&&)>)>;
  using IsExtended = std::function<std::optional<bool>()>;  // as Reach::is_extended
  using Value = std::optional<std::string>;
  using Items = std::vector<kv::Item>;

  Cluster(net::asio::io_context& io, Act act, std::function<void()> flush, IsExtended is_extended,
          Usage quota)
      : io_(io),
        act_(std::move(act)),
        flush_(std::move(flush)),
        is_extended_(std::move(is_extended)),
        quota_(quota) {}

  [[nodiscard]] bool is_extended() const { return is_extended_().value_or(true); }

  // A refusal is a ApiError. So is a wish that needs a higher feature level than the cluster has.
  void command(const std::string& by, Wish wish, Fail fail, std::function<void(const Done&)> then);
  void read(const std::string& key, Fail fail, std::function<void(Value&&)> then);
  void read_all(std::vector<std::string> keys, Fail fail,
                std::function<void(std::vector<Value>&&)> then);
  // Page by page; a member gathers the next one while `each` has this one.
  void list(std::string prefix, Fail fail, std::function<void(Items&&)> each,
            std::function<void()> done);

 private:
  struct Listing;

  void submit(Command command, int tries_left, Fail fail, std::function<void(const Done&)> then);
  void ask_for_page(const std::shared_ptr<Listing>& listing, std::string after);
  void take_page(const std::shared_ptr<Listing>& listing, kv::Page page);
  void ask(kv::Action action, Fail fail, std::function<void(kv::Result&&)> then,
           bool is_exempt = false);
  void run(kv::Procedure procedure, bool is_exempt, Fail fail,
           std::function<void(const Done&)> then);

  net::asio::io_context& io_;
  Act act_;
  std::function<void()> flush_;
  IsExtended is_extended_;
  Usage quota_;
};

}  // namespace lockstep::agenda
