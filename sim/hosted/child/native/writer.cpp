#include "sim/hosted/child/native/writer.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <vector>

namespace lockstep::child::native {
namespace {

bool has_only_text_keys(PyObject* dict) {
  PyObject* key = nullptr;
  for (Py_ssize_t position = 0; PyDict_Next(dict, &position, &key, nullptr) != 0;) {
    if (!PyUnicode_CheckExact(key)) return false;
  }
  return true;
}

}  // namespace

Writer& Writer::operator<<(std::int64_t number) {
  char digits[20];
  text_.append(digits, static_cast<std::size_t>(
                           std::to_chars(digits, std::end(digits), number).ptr - digits));
  return *this;
}

bool Writer::raw(PyObject* text) {
  const auto utf8 = text_of(text);
  if (utf8) text_ += *utf8;
  return utf8.has_value();
}

bool Writer::sequence(PyObject* list, const auto& write) {
  const Items items(list);
  if (!items.is_valid()) return false;
  text_ += '[';
  for (Py_ssize_t i = 0; i < items.size(); ++i) {
    if (i > 0) text_ += ',';
    if (!write(i, items[i])) return false;
  }
  text_ += ']';
  return true;
}

bool Writer::entries(PyObject* dict, const char (&brackets)[3], const auto& write) {
  if (!PyDict_CheckExact(dict)) return false;
  text_ += brackets[0];
  PyObject *key = nullptr, *item = nullptr;
  bool is_first = true;
  for (Py_ssize_t position = 0; PyDict_Next(dict, &position, &key, &item) != 0;) {
    if (!std::exchange(is_first, false)) text_ += ',';
    if (!write(Ref::to(key), Ref::to(item))) return false;
  }
  text_ += brackets[1];
  return true;
}

bool Writer::string(PyObject* text) {
  if (!PyUnicode_CheckExact(text)) return false;
  const auto utf8 = text_of(text);
  if (!utf8 || !std::all_of(utf8->begin(), utf8->end(), is_plain))
    return may_decline() && raw(call(library.dumps, text));
  text_ += '"';
  text_ += *utf8;
  text_ += '"';
  return true;
}

bool Writer::real(PyObject* number) {
  return std::isfinite(PyFloat_AsDouble(number)) && raw(Ref(PyObject_Repr(number)));
}

bool Writer::hex(PyObject* bytes) {
  if (!PyBytes_CheckExact(bytes)) return false;
  text_ += '"';
  for (const char c :
       std::span(PyBytes_AsString(bytes), static_cast<std::size_t>(Py_SIZE(bytes)))) {
    text_ += "0123456789abcdef"[(c >> 4) & 15];
    text_ += "0123456789abcdef"[c & 15];
  }
  text_ += '"';
  return true;
}

bool Writer::value(PyObject* value, int depth) {
  if (value == nullptr || depth > max_depth) return false;
  if (const auto number = integer_of(value)) {
    *this << *number;
    return true;
  }
  if (PyUnicode_CheckExact(value)) return string(value);
  if (value == Py_None || PyBool_Check(value)) {
    text_ += value == Py_None ? "null" : value == Py_True ? "true" : "false";
    return true;
  }
  if (PyFloat_CheckExact(value)) return real(value);
  const auto inner = [&](PyObject* item) { return this->value(item, depth + 1); };
  if (Items(value).is_valid())
    return sequence(value, [&](Py_ssize_t, PyObject* item) { return inner(item); });
  if (!PyDict_CheckExact(value) || !has_only_text_keys(value))
    return raw(call(library.dumps, value));
  return entries(value, "{}", [&](PyObject* key, PyObject* item) {
    return string(key) && put(':') && inner(item);
  });
}

bool Writer::sorted_items(Shape shape, PyObject* items, int depth) {
  if (!PyAnySet_CheckExact(items) && !Items(items).is_valid()) return false;
  const Ref tuple(PySequence_Tuple(items));
  if (!tuple) return false;
  const std::size_t begin = text_.size();
  std::vector<std::string> texts;
  for (Py_ssize_t i = 0; i < PyTuple_Size(tuple); ++i) {
    if (!shaped(shape, PyTuple_GetItem(tuple, i), depth)) return false;
    texts.push_back(text_.substr(begin));
    text_.resize(begin);
  }
  std::sort(texts.begin(), texts.end());
  text_ += '[';
  for (const std::string& text : texts) *this << (&text == texts.data() ? "" : ",") << text;
  text_ += ']';
  return true;
}

bool Writer::shaped(Shape shape, PyObject* value, int depth) {
  if (value == nullptr || depth > max_depth) return false;
  const auto inner = [&](Py_ssize_t part, PyObject* item) {
    return shaped(shape.inner(part), item, depth + 1);
  };
  switch (shape.kind()) {
    case Shape::Kind::same: return this->value(value, depth);
    case Shape::Kind::record: return record(Layout(shape.part(0)), value, depth);
    case Shape::Kind::optional: return value == Py_None ? this->value(value) : inner(0, value);
    case Shape::Kind::choice: {
      const Layout layout(type_of(value));
      return layout && put('[') && string(layout.class_name()) && put(',') &&
             record(layout, value, depth) && put(']');
    }
    case Shape::Kind::list:
    case Shape::Kind::tuple:
      return sequence(value, [&](Py_ssize_t, PyObject* item) { return inner(0, item); });
    case Shape::Kind::set:
    case Shape::Kind::frozenset: return sorted_items(shape.inner(), value, depth + 1);
    case Shape::Kind::fixed:
      return sequence(value, [&](Py_ssize_t i,
                                 PyObject* item) { return i < shape.parts() && inner(i, item); }) &&
             Items(value).size() == shape.parts();
    case Shape::Kind::members:
      return entries(value, "{}", [&](PyObject* key, PyObject* item) {
        return string(key) && put(':') && inner(0, item);
      });
    case Shape::Kind::pairs:
      return takes_pairs_ && entries(value, "[]", [&](PyObject* key, PyObject* item) {
               return put('[') && inner(0, key) && put(',') && inner(1, item) && put(']');
             });
    case Shape::Kind::bytes: return hex(value);
    case Shape::Kind::enumeration: return this->value(attribute(value, library.name), depth);
  }
  return false;
}

bool Writer::record(const Layout& layout, PyObject* value, int depth) {
  if (!layout) return false;
  text_ += '{';
  for (Py_ssize_t i = 0, fields = layout.fields(); i < fields; ++i) {
    PyObject* const name = layout.field(i);
    if (i > 0) text_ += ',';
    text_ += '"';
    if (!raw(name)) return false;
    text_ += '"';
    text_ += ':';
    if (!shaped(layout.shape(i), attribute(value, name), depth + 1)) return false;
  }
  text_ += '}';
  return true;
}

bool Writer::payload(const Layout& layout, PyObject* value) {
  return layout && (*this << R"("type":")").raw(layout.name()) &&
         (*this << R"(","body":)").record(layout, value, 0);
}

}  // namespace lockstep::child::native
