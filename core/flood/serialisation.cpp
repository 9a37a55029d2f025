// The encoders, decoders and trace text of this folder's variants (core/wire/instantiate.hpp).
#include "core/flood/messages.hpp"
#include "core/flood/notices.hpp"
#include "core/flood/records.hpp"
#include "core/flood/requests.hpp"

LOCKSTEP_DEFINE_SERIALISATION(lockstep::flood::Message);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::flood::Request);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::flood::Reply);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::flood::Record);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::flood::Notice);
LOCKSTEP_DEFINE_DIGEST(lockstep::flood::Message);
LOCKSTEP_DEFINE_DIGEST(lockstep::flood::Record);
LOCKSTEP_DEFINE_DIGEST(lockstep::flood::Request);
LOCKSTEP_DEFINE_DIGEST(lockstep::flood::Reply);
