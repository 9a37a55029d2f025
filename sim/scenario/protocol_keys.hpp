// Declares keys that their readers do not ask for by name, such as a protocol's operations. Call
// these functions only while the catalog of keys is recording.
#pragma once

namespace lockstep::sim {

class Reader;
struct ProtocolFormat;

void declare_script_operations(const Reader& workload, const ProtocolFormat& format);
// Defined beside their reader, in claims/parse_sweep_claims.cpp.
void declare_sweep_claim_keys(const Reader& expect);

}  // namespace lockstep::sim
