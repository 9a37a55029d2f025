#include "sim/hosted/child/native/effects.hpp"

#include "sim/hosted/child/native/copier.hpp"
#include "sim/hosted/child/native/writer.hpp"

namespace lockstep::child::native {
namespace {

constexpr Py_ssize_t max_effects = 100'000;  // from here on, Runtime.emit looks for an endless loop

// A machine's `_lockstep`. False if it takes no further effect without the twin.
struct Runtime {
  explicit Runtime(PyObject* machine) : object(attribute(machine, library.runtime)) {}
  explicit operator bool() const {
    return session && PyList_CheckExact(effects) && PyList_Size(effects) < max_effects;
  }
  [[nodiscard]] Ref of_protocol(PyObject* name) const {
    return attribute(attribute(session, library.protocol), name);
  }

  Ref object;
  Ref effects = attribute(object, library.effects);
  Ref session = effects ? attribute(object, library.session) : Ref();
};

bool contains(PyObject* collection, PyObject* item) {
  return collection != nullptr && PySequence_Contains(collection, item) == 1;
}

// The effect that ends with this payload.
Ref finish_effect(Writer& effect, const Layout& layout, PyObject* value) {
  return effect.payload(layout, value) ? (effect << "}").finish() : Ref();
}

// As Runtime.sending.
Ref sending(const Runtime& runtime, PyObject* receiver, PyObject* message) {
  const auto to = integer_of(receiver);
  const Ref nodes = attribute(runtime.session, library.nodes);
  if (!to || !nodes || *to < 1 || *to > PyObject_Size(nodes) ||
      !entry(attribute(runtime.session, library.message_writers), type_of(message)))
    return {};
  Writer effect;
  effect << R"({"effect":"send","to":)" << *to << ",";
  return finish_effect(effect, Layout(type_of(message)), message);
}

// As Runtime.timer_label.
Ref timer_label(const Runtime& runtime, PyObject* name, Arguments arguments) {
  if (!PyUnicode_CheckExact(name) || !contains(runtime.of_protocol(library.timers), name))
    return {};
  if (arguments.empty()) return Ref::to(name);
  Writer label;
  if (!label.raw(name)) return {};
  const char* before = "(";
  for (PyObject* const argument : arguments) {
    if (!(label << std::exchange(before, ", ")).raw(Ref(PyObject_Repr(argument)))) return {};
  }
  return (label << ")").finish();
}

// Notice(machine.id, machine.now, a copy of the value)
Ref make_notice(PyObject* machine, PyObject* node, PyObject* value) {
  Ref copied = copy_of(value);
  if (!copied && may_decline()) copied = call(library.copy_of, value);
  const Ref now = copied ? attribute(machine, library.now) : Ref();
  Ref notice = now ? make_instance(library.notice) : Ref();
  if (!notice || PyObject_GenericSetAttr(notice, library.node, node) != 0 ||
      PyObject_GenericSetAttr(notice, library.at, now) != 0 ||
      PyObject_GenericSetAttr(notice, library.value, copied) != 0)
    return {};
  return notice;
}

// Keeps the notice for the checks, if they see this machine.
bool keep_notice(const Runtime& runtime, PyObject* machine, PyObject* value) {
  const Ref node = attribute(machine, library.id);
  if (!node) return false;
  if (entry(attribute(runtime.session, library.running), node) != machine)
    return PyErr_Occurred() == nullptr;
  const Ref notices = attribute(runtime.session, library.notices);
  Ref list = entry(notices, type_of(value));
  if (!list) {
    list = Ref(PyErr_Occurred() == nullptr ? PyList_New(0) : nullptr);
    if (!list || PyObject_SetItem(notices, type_of(value), list) != 0) return false;
  }
  return append(list, make_notice(machine, node, value));
}

}  // namespace

Outcome peers(PyObject* machine, Arguments) {
  const auto own = integer_of(attribute(machine, library.id));
  const Ref all = own ? attribute(machine, library.nodes) : Ref();
  const Items nodes(all);
  Ref others(nodes.is_valid() ? PyList_New(0) : nullptr);
  if (!others) return declined();
  for (Py_ssize_t i = 0; i < nodes.size(); ++i) {
    const auto node = integer_of(nodes[i]);
    if (!node || (node != own && !append(others, nodes[i]))) return declined();
  }
  return {std::move(others)};
}

Outcome send(PyObject* machine, Arguments arguments) {
  const Runtime runtime(machine);
  if (!runtime || arguments.size() != 2) return declined();
  const Ref effect = sending(runtime, arguments[0], arguments[1]);
  return effect ? none_if(append(runtime.effects, effect)) : declined();
}

Outcome send_when_durable(PyObject* machine, Arguments arguments) {
  const Runtime runtime(machine);
  if (!runtime || arguments.size() != 2) return declined();
  const Ref written = attribute(runtime.object, library.written);
  const auto durable =
      written ? integer_of(attribute(runtime.object, library.durable)) : std::nullopt;
  if (!durable) return declined();
  if (integer_of(written) == durable)  // a subclass may override send()
    return none_if(call_method(machine, library.send, arguments[0], arguments[1]));
  const Ref effect = sending(runtime, arguments[0], arguments[1]);
  const Ref held = effect ? attribute(runtime.object, library.held) : Ref();
  if (!held) return declined();
  return none_if(append(held, make_tuple({{written, effect}})));
}

Outcome set_timer(PyObject* machine, Arguments arguments) {
  const Runtime runtime(machine);
  if (!runtime || arguments.size() < 2) return declined();
  const auto delay = integer_of(arguments[1]);
  const auto now = delay ? integer_of(attribute(machine, library.now)) : std::nullopt;
  std::int64_t at = 0;
  if (!now || __builtin_add_overflow(*now, *delay, &at)) return declined();
  const Ref label = timer_label(runtime, arguments[0], arguments.subspan(2));
  Writer effect;
  if (!(effect << R"({"effect":"set_timer","timer":)").value(label)) return declined();
  const Ref timers = attribute(runtime.object, library.timers);
  const Ref rest = timers ? make_tuple(arguments.subspan(2)) : Ref();
  const Ref timer = rest ? make_tuple({{arguments[0], rest}}) : Ref();
  if (!timer || PyDict_SetItem(timers, label, timer) != 0) return declined();
  return none_if(append(runtime.effects, (effect << R"(,"at":)" << at << "}").finish()));
}

Outcome cancel_timer(PyObject* machine, Arguments arguments) {
  const Runtime runtime(machine);
  if (!runtime || arguments.empty()) return declined();
  const Ref label = timer_label(runtime, arguments[0], arguments.subspan(1));
  Writer effect;
  if (!(effect << R"({"effect":"cancel_timer","timer":)").value(label)) return declined();
  const Ref timers = attribute(runtime.object, library.timers);
  if (entry(timers, label) ? PyDict_DelItem(timers, label) != 0 : PyErr_Occurred() != nullptr)
    return declined();
  return none_if(append(runtime.effects, (effect << "}").finish()));
}

Outcome persist(PyObject* machine, Arguments arguments) {
  const Runtime runtime(machine);
  if (!runtime || arguments.size() != 1) return declined();
  const Layout layout(type_of(arguments[0]));
  if (!layout ||
      !entry(entry(runtime.of_protocol(library.handlers), library.on_record), layout.name()))
    return declined();
  Writer text;
  const Ref effect = finish_effect(text << R"({"effect":"persist",)", layout, arguments[0]);
  const auto written =
      effect ? integer_of(attribute(runtime.object, library.written)) : std::nullopt;
  if (!written || *written == INT64_MAX) return declined();
  Ref number(PyLong_FromLongLong(*written + 1));
  if (!number || !append(runtime.effects, effect) ||
      !assign(runtime.object, library.written, number))
    return {};
  return {std::move(number)};
}

Outcome reply(PyObject* machine, Arguments arguments) {
  const Runtime runtime(machine);
  Writer text;
  if (!runtime || arguments.size() != 2 ||
      !(text << R"({"effect":"answer","id":)").value(arguments[0]))
    return declined();
  const Ref effect = finish_effect(text << ",", Layout(type_of(arguments[1])), arguments[1]);
  return effect ? none_if(append(runtime.effects, effect)) : declined();
}

Outcome notify(PyObject* machine, Arguments arguments) {
  const Runtime runtime(machine);
  if (!runtime || arguments.size() != 1 || attribute(runtime.object, library.noticed) != Py_None)
    return declined();
  const Layout layout(type_of(arguments[0]));
  if (!layout) return declined();
  Writer text;
  if (contains(runtime.of_protocol(library.compared_notices), layout.name())) text.refuse_pairs();
  if (PyErr_Occurred() != nullptr) return declined();
  const Ref effect = finish_effect(text << R"({"effect":"notify",)", layout, arguments[0]);
  if (!effect) return declined();
  return none_if(append(runtime.effects, effect) && keep_notice(runtime, machine, arguments[0]));
}

}  // namespace lockstep::child::native
