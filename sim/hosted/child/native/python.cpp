#include "sim/hosted/child/native/python.hpp"

namespace lockstep::child::native {

bool make_constants() {
  const std::pair<PyObject**, const char*> names[] = {
      {&library.after_step, "after_step"},
      {&library.args, "args"},
      {&library.checks, "checks"},
      {&library.cluster, "cluster"},
      {&library.cover, "cover"},
      {&library.eventually, "eventually"},
      {&library.groups, "groups"},
      {&library.at, "at"},
      {&library.commit, "commit"},
      {&library.compared_notices, "compared_notices"},
      {&library.durable, "durable"},
      {&library.effects, "effects"},
      {&library.failure, "failure"},
      {&library.faulty, "faulty"},
      {&library.follow, "follow"},
      {&library.fromhex, "fromhex"},
      {&library.handlers, "handlers"},
      {&library.held, "held"},
      {&library.id, "id"},
      {&library.installed, "installed"},
      {&library.kind, "kind"},
      {&library.machine, "machine"},
      {&library.machines, "machines"},
      {&library.message_handlers, "message_handlers"},
      {&library.message_writers, "message_writers"},
      {&library.name, "_name_"},
      {&library.node, "node"},
      {&library.nodes, "nodes"},
      {&library.noticed, "noticed"},
      {&library.notices, "notices"},
      {&library.now, "now"},
      {&library.on_record, "on_record"},
      {&library.on_request, "on_request"},
      {&library.peers, "peers"},
      {&library.persisted, "persisted"},
      {&library.protocol, "protocol"},
      {&library.released, "released"},
      {&library.reply, "reply"},
      {&library.request_id, "request_id"},
      {&library.result, "result"},
      {&library.role, "role"},
      {&library.roles, "roles"},
      {&library.running, "running"},
      {&library.send, "send"},
      {&library.session, "session"},
      {&library.term, "term"},
      {&library.timers, "timers"},
      {&library.traced, "traced"},
      {&library.uncovered, "uncovered"},
      {&library.unviolated, "unviolated"},
      {&library.value, "value"},
      {&library.warnings, "warnings"},
      {&library.with_warnings, "with_warnings"},
      {&library.written, "written"},
      {&library.dict, "__dict__"},
      {&library.runtime, "_lockstep"}};
  for (const auto& [place, name] : names) {
    if ((*place = PyUnicode_InternFromString(name)) == nullptr) return false;
  }
  library.zero = PyLong_FromLong(0);
  library.no_arguments = PyTuple_New(0);
  return library.zero != nullptr && library.no_arguments != nullptr;
}

bool may_decline() {
  if (PyErr_Occurred() == nullptr) return true;
  if (PyErr_ExceptionMatches(PyExc_Exception) == 0) return false;
  PyErr_Clear();
  return true;
}

Ref take_exception() {
  PyObject *type = nullptr, *value = nullptr, *traceback = nullptr;
  PyErr_Fetch(&type, &value, &traceback);
  PyErr_NormalizeException(&type, &value, &traceback);
  const Ref owned_type(type), owned_traceback(traceback);
  if (traceback != nullptr) PyException_SetTraceback(value, traceback);
  return Ref(value);
}

std::optional<std::int64_t> integer_of(PyObject* object) {
  if (object == nullptr || !PyLong_CheckExact(object)) return std::nullopt;
  int overflow = 0;
  const std::int64_t value = PyLong_AsLongLongAndOverflow(object, &overflow);
  if (overflow != 0) return std::nullopt;
  return value;
}

std::optional<std::string_view> text_of(PyObject* object) {
  if (object == nullptr || !PyUnicode_CheckExact(object)) return std::nullopt;
  Py_ssize_t size = 0;
  const char* const text = PyUnicode_AsUTF8AndSize(object, &size);
  if (text == nullptr) return std::nullopt;
  return std::string_view(text, static_cast<std::size_t>(size));
}

Ref make_text(std::string_view utf8) {
  return Ref(PyUnicode_FromStringAndSize(utf8.data(), std::ssize(utf8)));
}

Ref make_tuple(Arguments first, Arguments rest) {
  Ref tuple(PyTuple_New(std::ssize(first) + std::ssize(rest)));
  if (!tuple) return {};
  Py_ssize_t index = 0;
  for (const Arguments part : {first, rest}) {
    for (PyObject* const item : part) PyTuple_SetItem(tuple, index++, Ref::to(item).release());
  }
  return tuple;
}

Ref make_instance(PyObject* kind) {
  static const auto create =
      reinterpret_cast<newfunc>(PyType_GetSlot(&PyBaseObject_Type, Py_tp_new));
  return Ref(create(reinterpret_cast<PyTypeObject*>(kind), library.no_arguments, nullptr));
}

}  // namespace lockstep::child::native
