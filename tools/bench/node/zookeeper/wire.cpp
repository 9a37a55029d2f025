#include "tools/bench/node/zookeeper/wire.hpp"

namespace lockstep::processes::zookeeper {
namespace {

// ZooDefs.OpCode
enum class Type : std::int32_t {
  error = -1,
  create = 1,
  get_data = 4,
  set_data = 5,
  get_children = 8,
  sync = 9,
  ping = 11,
  check = 13,
  multi = 14,
  multi_read = 22,
  add_watch = 106,
  close = -11
};

class Record {
 public:
  Record() = default;
  Record(std::int32_t xid, Type type) {
    number(xid, 4);
    number(static_cast<std::int32_t>(type), 4);
  }

  Record& number(std::int64_t value, unsigned bytes) {
    for (unsigned left = bytes; left != 0; --left)
      text_.push_back(
          static_cast<char>(static_cast<std::uint64_t>(value) >> (8 * (left - 1)) & 0xff));
    return *this;
  }
  Record& bytes(std::string_view value) {
    number(static_cast<std::int64_t>(value.size()), 4);
    text_.append(value);
    return *this;
  }
  // A MultiHeader stands before each operation of several, and one that says "done" behind all.
  Record& part(Type type) {
    return number(static_cast<std::int32_t>(type), 4).number(0, 1).number(-1, 4);
  }
  Record& no_more_parts() { return number(-1, 4).number(1, 1).number(-1, 4); }
  [[nodiscard]] std::string frame() const { return Record().bytes(text_).text_; }

 private:
  std::string text_;
};

// The first thing that is missing ends the reading: all that follows is zero or empty.
class Fields {
 public:
  explicit Fields(std::string_view bytes) : rest_(bytes) {}

  std::int64_t number(unsigned bytes) {
    std::uint64_t value = 0;
    for (const char byte : take(bytes)) value = value << 8 | static_cast<unsigned char>(byte);
    // The sign is that of the field's own width.
    const unsigned unused = 64 - 8 * bytes;
    return static_cast<std::int64_t>(value << unused) >> unused;
  }
  std::string_view bytes() {
    const std::int64_t size = number(4);
    return size < 0 ? std::string_view() : take(static_cast<std::size_t>(size));  // -1: no bytes
  }
  std::string_view take(std::size_t size) {
    if (size > rest_.size()) good_ = false;
    if (!good_) return {};
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }
  [[nodiscard]] bool good() const { return good_; }
  [[nodiscard]] std::string_view rest() const { return rest_; }

