// JsonAnswer: a JSON response that contains stored values, written as text.
//
// Encoding megabytes takes longer than a heartbeat interval and up to six times their memory. Only
// the first values are therefore encoded at once, and the others in slices while they are sent.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "net/http/server.hpp"

namespace lockstep::node {

// "NAME":"TEXT", or "NAME_base64":"…" where the bytes are no UTF-8.
void append_field(std::string_view name, std::string_view bytes, std::string& out);

class JsonAnswer final : public net::HttpBody {
 public:
  // The end of the answer, for appending JSON text. The reference stays valid.
  [[nodiscard]] std::string& text() { return tail_; }
  // Has the effect of append_field().
  void add_field(std::string_view name, std::string&& bytes);
  [[nodiscard]] net::HttpResponse finish(unsigned status = 200) &&;

  // These two may also be called before finish().
  [[nodiscard]] bool prepare() override;
  [[nodiscard]] std::uint64_t size() const override { return size_ + tail_.size(); }

  [[nodiscard]] bool read(std::string& out) override;
  [[nodiscard]] bool done() const override { return sent_.part == parts_.size(); }
  [[nodiscard]] std::size_t held_bytes() const override { return held_; }

 private:
  enum class Encoding : std::uint8_t { none, escaped, base64 };
  struct Part {
    std::string bytes;
    Encoding encoding;
  };
  struct Cursor {
    std::size_t part = 0, offset = 0;
  };

  void add_part(std::string bytes, Encoding encoding);
  std::size_t measure_slice(Part& value);  // returns how many bytes it has looked at

  std::vector<Part> parts_;  // JSON text and values alternate; a text ends inside a field's name
  std::string tail_;
  Cursor measured_, sent_;
  std::size_t size_ = 0;        // of the parts before measured_, encoded
  std::size_t value_size_ = 0;  // of the measured part of the next value, encoded
  std::size_t held_ = 0;
};

}  // namespace lockstep::node
