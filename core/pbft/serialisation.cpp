// The encoders, decoders and trace text of this folder's variants (core/wire/instantiate.hpp).
#include "core/pbft/alphabet.hpp"

LOCKSTEP_DEFINE_SERIALISATION(lockstep::pbft::Operation);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::pbft::Result);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::pbft::Message);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::pbft::Record);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::pbft::Notice);