 private:
  std::string_view rest_;
  bool good_ = true;
};

constexpr std::size_t stat_bytes = 68;
constexpr std::int32_t all_permissions = 31;
constexpr std::int32_t any_version = -1;
constexpr std::size_t stat_bytes_before_version = 32;
constexpr std::int32_t persistent_recursive = 1;  // ZooDefs.AddWatchModes
constexpr std::int32_t node_data_changed = 3;     // Watcher.Event.EventType

Record& add_creation(Record& record, std::string_view path, std::string_view data) {
  return record.bytes(path)
      .bytes(data)
      .number(1, 4)
      .number(all_permissions, 4)
      .bytes("world")
      .bytes("anyone")
      .number(0, 4);  // neither ephemeral nor sequential
}

std::int32_t version_in_stat(Fields& fields) {
  Fields stat(fields.take(stat_bytes));
  stat.take(stat_bytes_before_version);
  return static_cast<std::int32_t>(stat.number(4));
}

// Nothing for a type that is never asked for among several.
std::optional<Part> part_in(Fields& fields, Type type) {
  Part part;
  if (type == Type::error) {
    part.failed = true;
    part.error = static_cast<std::int32_t>(fields.number(4));
  } else if (type == Type::create) {
    fields.bytes();  // its path
  } else if (type == Type::get_data || type == Type::set_data) {
    if (type == Type::get_data) part.data_bytes = fields.bytes().size();
    part.version = version_in_stat(fields);
  } else if (type != Type::check) {
    return {};
  }
  return part;
}

}  // namespace

std::string connect_request(std::int32_t timeout_ms) {
  return Record()
      .number(0, 4)  // version of the protocol
      .number(0, 8)  // no transaction was seen
      .number(timeout_ms, 4)
      .number(0, 8)  // a new session
      .bytes(std::string(16, '\0'))
      .number(0, 1)  // not content with a server that only reads
      .frame();
}

std::string create_request(std::int32_t xid, std::string_view path, std::string_view data) {
  Record record(xid, Type::create);
  return add_creation(record, path, data).frame();
}

std::string set_data_request(std::int32_t xid, std::string_view path, std::string_view data) {
  return Record(xid, Type::set_data).bytes(path).bytes(data).number(any_version, 4).frame();
}

std::string get_data_request(std::int32_t xid, std::string_view path) {
  return Record(xid, Type::get_data).bytes(path).number(0, 1).frame();
}

std::string sync_request(std::int32_t xid, std::string_view path) {
  return Record(xid, Type::sync).bytes(path).frame();
}

std::string close_request(std::int32_t xid) { return Record(xid, Type::close).frame(); }

std::string ping_request() { return Record(ping_xid, Type::ping).frame(); }

std::string get_children_request(std::int32_t xid, std::string_view path) {
  return Record(xid, Type::get_children).bytes(path).number(0, 1).frame();  // no watch
}

std::string add_watch_request(std::int32_t xid, std::string_view path) {
  return Record(xid, Type::add_watch).bytes(path).number(persistent_recursive, 4).frame();
}

std::string create_all_request(std::int32_t xid, Paths paths, std::string_view data) {
  Record record(xid, Type::multi);
  for (const std::string& path : paths) add_creation(record.part(Type::create), path, data);
  return record.no_more_parts().frame();
}

std::string get_all_request(std::int32_t xid, Paths paths) {
  Record record(xid, Type::multi_read);
  for (const std::string& path : paths) record.part(Type::get_data).bytes(path).number(0, 1);
  return record.no_more_parts().frame();
}

std::string check_and_set_request(std::int32_t xid, Paths paths, std::int32_t version,
                                  std::string_view data) {
  Record record(xid, Type::multi);
  record.part(Type::check).bytes(paths.front()).number(version, 4);
  for (const std::string& path : paths)
    record.part(Type::set_data).bytes(path).bytes(data).number(any_version, 4);
  return record.no_more_parts().frame();
}

Front front_of(std::string_view bytes) {
  if (bytes.size() < Front::length_bytes) return {};
  const std::int64_t size = Fields(bytes).number(Front::length_bytes);
  if (size < 0 || size > static_cast<std::int64_t>(Front::most_bytes))
    return {Front::State::refused, {}};
  bytes.remove_prefix(Front::length_bytes);
  if (bytes.size() < static_cast<std::size_t>(size)) return {};
  return {Front::State::whole, bytes.substr(0, static_cast<std::size_t>(size))};
}

std::optional<std::int32_t> session_timeout_of(std::string_view body) {
  Fields fields(body);
  fields.number(4);  // version of the protocol
  const std::int64_t timeout = fields.number(4);
  fields.number(8);  // the session's id, and below its password: it is never resumed
  fields.bytes();
  if (!fields.good()) return {};
  return static_cast<std::int32_t>(timeout);
}

std::optional<Answer> answer_of(std::string_view body) {
  Fields fields(body);
  Answer answer;
  answer.xid = static_cast<std::int32_t>(fields.number(4));
  fields.number(8);  // the transaction's id
  answer.error = static_cast<std::int32_t>(fields.number(4));
  if (!fields.good()) return {};
  answer.rest = fields.rest();
  return answer;
}

std::optional<std::string_view> data_of(const Answer& answer) {
  Fields fields(answer.rest);
  const std::string_view data = fields.bytes();
  fields.take(stat_bytes);
  if (!fields.good() || !fields.rest().empty()) return {};
  return data;
}

std::optional<std::vector<std::string>> children_of(const Answer& answer) {
  Fields fields(answer.rest);
  std::vector<std::string> names;
  for (std::int64_t left = fields.number(4); left > 0 && fields.good(); --left)
    names.emplace_back(fields.bytes());
  if (!fields.good() || !fields.rest().empty()) return {};
  return names;
}

std::optional<std::vector<Part>> parts_of(const Answer& answer) {
  Fields fields(answer.rest);
  std::vector<Part> parts;
  for (;;) {
    const auto type = static_cast<Type>(fields.number(4));
    const bool done = fields.number(1) != 0;
    fields.number(4);  // an error, which its part repeats
    if (!fields.good()) return {};
    if (done) break;
    const auto part = part_in(fields, type);
    if (!part) return {};
    parts.push_back(*part);
  }
  if (!fields.rest().empty()) return {};
  return parts;
}

std::optional<Event> event_of(const Answer& answer) {
  Fields fields(answer.rest);
  Event event;
  event.data_changed = fields.number(4) == node_data_changed;
  fields.number(4);  // the state of the connection
  event.path = fields.bytes();
  if (!fields.good() || !fields.rest().empty()) return {};
  return event;
}

}  // namespace lockstep::processes::zookeeper
