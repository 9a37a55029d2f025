// The encoders, decoders and trace text of this folder's variants (core/wire/instantiate.hpp).
#include "core/lamport/alphabet.hpp"
#include "core/lamport/messages.hpp"
#include "core/lamport/requests.hpp"

LOCKSTEP_DEFINE_SERIALISATION(lockstep::lamport::Message);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::lamport::Request);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::lamport::Reply);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::lamport::Record);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::lamport::Notice);
LOCKSTEP_DEFINE_DIGEST(lockstep::lamport::Record);
LOCKSTEP_DEFINE_DIGEST(lockstep::lamport::Message);
LOCKSTEP_DEFINE_DIGEST(lockstep::lamport::Request);
LOCKSTEP_DEFINE_DIGEST(lockstep::lamport::Reply);
