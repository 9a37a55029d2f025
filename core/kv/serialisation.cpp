// The encoders, decoders and trace text of this folder's variants (core/wire/instantiate.hpp).
#include "core/kv/client.hpp"
#include "core/kv/client_types.hpp"
#include "core/kv/operation.hpp"
#include "core/kv/protocol.hpp"
#include "core/kv/saved.hpp"

LOCKSTEP_DEFINE_SERIALISATION(lockstep::kv::Operation);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::kv::Result);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::kv::Request);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::kv::Command);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::kv::Reply);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::kv::ClientReply);
LOCKSTEP_DEFINE_SERIALISATION(lockstep::kv::Saved);
LOCKSTEP_DEFINE_DIGEST(lockstep::kv::Client::Alphabet::Message);
LOCKSTEP_DEFINE_DIGEST(lockstep::kv::ClientReply);
LOCKSTEP_DEFINE_DIGEST(lockstep::kv::Operation);
LOCKSTEP_DEFINE_DIGEST(lockstep::kv::Result);
LOCKSTEP_DEFINE_DIGEST(lockstep::kv::Request);
LOCKSTEP_DEFINE_DIGEST(lockstep::kv::Reply);
