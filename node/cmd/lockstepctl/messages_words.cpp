// `lockstepctl messages …`.
#include "core/base/time.hpp"
#include "node/cmd/lockstepctl/words.hpp"

namespace lockstep::ctl {
namespace {

using command_line::within;

Word post_word(const Common& common) {
  Word word("post", "Post a message exactly once");
  auto& text = word.keep<std::string>();
  word.argument("TEXT", text, "Message text; - reads it from stdin");
  asks_servers(word, common, [&] { return messages_post(common, value_of(text)); });
  return word;
}

Word read_word(const Common& common) {
  Word word("read", "Print the messages that a server has delivered");
  auto& after = word.keep<std::string>();
  word.flag("--after TIME.NODE", after, "Print only messages after this timestamp");
  asks_servers(word, common, [&] { return messages_read(common, after); });
  return word;
}

Word watch_messages_word(const Common& common) {
  Word word("watch", "Print messages as they arrive");
  auto& bound = word.keep<std::optional<Duration>>();
  word.flag("--for TIME", time_into(bound), "Stop after TIME (default: run until Ctrl-C)");
  auto& after = word.keep<std::string>();
  word.flag("--after TIME.NODE", after,
            "Start after this timestamp (default: at the end of the log)");
  asks_servers(word, common, [&] { return messages_watch(common, bound, after); });
  return word;
}

Word status_of_messages_word(const Common& common) {
  Word word("status", "Show the state of each member's message log");
  asks_servers(word, common, [&] { return messages_status(common); });
  return word;
}

Word bench_messages_word(const Common& common) {
  Word word("bench",
            "Benchmark the message log; each client posts again when its previous post completes");
  auto& bench = word.keep<MessagesBenchWords>();
  word.flag("--clients N", within(bench.clients, 1, 4096), "Number of concurrent clients");
  word.flag("--for TIME", time_into(bench.length), "Duration of the benchmark (default: 5s)");
  word.flag("--text-bytes N", within(bench.text_bytes, 0, 65536), "Size of each message in bytes");
  asks_servers(word, common, [&] { return messages_bench(common, bench); });
  return word;
}

}  // namespace

Word messages_word(const Common& common) {
  Word messages("messages", "Post to and read the totally ordered message log");
  messages.words = {post_word(common), read_word(common), watch_messages_word(common),
                    status_of_messages_word(common), bench_messages_word(common)};
  return messages;
}

}  // namespace lockstep::ctl
