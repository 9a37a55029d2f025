# The program behind `lockstep bench node`.
room_sources(bench ${CMAKE_CURRENT_SOURCE_DIR})
add_executable(lockstep-bench-node EXCLUDE_FROM_ALL ${bench})
target_link_libraries(lockstep-bench-node PRIVATE lockstep_processes_parts lockstep_command_line)
set_target_properties(lockstep-bench-node PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
target_precompile_headers(lockstep-bench-node REUSE_FROM node_headers)
compile_together(ACROSS_FOLDERS lockstep-bench-node)
