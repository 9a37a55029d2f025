# Common functions of the JSON library and of fmt, compiled once for all code whose precompiled header lists them.
find_package(fmt REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)
room_sources(sources ${CMAKE_CURRENT_SOURCE_DIR})
add_part(json_instances FROM sources TAKES ".*")
target_link_libraries(lockstep_json_instances PRIVATE nlohmann_json::nlohmann_json fmt::fmt)

add_library(lockstep_json STATIC)
add_objects(lockstep_json json_instances)
set_target_properties(lockstep_json PROPERTIES LINKER_LANGUAGE CXX)
target_link_libraries(lockstep_json PUBLIC nlohmann_json::nlohmann_json fmt::fmt)
