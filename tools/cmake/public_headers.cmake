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

# Installs the listed headers and all that they include. Call it while installing, because includes change without CMake
# configuring again.
function(install_public_headers sources forwarding destination)
  list(TRANSFORM public_headers REPLACE " .*" "" OUTPUT_VARIABLE pending)
  list(FILTER pending EXCLUDE REGEX "^node/client/")  # the C++ client is used from a checkout
  while(pending)
    list(POP_FRONT pending header)
    if(installed_${header})
      continue()
    endif()
    set(installed_${header} ON)
    set(path ${sources}/${header})
    if(NOT EXISTS ${path})
      set(path ${forwarding}/${header})
    endif()
    cmake_path(GET header PARENT_PATH folder)
    file(INSTALL ${path} DESTINATION ${destination}/${folder})
    file(STRINGS ${path} includes REGEX "^#include \"")
    list(TRANSFORM includes REPLACE "^#include \"([^\"]+)\".*" "\\1")
    list(APPEND pending ${includes})
  endwhile()
  set(CMAKE_INSTALL_MANIFEST_FILES ${CMAKE_INSTALL_MANIFEST_FILES} PARENT_SCOPE)
endfunction()
