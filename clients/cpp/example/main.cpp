// Counts its own runs under a lock: store_example SERVERS [TOKEN [AUTHORITY]]
#include <iostream>

#include "clients/cpp/lock.hpp"
#include "clients/cpp/store.hpp"

using namespace lockstep;

int main(int argc, char** argv) try {
  const auto word = [&](int i) { return i < argc ? argv[i] : ""; };
  node::RemoteStore store(word(1), {.token = word(2), .trust = {.authority = word(3)}});
  const auto lock = node::Lock::take(store, "example");  // waits; is released at the end
  const auto runs = store.get("example/runs");
  const std::string count = std::to_string(runs ? std::stoi(runs->value) + 1 : 1);
  const kv::Revision before = store.list("example/").revision;
  store.transact({.then = {{kv::Verb::put, "example/runs", count}}, .fence = lock->fence()});
  store.put("example/running", lock->token(), store.grant(seconds(30)));  // goes by itself
  store.watch({.key = "example/", .is_prefix = true}, before, [](const kv::Change& change) {
    std::cout << change.key << " = " << change.value << "\n";
    return change.key != "example/running";  // whether to go on
  });
} catch (const std::exception& error) {
  std::cerr << error.what() << "\n";
  return 1;
}
