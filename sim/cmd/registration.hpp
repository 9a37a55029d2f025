// Tells the registry which protocols the program has linked.
#pragma once

// Linking this function is enough, because its file calls it when the program starts. Calling it
// again is harmless. It has a C name so that the library lockstep_sim can ask the linker for it.
extern "C" void lockstep_register_protocols();
