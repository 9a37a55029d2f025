# A scenario against lockstepd processes on this machine: the one place that sees sim, net and node.
room_sources(sources ${CMAKE_CURRENT_SOURCE_DIR})
list(FILTER sources EXCLUDE REGEX "/main\\.cpp$|/bench/|/serve/")
add_library(lockstep_processes_parts STATIC ${sources})
target_link_libraries(lockstep_processes_parts PUBLIC lockstep_results lockstep_node_client lockstep_node_config lockstep_node_audit
                      lockstep_net_storage)
target_precompile_headers(lockstep_processes_parts REUSE_FROM node_headers)
add_executable(lockstep-processes main.cpp)
target_link_libraries(lockstep-processes PRIVATE lockstep_processes_parts lockstep_command_line)
set_target_properties(lockstep-processes PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})

room_sources(bench ${CMAKE_CURRENT_SOURCE_DIR}/bench)
add_executable(lockstep-bench-node EXCLUDE_FROM_ALL ${bench})
target_link_libraries(lockstep-bench-node PRIVATE lockstep_processes_parts lockstep_command_line)
set_target_properties(lockstep-bench-node PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
target_precompile_headers(lockstep-processes REUSE_FROM node_headers)
target_precompile_headers(lockstep-bench-node REUSE_FROM node_headers)
compile_together(ACROSS_FOLDERS lockstep_processes_parts lockstep-bench-node)
compile_lightly(lockstep_processes_parts lockstep-processes)

# The generic node. Its main() is a library, so that an author's project only has to link it.
room_sources(serve ${CMAKE_CURRENT_SOURCE_DIR}/serve)
list(FILTER serve EXCLUDE REGEX "/main\\.cpp$")
add_library(lockstep_serve STATIC ${serve})
target_link_libraries(lockstep_serve PUBLIC lockstep_results
                      PRIVATE lockstep_command_line lockstep_net_transport lockstep_net_storage lockstep_net_journal
                              lockstep_node_config)
target_precompile_headers(lockstep_serve REUSE_FROM node_headers)
add_library(lockstep_serve_main STATIC serve/main.cpp)
target_link_libraries(lockstep_serve_main PUBLIC lockstep_serve)
target_precompile_headers(lockstep_serve_main REUSE_FROM sim_headers)
compile_together(lockstep_serve)
compile_lightly(lockstep_serve lockstep_serve_main)
add_executable(lockstep-serve $<TARGET_OBJECTS:lockstep_serve_main>)
target_link_libraries(lockstep-serve PRIVATE lockstep_serve)
set_target_properties(lockstep-serve PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})

# Everything that ./lockstep starts beside the simulator.
add_custom_target(programs DEPENDS lockstep lockstepd lockstepctl lockstep-processes lockstep-bench-node lockstep-serve
                                   lockstep_author_main)
