# How every program reads its command line; Boost's headers stay in one file of it.
find_package(fmt REQUIRED)
find_package(Boost 1.74 REQUIRED COMPONENTS program_options)
room_sources(sources ${CMAKE_CURRENT_SOURCE_DIR})
add_part(arguments FROM sources TAKES ".*" USES core_base)
target_link_libraries(lockstep_arguments PRIVATE fmt::fmt Boost::program_options)
compile_together(lockstep_arguments)
compile_lightly(lockstep_arguments)

add_library(lockstep_command_line STATIC)
add_objects(lockstep_command_line arguments)
target_link_libraries(lockstep_command_line PUBLIC ${core_for_node} PRIVATE fmt::fmt Boost::program_options)
