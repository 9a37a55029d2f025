#include "tools/bench/node/zookeeper/load.hpp"

#include <memory>
#include <string>
#include <vector>

#include "tools/bench/node/zookeeper/closed_loop.hpp"
#include "tools/bench/node/zookeeper/keys.hpp"

namespace lockstep::processes::zookeeper {
namespace {

// All sessions take their keys from one round.
struct KeyRound {
  std::vector<std::string> paths;
  std::size_t next = 0;
};

class OneKey final : public Routine {
 public:
  OneKey(KeyRound& round, const Traffic& traffic)
      : round_(round), writes_(traffic.writes), value_(traffic.value_bytes, 'x') {}

  void ask(Session& session) override {
    const std::string& path = round_.paths[round_.next++ % round_.paths.size()];
    if (writes_)
      session.set(path, value_);
    else
      session.sync_and_get(path);
  }

  Verdict judge(const Session& session, bool done) override {
    return done && (writes_ || session.got_bytes() == value_.size()) ? Verdict::right
                                                                     : Verdict::wrong;
  }

 private:
  KeyRound& round_;
  bool writes_;
  std::string value_;
};

}  // namespace

LoadResult run_load(std::uint16_t port, const Traffic& traffic) {
  KeyRound round;
  for (unsigned key = 0; key < traffic.keys; ++key) round.paths.push_back(path_of(key));
  Routines routines;
  for (unsigned i = 0; i < traffic.connections; ++i)
    routines.push_back(std::make_unique<OneKey>(round, traffic));
  return run_closed_loop(port, traffic.length, routines);
}

}  // namespace lockstep::processes::zookeeper
