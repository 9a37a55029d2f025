// Compiles expensive functions in one unit instead of in every unit that calls them. These macros
// only shorten the build: docs/how-to/build_and_test.md explains when to use them.
#pragma once

#include <variant>
#include <vector>

// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are types and declarations

// For a large copyable class that is not an aggregate. Write the first line among the public
// members, and the second line in the class's source file.
#define LOCKSTEP_DECLARE_SPECIAL_MEMBERS(Class) \
  Class(const Class&);                          \
  Class(Class&&) noexcept;                      \
  Class& operator=(const Class&) = default;     \
  Class& operator=(Class&&) = default;          \
  ~Class()
#define LOCKSTEP_DEFINE_SPECIAL_MEMBERS(Class) \
  Class::Class(const Class&) = default;        \
  Class::Class(Class&&) noexcept = default;    \
  Class::~Class() = default

// LOCKSTEP_COMPILED_IN(part, declaration) is `extern template` for inline functions, which the
// compiler would instantiate despite `extern template`. The named part of the build instantiates
// the function. Other units see it declared as a specialisation, which has the same symbol.
//
// The C++ standard does not promise that this works. CMake therefore defines LOCKSTEP_COMPILE_ONCE
// only for known versions of g++, and never for users of the installed headers. Without that
// definition, this macro and the following ones do nothing.
#if defined(LOCKSTEP_COMPILE_ONCE) && !defined(__clang__)

// add_part() defines LOCKSTEP_PART_<name> as a comma, which shifts the arguments by one.
#define LOCKSTEP_SECOND_ARGUMENT(first, second, ...) second
#define LOCKSTEP_SELECT(...) LOCKSTEP_SECOND_ARGUMENT(__VA_ARGS__)
#define LOCKSTEP_COMPILED_IN(part, ...) \
  LOCKSTEP_SELECT(LOCKSTEP_PART_##part template, template <>, ) __VA_ARGS__

namespace lockstep::detail {
// The base classes in which libstdc++ implements the special members of a variant.
template <class V>
struct VariantBases;
template <class... Ts>
struct VariantBases<std::variant<Ts...>> {
  using Storage = std::__detail::__variant::_Variant_storage<false, Ts...>;
  using Copy = std::__detail::__variant::_Copy_ctor_base<false, Ts...>;
  using Move = std::__detail::__variant::_Move_ctor_base<false, Ts...>;
  using MoveAssign = std::__detail::__variant::_Move_assign_base<false, Ts...>;
};
}  // namespace lockstep::detail

#else
#define LOCKSTEP_COMPILED_IN(part, ...) static_assert(true)
#endif

// Destroying, copying and moving a variant that owns memory. Write this line outside of any
// namespace, before the first function that does one of these things.
#define LOCKSTEP_VARIANT_COMPILED_IN(part, Type) \
  LOCKSTEP_VARIANT_BASES_COMPILED_IN(part, lockstep::detail::VariantBases<Type>)
#define LOCKSTEP_VARIANT_BASES_COMPILED_IN(part, Bases)                             \
  LOCKSTEP_COMPILED_IN(part, void Bases::Storage::_M_reset());                      \
  LOCKSTEP_COMPILED_IN(part, Bases::Copy::_Copy_ctor_base(const Bases::Copy&));     \
  LOCKSTEP_COMPILED_IN(part, Bases::Move::_Move_ctor_base(Bases::Move&&) noexcept); \
  LOCKSTEP_COMPILED_IN(                                                             \
      part, Bases::MoveAssign& Bases::MoveAssign::operator=(Bases::MoveAssign&&) noexcept)

// Comparing a variant, in the same way.
#define LOCKSTEP_EQUALITY_COMPILED_IN(part, Type) \
  LOCKSTEP_COMPILED_IN(part, bool std::operator==(const Type&, const Type&))

// Destroying and copying a vector, in the same way.
#define LOCKSTEP_VECTOR_COMPILED_IN(part, Element)                      \
  LOCKSTEP_COMPILED_IN(part, std::vector<Element>::~vector() noexcept); \
  LOCKSTEP_COMPILED_IN(part, std::vector<Element>::vector(const std::vector<Element>&))

// NOLINTEND(bugprone-macro-parentheses)
