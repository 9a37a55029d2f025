# Writes OUTPUT, a C++ file that defines the texts of sim/program/debug/page.hpp from the files in FOLDER.
set(names document style script)
set(files debug.html debug.css debug.js)
set(definitions "")
foreach(name file IN ZIP_LISTS names files)
  file(READ ${FOLDER}/${file} text)
  string(APPEND definitions "extern const std::string_view page_${name} = R\"lockstep(${text})lockstep\";\n")
endforeach()
file(WRITE ${OUTPUT} "#include <string_view>

namespace lockstep::sim::debugger {
${definitions}}
")
