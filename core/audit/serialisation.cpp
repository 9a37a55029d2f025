// The encoders, decoders and trace text of this folder's variants (core/wire/instantiate.hpp).
#include "core/audit/event.hpp"

LOCKSTEP_DEFINE_SERIALISATION(lockstep::audit::What);
LOCKSTEP_DEFINE_DIGEST(lockstep::audit::What);
