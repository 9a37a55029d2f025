# The generic node. Its main() is a library, so that an author's project only has to link it.
room_sources(serve ${CMAKE_CURRENT_SOURCE_DIR})
list(FILTER serve EXCLUDE REGEX "/main\\.cpp$")
add_library(lockstep_serve STATIC ${serve})
target_link_libraries(lockstep_serve PUBLIC lockstep_results
                      PRIVATE lockstep_command_line lockstep_net_transport lockstep_net_storage lockstep_net_journal
                              lockstep_node_config lockstep_node_membership lockstep_node_web)
target_precompile_headers(lockstep_serve REUSE_FROM node_headers)
add_library(lockstep_serve_main STATIC main.cpp)
target_link_libraries(lockstep_serve_main PUBLIC lockstep_serve)
target_precompile_headers(lockstep_serve_main REUSE_FROM sim_headers)
compile_together(lockstep_serve)
compile_lightly(lockstep_serve lockstep_serve_main)
add_executable(lockstep-serve $<TARGET_OBJECTS:lockstep_serve_main>)
target_link_libraries(lockstep-serve PRIVATE lockstep_serve)
if(TARGET lockstep-python)
  add_dependencies(lockstep-serve lockstep-python)
endif()
set_target_properties(lockstep-serve PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
