#include "node/api/json_answer.hpp"

#include <memory>
#include <utility>

#include "core/kv/actions.hpp"
#include "core/text/saved_text.hpp"
#include "node/config/json_bytes.hpp"

namespace lockstep::node {
namespace {

constexpr std::size_t encoded_at_once = std::size_t{1024} * 1024;
constexpr std::size_t slice_bytes = std::size_t{3} * 32 * 1024;  // base64 encodes groups of three
constexpr std::size_t longest_character = 4;

// Whether the bytes are ASCII that needs no escapes.
bool is_plain(std::string_view bytes) {
  unsigned char unusual = 0;  // without a branch, so that the compiler looks at many at once
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    unusual |= static_cast<unsigned char>((byte < ' ') | (byte >= 0x80) | (c == '"') | (c == '\\'));
  }
  return unusual == 0;
}

// What stands between the name of a field and its value.
std::string_view name_end(bool is_base64) { return is_base64 ? "_base64\":\"" : "\":\""; }

}  // namespace

void append_field(std::string_view name, std::string_view bytes, std::string& out) {
  out.append("\"").append(name);
  if (is_plain(bytes)) {
    out.append(name_end(false)).append(bytes);
  } else if (text::is_utf8(bytes)) {
    append_escaped(bytes, out.append(name_end(false)));
  } else {
    out.append(name_end(true)).append(base64(bytes));
  }
  out += '"';
}

void JsonAnswer::add_field(std::string_view name, std::string&& bytes) {
  if (parts_.empty() && tail_.size() + bytes.size() <= encoded_at_once)
    return append_field(name, bytes, tail_);
  tail_.append("\"").append(name);
  add_part(std::exchange(tail_, "\""), Encoding::none);
  add_part(std::move(bytes), Encoding::escaped);
}

void JsonAnswer::add_part(std::string bytes, Encoding encoding) {
  held_ += bytes.size();
  parts_.push_back({std::move(bytes), encoding});
}

net::HttpResponse JsonAnswer::finish(unsigned status) && {
  if (parts_.empty()) return {.status = status, .body = std::move(tail_)};
  add_part(std::exchange(tail_, {}), Encoding::none);
  // An ordinary page is measured here, which saves it the turns that a large answer waits for.
  for (std::size_t bytes = 0; bytes < kv::page_bytes && !prepare();) bytes += slice_bytes;
  return {.status = status, .rest = std::make_shared<JsonAnswer>(std::move(*this))};
}

bool JsonAnswer::prepare() {
  for (std::size_t work = 0; measured_.part < parts_.size() && work < slice_bytes;) {
    Part& part = parts_[measured_.part];
    if (part.encoding == Encoding::none) {
      size_ += part.bytes.size();
    } else {
      work += measure_slice(part);
      if (measured_.offset < part.bytes.size()) continue;
      size_ += name_end(part.encoding == Encoding::base64).size() + std::exchange(value_size_, 0);
    }
    measured_ = {measured_.part + 1, 0};
  }
  return measured_.part == parts_.size();
}

std::size_t JsonAnswer::measure_slice(Part& value) {
  const auto slice = std::string_view(value.bytes).substr(measured_.offset, slice_bytes);
  const bool plain = is_plain(slice);
  const auto valid = plain ? slice : slice.substr(0, text::first_bad_utf8(slice));
  // A character that the end of a full slice cuts in two begins the next slice.
  if (valid.size() == slice.size() || valid.size() + longest_character > slice_bytes) {
    value_size_ += plain ? valid.size() : escaped_size(valid);
    measured_.offset += valid.size();
  } else {
    value.encoding = Encoding::base64;
    value_size_ = (value.bytes.size() + 2) / 3 * 4;
    measured_.offset = value.bytes.size();
  }
  return slice.size();
}

bool JsonAnswer::read(std::string& out) {
  for (const std::size_t enough = out.size() + slice_bytes; !done() && out.size() < enough;) {
    auto& [bytes, encoding] = parts_[sent_.part];
    const auto slice = std::string_view(bytes).substr(sent_.offset, slice_bytes);
    if (encoding != Encoding::none && sent_.offset == 0)
      out += name_end(encoding == Encoding::base64);
    if (encoding == Encoding::base64) {
      out += base64(slice);
    } else if (encoding == Encoding::none || is_plain(slice)) {
      out += slice;
    } else {
      append_escaped(slice, out);
    }
    sent_.offset += slice.size();
    if (sent_.offset < bytes.size()) continue;
    held_ -= bytes.size();
    std::string().swap(bytes);
    sent_ = {sent_.part + 1, 0};
  }
  return true;
}

}  // namespace lockstep::node
