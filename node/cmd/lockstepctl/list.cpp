// `lockstepctl list`: the keys that begin alike, page after page.
#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/kv/actions.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/order.hpp"
#include "node/cmd/lockstepctl/shown_bytes.hpp"
#include "node/cmd/lockstepctl/words.hpp"
#include "node/config/json_bytes.hpp"

namespace lockstep::ctl {
namespace {

using ListJson = nlohmann::ordered_json;

struct ListWords {
  std::string prefix;
  bool values = false, count = false;
};

std::string from_base64(const std::string& letters) {
  std::string bytes = node::from_base64(letters).value_or("");
  if (bytes.empty())
    throw Stop(exit_failed,
               "the server returned a key that is not valid base64; check its version");
  return bytes;
}

// The parameter that asks for the page behind this one; none behind the last.
std::optional<std::string> behind(const ListJson& page) {
  if (page.contains("next_base64"))
    return "&after=" + percent_encoded(from_base64(page.at("next_base64").get<std::string>()));
  if (page.at("next").is_null()) return std::nullopt;
  return "&after=" + percent_encoded(page.at("next").get<std::string>());
}

// As the pages come, so that a store of any size takes the memory of one.
class ListPrinter {
 public:
  ListPrinter(bool json, const ListWords& words) : json_(json), words_(words) {}

  void add(const ListJson& page) {
    if (json_ && !std::exchange(begun_, true))
      fmt::print(R"({{"position":{}{})", page.at("position").dump(),
                 words_.count ? "" : R"(,"keys":[)");
    if (words_.count) {
      count_ += page.at("count").get<std::uint64_t>();
      return;
    }
    for (const ListJson& item : page.at("keys")) print(item);
  }

  void finish() const {
    if (json_) return fmt::print("{},\"count\":{}}}\n", words_.count ? "" : "]", count_);
    if (words_.count) fmt::print("{}\n", count_);
  }

 private:
  void print(const ListJson& item) {
    if (json_) {
      fmt::print("{}{}", count_ == 0 ? "" : ",", item.dump());
    } else if (words_.values) {
      fmt::print("{}\t{}\n", shown_bytes(item, "key"), shown_bytes(item, "value"));
    } else {
      fmt::print("{}\n", shown_bytes(item, "key"));
    }
    ++count_;
  }

  bool json_;
  const ListWords& words_;
  bool begun_ = false;
  std::uint64_t count_ = 0;
};

int list_keys(const Common& common, const ListWords& words) {
  if (words.values && words.count)
    throw Stop(exit_usage, "--count and --values cannot be combined; give one");
  const std::string first =
      fmt::format("/v1/kv?prefix={}{}{}", percent_encoded(words.prefix),
                  words.count ? "&count" : fmt::format("&limit={}", kv::most_listed),
                  words.values ? "&values" : "");
  const std::vector<Known> all = discover(common);
  Order order{.place = anybody(all), .target = {}, .method = "GET"};
  ListPrinter printer(common.json, words);
  for (std::optional<std::string> after = ""; after;) {
    order.target = first + *after;
    const Answer answer = give_patiently(common, all, order);
    expect_done(order, answer);
    try {
      const ListJson page = ListJson::parse(answer.body);
      printer.add(page);
      after = behind(page);
    } catch (const ListJson::exception&) {
      throw Stop(exit_failed,
                 order.place.text() + " did not return a list of keys; check its version");
    }
  }
  printer.finish();
  return exit_ok;
}

}  // namespace

Word list_word(const Common& common) {
  Word word("list", "List the keys with a prefix, in order");
  word.more =
      "Control characters are shown as \\xNN, and invalid UTF-8 as base64:….\n--json prints the "
      "exact data, and the position to pass to watch --after.";
  auto& words = word.keep<ListWords>();
  word.argument("[PREFIX]", words.prefix, "Key prefix (default: all keys)");
  word.flag("--values", words.values, "Print each key's value after a tab");
  word.flag("--count", words.count, "Print only the number of keys");
  asks_servers(word, common, [&] { return list_keys(common, words); });
  return word;
}

}  // namespace lockstep::ctl
