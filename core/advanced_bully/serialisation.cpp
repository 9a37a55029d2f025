// The encoders, decoders and trace text of this folder's variants (core/wire/instantiate.hpp).
#include "core/advanced_bully/alphabet.hpp"
#include "core/advanced_bully/messages.hpp"

LOCKSTEP_DEFINE_SERIALISATION(lockstep::advanced_bully::Words<>);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::advanced_bully::Message);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::advanced_bully::Request);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::advanced_bully::Reply);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::advanced_bully::Record);
LOCKSTEP_DEFINE_DIGEST(lockstep::advanced_bully::Request);
LOCKSTEP_DEFINE_DIGEST(lockstep::advanced_bully::Reply);
LOCKSTEP_DEFINE_DIGEST(lockstep::advanced_bully::Record);
LOCKSTEP_DEFINE_DIGEST(lockstep::advanced_bully::Message);
