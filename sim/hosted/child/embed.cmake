# Writes the definitions for embedded.hpp: cmake -DFOLDER=sdk/python -DFILES=NAME,... -DEXAMPLE=FILE -DOUTPUT=FILE -P embed.cmake
set(array_of_lockstep_machine.py python_library)
foreach(name inspector debugger mailbox reuse determinism)
  set(array_of_lockstep/_internal/${name}.py python_${name})
endforeach()

string(REPLACE "," ";" names ${FILES})
foreach(name ${names})
  file(READ ${FOLDER}/${name} source)
  list(FIND names ${name} index)
  set(array python_file_${index})
  if(DEFINED array_of_${name})
    set(array ${array_of_${name}})
  endif()
  string(APPEND arrays "const char ${array}[] = R\"python(${source})python\";\n")
  string(APPEND table "{\"${name}\", {${array}, sizeof ${array} - 1}},\n")
endforeach()
string(SHA256 hash "${arrays}${table}")
string(SUBSTRING ${hash} 0 16 hash)

file(READ ${EXAMPLE} example)
file(WRITE ${OUTPUT} "#include \"sim/hosted/child/embedded.hpp\"
namespace lockstep::child {
${arrays}
constexpr PythonFile table_of_python_files[] = {
${table}};
constinit const std::span<const PythonFile> python_files = table_of_python_files;
const char python_files_hash[] = \"${hash}\";
const char python_example[] = R\"python(${example})python\";
}
")
