// Python sources that are compiled into the program (embed.cmake).
#pragma once

namespace lockstep::child {

extern const char python_library[];    // lockstep_machine.py
extern const char python_inspector[];  // lockstep_inspector.py
extern const char python_debugger[];   // lockstep_debugger.py
extern const char python_example[];    // the ring election, for `bench sim`

extern const char python_mailbox[];       // lockstep_mailbox.py
extern const char python_reuse[];         // lockstep_reuse.py
extern const char python_determinism[];   // lockstep_determinism.py
extern const char python_declarations[];  // lockstep_declarations.py
extern const char python_isolation[];     // lockstep_isolation.py

}  // namespace lockstep::child
