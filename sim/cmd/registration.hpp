// Tells the registry which protocols the program has linked.
#pragma once

// Runs before the constructors of static objects, which may already read scenarios. Calling it
// again is harmless. It has a C name so that the library lockstep_sim can ask the linker for it.
extern "C" [[gnu::constructor(101)]] void lockstep_register_protocols();
