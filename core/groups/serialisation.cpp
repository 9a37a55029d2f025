// The encoders, decoders and trace text of this folder's variants (core/wire/instantiate.hpp).
#include "core/groups/alphabet.hpp"
#include "core/groups/calls.hpp"

LOCKSTEP_DEFINE_SERIALISATION(lockstep::groups::Message);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::groups::Request);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::groups::Reply);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::groups::Call);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::groups::Outcome);
