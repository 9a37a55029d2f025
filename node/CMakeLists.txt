find_package(fmt REQUIRED)
find_package(OpenSSL 3 REQUIRED)
find_package(SQLite3 3.37 REQUIRED)
find_package(EXPAT REQUIRED)

# The generic node's HTTP port uses these files too, and links none of the server.
set(web ${CMAKE_CURRENT_SOURCE_DIR}/auth/origin_policy.cpp ${CMAKE_CURRENT_SOURCE_DIR}/telemetry/exposition.cpp)

# node_library(NAME [COLD] FOLDERS FOLDER... [LINKS LIBRARY...]) makes lockstep_node_NAME of the files directly in
# these folders, as one unit of compilation.
function(node_library name)
  cmake_parse_arguments(library COLD "" "FOLDERS;LINKS" ${ARGN})
  list(TRANSFORM library_FOLDERS APPEND /*.cpp)
  file(GLOB sources CONFIGURE_DEPENDS ${library_FOLDERS})
  list(FILTER sources EXCLUDE REGEX "_test\\.cpp$")
  list(REMOVE_ITEM sources ${web})
  add_library(lockstep_node_${name} STATIC ${sources})
  target_link_libraries(lockstep_node_${name} PUBLIC lockstep_asio lockstep_json fmt::fmt ${library_LINKS})
  if(library_COLD)
    compile_lightly(lockstep_node_${name})
  endif()
  target_precompile_headers(lockstep_node_${name} REUSE_FROM node_headers)
  compile_together(ACROSS_FOLDERS lockstep_node_${name})
endfunction()

set(http lockstep_node_config lockstep_net_http lockstep_net_driver)
node_library(config COLD FOLDERS config crypto system LINKS OpenSSL::Crypto)
node_library(client FOLDERS ${PROJECT_SOURCE_DIR}/clients/cpp LINKS lockstep_net_http)
node_library(membership COLD FOLDERS membership LINKS ${http} lockstep_net_storage lockstep_net_transport)
node_library(audit COLD FOLDERS services/election/audit LINKS SQLite3::SQLite3)
add_library(lockstep_node_web STATIC ${web})
target_link_libraries(lockstep_node_web PUBLIC lockstep_asio lockstep_json fmt::fmt ${http})
target_precompile_headers(lockstep_node_web REUSE_FROM node_headers)
compile_together(ACROSS_FOLDERS lockstep_node_web)
node_library(telemetry FOLDERS telemetry LINKS lockstep_node_web)
node_library(services FOLDERS services/election services/files services/messages
             LINKS lockstep_node_audit lockstep_node_telemetry lockstep_net_transport lockstep_net_storage)
node_library(server FOLDERS api auth server services services/agenda store
             LINKS lockstep_node_membership lockstep_node_services lockstep_node_pages lockstep_net_journal EXPAT::EXPAT)
compile_apart(lockstep_node_server api "/node/api/[^/]*$")
if(NOT LOCKSTEP_LARGE_UNITS)
  compile_apart(lockstep_node_server store "/node/store/[^/]*$")
endif()
compile_apart(lockstep_node_server agenda "/node/services/agenda/[^/]*$")
# Every list and watch uses this file of config.
set_source_files_properties(config/json_bytes.cpp PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O2>
                            SKIP_PRECOMPILE_HEADERS ON)
set_source_files_properties(system/version.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON COMPILE_DEFINITIONS
  "LOCKSTEP_VERSION=\"${PROJECT_VERSION}\";LOCKSTEP_COMMIT=\"${LOCKSTEP_COMMIT}\"")

# The dashboard and the agenda, each embedded as one page.
add_library(lockstep_node_pages STATIC)
target_link_libraries(lockstep_node_pages PUBLIC ${core_for_node})
function(embed_page name folder header)
  file(GLOB parts CONFIGURE_DEPENDS ${folder}/template.html ${folder}/${name}.css ${folder}/js/*.js)
  set(source ${CMAKE_CURRENT_BINARY_DIR}/${name}_page.cpp)
  add_custom_command(
    OUTPUT ${source}
    COMMAND ${CMAKE_COMMAND} -DNAME=${name} -DHEADER=${header} -DFOLDER=${CMAKE_CURRENT_SOURCE_DIR}/${folder} -DOUTPUT=${source}
            -P ${CMAKE_CURRENT_SOURCE_DIR}/api/dashboard/embed.cmake
    DEPENDS ${parts} ${CMAKE_CURRENT_SOURCE_DIR}/api/dashboard/embed.cmake
    VERBATIM)
  target_sources(lockstep_node_pages PRIVATE ${source})
endfunction()
embed_page(dashboard api/dashboard node/api/dashboard/page.hpp)
embed_page(agenda services/agenda/page node/services/agenda/page.hpp)

add_executable(lockstepd cmd/lockstepd/main.cpp)
target_link_libraries(lockstepd PRIVATE lockstep_allocator lockstep_node_server lockstep_command_line)
target_precompile_headers(lockstepd REUSE_FROM node_headers)
add_subdirectory(${PROJECT_SOURCE_DIR}/clients/cpp/example client_example)
room_sources(ctl ${CMAKE_CURRENT_SOURCE_DIR}/cmd/lockstepctl)
add_executable(lockstepctl ${ctl})
target_link_libraries(lockstepctl PRIVATE lockstep_node_audit lockstep_node_client lockstep_node_config lockstep_net_storage
                                          lockstep_command_line)
target_precompile_headers(lockstepctl REUSE_FROM node_headers)
compile_together(ACROSS_FOLDERS lockstepctl)
compile_lightly(lockstepctl lockstepd)
set_target_properties(lockstepd lockstepctl PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
