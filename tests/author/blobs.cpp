// Stores, sends and prints data of any size, for serve_test.py. blobs.py and blobs.go do the same.
#include <cstdio>
#include <lockstep.hpp>

namespace blobs {

using namespace lockstep;

struct Write {
  std::uint64_t records = 0;
  LOCKSTEP_FIELDS(Write, records);
};
struct Shrink {
  std::uint64_t size = 0;
  LOCKSTEP_FIELDS(Shrink, size);
};
struct Transfer {
  std::uint64_t size = 0;
  LOCKSTEP_FIELDS(Transfer, size);
};
struct Shout {
  std::uint64_t size = 0;
  LOCKSTEP_FIELDS(Shout, size);
};
struct Echo {
  std::string text;
  std::vector<std::uint64_t> numbers;
  LOCKSTEP_FIELDS(Echo, text, numbers);
};
struct Item {
  LOCKSTEP_FIELDS(Item);
};
struct Blob {
  std::string data;
  LOCKSTEP_FIELDS(Blob, data);
};
struct Holds {
  std::uint64_t records = 0, size = 0;  // the items since the latest blob, and that blob's size
  LOCKSTEP_FIELDS(Holds, records, size);
};

struct Blobs {
  struct Alphabet : DefaultAlphabet {
    using Message = std::variant<Blob, Holds>;
    using Request = std::variant<Write, Shrink, Transfer, Shout, Echo>;
    using Reply = std::variant<Holds, Echo>;
    using Record = std::variant<Item, Blob>;
    using Notice = Blob;
  };
  using Out = Effects<Alphabet>;

  NodeId self;
  std::uint32_t nodes;
  Holds holds = {};
  RequestId request = {};
  RecordSeq written = {}, snapshot = {}, durable = {};
  LOCKSTEP_FIELDS(Blobs, holds);

  [[nodiscard]] RecordSeq released() const { return snapshot <= durable ? snapshot : RecordSeq(); }

  void step(Instant, const Event<Alphabet>& event, Out& out) {
    if (const auto* started = std::get_if<Started<Alphabet::Record>>(&event)) {
      for (const auto& record : started->records) count(record);
    } else if (const auto* asked = std::get_if<Requested<Alphabet::Request>>(&event)) {
      request = asked->id;
      std::visit([&](const auto& one) { this->on(one, out); }, asked->request);
    } else if (const auto* in = std::get_if<Received<Alphabet::Message>>(&event)) {
      const auto* blob = std::get_if<Blob>(&in->message);
      if (blob == nullptr) return reply(std::get<Holds>(in->message), out);
      out.push_back(Send<Alphabet::Message>{in->from, Holds{0, blob->data.size()}});
    } else if (const auto* persisted = std::get_if<Persisted>(&event)) {
      durable = persisted->upto;
      if (durable == written) reply(holds, out);
    }
  }

  void count(const Alphabet::Record& record) {
    const auto* blob = std::get_if<Blob>(&record);
    holds = blob == nullptr ? Holds{holds.records + 1, holds.size} : Holds{0, blob->data.size()};
  }
  void persist(const Alphabet::Record& record, Out& out) {
    count(record);
    ++written;
    out.push_back(Persist<Alphabet::Record>{{record}});
  }
  void reply(const Alphabet::Reply& value, Out& out) const {
    out.push_back(Answer<Alphabet::Reply>{request, value});
  }

  void on(const Write& write, Out& out) {
    for (std::uint64_t i = 0; i < write.records; ++i) persist(Item(), out);
    if (write.records == 0) reply(holds, out);
  }
  void on(const Shrink& shrink, Out& out) {
    persist(Blob{std::string(shrink.size, 'x')}, out);
    snapshot = written;
  }
  static void on(const Transfer& transfer, Out& out) {
    out.push_back(Send<Alphabet::Message>{NodeId(2), Blob{std::string(transfer.size, 'x')}});
  }
  void on(const Shout& shout, Out& out) const {
    const std::string data(shout.size, 'x');
    std::puts(data.c_str());
    out.push_back(Notify<Blob>{{data}});
    reply(holds, out);
  }
  void on(const Echo& echo, Out& out) const { reply(echo, out); }
};

Protocol<Blobs> protocol() { return Protocol<Blobs>("blobs"); }
LOCKSTEP_REGISTER(protocol);

}  // namespace blobs
