# Every test, with its tier and what it needs: cmake/tests.cmake explains the functions.
find_package(doctest REQUIRED)
find_package(Threads REQUIRED)
find_package(fmt REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)

# Unit tests.

# Tests are not optimised, so that they compile quickly; the code that they test is. Tests of state machines and of the
# simulator do much of the work themselves, and get -Og. An exception in an assertion still fails its case.
add_library(lockstep_test_flags INTERFACE)
target_link_libraries(lockstep_test_flags INTERFACE lockstep_flags doctest::doctest)
target_compile_options(lockstep_test_flags INTERFACE
  $<$<CONFIG:Release,Sanitized>:$<IF:$<BOOL:$<TARGET_PROPERTY:LOCKSTEP_COMPUTES>>,-Og,-O0>>)
target_compile_definitions(lockstep_test_flags INTERFACE DOCTEST_CONFIG_NO_TRY_CATCH_IN_ASSERTS)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # More of GCC bug 105651, on literals that tests put together.
  target_compile_options(lockstep_test_flags INTERFACE -Wno-array-bounds -Wno-stringop-overflow)
endif()
add_library(lockstep_doctest STATIC main.cpp)
target_link_libraries(lockstep_doctest PUBLIC lockstep_test_flags)

set(json lockstep_json fmt::fmt)
add_precompiled_header(core_test_headers LINKS lockstep_test_flags
                       HEADERS <doctest/doctest.h> <algorithm> <deque> <functional> <map> <set> <string> <variant> <vector>)
add_precompiled_header(sim_test_headers LINKS lockstep_test_flags ${json}
                       HEADERS <doctest/doctest.h> ${PROJECT_SOURCE_DIR}/json/instances.hpp <fmt/format.h>)
set_target_properties(core_test_headers sim_test_headers PROPERTIES LOCKSTEP_COMPUTES ON)

# What ./lockstep test sanitizers builds: all unit tests and a node, or only what has threads.
add_custom_target(sanitized)
add_custom_target(sanitized_threads)

# One program for each folder of core. Those named here link only the parts that they test, so that an edit is tested
# quickly; the others link the whole core.
set(raft_parts core_raft)
set(kv_parts core_kv)
set(groups_parts core_groups)
set(agenda_parts core_agenda)
set(bully_parts core_bully)
set(advanced_bully_parts core_advanced_bully)
set(lamport_parts core_lamport)
set(flood_parts core_flood)
subfolders(folders ${PROJECT_SOURCE_DIR}/core)
foreach(folder ${folders})
  room_tests(sources ${PROJECT_SOURCE_DIR}/core/${folder})
  if(NOT sources)
    continue()
  endif()
  unit_tests(core.${folder} HEADERS core_test_headers SOURCES ${sources})
  if(DEFINED ${folder}_parts)
    link_parts(core_${folder}_tests ${${folder}_parts})
  else()
    target_link_libraries(core_${folder}_tests PRIVATE lockstep_core)
  endif()
  set_target_properties(core_${folder}_tests PROPERTIES LOCKSTEP_COMPUTES ON)
  add_dependencies(sanitized core_${folder}_tests)
endforeach()

room_tests(sources ${PROJECT_SOURCE_DIR}/sim)
unit_tests(sim HEADERS sim_test_headers LINKS lockstep_results SOURCES ${sources})
# The readers of bundles, without the rest of the program.
target_sources(sim_tests PRIVATE ${PROJECT_SOURCE_DIR}/sim/program/bundle/archive.cpp ${PROJECT_SOURCE_DIR}/sim/program/bundle/contents.cpp)
compile_together(sim_tests)
add_dependencies(sanitized sim_tests)
room_tests(sources ${PROJECT_SOURCE_DIR}/allocator)
unit_tests(allocator HEADERS core_test_headers LINKS lockstep_allocator SOURCES ${sources})
room_tests(sources ${PROJECT_SOURCE_DIR}/command_line)
unit_tests(command_line HEADERS sim_test_headers LINKS lockstep_command_line ${json} SOURCES ${sources})
set_target_properties(sim_tests allocator_tests command_line_tests PROPERTIES LOCKSTEP_COMPUTES ON)

