// Compiles expensive functions in one unit instead of in every unit that calls them. These macros
// only shorten the build: docs/how-to/build_and_test.md explains when to use them.
#pragma once

// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are types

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
// NOLINTEND(bugprone-macro-parentheses)

// These macros were released, and do nothing.
#define LOCKSTEP_COMPILED_IN(...) static_assert(true)
#define LOCKSTEP_DIGEST_COMPILED_IN(...) static_assert(true)
#define LOCKSTEP_EQUALITY_COMPILED_IN(...) static_assert(true)
#define LOCKSTEP_VARIANT_COMPILED_IN(...) static_assert(true)
#define LOCKSTEP_VARIANT_BASES_COMPILED_IN(...) static_assert(true)
#define LOCKSTEP_VECTOR_COMPILED_IN(...) static_assert(true)
