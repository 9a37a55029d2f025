#include "sim/hosted/child/native/reader.hpp"

#include <algorithm>
#include <charconv>
#include <vector>

namespace lockstep::child::native {
namespace {

// Null unless the whole text is one value.
Ref scanned(std::string_view json) {
  const Ref text = make_text(json);
  const Ref value_and_end = call(library.scan, text, library.zero);
  if (!value_and_end || integer_of(PyTuple_GetItem(value_and_end, 1)) != PyUnicode_GetLength(text))
    return {};
  return Ref::to(PyTuple_GetItem(value_and_end, 0));
}

Ref converted(PyObject* (*convert)(PyObject*), const Ref& list) {
  return Ref(list ? convert(list) : nullptr);
}

bool store(PyObject* dict, PyObject* key, PyObject* item) {
  return item != nullptr && PyDict_SetItem(dict, key, item) == 0;
}

}  // namespace

bool Reader::items(char open, char close, const auto& read) {
  if (!skip(open)) return false;
  if (skip(close)) return true;
  do {
    if (!read()) return false;
  } while (skip(','));
  return skip(close);
}

Ref Reader::list(const auto& read) {
  Ref result(PyList_New(0));
  if (!result || !items('[', ']', [&] { return append(result, read()); })) return {};
  return result;
}

Ref Reader::members(const auto& read) {
  Ref result(PyDict_New());
  const auto member = [&] {
    const Ref key = string();
    return key && skip(':') && store(result, key, read());
  };
  if (!result || !items('{', '}', member)) return {};
  return result;
}

Ref Reader::pairs(Shape shape, int depth) {
  Ref result(PyDict_New());
  const auto pair = [&] {
    const Ref key = skip('[') ? shaped(shape.inner(0), depth) : Ref();
    return key && skip(',') && store(result, key, shaped(shape.inner(1), depth)) && skip(']');
  };
  if (!result || !items('[', ']', pair)) return {};
  return result;
}

Ref Reader::string() {
  if (!rest_.starts_with('"')) return {};
  std::size_t end = 1;
  while (end < rest_.size() && is_plain(rest_[end])) ++end;
  const std::size_t plain_end = end;
  while (end < rest_.size() && rest_[end] != '"') end += rest_[end] == '\\' ? 2U : 1U;
  if (end >= rest_.size()) return {};
  const std::string_view quoted = rest_.substr(0, end + 1);
  rest_.remove_prefix(end + 1);
  return end == plain_end ? make_text(quoted.substr(1, end - 1)) : scanned(quoted);
}

Ref Reader::scalar() {
  const auto is_end = [](char c) { return c == ',' || c == ']' || c == '}'; };
  const std::string_view word(rest_.begin(), std::find_if(rest_.begin(), rest_.end(), is_end));
  rest_.remove_prefix(word.size());
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), number);
  if (error == std::errc() && end == word.data() + word.size() &&
      (word.size() == 1 || word[word[0] == '-' ? 1 : 0] != '0'))
    return Ref(PyLong_FromLongLong(number));
  if (word == "null") return Ref::to(Py_None);
  if (word == "true") return Ref::to(Py_True);
  if (word == "false") return Ref::to(Py_False);
  return scanned(word);
}

Ref Reader::value(int depth) {
  if (rest_.empty() || depth > max_depth) return {};
  const auto inner = [&] { return value(depth + 1); };
  switch (rest_.front()) {
    case '"': return string();
    case '[': return list(inner);
    case '{': return members(inner);
    default: return scalar();
  }
}

Ref Reader::same(Shape shape, int depth) {
  Ref result = value(depth);
  if (!result || !checks_types_ || shape.part(0) == Py_None) return result;
  if (PySequence_Contains(shape.part(0), type_of(result)) != 1) return {};
  return result;
}

Ref Reader::choice(Shape shape, int depth) {
  const Ref kind = skip('[') ? entry(shape.part(0), string()) : Ref();
  Ref result = kind && skip(',') ? record(kind, depth) : Ref();
  if (!skip(']')) return {};
  return result;
}

Ref Reader::shaped(Shape shape, int depth) {
  if (depth > max_depth) return {};
  const auto inner = [&] { return shaped(shape.inner(), depth + 1); };
  switch (shape.kind()) {
    case Shape::Kind::same: return same(shape, depth);
    case Shape::Kind::record: return record(shape.part(0), depth);
    case Shape::Kind::optional: return rest_.starts_with("null") ? scalar() : inner();
    case Shape::Kind::choice: return choice(shape, depth);
    case Shape::Kind::list: return list(inner);
    case Shape::Kind::tuple: return converted(PyList_AsTuple, list(inner));
    case Shape::Kind::set: return converted(PySet_New, list(inner));
    case Shape::Kind::frozenset: return converted(PyFrozenSet_New, list(inner));
    case Shape::Kind::fixed: {
      Py_ssize_t count = 0;
      const Ref parts = list(
          [&] { return count < shape.parts() ? shaped(shape.inner(count++), depth + 1) : Ref(); });
      return count == shape.parts() ? converted(PyList_AsTuple, parts) : Ref();
    }
    case Shape::Kind::members: return members(inner);
    case Shape::Kind::pairs: return pairs(shape, depth + 1);
    case Shape::Kind::bytes:
      return call_method(as_object(&PyBytes_Type), library.fromhex, string());
    case Shape::Kind::enumeration: return entry(shape.part(0), string());
  }
  return {};
}

bool Reader::skip_key(PyObject* name) {
  const std::string_view key = text_of(name).value_or("");
  if (rest_.size() < key.size() + 3 || rest_[0] != '"' || rest_.substr(1, key.size()) != key ||
      rest_[key.size() + 1] != '"' || rest_[key.size() + 2] != ':')
    return false;
  rest_.remove_prefix(key.size() + 3);
  return true;
}

// The keys may have any order, but the attributes are set in that of the fields.
Ref Reader::record(PyObject* kind, int depth) {
  const Layout layout(kind);
  if (!layout || !layout.is_constructible()) return {};
  const Py_ssize_t fields = layout.fields();
  std::vector<Ref> values(static_cast<std::size_t>(fields));
  Py_ssize_t count = 0;
  const auto member = [&] {
    Py_ssize_t index = count;
    if (count++ == fields) return false;
    if (!skip_key(layout.field(index))) {
      for (index = 0; index < fields && !skip_key(layout.field(index));) ++index;
      if (index == fields) return false;
    }
    Ref& place = values[static_cast<std::size_t>(index)];
    if (place) return false;
    place = shaped(layout.shape(index), depth + 1);
    return place != nullptr;
  };
  if (!items('{', '}', member) || count != fields) return {};
  Ref result = make_instance(kind);
  for (Py_ssize_t i = 0; result && i < fields; ++i) {
    if (PyObject_GenericSetAttr(result, layout.field(i), values[static_cast<std::size_t>(i)]) != 0)
      return {};
  }
  return result;
}

}  // namespace lockstep::child::native
