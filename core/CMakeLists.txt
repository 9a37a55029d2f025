# Links the standard library only.
room_sources(sources ${CMAKE_CURRENT_SOURCE_DIR})
add_library(lockstep_core STATIC ${sources})
target_link_libraries(lockstep_core PUBLIC lockstep_flags)
target_precompile_headers(lockstep_core PRIVATE <memory> <optional> <string> <variant> <vector>)
option(LOCKSTEP_CORE_BY_FILE "Compile each file of core by itself: for builds that change one again and again" OFF)
if(NOT LOCKSTEP_CORE_BY_FILE)
  compile_together(ACROSS_FOLDERS lockstep_core)
endif()
