// `lockstepctl wal dump|verify`: the log of a node that need not run.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "core/advanced_bully/alphabet.hpp"
#include "core/base/overloaded.hpp"
#include "core/flood/records.hpp"
#include "core/groups/alphabet.hpp"
#include "core/kv/plain.hpp"
#include "core/kv/protocol.hpp"
#include "core/lamport/alphabet.hpp"
#include "core/raft/configuration.hpp"
#include "core/raft/snapshot.hpp"
#include "core/text/to_text.hpp"
#include "core/wire/codec.hpp"
#include "net/storage/inspect.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/words.hpp"
#include "node/config/value.hpp"
#include "node/services/kinds.hpp"

namespace lockstep::ctl {
namespace {

using net::storage::Verdict;
constexpr std::size_t longest_text = 400;
constexpr std::size_t shown_entries = 3;

template <class Command>
std::string command_text(const Command& command) {
  const auto* request = std::get_if<kv::ClientRequest>(&command);
  if (request == nullptr) return to_text(command);
  return fmt::format("{} of session {} serial {}", to_text(kv::plain_form(request->operation)),
                     request->session.value(), request->serial.value());
}

std::string entry_text(const raft::Entry& entry, bool is_of_group) {
  std::string text = fmt::format("{}:", entry.term.value());
  if (entry.kind == raft::EntryKind::noop) return text + "noop";
  if (entry.kind == raft::EntryKind::configuration) {
    const auto members = raft::configuration_in(entry);
    return text + (members ? to_text(*members) : "a configuration of another version");
  }
  const std::string_view bytes = entry.command.view();
  if (is_of_group) {
    if (const auto logged = groups::decode_entry(bytes)) return text + command_text(logged->call);
  } else if (const auto command = wire::decode<kv::Command>(bytes)) {
    return text + command_text(*command);
  }
  return text + fmt::format("{} bytes that are not a valid command", bytes.size());
}

// " snapshot up to 120", " part of 262144 bytes, the last one"
std::string snapshot_text(const raft::Record& record) {
  if (record.entries.empty()) return "";
  const auto piece = raft::piece_in(record.entries.front());
  if (!piece) return " a snapshot of another version";
  const auto* begin = std::get_if<raft::SnapshotBegin>(&*piece);
  if (begin != nullptr)
    return fmt::format(" snapshot up to {}{}", begin->index.value(),
                       begin->own ? "" : ", received");
  const auto& part = std::get<raft::SnapshotPart>(*piece);
  return fmt::format(" part of {} bytes{}", part.state.size(), part.last ? ", the last one" : "");
}

// "term 3 vote n2 entries 7..9 [3:put{key=… value=…} of session 4 serial 1, …]"
std::string record_text(const raft::Record& record, bool is_of_group) {
  std::string text = fmt::format("term {} vote {}", record.term.value(), display_name(record.vote));
  const std::uint64_t first = record.first.value();
  if (first == 0) return text + snapshot_text(record);
  const auto& entries = record.entries;
  if (entries.empty()) return text + fmt::format(" log ends before {}", first);
  text += fmt::format(" entries {}..{} [", first, first + entries.size() - 1);
  for (std::size_t i = 0; i < entries.size() && i < shown_entries; ++i)
    text += (i == 0 ? "" : ", ") + entry_text(entries[i], is_of_group);
  if (text.size() > longest_text) text = text.substr(0, longest_text) + "...";
  if (entries.size() > shown_entries) text += fmt::format(" ... {} in all", entries.size());
  return text + "]";
}

std::string describe(std::string_view bytes) {
  const auto record = wire::decode<raft::Record>(bytes);
  if (!record) return "is not a Raft record that this version can decode";
  return record_text(*record, false);
}

std::string describe_election(std::string_view bytes) {
  const auto record = wire::decode<advanced_bully::Record>(bytes);
  if (!record) return "is not an election record that this version can decode";
  std::string text = to_text(*record);
  if (text.size() > longest_text) text = text.substr(0, longest_text) + "...";
  return text;
}

// "entry{stamp=… …}", and of a message its text, in quotes.
std::string describe_messages(std::string_view bytes) {
  const auto record = wire::decode<lamport::Record>(bytes);
  if (!record) return "is not a message log record that this version can decode";
  const auto* entry = std::get_if<lamport::Entry>(&*record);
  if (entry == nullptr) return to_text(*record);
  const auto& [stamp, number, origin, text] = *entry;
  return fmt::format("message {}.{} number {} origin {}.{} {}", stamp.time.value(),
                     lamport::node_of(stamp.node).value(), number.value(), origin.client.value(),
                     origin.sequence.value(), node::in_quotes(text));
}

// Of a manifest its size; its hashes are many.
std::string describe_files(std::string_view bytes) {
  const auto record = wire::decode<flood::Record>(bytes);
  if (!record) return "is not a file sharing record that this version can decode";
  const auto whole = [](std::string_view name, const auto& e) {
    return fmt::format("{} {} file {} of {} bytes", name, node::in_quotes(e.title),
                       flood::id_of(e.manifest).hash.hex(), e.manifest.size);
  };
  return std::visit(Overloaded{[&](const flood::Begun& e) { return whole("begun", e); },
                               [&](const flood::Offered& e) { return whole("offered", e); },
                               [](const flood::Kept& e) {
                                 return fmt::format("kept chunk {} of file {}", e.number,
                                                    e.file.hash.hex());
                               },
                               [](Checkpoint) { return std::string("checkpoint"); },
                               [](const flood::Withdrawn& e) {
                                 return fmt::format("withdrawn {}", node::in_quotes(e.title));
                               }},
                    *record);
}

// "group 2 term 3 vote n2 entries 7..9 […]"
std::string describe_groups(std::string_view bytes) {
  const auto one = wire::decode<groups::Record>(bytes);
  if (!one) return "is not a Raft group record that this version can decode";
  if (one->folder == FolderId()) return fmt::format("group {} is dropped", one->group.value());
  return fmt::format("group {} {}", one->group.value(), record_text(one->record, true));
}

// By their ids, from the first.
struct LoggedMachine {
  std::string_view name;
  std::string (*describe)(std::string_view);
};
constexpr std::array<LoggedMachine, 5> logged_machines{
    {{"store", describe},
     {name_of(node::ServiceId::election), describe_election},
     {name_of(node::ServiceId::messages), describe_messages},
     {name_of(node::ServiceId::files), describe_files},
     {name_of(node::ServiceId::groups), describe_groups}}};

// In format 2 with whose it is: "term 3 vote n2 (store 17)".
std::string describe_any(const net::storage::Tagged& record, std::uint32_t format) {
  if (record.machine == net::storage::log_itself) {
    const auto needed = wire::decode<net::storage::Needed>(record.bytes);
    return needed                 ? to_text(*needed)
           : record.bytes.empty() ? "format 2 begins"
                                  : "was written by another version";
  }
  if (record.machine > logged_machines.size())
    return "belongs to a state machine that this version does not know";
  const LoggedMachine& machine = logged_machines[record.machine - 1];
  const std::string text = machine.describe(record.bytes);
  return format == 1 ? text : fmt::format("{} ({} {})", text, machine.name, record.number);
}

// A service's name below a data folder stands for its records: those of format 1 there, and those
// in the node's log. Without `line` they are only counted.
Verdict look_at_log(const std::string& folder, const net::storage::Line& line) {
  using namespace net::storage;
  const auto path = std::filesystem::absolute(folder + "/.").lexically_normal().parent_path();
  const auto* const service =
      std::find_if(logged_machines.begin() + 1, logged_machines.end(),
                   [&](const LoggedMachine& one) { return path.filename() == one.name; });
  if (service == logged_machines.end())
    return line ? dump_shared(folder, describe_any, line) : verify(folder);
  const std::string data = path.parent_path();
  Verdict own;
  if (has_segments(folder) || !has_segments(data)) {
    own = line ? dump(folder, service->describe, line) : verify(folder);
    if (own.kind != Verdict::Kind::ok || !has_segments(data)) return own;
  }
  std::uint64_t records = own.records;
  const auto of_service = [&](const Tagged& record,
                              std::uint32_t format) -> std::optional<std::string> {
    if (record.machine != service - logged_machines.begin() + 1) return std::nullopt;
    ++records;
    return line ? std::optional(describe_any(record, format)) : std::nullopt;
  };
  Verdict shared = dump_shared(data, of_service, line);
  if (shared.kind > Verdict::Kind::torn_tail) return shared;
  if (records == own.records && has_segments(folder)) return own;
  shared.records = records;
  shared.text += fmt::format("; {} has {}", service->name, records);
  return shared;
}

const char* word_of(Verdict::Kind kind) {
  switch (kind) {
    case Verdict::Kind::ok: return "ok";
    case Verdict::Kind::torn_tail: return "torn_tail";
    case Verdict::Kind::damaged: return "damaged";
    case Verdict::Kind::unreadable: return "unreadable";
  }
  return "?";
}

int print_verdict(const Common& common, const Verdict& verdict, bool to_stderr) {
  const bool bad =
      verdict.kind == Verdict::Kind::damaged || verdict.kind == Verdict::Kind::unreadable;
  if (common.json) {
    fmt::print("{{\"verdict\":\"{}\",\"records\":{},\"bytes\":{},\"text\":{}}}\n",
               word_of(verdict.kind), verdict.records, verdict.bytes, json_text(verdict.text));
  } else {
    fmt::print(bad || to_stderr ? stderr : stdout, "{}{}\n", bad ? "lockstepctl: " : "",
               verdict.text);
  }
  if (verdict.kind == Verdict::Kind::unreadable) return exit_no_input;
  return verdict.kind == Verdict::Kind::damaged ? exit_no : exit_ok;
}

int wal_dump(const Common& common, const std::string& folder) {
  const auto line = [&](std::string_view text) {
    common.json ? fmt::print("{{\"record\":{}}}\n", json_text(std::string(text)))
                : fmt::print("{}\n", text);
  };
  return print_verdict(common, look_at_log(folder, line), true);
}

int wal_verify(const Common& common, const std::string& folder) {
  return print_verdict(common, look_at_log(folder, {}), false);
}

}  // namespace

Word wal_word(const Common& common) {
  const auto part = [&](const char* name, const char* what,
                        int (*look)(const Common&, const std::string&)) {
    Word word(name, what);
    auto& folder = word.keep<std::string>();
    word.argument("FOLDER", folder, "A node's data directory");
    word.runs([&common, &folder, look] { return look(common, folder); });
    return word;
  };
  Word wal("wal", "Inspect the write-ahead log in a data directory without modifying it");
  wal.words = {
      part("dump", "Print one line per record", wal_dump),
      part("verify", "Check the log's integrity; exit with 1 if it is damaged", wal_verify)};
  return wal;
}

}  // namespace lockstep::ctl
