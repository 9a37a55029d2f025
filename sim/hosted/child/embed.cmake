# Writes the definitions for embedded.hpp: cmake -DLIBRARY=FILE -DEXAMPLE=FILE -DOUTPUT=FILE -P embed.cmake
file(READ ${LIBRARY} library)
file(READ ${CMAKE_CURRENT_LIST_DIR}/lockstep_inspector.py inspector)
file(READ ${CMAKE_CURRENT_LIST_DIR}/lockstep_debugger.py debugger)
file(READ ${EXAMPLE} example)
file(WRITE ${OUTPUT} "#include \"sim/hosted/child/embedded.hpp\"
const char lockstep::child::python_library[] = R\"python(${library})python\";
const char lockstep::child::python_inspector[] = R\"python(${inspector})python\";
const char lockstep::child::python_debugger[] = R\"python(${debugger})python\";
const char lockstep::child::python_example[] = R\"python(${example})python\";
")
foreach(name mailbox reuse determinism declarations isolation)
  file(READ ${CMAKE_CURRENT_LIST_DIR}/lockstep_${name}.py source)
  file(APPEND ${OUTPUT} "const char lockstep::child::python_${name}[] = R\"python(${source})python\";\n")
endforeach()
