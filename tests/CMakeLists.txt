find_package(doctest REQUIRED)
find_package(Threads REQUIRED)
find_package(fmt REQUIRED)

add_library(lockstep_doctest STATIC main.cpp)
target_link_libraries(lockstep_doctest PUBLIC lockstep_flags doctest::doctest)
# Tests compile faster so, and run as fast as they need: what they test is compiled as ever. Those of machines
# and worlds do much of the work themselves. What an assertion throws still fails its case.
target_compile_options(lockstep_doctest INTERFACE
  $<$<CONFIG:Release>:$<IF:$<IN_LIST:$<TARGET_PROPERTY:NAME>,core_tests$<SEMICOLON>sim_tests$<SEMICOLON>property_tests>,-Og,-O0>>)
target_compile_definitions(lockstep_doctest PUBLIC DOCTEST_CONFIG_NO_TRY_CATCH_IN_ASSERTS)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # More of GCC bug 105651, on literals that tests put together.
  target_compile_options(lockstep_doctest INTERFACE -Wno-array-bounds -Wno-stringop-overflow)
endif()

room_tests(core_test_sources ${CMAKE_SOURCE_DIR}/core)
add_executable(core_tests ${core_test_sources})
target_link_libraries(core_tests PRIVATE lockstep_core lockstep_doctest)
target_precompile_headers(core_tests PRIVATE <doctest/doctest.h> <map> <string> <variant> <vector>)
compile_together(core_tests)
add_test(NAME core COMMAND core_tests)

room_tests(sim_test_sources ${CMAKE_SOURCE_DIR}/sim)
add_executable(sim_tests ${sim_test_sources})
target_link_libraries(sim_tests PRIVATE lockstep_results lockstep_doctest)
target_precompile_headers(sim_tests PRIVATE <doctest/doctest.h> <nlohmann/json.hpp> <fmt/format.h>)
compile_together(sim_tests)
add_test(NAME sim COMMAND sim_tests)
set_tests_properties(sim PROPERTIES WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})

add_executable(allocator_tests ${CMAKE_SOURCE_DIR}/allocator/small_blocks_test.cpp)
target_link_libraries(allocator_tests PRIVATE lockstep_allocator lockstep_doctest)
add_test(NAME allocator COMMAND allocator_tests)

room_tests(command_line_test_sources ${CMAKE_SOURCE_DIR}/command_line)
if(command_line_test_sources)
  add_executable(command_line_tests ${command_line_test_sources})
  target_link_libraries(command_line_tests PRIVATE lockstep_command_line fmt::fmt lockstep_doctest)
  add_test(NAME command_line COMMAND command_line_tests)
endif()

# What ./lockstep test sanitizers builds: all unit tests and a node, or only what has threads.
add_custom_target(sanitized DEPENDS core_tests sim_tests)
add_custom_target(sanitized_threads)

