// The encoders, decoders and trace text of this folder's variants (core/wire/instantiate.hpp).
#include "core/raft/messages.hpp"
#include "core/raft/notices.hpp"

LOCKSTEP_DEFINE_SERIALISATION(lockstep::raft::Message);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::raft::Notice);
LOCKSTEP_DEFINE_DIGEST(lockstep::raft::Message);
