#include "sim/hosted/child/native/steps.hpp"

#include "sim/hosted/child/native/checks.hpp"
#include "sim/hosted/child/native/reader.hpp"
#include "sim/hosted/child/native/writer.hpp"

namespace lockstep::child::native {
namespace {

// [machine, now, with_liveness, subject], and for a message or a request [..., origin, body].
class ShortStep {
 public:
  explicit ShortStep(PyObject* session) : session_(session) {}

  // Changes nothing.
  bool read(std::string_view line) {
    Reader reader(line);
    if (!reader.skip('[')) return false;
    const Ref number = reader.value();
    machine_ = number ? entry(attribute(session_, library.machines), number) : Ref();
    if (!machine_) return false;
    for (Ref* const part : {&now_, &with_liveness_, &subject_}) {
      if (!reader.skip(',') || !(*part = reader.value())) return false;
    }
    if (reader.skip(',') && !read_payload(reader)) return false;
    return reader.skip(']') && reader.is_done();
  }

  // Returns the answer, or null after an exception.
  [[nodiscard]] Ref take() const {
    if (!assign(machine_, library.now, now_)) return {};
    const Ref replacements = attribute(library.determinism, library.installed);
    if (replacements != Py_None && !call_method(replacements, library.follow, machine_)) return {};
    const bool has_run = payload_                      ? deliver()
                         : PyLong_CheckExact(subject_) ? make_durable()
                                                       : fire();
    return has_run ? call_method(session_, library.result, machine_, with_liveness_) : Ref();
  }

 private:
  // The origin of a message is its sender, and that of a request is its ID.
  [[nodiscard]] bool is_request() const { return PyUnicode_CheckExact(origin_); }

  bool read_payload(Reader& reader) {
    origin_ = reader.value();
    const Ref protocol =
        origin_ && reader.skip(',') ? attribute(session_, library.protocol) : Ref();
    if (!protocol) return false;
    const Ref handlers = is_request()
                             ? entry(attribute(protocol, library.handlers), library.on_request)
                             : attribute(session_, library.message_handlers);
    const Ref codec_and_method = entry(handlers, subject_);
    const Ref faulty = codec_and_method ? attribute(session_, library.faulty) : Ref();
    const int is_faulty = faulty ? PySequence_Contains(faulty, origin_) : -1;
    if (is_faulty < 0) return false;
    if (is_faulty > 0) reader.check_types();
    payload_ = reader.record(attribute(PyTuple_GetItem(codec_and_method, 0), library.kind));
    if (!payload_) return false;
    handler_ =
        attribute(attribute(protocol, library.machine), PyTuple_GetItem(codec_and_method, 1));
    return handler_ != nullptr;
  }

  [[nodiscard]] bool deliver() const {
    if (!is_request()) return call(handler_, machine_, origin_, payload_) != nullptr;
    if (!assign(machine_, library.request_id, origin_)) return false;
    const Ref reply = call(handler_, machine_, payload_);
    return reply == Py_None || call_method(machine_, library.reply, origin_, reply);
  }

  [[nodiscard]] bool fire() const {
    const Ref timers = attribute(attribute(machine_, library.runtime), library.timers);
    const Ref timer(timers ? PyObject_GetItem(timers, subject_) : nullptr);
    if (!timer || PyObject_DelItem(timers, subject_) != 0) return false;
    PyObject* const rest = PyTuple_GetItem(timer, 1);
    const Ref handler = rest ? attribute(type_of(machine_), PyTuple_GetItem(timer, 0)) : Ref();
    const Ref first = handler ? make_tuple({{machine_}}) : Ref();
    const Ref arguments(first ? PySequence_Concat(first, rest) : nullptr);
    return arguments && Ref(PyObject_CallObject(handler, arguments));
  }

  [[nodiscard]] bool make_durable() const {
    const Ref runtime = attribute(machine_, library.runtime);
    return assign(runtime, library.durable, subject_) && release_held(runtime) &&
           call_method(machine_, library.persisted, subject_);
  }

  [[nodiscard]] bool release_held(PyObject* runtime) const {
    const Ref held = attribute(runtime, library.held);
    const Py_ssize_t size = held ? PyList_Size(held) : -1;
    if (size <= 0) return size == 0;
    const Ref effects = attribute(runtime, library.effects);
    const Ref remaining(effects ? PyList_New(0) : nullptr);
    if (!remaining) return false;
    for (Py_ssize_t i = 0; i < size; ++i) {
      const Ref one = Ref::to(PyList_GetItem(held, i));
      PyObject* const effect = one ? PyTuple_GetItem(one, 1) : nullptr;
      const int is_due =
          effect ? PyObject_RichCompareBool(PyTuple_GetItem(one, 0), subject_, Py_LE) : -1;
      if (is_due < 0 || !(is_due > 0 ? append(effects, effect) : append(remaining, one)))
        return false;
    }
    return assign(runtime, library.held, remaining);
  }