if(LOCKSTEP_NODE)
  add_dependencies(sanitized lockstepd lockstepctl)
  function(add_room_tests name folder)
    room_tests(sources ${CMAKE_SOURCE_DIR}/${folder})
    if(sources)
      add_executable(${name}_tests ${sources})
      target_link_libraries(${name}_tests PRIVATE ${ARGN} lockstep_doctest)
      add_test(NAME ${name} COMMAND ${name}_tests)
      set_tests_properties(${name} PROPERTIES WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
      add_dependencies(sanitized ${name}_tests)
      set(room_test_targets ${room_test_targets} ${name}_tests PARENT_SCOPE)
    endif()
  endfunction()
  foreach(room driver http transport storage)
    add_room_tests(net_${room} net/${room} lockstep_net_${room})
  endforeach()
  foreach(room audit config keys metrics start vitals election messages files membership client gate kv traces server)
    add_room_tests(node_${room} node/${room} lockstep_node_${room})
  endforeach()
  # A disk that fails and loses its power.
  target_sources(node_membership_tests PRIVATE ${CMAKE_SOURCE_DIR}/net/storage/faulty_files_for_tests_test.cpp)
  add_room_tests(node_guest node/guest lockstep_net_driver lockstep_net_storage lockstep_net_transport)
  add_room_tests(processes processes lockstep_processes_parts)
  # What of the bench needs no cluster.
  file(GLOB zookeeper CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/processes/bench/zookeeper/*.cpp)
  list(FILTER zookeeper EXCLUDE REGEX "_test\\.cpp$")
  target_sources(processes_tests PRIVATE ${CMAKE_SOURCE_DIR}/processes/bench/table.cpp ${zookeeper})
  add_dependencies(sanitized_threads net_driver_tests net_http_tests net_storage_tests net_transport_tests
                                     node_audit_tests node_config_tests node_client_tests node_guest_tests node_keys_tests lockstepd lockstepctl)
  # Most of a small test's compilation is these headers: they are read once for net, and once for the rest.
  set(headers <doctest/doctest.h> ${CMAKE_SOURCE_DIR}/net/asio.hpp)
  target_precompile_headers(net_transport_tests PRIVATE ${headers})
  foreach(name net_driver net_http node_guest)
    target_precompile_headers(${name}_tests REUSE_FROM net_transport_tests)
  endforeach()
  target_precompile_headers(node_config_tests PRIVATE ${headers} <nlohmann/json.hpp> <fmt/format.h>)
  foreach(name node_keys node_election node_messages node_membership node_client node_gate node_kv node_traces node_server processes)
    target_precompile_headers(${name}_tests REUSE_FROM node_config_tests)
  endforeach()
  compile_together(${room_test_targets})
endif()

# Manners that no compiler checks; see tests/tidy/rules.py.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME tidy COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/tidy/tidy.py)
add_test(NAME tidy.self_test COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/tidy/tidy.py --self-test)
# The usual linters, over files that are younger than they are; skipped where a tool is missing.
add_test(NAME lint COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/lint/lint.py)
add_test(NAME lint.self_test COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/lint/lint.py --self-test)
set_tests_properties(lint lint.self_test PROPERTIES PROCESSORS 2 SKIP_RETURN_CODE 77)
# A protocol of one's own, by following docs/tutorials/add_a_protocol.md to the letter.
if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/outside/follow.py)
  add_test(NAME outside COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/outside/follow.py)
  add_test(NAME outside.refused COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/outside/refused.py)
  set_tests_properties(outside PROPERTIES RUN_SERIAL TRUE SKIP_RETURN_CODE 77 TIMEOUT 900)
endif()
add_test(NAME headers COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/headers/compile_alone.sh ${CMAKE_CXX_COMPILER} core sim)
set_tests_properties(headers PROPERTIES PROCESSORS 2)

# The planted bugs are whole and apply to these sources.
add_test(NAME mutants.apply COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/mutants/apply.py)

# ./lockstep with every tool replaced by a stub: no network, no compiler.
add_test(NAME entry COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/entry/entry_test.sh)

# The schema and the reader accept and refuse the same files.
add_test(NAME scenario_schema COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/scenarios/compare_schema.py
                                      $<TARGET_FILE:lockstep>)
set_tests_properties(scenario_schema PROPERTIES SKIP_RETURN_CODE 77)

# Tests of the whole program, in Python: SCRIPT PROGRAM. They keep both cores busy.
function(add_program_test name script)
  add_test(NAME ${name} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${script} $<TARGET_FILE:lockstep>)
  set_tests_properties(${name} PROPERTIES PROCESSORS 2 TIMEOUT 300)
endfunction()
add_program_test(studies studies/studies_test.py)
# Links, anchors and paths of the pages; then their commands, as a reader runs them.
if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/pages/places_test.py)
  add_test(NAME pages COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/pages/places_test.py)
  if(LOCKSTEP_NODE)
    add_program_test(pages.commands pages/commands_test.py)
    set_tests_properties(pages.commands PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 1200)
  endif()
endif()

if(LOCKSTEP_NODE)
  add_test(NAME ctl COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/ctl/ctl_test.py $<TARGET_FILE_DIR:lockstepctl>)
  add_test(NAME ctl.audit COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/ctl/audit_test.py
                                  $<TARGET_FILE_DIR:lockstepctl>)
  add_test(NAME ctl.keygen COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/ctl/keygen_test.py
                                   $<TARGET_FILE_DIR:lockstepctl>)
  add_test(NAME ctl.election COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/ctl/election_test.py
                                     $<TARGET_FILE_DIR:lockstepctl>)
  add_test(NAME ctl.messages COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/ctl/messages_test.py
                                     $<TARGET_FILE_DIR:lockstepctl>)
  add_test(NAME ctl.experiment COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/ctl/experiment_test.py
                                       $<TARGET_FILE_DIR:lockstepctl>)
  foreach(name keys access)
    add_test(NAME ctl.${name} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/ctl/${name}_test.py $<TARGET_FILE_DIR:lockstepctl>)
  endforeach()
  set_tests_properties(ctl.keys ctl.access PROPERTIES PROCESSORS 2 TIMEOUT 240)
  set_tests_properties(ctl.audit ctl.election ctl.experiment ctl.keygen ctl.messages PROPERTIES TIMEOUT 180)
  add_test(NAME node COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/node/node_test.py $<TARGET_FILE_DIR:lockstepd>)
  add_test(NAME node.addresses COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/node/addresses.py
                                       $<TARGET_FILE_DIR:lockstepd>)
  add_test(NAME node.election COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/node/election_test.py
                                      $<TARGET_FILE_DIR:lockstepd>)
  add_test(NAME node.messages COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/node/messages_test.py
                                      $<TARGET_FILE_DIR:lockstepd>)
  add_test(NAME node.files COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/node/files_test.py
                                   $<TARGET_FILE_DIR:lockstepd>)
  add_test(NAME node.file_network COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/node/file_network_test.py
                                          $<TARGET_FILE_DIR:lockstepd>)
  set_tests_properties(node.file_network PROPERTIES TIMEOUT 180)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/node/calls_test.py)
    add_test(NAME node.calls COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/node/calls_test.py
                                     $<TARGET_FILE_DIR:lockstepd>)
    set_tests_properties(node.calls PROPERTIES PROCESSORS 2 TIMEOUT 180)
  endif()
  set_tests_properties(ctl node node.addresses node.election node.files node.messages PROPERTIES PROCESSORS 2 TIMEOUT 180)
  add_test(NAME node.deployment COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/node/deployment.py
                                        $<TARGET_FILE_DIR:lockstepd>)
  set_tests_properties(node.deployment PROPERTIES TIMEOUT 180)
  # Most of its time it waits for elections.
  add_test(NAME node.members COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/node/members_test.py
                                     $<TARGET_FILE_DIR:lockstepd>)
  add_test(NAME node.upkeep COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/node/upkeep_test.py
                                    $<TARGET_FILE_DIR:lockstepd>)
  add_test(NAME node.guests COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/node/guests_test.py
                                    $<TARGET_FILE_DIR:lockstepd>)
  add_test(NAME node.fencing COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/node/fencing_test.py
                                     $<TARGET_FILE_DIR:lockstepd>)
  foreach(script keys groups access monitoring traces)
    add_test(NAME node.${script} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/node/${script}_test.py
                                         $<TARGET_FILE_DIR:lockstepd>)
  endforeach()
  set_tests_properties(node.access node.keys node.groups node.fencing node.guests node.members node.traces node.upkeep PROPERTIES TIMEOUT 300)
  set_tests_properties(node.monitoring PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 300)
  foreach(script api caldav failover recurrence thunderbird)
    add_test(NAME agenda.${script} COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/agenda/${script}_test.py
                                           $<TARGET_FILE_DIR:lockstepd>)
    set_tests_properties(agenda.${script} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 600)
  endforeach()
  set_tests_properties(agenda.failover PROPERTIES PROCESSORS 2)
  add_test(NAME clients.python COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/clients/python_test.py
                                       $<TARGET_FILE_DIR:lockstepd>)
  set_tests_properties(clients.python PROPERTIES PROCESSORS 2 TIMEOUT 300)
  add_test(NAME node.enrolment COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/deploy/enrolment_test.py)
  # The short part of ./lockstep test deploy.
  add_test(NAME packages COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/deploy/packages_test.py)
  set_tests_properties(packages PROPERTIES RUN_SERIAL TRUE SKIP_RETURN_CODE 77 TIMEOUT 900)
  # Needs ../shared beside the checkout.
  add_test(NAME node.released COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/node/released_test.py
                                      $<TARGET_FILE_DIR:lockstepd>)
  set_tests_properties(node.released PROPERTIES PROCESSORS 2 SKIP_RETURN_CODE 77 TIMEOUT 300)
  # In namespaces of their own, where those can be had.
  foreach(script deploy_page wrong_clock)
    add_test(NAME node.${script} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/node/${script}.py
                                         $<TARGET_FILE_DIR:lockstepd>)
    set_tests_properties(node.${script} PROPERTIES PROCESSORS 2 SKIP_RETURN_CODE 77 TIMEOUT 180)
  endforeach()
  # Most of its time goes by waiting for slow clients to be closed.
  add_test(NAME node.abuse COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/node/abuse.py
                                   $<TARGET_FILE_DIR:lockstepd>)
  set_tests_properties(node.abuse PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 180)
  add_test(NAME worlds COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/processes/worlds.py $<TARGET_FILE:lockstep>)
  set_tests_properties(worlds PROPERTIES PROCESSORS 2 TIMEOUT 180)
  add_subdirectory(dashboard)
endif()
add_subdirectory(golden)
add_subdirectory(fabric)
add_subdirectory(cli)
add_subdirectory(report)
add_subdirectory(fuzz)
add_subdirectory(plots)
add_subdirectory(sweeps)

# What the tests of the label `browser` open.
add_custom_target(browser_tests DEPENDS sample_pages $<$<BOOL:${LOCKSTEP_NODE}>:lockstepd>
  $<$<BOOL:${LOCKSTEP_NODE}>:lockstepctl>)

# Limits are for a Release build; with sanitizers all takes several times as long.
if(CMAKE_BUILD_TYPE STREQUAL "Sanitized")
  get_property(tests DIRECTORY PROPERTY TESTS)
  foreach(test ${tests})
    get_test_property(${test} TIMEOUT limit)
    if(limit)
      math(EXPR limit "5 * ${limit}")
      set_tests_properties(${test} PROPERTIES TIMEOUT ${limit})
    endif()
  endforeach()
endif()
