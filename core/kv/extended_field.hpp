// Adds a field to a struct that is already stored, without changing what old bytes mean.
//
// While the extension has its default value, the struct is encoded as before. Otherwise a 64-bit
// field is preceded by an escape value, which that field never had, and followed by the extension.
// Older versions cannot read this form, so set an extension only at a cluster level that allows it.
#pragma once

#include <cstdint>
#include <type_traits>

namespace lockstep::kv {

template <class Field, class Extension>
constexpr void visit_extended(auto& visit, const char* name, Field& field,
                              const char* extension_name, Extension& extension) {
  const Field escape(~std::uint64_t{0});
  if constexpr (std::is_const_v<Field>) {
    if (extension == Extension{} && field != escape) return visit(name, field);
    visit("escape", escape);
  } else {
    visit(name, field);
    extension = {};
    if (field != escape) return;
  }
  visit(name, field);
  visit(extension_name, extension);
}

}  // namespace lockstep::kv