if(LOCKSTEP_NODE)
  find_package(Boost 1.74 REQUIRED)
  add_precompiled_header(node_test_headers LINKS lockstep_test_flags Boost::headers ${json}
                         HEADERS <doctest/doctest.h> ${PROJECT_SOURCE_DIR}/net/asio.hpp ${PROJECT_SOURCE_DIR}/json/instances.hpp <fmt/format.h>)
  function(node_tests name folder)
    room_tests(sources ${PROJECT_SOURCE_DIR}/${folder})
    if(sources)
      unit_tests(${name} HEADERS node_test_headers LINKS ${ARGN} Boost::headers ${json} SOURCES ${sources})
      add_dependencies(sanitized ${name}_tests)
    endif()
  endfunction()
  foreach(room driver http transport storage)
    node_tests(net_${room} net/${room} lockstep_net_${room})
  endforeach()
  foreach(room audit config keys metrics start vitals election messages files membership client gate kv traces agenda server)
    node_tests(node_${room} node/${room} lockstep_node_${room})
  endforeach()
  # A disk that fails and loses its power.
  target_sources(node_membership_tests PRIVATE ${PROJECT_SOURCE_DIR}/net/storage/faulty_files_for_tests_test.cpp)
  node_tests(node_guest node/guest lockstep_net_driver lockstep_net_storage lockstep_net_transport)
  node_tests(node_ctl node/ctl lockstep_net_storage lockstep_node_client)
  target_sources(node_ctl_tests PRIVATE ${PROJECT_SOURCE_DIR}/node/ctl/backup_file.cpp)
  compile_together(node_ctl_tests)
  node_tests(processes processes lockstep_processes_parts)
  # What of the bench needs no cluster.
  room_sources(zookeeper ${PROJECT_SOURCE_DIR}/processes/bench/zookeeper)
  target_sources(processes_tests PRIVATE ${PROJECT_SOURCE_DIR}/processes/bench/table.cpp ${zookeeper})
  compile_together(processes_tests)
  add_dependencies(sanitized lockstepd lockstepctl)
  add_dependencies(sanitized_threads net_driver_tests net_http_tests net_storage_tests net_transport_tests node_audit_tests
                   node_config_tests node_client_tests node_guest_tests node_keys_tests lockstepd lockstepctl)
endif()

# The tree.

lockstep_test(tidy quick RUN tidy/tidy.py)
lockstep_test(tidy.self_test quick RUN tidy/tidy.py --self-test)
lockstep_test(pages quick RUN pages/places_test.py)
lockstep_test(lint.changed default CORES 2 TIMEOUT 1500 PACKAGES lint RUN lint/lint.py --changed)
lockstep_test(lint.self_test default PACKAGES lint RUN lint/lint.py --self-test)
lockstep_test(lint.all full CORES 2 TIMEOUT 1500 PACKAGES lint RUN lint/lint.py)
lockstep_test(headers.changed default CORES 2 TIMEOUT 900 RUN headers/compile_alone.sh --changed ${CMAKE_CXX_COMPILER} core sim)
lockstep_test(headers.all full CORES 2 TIMEOUT 900 RUN headers/compile_alone.sh ${CMAKE_CXX_COMPILER} core sim)
lockstep_test(mutants.apply default RUN mutants/apply.py)
lockstep_test(entry default RUN entry/entry_test.sh)
lockstep_test(entry.records default RUN entry/records_test.py)
lockstep_test(outside.refused default RUN outside/refused.py)

# The simulator from outside: SCRIPT PROGRAM [ARGUMENT...]. These tests keep two cores busy.

function(simulator_test name tier script)
  cmake_parse_arguments(simulator "" "" "WITH" ${ARGN})
  lockstep_test(${name} ${tier} CORES 2 BUILDS lockstep RUN ${script} $<TARGET_FILE:lockstep> ${simulator_WITH}
                ${simulator_UNPARSED_ARGUMENTS})
endfunction()
simulator_test(golden quick golden/golden.py)
simulator_test(determinism.process full golden/determinism.py)
simulator_test(scenarios.all default golden/stories.py)
simulator_test(scenario_schema default scenarios/compare_schema.py)
simulator_test(paper.wan_elections default golden/paper.py)
simulator_test(elections_under_loss default golden/loss.py)
foreach(script agree constant ping platforms storm)
  simulator_test(fabric.${script} default fabric/${script}.py)
