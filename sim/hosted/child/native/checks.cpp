#include "sim/hosted/child/native/checks.hpp"

#include <algorithm>
#include <string>

namespace lockstep::child::native {
namespace {

// What a check has returned, or the AssertionError that it has raised.
struct CheckResult {
  CheckResult(PyObject* check, PyObject* cluster) : value(call(check, cluster)) {
    if (!value && PyErr_ExceptionMatches(PyExc_AssertionError) != 0) error = take_exception();
  }
  [[nodiscard]] bool plainly_holds() const { return value == Py_None || value == Py_True; }

  // Null unless the check has failed in one of the two usual ways.
  [[nodiscard]] Ref plain_text() const {
    if (value == Py_False) return make_text("the check returned False");
    if (!error || type_of(error) != PyExc_AssertionError) return {};
    const Ref arguments = attribute(error, library.args);
    const Items items(arguments);
    Ref text = items.is_valid() && items.size() == 1 ? items[0] : Ref();
    if (!text || !PyUnicode_CheckExact(text) || PyUnicode_GetLength(text) == 0) return {};
    return text;
  }

  // As violation_of(): a dict or None. Null after another exception.
  [[nodiscard]] Ref violation(PyObject* name, PyObject* cluster) const {
    if (!value && !error) return {};
    return call(library.violation_from, name, cluster, value ? value : Py_None,
                error ? error : Py_None);
  }

  Ref value, error;
};

// Stops when `take` returns false.
bool each_check(PyObject* checks, const auto& take) {
  PyObject *name = nullptr, *check = nullptr;
  for (Py_ssize_t position = 0; PyDict_Next(checks, &position, &name, &check) != 0;) {
    if (!take(Ref::to(name), Ref::to(check))) return false;
  }
  return true;
}

bool run_invariants(PyObject* session, Writer& answer) {
  const Ref checks = attribute(session, library.unviolated);
  if (!checks) return false;
  Ref found;
  const bool has_run = each_check(checks, [&](PyObject* name, PyObject* check) {
    const Ref cluster = attribute(session, library.cluster);
    const CheckResult result(check, cluster);
    if (result.plainly_holds()) return true;
    const Ref violation = result.violation(name, cluster);
    if (!violation || violation == Py_None) return violation != nullptr;
    if (!found) found = Ref(PyDict_New());
    return found && PyDict_SetItem(found, name, violation) == 0;
  });
  if (!has_run || !found) return has_run;
  const auto remove = [&](PyObject* name, PyObject*) { return PyDict_DelItem(checks, name) == 0; };
  return each_check(found, remove) &&
         (answer << R"(,"violations":)").value(Ref(PyDict_Values(found)));
}

bool run_coverage(PyObject* session) {
  const Ref conditions = attribute(session, library.uncovered);
  return conditions && each_check(conditions, [&](PyObject* name, PyObject* condition) {
           const Ref result = call(condition, attribute(session, library.cluster));
           const int is_true = truth_of(result);
           return is_true == 0 ||
                  (is_true > 0 && call_method(session, library.cover, name, result));
         });
}

bool write_unsettled(PyObject* name, PyObject* text, Writer& answer) {
  const auto utf8 = text_of(name);
  if (!utf8) return false;
  std::string rule(*utf8);
  std::replace(rule.begin(), rule.end(), '_', ' ');
  if (!(answer << R"({"rule":)").value(make_text(rule)) || !(answer << R"(,"text":)").value(text))
    return false;
  answer << "}";
  return true;
}

bool run_liveness(PyObject* session, Writer& answer) {
  const Ref all = attribute(attribute(session, library.protocol), library.checks);
  const Ref checks(all ? PyObject_GetItem(all, library.eventually) : nullptr);
  const Ref groups = checks ? attribute(session, library.groups) : Ref();
  if (!groups) return false;
  answer << R"(,"unsettled":)";
  bool is_written = false;
  for (Py_ssize_t i = 0; i < PyList_Size(groups); ++i) {
    const Ref group = Ref::to(PyList_GetItem(groups, i));
    const bool holds = each_check(checks, [&](PyObject* name, PyObject* check) {
      const CheckResult result(check, group);
      if (result.plainly_holds()) return true;
      if (const Ref text = PyUnicode_CheckExact(name) ? result.plain_text() : Ref()) {
        is_written = write_unsettled(name, text, answer);
        return false;
      }
      const Ref violation = result.violation(name, group);
      if (violation != Py_None) is_written = answer.value(violation);
      return violation == Py_None;
    });
    if (!holds) return is_written;
  }
  return answer.value(Py_None);
}

}  // namespace

bool run_checks(PyObject* session, bool with_liveness, Writer& answer) {
  return run_invariants(session, answer) && run_coverage(session) &&
         (!with_liveness || run_liveness(session, answer));
}

}  // namespace lockstep::child::native
