// A Maelstrom node for `broadcast` that passes each new value to its other neighbours once. It is
// several times cheaper than node.py, because it only searches its input for the keys that it
// needs.
#include <iostream>
#include <set>
#include <sstream>
#include <string>
#include <vector>

namespace {

// Returns the JSON text of a number, a name, or the inside of a flat list; empty without the key.
std::string value_of(const std::string& line, const std::string& quoted_key) {
  const std::size_t key = line.find(quoted_key + ":");
  if (key == std::string::npos) return "";
  const std::size_t start = key + quoted_key.size() + 1;
  if (line[start] == '[') return line.substr(start + 1, line.find(']', start) - start - 1);
  return line.substr(start, line.find_first_of(",}", start) - start);
}

class FloodNode {
 public:
  void receive(const std::string& line) {
    self_ = value_of(line, R"("dest")");
    const std::string from = value_of(line, R"("src")");
    std::string type = value_of(line, R"("type")");
    if (type == R"("broadcast")") flood(from, value_of(line, R"("message")"));
    if (type == R"("topology")") {
      std::istringstream names(value_of(line, self_));
      for (std::string name; std::getline(names, name, ',');) neighbours_.push_back(name);
    }
    const std::string id = value_of(line, R"("msg_id")");
    if (id.empty()) return;
    const std::string result = type == R"("read")" ? R"(,"messages":[)" + list_ + "]" : "";
    send(from, type.insert(type.size() - 1, "_ok"), R"("in_reply_to":)" + id + result);
  }

 private:
  void flood(const std::string& from, const std::string& value) {
    if (!seen_.insert(value).second) return;
    list_ += (list_.empty() ? "" : ",") + value;
    for (const std::string& neighbour : neighbours_) {
      if (neighbour != from) send(neighbour, R"("broadcast")", R"("message":)" + value);
    }
  }
  void send(const std::string& to, const std::string& type, const std::string& fields) const {
    std::cout << R"({"src":)" << self_ << R"(,"dest":)" << to << R"(,"body":{"type":)" << type
              << "," << fields << "}}\n";
  }

  std::string self_, list_;
  std::vector<std::string> neighbours_;
  std::set<std::string> seen_;
};

}  // namespace

int main() {
  std::ios::sync_with_stdio(false);
  FloodNode node;
  for (std::string line; std::getline(std::cin, line);) node.receive(line);  // flushes std::cout
}
