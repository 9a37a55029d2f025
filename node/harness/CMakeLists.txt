# Runs a scenario against lockstepd processes on this machine.
room_sources(sources ${CMAKE_CURRENT_SOURCE_DIR})
list(FILTER sources EXCLUDE REGEX "/main\\.cpp$")
add_library(lockstep_processes_parts STATIC ${sources})
target_link_libraries(lockstep_processes_parts PUBLIC lockstep_results lockstep_node_client lockstep_node_config lockstep_node_audit
                      lockstep_net_storage)
target_precompile_headers(lockstep_processes_parts REUSE_FROM node_headers)
add_executable(lockstep-processes main.cpp)
add_objects(lockstep-processes program_run)
target_link_libraries(lockstep-processes PRIVATE lockstep_processes_parts lockstep_command_line)
set_target_properties(lockstep-processes PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
target_precompile_headers(lockstep-processes REUSE_FROM node_headers)
compile_together(ACROSS_FOLDERS lockstep_processes_parts)
compile_lightly(lockstep_processes_parts lockstep-processes)
