// `lockstepctl campaign`, `transfer` and `faults`: what only an operator may do.
#include <fmt/format.h>

#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/order.hpp"
#include "node/cmd/lockstepctl/words.hpp"

namespace lockstep::ctl {
namespace {

struct FaultWords {
  std::string target;
  std::uint32_t peer = 0;  // 0: all
  bool in = false, out = false;
  bool cut = false, clear = false, crash = false;
  std::optional<Duration> delay, pause, disk_delay;
  std::string drop, duplicate;  // "1/10"; empty: none
};

bool is_ratio(const std::string& text) {
  const auto slash = text.find('/');
  if (slash == std::string::npos) return false;
  const auto over = number_in(text.substr(0, slash)), under = number_in(text.substr(slash + 1));
  return over && under && *under > 0 && *over <= *under;
}

// "" if the words fit together, or what is wrong with them.
std::string wrong_with(const FaultWords& words) {
  const bool link = words.cut || words.delay || !words.drop.empty() || !words.duplicate.empty();
  const bool chosen = words.peer != 0 || words.in || words.out;
  for (const std::string& share : {words.drop, words.duplicate}) {
    if (!share.empty() && !is_ratio(share))
      return fmt::format("\"{}\" is not a fraction; write it like 1/10", share);
  }
  if (words.crash)
    return link || words.clear || chosen || words.disk_delay || words.pause
               ? "--crash cannot be combined with other faults"
               : "";
  if (words.pause && (link || words.clear || chosen || words.disk_delay))
    return "--pause cannot be combined with other faults";
  if (words.disk_delay && (link || words.clear || chosen))
    return "--disk-delay cannot be combined with other faults";
  if (words.clear && link) return "--clear ends faults; give it without --cut, --delay and others";
  if (!link && !words.clear && !words.pause && !words.disk_delay)
    return "specify a fault: --cut, --delay, --drop, --duplicate, --pause, --disk-delay, --crash, "
           "or --clear";
  return "";
}

// Without any fault it heals the link.
std::string link_json(const FaultWords& words, std::uint32_t peer) {
  std::string json = fmt::format(R"({{"peer":{},"direction":"{}")", peer,
                                 words.in == words.out ? "both"
                                 : words.in            ? "in"
                                                       : "out");
  if (words.cut) json += R"(,"cut":true)";
  if (words.delay) json += fmt::format(R"(,"delay_ms":{})", words.delay->milliseconds());
  if (!words.drop.empty()) json += R"(,"drop":)" + json_text(words.drop);
  if (!words.duplicate.empty()) json += R"(,"duplicate":)" + json_text(words.duplicate);
  return json + "}";
}

std::vector<std::uint32_t> others(const Common& common, const Place& place) {
  const Answer answer = ask({.place = place, .target = "/v1/status"}, common.timeout);
  const auto status = parse_status(answer.body);
  if (!status)
    throw Stop(exit_no_server,
               place.text() + ": " +
                   (answer.status == 0 ? answer.error : "it returned an invalid status"));
  std::vector<std::uint32_t> ids;
  for (const auto& member : status->members) {
    if (member.id != status->id) ids.push_back(member.id);
  }
  return ids;
}

int campaign(const Common& common, const std::string& target) {
  require_token(common);
  return carry_out(common, {.place = place_of(common, target), .target = "/v1/admin/campaign"},
                   "started");
}

int transfer(const Common& common, const std::string& successor) {
  require_token(common);
  Order order{.place = {}, .target = "/v1/admin/transfer"};
  if (!successor.empty()) {
    const auto to = number_in(successor);
    if (!to) throw Stop(exit_usage, "\"" + successor + "\" is not a member ID");
    order.target += fmt::format("?to={}", *to);
  }
  order.place = anybody(common);
  return carry_out(common, order, "started");
}

int faults(const Common& common, const FaultWords& words) {
  const std::string wrong = wrong_with(words);
  if (!wrong.empty()) throw Stop(exit_usage, wrong);
  require_token(common);
  const Place place = place_of(common, words.target);
  Order order{.place = place, .target = "/v1/admin/faults"};
  const auto send = [&](const std::string& body) {
    order.body = body;
    expect_taken(order, give(common, order));
    order.doubt = place.text() + " confirmed the change for only some of its links";
  };
  if (words.crash) {
    send(R"({"crash":true})");
  } else if (words.pause) {
    send(fmt::format(R"({{"pause_ms":{}}})", words.pause->ns() / 1'000'000));
  } else if (words.disk_delay) {
    send(fmt::format(R"({{"disk_delay_ms":{}}})", words.disk_delay->milliseconds()));
  } else if (words.clear && words.peer == 0 && words.in == words.out) {
    send(R"({"clear":true})");
  } else {
    const auto peers =
        words.peer != 0 ? std::vector<std::uint32_t>{words.peer} : others(common, place);
    for (const std::uint32_t peer : peers) send(link_json(words, peer));
  }
  return print_outcome(common, "done", place);
}

Word campaign_word(const Common& common) {
  Word word("campaign", "Make a server start an election, even if there is a leader");
  auto& server = word.keep<std::string>();
  word.argument("SERVER", server, server_meaning);
  asks_servers(word, common, [&] { return campaign(common, server); });
  return word;
}

Word transfer_word(const Common& common) {
  Word word("transfer", "Transfer leadership to another server");
  auto& successor = word.keep<std::string>();
  word.argument("[SUCCESSOR]", successor,
                "ID of the new leader (default: the most suitable member)");
  asks_servers(word, common, [&] { return transfer(common, successor); });
  return word;
}

Word faults_word(const Common& common) {
  Word word("faults", "Inject or clear network, disk and process faults on a server");
  auto& words = word.keep<FaultWords>();
  word.argument("SERVER", words.target, server_meaning);
  word.flag("--peer ID", command_line::within(words.peer, 1, 1000),
            "Affect only the link to this member (default: all links)");
  word.flag("--in", words.in, "Affect only incoming messages");
  word.flag("--out", words.out, "Affect only outgoing messages");
  word.flag("--cut", words.cut, "Drop all messages");
  word.flag("--delay TIME", time_into(words.delay), "Delay each message by TIME");
  word.flag("--drop SHARE", words.drop, "Drop this fraction of messages, for example 1/10");
  word.flag("--duplicate SHARE", words.duplicate, "Duplicate this fraction of messages");
  word.flag("--pause TIME", time_into(words.pause), "Pause the server for TIME");
  word.flag("--disk-delay TIME", time_into(words.disk_delay), "Add TIME to every disk write");
  word.flag("--crash", words.crash, "Make the server exit immediately, as if it were killed");
  word.flag("--clear", words.clear, "Clear all link and disk faults");
  asks_servers(word, common, [&] { return faults(common, words); });
  return word;
}

}  // namespace

std::vector<Word> admin_words(const Common& common) {
  return {transfer_word(common), campaign_word(common), faults_word(common)};
}

}  // namespace lockstep::ctl
