# Generates the forwarding headers of public_headers.txt, and installs the public headers.

set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/public_headers.txt)
file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/public_headers.txt public_headers REGEX "^[a-z]")

function(write_forwarding_headers folder)
  list(FILTER public_headers INCLUDE REGEX " ")
  foreach(line ${public_headers})
    string(REPLACE " " ";" paths ${line})
    list(POP_FRONT paths old)
    list(JOIN paths "\"\n#include \"" includes)
    set(content "// Generated. This header has moved.\n#pragma once\n\n#include \"${includes}\"\n")
    file(CONFIGURE OUTPUT ${folder}/${old} CONTENT "${content}")
  endforeach()
endfunction()

# Installs the listed headers, and fails if one of them includes an unlisted one. Call it while installing, because
# includes change without CMake configuring again.
function(install_public_headers sources forwarding destination)
  list(TRANSFORM public_headers REPLACE " .*" "" OUTPUT_VARIABLE listed)
  list(FILTER listed EXCLUDE REGEX "^node/client/")  # the C++ client is used from a checkout
  set(unlisted "")
  foreach(header ${listed})
    set(path_of_${header} ${sources}/${header})
    if(NOT EXISTS ${sources}/${header})
      set(path_of_${header} ${forwarding}/${header})
    endif()
    file(STRINGS ${path_of_${header}} includes REGEX "^ *# *include *\"")
    list(TRANSFORM includes REPLACE "^[^\"]*\"([^\"]+)\".*" "\\1")
    list(REMOVE_ITEM includes ${listed})
    foreach(included ${includes})
      string(APPEND unlisted "  ${header} includes ${included}\n")
    endforeach()
  endforeach()
  if(unlisted)
    message(FATAL_ERROR "Public headers include private ones:\n${unlisted}Move each include to a .cpp file. If that is "
                        "not possible, add the header to tools/cmake/public_headers.txt, which makes it a promise.")
  endif()
  foreach(header ${listed})
    cmake_path(GET header PARENT_PATH folder)
    file(INSTALL ${path_of_${header}} DESTINATION ${destination}/${folder})
  endforeach()
  set(CMAKE_INSTALL_MANIFEST_FILES ${CMAKE_INSTALL_MANIFEST_FILES} PARENT_SCOPE)
endfunction()