endforeach()
simulator_test(cli default cli/cli.py)
lockstep_test(demo default BUILDS lockstep lockstep-demo RUN cli/demo_test.py $<TARGET_FILE:lockstep>)
simulator_test(fuzz default fuzz/fuzz.py)
simulator_test(studies default studies/studies_test.py)
# A time limit is part of this test.
simulator_test(lin.published default cli/published_histories.py ALONE)
foreach(script elsewhere folders resume)
  simulator_test(sweeps.${script} default sweeps/${script}.py)
endforeach()
simulator_test(sweeps.parallel full sweeps/parallel.py PACKAGES parallel)
simulator_test(sweeps.slurm full sweeps/slurm.py)
simulator_test(plots.kinds default plots/plots_test.py WITH kinds PACKAGES plot)
simulator_test(plots full plots/plots_test.py PACKAGES plot report TIMEOUT 600)

add_executable(sample_pages EXCLUDE_FROM_ALL report/sample_pages.cpp)
target_link_libraries(sample_pages PRIVATE lockstep_sim)
lockstep_test(report_page full BUILDS sample_pages PACKAGES browser RUN report/page_test.sh $<TARGET_FILE:sample_pages>)

if(NOT LOCKSTEP_NODE)
  return()
endif()

# Real nodes from outside: SCRIPT BUILD_FOLDER. Most of these tests wait for elections more than they compute.

function(cluster_test name tier script)
  lockstep_test(${name} ${tier} BUILDS lockstepd lockstepctl RUN ${script} ${CMAKE_BINARY_DIR} ${ARGN})
endfunction()
cluster_test(ctl default ctl/ctl_test.py)
cluster_test(ctl.keys default ctl/keys_test.py BUILDS store_example)
foreach(script access audit election keygen messages)
  cluster_test(ctl.${script} default ctl/${script}_test.py)
endforeach()
cluster_test(ctl.outside default ctl/outside_test.py BUILDS store_example)
cluster_test(ctl.experiment default ctl/experiment_test.py BUILDS lockstep)
cluster_test(node default node/node_test.py)
foreach(script access calls election fencing file_network files groups guests keys members messages released traces upkeep)
  cluster_test(node.${script} default node/${script}_test.py)
endforeach()
cluster_test(node.released_kit default node/released_kit_test.py BUILDS lockstep)
foreach(script abuse addresses deployment deploy_page wrong_clock)
  cluster_test(node.${script} default node/${script}.py)
endforeach()
cluster_test(node.limits default node/limits_test.py)
cluster_test(node.http default node/http_test.py)
cluster_test(node.monitoring default node/monitoring_test.py)
lockstep_test(node.enrolment default RUN deploy/enrolment_test.py)
cluster_test(clients.python default clients/python_test.py)
foreach(script api caldav)
  cluster_test(agenda.${script} default agenda/${script}_test.py PACKAGES agenda TIMEOUT 600)
endforeach()
cluster_test(agenda.recurrence full agenda/recurrence_test.py PACKAGES agenda TIMEOUT 600)
cluster_test(agenda.failover default agenda/failover_test.py CORES 2 TIMEOUT 600)
cluster_test(agenda.thunderbird full agenda/thunderbird_test.py PACKAGES agenda thunderbird TIMEOUT 600)
simulator_test(worlds default processes/worlds.py BUILDS lockstepd lockstep-processes)

lockstep_test(dashboard full PACKAGES browser RUN dashboard/page_test.sh)
foreach(script nodes roster_nodes election_nodes messages_nodes files_nodes groups_nodes agenda_nodes front_end closed_nodes)
  string(REPLACE _nodes "" name ${script})
  lockstep_test(dashboard.${name} full CORES 2 BUILDS lockstepd lockstepctl PACKAGES browser
                RUN dashboard/page_test.sh $<TARGET_FILE:lockstepd> ${script}_test.js)
endforeach()

# Tests that follow the manual.
simulator_test(pages.commands full pages/commands_test.py BUILDS programs lockstep-demo PACKAGES pages plot report TIMEOUT 1200)
lockstep_test(outside full ALONE TIMEOUT 900 BUILDS programs RUN outside/follow.py)
lockstep_test(packages default ALONE TIMEOUT 900 BUILDS programs PACKAGES package RUN deploy/packages_test.py check_packages)
lockstep_test(packages.fetch_content full CORES 2 TIMEOUT 900 RUN deploy/packages_test.py check_fetch_content)
