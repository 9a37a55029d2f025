// `lockstepctl audit verify|show`: the audit trail of a node, which may run meanwhile.
#include <fmt/format.h>

#include <concepts>
#include <cstdio>

#include "core/text/to_text.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/words.hpp"
#include "node/config/json.hpp"
#include "node/services/election/audit/reader.hpp"

namespace lockstep::ctl {
namespace {

struct AuditWords {
  std::string file;
  std::string head;        // that somebody noted, in hexadecimal digits; empty: none
  std::uint64_t from = 1;  // the first event to show
  bool shortened = false;
};

using node::AuditReader;
using node::AuditRefused;
using node::AuditVerdict;
using OrderedJson = node::Json;  // keys stay as they are put

OrderedJson json_of(const Hash& hash) { return hash.hex(); }
OrderedJson json_of(const std::string& text) { return text; }
template <std::integral T>
OrderedJson json_of(T number) {
  return number;
}
template <class Tag, class Rep>
OrderedJson json_of(Strong<Tag, Rep> id) {
  return id.value();
}
template <Described T>
OrderedJson json_of(const T& value) {
  OrderedJson object = OrderedJson::object();
  T::fields(value, [&](std::string_view name, const auto& field) {
    object[std::string(name)] = json_of(field);
  });
  return object;
}

OrderedJson json_of_event(const audit::Event& event) {
  OrderedJson line;
  line["sequence"] = event.sequence.value();
  line["at_ns"] = event.at.ns();
  line["kind"] = name_of(kind_of(event.what));
  line["what"] = std::visit([](const auto& what) { return json_of(what); }, event.what);
  line["previous"] = event.previous.hex();
  line["hash"] = hash_of(event).hex();
  return line;
}

// What cannot be opened as an audit trail: a sentence for the user, and the exit code.
[[noreturn]] void stop_for(const AuditRefused& refused) {
  throw Stop(exit_no_input, refused.what());
}

void print_json(const AuditReader& reader, const AuditVerdict& verdict) {
  OrderedJson line;
  line["verdict"] = verdict.wrong.empty() ? "ok" : verdict.wrong;
  if (verdict.at != audit::Sequence()) line["at"] = verdict.at.value();
  line["cluster"] = reader.owner().cluster;
  line["node"] = reader.owner().node.value();
  line["events"] = verdict.last.value();
  if (verdict.dropped != audit::Sequence()) line["dropped"] = verdict.dropped.value();
  line["head"] = verdict.head.hex();
  if (verdict.noted) line["noted"] = verdict.noted->value();
  line["text"] = verdict.sentence;
  fmt::print("{}\n", node::dumped(line));
}

void print_text(const AuditReader& reader, const AuditWords& words, const AuditVerdict& verdict) {
  if (!verdict.wrong.empty()) {
    fmt::print(stderr, "lockstepctl: {}: {}: {}\n", words.file, verdict.wrong, verdict.sentence);
    return;
  }
  fmt::print("ok: {} events of node {} of cluster {}\nhead {}\n", verdict.last.value(),
             reader.owner().node.value(), json_text(reader.owner().cluster), verdict.head.hex());
  if (verdict.dropped != audit::Sequence())
    fmt::print("the first {} were dropped\n", verdict.dropped.value());
  if (verdict.noted)
    fmt::print("the given head is the hash of event {}; later events: {}\n", verdict.noted->value(),
               verdict.last.value() - verdict.noted->value());
}

int audit_verify(const Common& common, const AuditWords& words) {
  std::optional<Hash> head;
  if (!words.head.empty()) {
    head = Hash::from_hex(words.head);
    if (!head) throw Stop(exit_usage, "--head takes the 64 hexadecimal digits of a hash");
  }
  try {
    AuditReader reader(words.file);
    const AuditVerdict verdict = reader.verify(head, words.shortened);
    common.json ? print_json(reader, verdict) : print_text(reader, words, verdict);
    return verdict.wrong.empty() ? exit_ok : exit_no;
  } catch (const AuditRefused& refused) {
    stop_for(refused);
  }
}

int audit_show(const Common& common, const AuditWords& words) {
  try {
    AuditReader(words.file).events(audit::Sequence(words.from), [&](const audit::Event& event) {
      if (common.json) {
        fmt::print("{}\n", node::dumped(json_of_event(event)));
      } else {
        fmt::print("{} {} {}\n", event.sequence.value(), to_text(event.at), to_text(event.what));
      }
      return std::ferror(stdout) == 0;
    });
  } catch (const AuditRefused& refused) {
    stop_for(refused);
  }
  return exit_ok;
}

}  // namespace

Word audit_word(const Common& common) {
  const auto part = [&](const char* name, const char* what,
                        int (*look)(const Common&, const AuditWords&)) {
    Word word(name, what);
    auto& words = word.keep<AuditWords>();
    word.argument("FILE", words.file, "A node's SQLite audit database");
    if (look == audit_verify) {
      word.flag("--head HASH", words.head,
                "Require this previously recorded hash to match an event in the trail");
      word.flag("--shortened", words.shortened,
                "Accept a trail whose oldest events the node has dropped, and check the rest");
    } else {
      word.flag("--from N", words.from, "Number of the first event to print");
    }
    word.runs([&common, &words, look] { return look(common, words); });
    return word;
  };
  Word audit("audit", "Inspect an audit trail without modifying it");
  audit.words = {
      part("verify", "Check that the trail has not been tampered with; exit with 1 if it has",
           audit_verify),
      part("show", "Print one line per event", audit_show)};
  return audit;
}

}  // namespace lockstep::ctl
