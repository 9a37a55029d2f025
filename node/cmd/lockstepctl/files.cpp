// `lockstepctl files …`: whom a member knows, what it offers and finds.
#include <fmt/format.h>

#include <string>
#include <vector>

#include "node/cmd/lockstepctl/everybody.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/files_place.hpp"
#include "node/cmd/lockstepctl/order.hpp"
#include "node/config/value.hpp"

namespace lockstep::ctl {
namespace {

constexpr Duration index_time = seconds(3600);  // all of a large folder may have to be hashed

std::string text_at(const FilesJson& json, const char* key) {
  return node::one_line(json.value(key, std::string()));
}

}  // namespace

int files_directory(const Common& common, const FilesWords& words) {
  const Place place = files_place(common, words);
  const auto json = ask_files(place, "GET", "/v1/directory", common.timeout);
  if (common.json) {
    fmt::print("{}\n", json.dump());
    return exit_ok;
  }
  if (!json.contains("members"))
    throw Stop(exit_failed, place.text() + " runs an older version; --json has its neighbours");
  std::vector<std::vector<std::string>> rows{{"NODE", "ADDRESS", "STATE"}};
  for (const FilesJson& member : json["members"]) {
    const auto id = member.value("node", 0ULL);
    const bool is_here = id == json.value("node", 0ULL);
    const char* const absent = is_here ? "logged out" : "away";
    rows.push_back({fmt::format("{}{}", id, is_here ? " (here)" : ""), text_at(member, "address"),
                    member.value("present", false) ? "present" : absent});
  }
  print_columns(rows);
  return exit_ok;
}

int files_login(const Common& common, const FilesWords& words) {
  require_token(common);
  return carry_out(common, {.place = files_place(common, words), .target = "/v1/directory/login"},
                   "done");
}

int files_logout(const Common& common, const FilesWords& words) {
  require_token(common);
  return carry_out(common, {.place = files_place(common, words), .target = "/v1/admin/logout"},
                   "done");
}

int files_list(const Common& common, const FilesWords& words) {
  const Place place = files_place(common, words);
  std::vector<std::vector<std::string>> rows{{"NAME", "SIZE", "FILE"}};
  std::string after;
  for (bool more = true; more;) {
    const auto page =
        ask_files(place, "GET", "/v1/files?after=" + percent_encoded(after), common.timeout);
    const FilesJson files = page.value("files", FilesJson::array());
    for (const FilesJson& file : files) {
      if (common.json) fmt::print("{}\n", file.dump());
      after = file.value("name", std::string());
      rows.push_back({text_at(file, "name"), std::to_string(file.value("size", 0ULL)),
                      text_at(file, "file").substr(0, 16)});
    }
    more = page.value("more", false) && !files.empty();
  }
  if (!common.json) print_columns(rows);
  return exit_ok;
}

int files_index(const Common& common, const FilesWords& words) {
  const auto json = ask_files(files_place(common, words), "POST", "/v1/files/index", index_time);
  if (common.json) {
    fmt::print("{}\n", json.dump());
    return exit_ok;
  }
  const auto count = [&](const char* key) { return json.value(key, FilesJson::array()).size(); };
  for (const FilesJson& file : json.value("skipped", FilesJson::array()))
    fmt::print(stderr, "lockstepctl: {} is not shared: {}\n", text_at(file, "name"),
               text_at(file, "reason"));
  fmt::print("{} files are offered, {} of them new; {} are gone\n", json.value("files", 0ULL),
             count("added"), count("removed"));
  return exit_ok;
}

int files_search(const Common& common, const FilesWords& words) {
  std::string target = fmt::format("/v1/search?{}={}", words.by_words ? "words" : "name",
                                   percent_encoded(words.text));
  if (words.ttl) target += fmt::format("&ttl={}", *words.ttl);
  if (words.everywhere) target += "&everywhere=1";
  const Duration time = std::max(common.timeout, seconds(30));  // others may be before it
  const auto json = ask_files(files_place(common, words), "GET", target, time);
  const FilesJson sources = json.value("sources", FilesJson::array());
  std::vector<std::vector<std::string>> rows{{"NODE", "NAME", "SIZE", "FILE", "ADDRESS"}};
  for (const FilesJson& source : sources) {
    rows.push_back({fmt::format("{}{}", source.value("node", 0ULL),
                                source.value("here", false) ? " (here)" : ""),
                    text_at(source, "name"), std::to_string(source.value("size", 0ULL)),
                    text_at(source, "file").substr(0, 16), text_at(source, "address")});
  }
  if (common.json) {
    fmt::print("{}\n", json.dump());
  } else if (!sources.empty()) {
    print_columns(rows);
  } else {
    fmt::print(stderr, "lockstepctl: no reachable member has the file\n");
  }
  return sources.empty() ? exit_no : exit_ok;
}

}  // namespace lockstep::ctl
