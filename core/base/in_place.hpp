// InPlace: an argument for emplace() that has an aggregate built where it is to lie.
//
//   queue.emplace_back(InPlace([&] { return Queued{id, operation}; }));
//
// A temporary would be moved there and destroyed, which for variants within variants costs more
// than most steps of a machine do. (clang 14 does not initialise aggregates from parentheses.)
#pragma once

#include <type_traits>
#include <utility>

namespace lockstep {

template <class Make>
class InPlace {
 public:
  explicit InPlace(Make make) : make_(std::move(make)) {}
  operator std::invoke_result_t<Make&>() && { return make_(); }

 private:
  Make make_;
};

}  // namespace lockstep
