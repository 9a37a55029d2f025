# Writes OUTPUT, a C++ file that holds the texts of papers (sim/report/comparison/paper_texts.hpp) with the code that
# they quote. ROOT is the checkout. Code that has moved fails a test, not the build.
function(quote out file words)
  set(${out} "" PARENT_SCOPE)
  if(NOT EXISTS ${ROOT}/${file})
    return()
  endif()
  file(READ ${ROOT}/${file} code)
  if(NOT code MATCHES "\n( *)[^\n]*${words}[ (].*")
    return()
  endif()
  set(code "${CMAKE_MATCH_0}")
  set(indent "${CMAKE_MATCH_1}")
  string(FIND "${code}" "\n${indent}}" end)
  string(SUBSTRING "${code}" 0 ${end} code)
  string(REPLACE "\n${indent}" "\n" code "${code}")
  set(${out} "%% listing ${file}${code}\n}" PARENT_SCOPE)
endfunction()

file(GLOB papers ${ROOT}/sim/report/paper.tex ${ROOT}/sim/protocols/*/paper.tex)
set(rows "")
foreach(paper IN LISTS papers)
  file(READ ${paper} text)
  file(STRINGS ${paper} wishes REGEX "^%% code ")
  foreach(wish IN LISTS wishes)
    string(REGEX MATCH "^%% code ([^ ]+) (.+)$" wish "${wish}")
    quote(listing "${CMAKE_MATCH_1}" "${CMAKE_MATCH_2}")
    if(listing STREQUAL "")
      message(WARNING "${paper}: '${wish}' finds nothing; say where that code is")
    else()
      string(REPLACE "${wish}\n" "${listing}\n" text "${text}")
    endif()
  endforeach()
  get_filename_component(folder ${paper} DIRECTORY)
  get_filename_component(name ${folder} NAME)
  string(APPEND rows "      {\"${name}\", R\"lockstep(${text})lockstep\"},\n")
endforeach()
file(WRITE ${OUTPUT}.next "#include \"sim/report/comparison/paper_texts.hpp\"

const std::map<std::string_view, std::string_view>& lockstep::sim::paper_texts() {
  static const std::map<std::string_view, std::string_view> all{
${rows}  };
  return all;
}
")
configure_file(${OUTPUT}.next ${OUTPUT} COPYONLY)
