// Compiles the encoder, decoder and trace text of a large variant once, instead of in every file
// that uses the variant. Write both lines outside of any namespace:
//
//   LOCKSTEP_DECLARE_SERIALISATION(lockstep::raft::Message);  in the header of the variant
//   LOCKSTEP_DEFINE_SERIALISATION(lockstep::raft::Message);   in one source file
//
// This only shortens the build. A variant without these lines works the same.
#pragma once

#include "core/base/compiled_once.hpp"
#include "core/base/digest.hpp"
#include "core/text/to_text.hpp"
#include "core/wire/codec.hpp"

// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are keywords and types
#define LOCKSTEP_SERIALISATION(keywords, Type)                    \
  keywords void lockstep::wire::Writer::put_variant(const Type&); \
  keywords void lockstep::wire::Reader::get_variant(Type&);       \
  keywords void lockstep::text::Line::put_variant(const Type&)

#define LOCKSTEP_DIGEST(keywords, Type) \
  keywords lockstep::Digest lockstep::detail::with_variant(lockstep::Digest, const Type&)
// NOLINTEND(bugprone-macro-parentheses)

#define LOCKSTEP_DECLARE_SERIALISATION(Type) LOCKSTEP_SERIALISATION(extern template, Type)
#define LOCKSTEP_DEFINE_SERIALISATION(Type) LOCKSTEP_SERIALISATION(template, Type)

// The same for the digest of a variant that several simulated protocols use.
#define LOCKSTEP_DECLARE_DIGEST(Type) LOCKSTEP_DIGEST(extern template, Type)
#define LOCKSTEP_DEFINE_DIGEST(Type) LOCKSTEP_DIGEST(template, Type)
