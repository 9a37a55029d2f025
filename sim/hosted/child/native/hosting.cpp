#include "sim/hosted/child/native/hosting.hpp"

#include <new>

#include "sim/hosted/child/host_link.hpp"
#include "sim/hosted/child/native/steps.hpp"

extern "C" {
[[gnu::visibility("default")]] lockstep::child::HostLink lockstep_host_link_1;
}

namespace lockstep::child::native {
namespace {

using Line = HostLink::Line;

struct Served {
  PyObject *program, *respond;
  PyObject* answer;  // the latest one, which the simulator may still read
};
Served served{};

Ref answer_to(Line command) {
  Outcome outcome = respond_to_line(served.program, {command.text, command.size});
  if (!outcome.is_declined) return std::move(outcome.value);
  const auto size = static_cast<Py_ssize_t>(command.size);
  return call(served.respond, Ref(PyBytes_FromStringAndSize(command.text, size)));
}

Line answer_command(Line command) noexcept {
  try {
    const Ref previous(std::exchange(served.answer, answer_to(command).release()));
  } catch (const std::bad_alloc&) {  // the simulator repeats the run in a child process
    return {};
  }
  const auto text = text_of(served.answer);
  return text ? Line{text->data(), text->size()} : Line{};
}

Ref refuse_without_host() {
  PyErr_SetString(PyExc_RuntimeError, "no simulator runs in this process; ask is_hosted() first");
  return {};
}

}  // namespace

Ref is_hosted(Arguments) { return Ref(PyBool_FromLong(lockstep_host_link_1.work != nullptr)); }

Ref serve_host(Arguments arguments) {
  if (lockstep_host_link_1.work == nullptr) return refuse_without_host();
  const Ref respond(PyObject_GetAttrString(arguments[0], "respond"));
  if (!respond) return {};
  served = {arguments[0], respond, nullptr};
  lockstep_host_link_1.answer_command = answer_command;
  lockstep_host_link_1.work();
  return Ref::to(Py_None);
}

Ref call_host(Arguments arguments) {
  if (lockstep_host_link_1.answer_call == nullptr) return refuse_without_host();
  Py_ssize_t size = 0;
  const char* const text = PyUnicode_AsUTF8AndSize(arguments[0], &size);
  if (text == nullptr) return {};
  const Line result = lockstep_host_link_1.answer_call({text, static_cast<std::size_t>(size)});
  return Ref(PyBytes_FromStringAndSize(result.text, static_cast<Py_ssize_t>(result.size)));
}

}  // namespace lockstep::child::native
