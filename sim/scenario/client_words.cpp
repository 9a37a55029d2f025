#include "sim/scenario/client_words.hpp"

#include <map>
#include <utility>

namespace lockstep::sim {

const ProtocolFormat& with_client_words(const ProtocolFormat& format, Reader& top) {
  if (format.name != "programs" || format.definition != nullptr) return format;
  Reader client = top.object("config").object("client");
  if (!client.has("operations") && !client.has("rules")) return format;
  ProtocolFormat own = format;
  for (const auto& [key, names] :
       {std::pair{"operations", &own.operations}, {"rules", &own.rules}}) {
    const auto list = client.take(key);
    if (!list) continue;
    for (const Value& item : list->items()) names->push_back(item.string());
  }
  using Names = std::vector<std::string>;
  static std::map<std::pair<Names, Names>, ProtocolFormat> known;
  return known.try_emplace({own.operations, own.rules}, own).first->second;
}

}  // namespace lockstep::sim
