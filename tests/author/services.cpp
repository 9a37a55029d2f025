// Protocols that serve clients, each with flaws that a setting turns on.
#include <lockstep.hpp>

namespace services {

using namespace lockstep;

LOCKSTEP_ENUM(Flaw, none, serves_everywhere, wrong_reply);

struct Settings {
  Flaw flaw = Flaw::none;
  LOCKSTEP_FIELDS(Settings, flaw);
};

// Only n1 may serve.
struct Primary {
  using Config = Settings;
  struct Alphabet : DefaultAlphabet {
    using Request = service::Operation;
    using Reply = service::Reply;
  };
  NodeId self;
  std::uint32_t nodes;
  Config config;
  service::Store store = {};
  LOCKSTEP_FIELDS(Primary, store);

  void step(Instant, const Event<Alphabet>& event, Effects<Alphabet>& out) {
    const auto* asked = std::get_if<Requested<service::Operation>>(&event);
    if (asked == nullptr) return;
    service::Reply reply = service::Redirect{NodeId(1)};
    if (self == NodeId(1) || config.flaw == Flaw::serves_everywhere)
      std::visit([&](const auto& operation) { reply = operation.apply(store); }, asked->request);
    if (config.flaw == Flaw::wrong_reply) reply = service::Done{};
    out.push_back(Answer<service::Reply>{asked->id, reply});
  }
};

Protocol<Primary> primary() {
  Protocol<Primary> protocol("primary");
  protocol.serves_key_value_store<service::Operation>();
  return protocol;
}
LOCKSTEP_REGISTER(primary);

struct Add {
  std::uint32_t amount = 0;
  LOCKSTEP_FIELDS(Add, amount);
};
struct Read {
  LOCKSTEP_FIELDS(Read);
};
struct Counter {
  std::uint64_t total = 0;
  LOCKSTEP_FIELDS(Counter, total);
  [[nodiscard]] Counter apply(const Read&) const { return *this; }
  service::Done apply(const Add& add) {
    total += add.amount;
    return {};
  }
};

// Keeps a counter as the length of a value in the store. It needs a network without faults.
struct CountingClient {
  using Config = Settings;
  struct Alphabet : DefaultAlphabet {
    using Request = std::variant<Add, Read>;
    using Reply = std::variant<service::Done, Counter>;
    using Message = std::variant<service::Append, service::Get, service::Done, service::Found>;
  };
  NodeId self;
  std::uint32_t nodes;
  Config config;
  RequestId open = {};
  LOCKSTEP_FIELDS(CountingClient, open);

  void step(Instant, const Event<Alphabet>& event, Effects<Alphabet>& out) {
    if (const auto* asked = std::get_if<Requested<Alphabet::Request>>(&event)) {
      open = asked->id;
      const NodeId to(config.flaw == Flaw::serves_everywhere ? 1 + self.value() % nodes : 1);
      Send<Alphabet::Message> send{to, service::Get{"count"}};
      if (const auto* add = std::get_if<Add>(&asked->request))
        send.message = service::Append{"count", std::string(add->amount, '|')};
      out.push_back(send);
    } else if (const auto* in = std::get_if<Received<Alphabet::Message>>(&event)) {
      Answer<Alphabet::Reply> answer{open, service::Done{}};
      if (const auto* found = std::get_if<service::Found>(&in->message))
        answer.reply = Counter{found->value.value_or("").size()};
      out.push_back(answer);
    }
  }
};

Protocol<Primary> counter() {
  Protocol<Primary> protocol("counter");
  protocol.serves<Counter, Add, Read>();
  protocol.client<CountingClient>();
  protocol.examples("add.amount", {"1", "2", "3"});
  return protocol;
}
LOCKSTEP_REGISTER(counter);

}  // namespace services
