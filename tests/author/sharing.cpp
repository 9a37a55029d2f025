// A store that replicates nothing. The setting `mode` selects where the nodes keep their data.
#include <lockstep.hpp>

namespace sharing {

using namespace lockstep;

LOCKSTEP_ENUM(Mode, counted, global, pointer, per_thread, restart, numbered, hinted);

struct Settings {
  Mode mode = Mode::counted;
  LOCKSTEP_FIELDS(Settings, mode);
};

service::Store everything;
std::uint64_t steps_taken = 0;
NodeId latest_server;

struct Server {
  using Config = Settings;
  struct Alphabet : DefaultAlphabet {
    using Request = service::Operation;
    using Reply = service::Reply;
  };
  NodeId self;
  std::uint32_t nodes;
  Config config;
  service::Store own = {};
  std::uint64_t number = config.mode == Mode::numbered ? ++steps_taken : 0;
  LOCKSTEP_FIELDS(Server, own, number);

  service::Store& store() {
    static const auto behind_pointer = std::make_unique<service::Store>();
    thread_local service::Store of_thread;
    if (config.mode == Mode::global || config.mode == Mode::restart) return everything;
    if (config.mode == Mode::pointer) return *behind_pointer;
    return config.mode == Mode::per_thread ? of_thread : own;
  }

  void step(Instant, const Event<Alphabet>& event, Effects<Alphabet>& out) {
    ++steps_taken;
    if (self == NodeId(nodes)) latest_server = self;
    const auto* asked = std::get_if<Requested<service::Operation>>(&event);
    if (asked == nullptr) return;
    service::Reply reply = service::Redirect{NodeId(nodes)};
    if (self == NodeId(nodes) || (&store() != &own && config.mode != Mode::restart))
      std::visit([&](const auto& operation) { reply = operation.apply(store()); }, asked->request);
    out.push_back(Answer<service::Reply>{asked->id, reply});
  }
};

struct Asker {
  using Config = Settings;
  struct Alphabet : DefaultAlphabet {
    using Request = std::variant<service::Get, service::Put>;
    using Reply = std::variant<service::Done, service::Found>;
    using Message = std::variant<service::Get, service::Put, service::Done, service::Found>;
  };
  NodeId self;
  std::uint32_t nodes;
  Config config;
  RequestId open = {};
  LOCKSTEP_FIELDS(Asker, open);

  void step(Instant, const Event<Alphabet>& event, Effects<Alphabet>& out) {
    if (const auto* asked = std::get_if<Requested<Alphabet::Request>>(&event)) {
      open = asked->id;
      const NodeId to = config.mode == Mode::hinted ? latest_server : NodeId(nodes);
      std::visit(
          [&](const auto& one) {
            out.push_back(Send<Alphabet::Message>{to, one});
          },
          asked->request);
    } else if (const auto* in = std::get_if<Received<Alphabet::Message>>(&event)) {
      Answer<Alphabet::Reply> answer{open, service::Done{}};
      if (const auto* found = std::get_if<service::Found>(&in->message)) answer.reply = *found;
      out.push_back(answer);
    }
  }
};

Protocol<Server> sharing() {
  Protocol<Server> protocol("sharing");
  protocol.serves_key_value_store<service::Operation>();
  return protocol;
}
LOCKSTEP_REGISTER(sharing);

Protocol<Server> sharing_client() {
  Protocol<Server> protocol("sharing_client");
  protocol.serves_key_value_store<service::Get, service::Put>();
  protocol.client<Asker>();
  return protocol;
}
LOCKSTEP_REGISTER(sharing_client);

}  // namespace sharing