  PyObject* session_;
  Ref machine_, now_, with_liveness_, subject_;
  Ref origin_, payload_, handler_;  // null for other events
};

// The parts of an answer. Each function returns false after an exception.
class Answer {
 public:
  Answer(PyObject* session, PyObject* machine) : session_(session), machine_(machine) {}

  // Changes nothing, and so may also decline.
  bool begin() {
    const Items effects(effects_);
    if (!effects.is_valid()) return false;
    text_ << R"({"effects":[)";
    for (Py_ssize_t i = 0; i < effects.size(); ++i) {
      if (!(text_ << (i > 0 ? "," : "")).raw(effects[i])) return false;
    }
    text_ << "]";
    return true;
  }

  Ref finish(PyObject* with_liveness) {
    if (PyList_SetSlice(effects_, 0, PY_SSIZE_T_MAX, nullptr) != 0 || !role() ||
        !count(library.term, R"(,"term":)") || !count(library.commit, R"(,"commit":)") ||
        !released() || !checks(with_liveness))
      return {};
    return (text_ << "}").finish();
  }

 private:
  bool role() {
    const int has_roles = truth_of(attribute(machine_, library.roles));
    if (has_roles <= 0) return has_roles == 0;
    const Ref role = attribute(machine_, library.role);
    if (!role) return false;
    text_ << R"(,"role":)";
    return PyUnicode_CheckExact(role) ? text_.value(role) : text_.raw(call(library.dumps, role));
  }

  // getattr() with a default is faster than an AttributeError.
  bool count(PyObject* name, std::string_view key) {
    const Ref value = call(library.getattr, machine_, name, library.zero);
    if (!value || !PyLong_CheckExact(value)) return value != nullptr;
    return PyObject_RichCompareBool(value, library.zero, Py_GT) != 1 || (text_ << key).value(value);
  }

  bool released() {
    const Ref before = attribute(runtime_, library.released);
    const int is_set = truth_of(before);
    if (is_set <= 0) return is_set == 0;
    return (text_ << R"(,"released":)").raw(Ref(PyObject_Format(before, nullptr)));
  }

  bool checks(PyObject* with_liveness) {
    const Ref noticed = attribute(runtime_, library.noticed);
    if (noticed != Py_None) return noticed != nullptr;
    const int is_traced = truth_of(attribute(session_, library.traced));
    if (is_traced <= 0)
      return is_traced == 0 && run_checks(session_, with_liveness == Py_True, text_);
    return text_.raw(call_method(session_, library.after_step, machine_, with_liveness));
  }

  PyObject *session_, *machine_;
  Ref runtime_ = attribute(machine_, library.runtime);
  Ref effects_ = attribute(runtime_, library.effects);
  Writer text_;
};

}  // namespace

Outcome respond_to_line(PyObject* program, std::string_view line) {
  if (line.ends_with('\n')) line.remove_suffix(1);
  const Ref session = attribute(program, library.session);
  ShortStep step(session);
  Ref answer;
  if (step.read(line)) {
    answer = step.take();
  } else if (may_decline()) {
    return declined();
  }
  if (!answer) answer = call_method(program, library.failure, take_exception());
  const int warns = answer ? truth_of(attribute(session, library.warnings)) : -1;
  if (warns < 0) return {};
  return {warns > 0 ? call_method(program, library.with_warnings, answer) : std::move(answer)};
}

Outcome respond(PyObject* program, Arguments arguments) {
  if (arguments.size() != 1 || !PyBytes_CheckExact(arguments[0])) return declined();
  const auto size = static_cast<std::size_t>(PyBytes_Size(arguments[0]));
  return respond_to_line(program, {PyBytes_AsString(arguments[0]), size});
}

Outcome result(PyObject* session, Arguments arguments) {
  if (arguments.size() != 2 || !PyBool_Check(arguments[1])) return declined();
  Answer answer(session, arguments[0]);
  return answer.begin() ? Outcome{answer.finish(arguments[1])} : declined();
}

}  // namespace lockstep::child::native
