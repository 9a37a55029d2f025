// Preserves this process as it is now. Each request is later answered by a new copy of that state,
// so it sees neither what this process has done since nor what other requests have done.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "sim/base/process/child.hpp"

namespace lockstep {

class ForkServer {
 public:
  using Work = std::function<std::string(const std::string& request)>;
  struct Reply {
    bool answered = false;
    std::string text;  // the result of the work, or else how its process ended: "signal 11"
  };

  // What the work prints is discarded. Throws std::runtime_error if no process can be started.
  explicit ForkServer(const Work& work);
  ~ForkServer();
  ForkServer(const ForkServer&) = delete;
  ForkServer& operator=(const ForkServer&) = delete;

  // Throws std::runtime_error if the preserved process is gone.
  [[nodiscard]] Reply call(const std::string& request) const;

 private:
  int socket_ = -1;
  std::unique_ptr<Child> process_;
};

}  // namespace lockstep
