find_package(fmt REQUIRED)
find_package(OpenSSL 3 REQUIRED)
find_package(SQLite3 3.37 REQUIRED)
find_package(EXPAT REQUIRED)

set(cold_rooms audit config keys membership start vitals)
function(node_room name)
  room_sources(sources ${CMAKE_CURRENT_SOURCE_DIR}/${name})
  list(FILTER sources EXCLUDE REGEX "/example/main\\.cpp$")
  add_library(lockstep_node_${name} STATIC ${sources})
  target_link_libraries(lockstep_node_${name} PUBLIC lockstep_asio lockstep_json fmt::fmt ${ARGN})
  if(name IN_LIST cold_rooms)
    compile_lightly(lockstep_node_${name})
    target_precompile_headers(lockstep_node_${name} REUSE_FROM node_cold_headers)
  else()
    target_precompile_headers(lockstep_node_${name} REUSE_FROM node_headers)
  endif()
  compile_together(lockstep_node_${name})
endfunction()
node_room(config)
node_room(metrics)
node_room(vitals lockstep_node_config)
node_room(start lockstep_node_config lockstep_node_vitals)
node_room(audit SQLite::SQLite3)
node_room(keys lockstep_node_config OpenSSL::Crypto)
node_room(election lockstep_node_config lockstep_node_metrics lockstep_node_start lockstep_node_audit lockstep_node_keys lockstep_node_vitals lockstep_net_transport
          lockstep_net_storage lockstep_net_http lockstep_net_driver)
node_room(messages lockstep_node_config lockstep_node_metrics lockstep_node_start lockstep_net_transport lockstep_net_storage lockstep_net_http lockstep_net_driver)
node_room(files lockstep_node_config lockstep_node_metrics lockstep_node_start lockstep_net_transport lockstep_net_storage lockstep_net_http lockstep_net_driver
          OpenSSL::Crypto)
node_room(groups lockstep_node_config lockstep_node_metrics lockstep_node_start lockstep_net_transport lockstep_net_storage lockstep_net_driver)
node_room(membership lockstep_node_config lockstep_net_http lockstep_net_storage lockstep_net_transport)
node_room(client lockstep_node_config lockstep_net_http lockstep_net_driver)
node_room(gate lockstep_node_config lockstep_net_http OpenSSL::Crypto)
node_room(kv lockstep_node_config lockstep_net_http lockstep_net_driver)
node_room(traces lockstep_node_config lockstep_net_http lockstep_net_driver)
node_room(agenda lockstep_node_config lockstep_node_kv lockstep_node_pages lockstep_net_http lockstep_net_driver OpenSSL::Crypto EXPAT::EXPAT)
node_room(server lockstep_node_agenda lockstep_node_config lockstep_node_traces lockstep_node_gate lockstep_node_kv lockstep_node_membership lockstep_node_election lockstep_node_messages lockstep_node_files lockstep_node_groups lockstep_node_metrics lockstep_node_start lockstep_node_pages lockstep_net_transport lockstep_net_storage
          lockstep_net_http lockstep_net_driver)
compile_apart(lockstep_node_server node_server_api "/node/server/(api|coordinator|critical|doorkeeper|follower|leadership|openapi|responses|tracing)[^/]*$")
# Every list and watch uses this file of config.
set_source_files_properties(config/json_bytes.cpp PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O2>
                            SKIP_PRECOMPILE_HEADERS ON)
set_source_files_properties(server/version.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON COMPILE_DEFINITIONS
  "LOCKSTEP_VERSION=\"${PROJECT_VERSION}\";LOCKSTEP_COMMIT=\"${LOCKSTEP_COMMIT}\"")

# The dashboard and the agenda, each embedded as one page.
add_library(lockstep_node_pages STATIC)
target_link_libraries(lockstep_node_pages PUBLIC lockstep_core)
function(embed_page name folder)
  file(GLOB parts CONFIGURE_DEPENDS ${folder}/template.html ${folder}/${name}.css ${folder}/js/*.js)
  set(source ${CMAKE_CURRENT_BINARY_DIR}/${name}_page.cpp)
  add_custom_command(
    OUTPUT ${source}
    COMMAND ${CMAKE_COMMAND} -DNAME=${name} -DFOLDER=${CMAKE_CURRENT_SOURCE_DIR}/${folder} -DOUTPUT=${source}
            -P ${CMAKE_CURRENT_SOURCE_DIR}/dashboard/embed.cmake
    DEPENDS ${parts} ${CMAKE_CURRENT_SOURCE_DIR}/dashboard/embed.cmake
    VERBATIM)
  target_sources(lockstep_node_pages PRIVATE ${source})
endfunction()
embed_page(dashboard dashboard)
embed_page(agenda agenda/page)

add_executable(lockstepd lockstepd.cpp)
target_link_libraries(lockstepd PRIVATE lockstep_allocator lockstep_node_server lockstep_command_line)
target_precompile_headers(lockstepd REUSE_FROM node_cold_headers)
add_subdirectory(client/example)
room_sources(ctl ${CMAKE_CURRENT_SOURCE_DIR}/ctl)
add_executable(lockstepctl ${ctl})
target_link_libraries(lockstepctl PRIVATE lockstep_node_audit lockstep_node_client lockstep_node_config lockstep_node_keys lockstep_net_storage
                                          lockstep_command_line)
target_precompile_headers(lockstepctl REUSE_FROM node_cold_headers)
compile_together(lockstepctl)
compile_apart(lockstepctl node_ctl_services "/node/ctl/(election|files|messages)[^/]*$")
compile_lightly(lockstepctl lockstepd)
set_target_properties(lockstepd lockstepctl PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
