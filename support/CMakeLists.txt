find_package(Boost 1.74 REQUIRED COMPONENTS program_options)
find_package(fmt REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)

# Only programs and the main() of an author's simulator link the allocator, so other users keep their operator new.
add_library(lockstep_allocator OBJECT allocator/small_blocks.cpp)
target_link_libraries(lockstep_allocator PUBLIC lockstep_flags)

# The command-line parser of all programs.
add_part(arguments FOLDERS command_line USES core_base)
target_link_libraries(lockstep_arguments PRIVATE fmt::fmt Boost::program_options)
compile_together(lockstep_arguments)
compile_lightly(lockstep_arguments)

add_library(lockstep_command_line STATIC)
add_objects(lockstep_command_line arguments)
target_link_libraries(lockstep_command_line PUBLIC ${core_for_node} PRIVATE fmt::fmt Boost::program_options)

# Common functions of the JSON library and of fmt, compiled once for all code whose precompiled header lists them.
add_part(json_instances FOLDERS json)
target_link_libraries(lockstep_json_instances PRIVATE nlohmann_json::nlohmann_json fmt::fmt)

add_library(lockstep_json STATIC)
add_objects(lockstep_json json_instances)
set_target_properties(lockstep_json PROPERTIES LINKER_LANGUAGE CXX)
target_link_libraries(lockstep_json PUBLIC nlohmann_json::nlohmann_json fmt::fmt)
