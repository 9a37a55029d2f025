// LogComparison: whether the logs of the nodes agree on what is committed, read page by page from
// GET /v1/log.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "node/harness/node_process.hpp"

namespace lockstep::processes {

class LogComparison {
 public:
  // Reads everything that is committed there, then calls `done`.
  void read(NodeProcess& node, std::uint32_t place, std::function<void()> done);
  // One sentence for the first entry of each node that is another one elsewhere.
  [[nodiscard]] const std::vector<std::string>& differences() const { return differences_; }
  // Why the lack of differences proves nothing, or an empty string.
  [[nodiscard]] std::string gap() const;
  // Returns the index after the last committed entry of the page, or 0 if no page follows.
  std::uint64_t compare(const nlohmann::json& page, std::uint32_t place);

 private:
  void read_from(NodeProcess& node, std::uint32_t place, std::uint64_t index,
                 std::function<void()> done);

  struct Entry {
    std::uint32_t place = 0;  // of the node that told it first
    std::string text;
  };
  std::map<std::uint64_t, Entry> committed_;  // by index
  std::vector<std::string> differences_;
  std::set<std::uint32_t> unread_;  // the nodes that owe a page
  bool has_page_ = false;
};

}  // namespace lockstep::processes
