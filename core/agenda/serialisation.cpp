// The encoders, decoders and trace text of this folder's variants (core/wire/instantiate.hpp).
#include "core/agenda/commands.hpp"

LOCKSTEP_DEFINE_SERIALISATION(lockstep::agenda::Wish);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::agenda::Outcome);
