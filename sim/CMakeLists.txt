find_package(nlohmann_json 3.11 REQUIRED)
find_package(fmt REQUIRED)
find_package(xtensor 0.24 REQUIRED)
find_package(ZLIB REQUIRED)
tune_for_state_machines()

set(libraries lockstep_json fmt::fmt ${CMAKE_DL_LIBS})
# Every file includes what it uses all the same; the test `headers` checks that.
set(headers ${PROJECT_SOURCE_DIR}/support/json/instances.hpp <deque> <functional>
            <map> <set> <variant> <vector> <fstream> <sstream> ${CMAKE_CURRENT_SOURCE_DIR}/world/protocol.hpp)
add_precompiled_header(sim_headers HEADERS ${headers} LINKS ${libraries})
add_precompiled_header(sim_raft_headers HEADERS ${headers} ${CMAKE_CURRENT_SOURCE_DIR}/protocols/raft/adaptor.hpp LINKS ${libraries})

# These sources belong to a module or a program below, and to no part.
file(GLOB simgrid CONFIGURE_DEPENDS world/fabric/simgrid*.cpp)
file(GLOB mains CONFIGURE_DEPENDS cmd/main*.cpp)
set_property(DIRECTORY PROPERTY LOCKSTEP_TAKEN_SOURCES ${simgrid} ${mains})
include(hosted/child/native/native.cmake)

# sim_part(NAME [COLD] FOLDERS FOLDER... [USES PART...]): as add_part. A part is one unit of compilation.
function(sim_part name)
  cmake_parse_arguments(sim COLD "" "" ${ARGN})
  add_part(${name} ${sim_UNPARSED_ARGUMENTS})
  target_link_libraries(lockstep_${name} PRIVATE ${libraries})
  target_compile_definitions(lockstep_${name} PRIVATE LOCKSTEP_IN_LAYER)  # see scenario/format_lookup.hpp
  if(sim_COLD)
    compile_lightly(lockstep_${name})
  endif()
  # For the parts that use Raft. Raft itself does without, because one unit does not repay this header in the demo.
  if("${ARGN}" MATCHES "protocol_(raft|store)")
    target_precompile_headers(lockstep_${name} REUSE_FROM sim_raft_headers)
  else()
    target_precompile_headers(lockstep_${name} REUSE_FROM sim_headers)
  endif()
  compile_together(ACROSS_FOLDERS lockstep_${name})
endfunction()

# The layers, from the lowest. A subfolder is a part of its own if the demo does not need it. Each unit repeats about
# three seconds of work on the standard library's templates, so there are no more parts than that.
sim_part(sim_quantiles FOLDERS base/stats/quantiles.cpp)  # the only statistics of a single run, which need no xtensor
sim_part(sim_stats FOLDERS base/stats)
sim_part(sim_base FOLDERS base USES core_base sim_quantiles)
target_link_libraries(lockstep_sim_stats PRIVATE xtensor)

sim_part(sim_topology FOLDERS scenario/topology)
sim_part(sim_scenario FOLDERS scenario USES sim_base sim_topology)  # a campaign reads a scenario for each run
target_link_libraries(lockstep_sim_scenario PRIVATE ZLIB::ZLIB)

sim_part(sim_check_external FOLDERS check/external check/isolation check/maelstrom USES sim_check)
sim_part(sim_consistency FOLDERS check/consistency USES sim_check_external)
sim_part(sim_judging FOLDERS check/judging/collection.cpp check/judging/judge.cpp check/judging/sequential_object.cpp
         check/judging/transactions.cpp USES sim_consistency)
sim_part(sim_check FOLDERS check USES sim_scenario)

sim_part(sim_byzantine FOLDERS world/byzantine USES sim_world core_bully)
sim_part(sim_faults FOLDERS world/faults world/random_faults)
sim_part(sim_trace COLD FOLDERS world/trace)
sim_part(sim_world FOLDERS world USES sim_check sim_faults sim_trace)

sim_part(sim_scratch COLD FOLDERS hosted/maelstrom/scratch_directory.cpp hosted/supervisor/launch.cpp)
sim_part(sim_supervisor FOLDERS hosted/supervisor USES sim_scratch)
sim_part(sim_log_check COLD FOLDERS hosted/maelstrom/kafka_check.cpp USES sim_check_external)
sim_part(sim_maelstrom COLD FOLDERS hosted/maelstrom USES sim_supervisor sim_hosted sim_log_check)
sim_part(sim_programs_network FOLDERS hosted/programs/network hosted/programs/sockets USES sim_supervisor)
sim_part(sim_programs_disk FOLDERS hosted/programs/disk USES sim_supervisor)
sim_part(sim_programs_clients COLD FOLDERS hosted/programs/clients USES sim_judging sim_log_check)
sim_part(sim_programs_world COLD FOLDERS hosted/programs/simulation.cpp USES sim_world)
sim_part(sim_programs COLD FOLDERS hosted/programs
         USES sim_programs_network sim_programs_disk sim_programs_clients sim_programs_world)
sim_part(sim_service FOLDERS hosted/service hosted/choices.cpp USES sim_byzantine sim_judging core_kv)
sim_part(sim_limits COLD FOLDERS hosted/declared_limits.cpp USES sim_scenario)  # the fuzzer of every program calls it
sim_part(sim_hosted FOLDERS hosted USES sim_limits sim_byzantine sim_service sim_scratch)
set(python_folder ${PROJECT_SOURCE_DIR}/sdk/python)
file(GLOB python_files CONFIGURE_DEPENDS RELATIVE ${python_folder}
     ${python_folder}/*.py ${python_folder}/lockstep/*.py ${python_folder}/lockstep/_internal/*.py)
list(JOIN python_files "," python_names)
list(TRANSFORM python_files PREPEND ${python_folder}/)
set(python_example ${PROJECT_SOURCE_DIR}/tools/new/python/ring_election.py)
set(python_sources ${CMAKE_CURRENT_BINARY_DIR}/python_sources.cpp)
add_custom_command(
  OUTPUT ${python_sources}
  COMMAND ${CMAKE_COMMAND} -DFOLDER=${python_folder} -DFILES=${python_names} -DEXAMPLE=${python_example}
          -DOUTPUT=${python_sources} -P ${CMAKE_CURRENT_SOURCE_DIR}/hosted/child/embed.cmake
  DEPENDS ${python_files} ${python_example} ${CMAKE_CURRENT_SOURCE_DIR}/hosted/child/embed.cmake
  VERBATIM)
target_sources(lockstep_sim_hosted PRIVATE ${python_sources})
set_source_files_properties(${python_sources} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)

sim_part(sim_explore FOLDERS search/explore USES sim_hosted sim_search)
sim_part(sim_walk FOLDERS search/walk USES sim_guided)
sim_part(sim_guided FOLDERS search/guided USES sim_hosted sim_search)
sim_part(sim_search FOLDERS search USES sim_world sim_limits)

# Only the whole program has the benchmarks. The replay of lockstepd's journals is cold, unlike its protocol.
file(GLOB benchmarks CONFIGURE_DEPENDS protocols/*/bench/*.cpp)
sim_part(protocols_bench COLD FOLDERS ${benchmarks})
sim_part(protocol_groups_journal COLD FOLDERS protocols/groups/journal USES protocol_raft core_groups core_journal core_store_state)

# One part for each protocol. It uses the folder of its name in core, and the parts named here.
set(raft_uses core_kv)
set(bully_uses sim_write_client)
set(advanced_bully_uses sim_write_client)
set(pbft_uses protocol_raft sim_hosted)
set(store_uses sim_protocols protocol_raft)
set(groups_uses protocol_store protocol_groups_journal)
set(bracha_uses sim_hosted)
set(two_phase_commit_uses sim_hosted)
set(hotstuff_uses sim_hosted)
set(fast_bft_uses sim_hosted)
set(raft_and_flood_uses sim_protocols protocol_raft protocol_flood)
set(one_leader_uses sim_protocols protocol_raft protocol_advanced_bully protocol_lamport core_leadership)
subfolders(protocols ${CMAKE_CURRENT_SOURCE_DIR}/protocols)
foreach(protocol ${protocols})
  sim_part(protocol_${protocol} FOLDERS protocols/${protocol} USES sim_world ${${protocol}_uses})
  if(TARGET lockstep_core_${protocol})
    set_property(TARGET lockstep_protocol_${protocol} APPEND PROPERTY LOCKSTEP_USES core_${protocol})
  endif()
endforeach()
if(LOCKSTEP_UNITY AND NOT LOCKSTEP_LARGE_UNITS)
  compile_apart(lockstep_protocol_groups world "/protocol[.]cpp$")
  # The largest protocol also needs more frequent garbage collection.
  set_source_files_properties(protocols/one_leader/protocol.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
                              COMPILE_OPTIONS $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-expand=8>)
endif()
sim_part(sim_built_in COLD FOLDERS protocols/built_in.cpp)  # a program may define this file's functions itself
sim_part(sim_registration COLD FOLDERS cmd/registration.cpp)
sim_part(sim_write_client FOLDERS protocols/write_client.cpp USES core_advanced_bully)
sim_part(sim_protocols COLD FOLDERS protocols)

sim_part(sim_real COLD FOLDERS real USES sim_hosted core_journal)

sim_part(sim_report_comparison COLD FOLDERS report/comparison report/history USES sim_report sim_consistency)
sim_part(sim_report COLD FOLDERS report USES sim_world)

# The fixed parts of report.html, embedded.
file(GLOB page_parts CONFIGURE_DEPENDS report/*.html report/report.css report/js/*.js protocols/*/picture.js)
set(page ${CMAKE_CURRENT_BINARY_DIR}/report_page.cpp)
add_custom_command(
  OUTPUT ${page}
  COMMAND ${CMAKE_COMMAND} -DFOLDER=${CMAKE_CURRENT_SOURCE_DIR}/report -DOUTPUT=${page}
          -P ${CMAKE_CURRENT_SOURCE_DIR}/report/embed.cmake
  DEPENDS ${page_parts} ${CMAKE_CURRENT_SOURCE_DIR}/report/embed.cmake
  VERBATIM)
# What papers say of the protocols, with code of the core.
file(GLOB paper_parts CONFIGURE_DEPENDS report/paper.tex protocols/*/paper.tex ../core/*/*.?pp)
set(papers ${CMAKE_CURRENT_BINARY_DIR}/report_papers.cpp)
add_custom_command(
  OUTPUT ${papers}
  COMMAND ${CMAKE_COMMAND} -DROOT=${CMAKE_CURRENT_SOURCE_DIR}/.. -DOUTPUT=${papers}
          -P ${CMAKE_CURRENT_SOURCE_DIR}/report/comparison/embed_papers.cmake
  DEPENDS ${paper_parts} ${CMAKE_CURRENT_SOURCE_DIR}/report/comparison/embed_papers.cmake
  VERBATIM)
target_sources(lockstep_sim_report PRIVATE ${page})
target_sources(lockstep_sim_report_comparison PRIVATE ${papers})
set_source_files_properties(${page} ${papers} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)

# Everything but SimGrid and the program, so that tests and fuzzers build without SimGrid.
get_directory_property(parts LOCKSTEP_PARTS)
list(REMOVE_ITEM parts protocols_bench)
add_library(lockstep_sim STATIC)
add_objects(lockstep_sim ${parts})
target_link_libraries(lockstep_sim PUBLIC lockstep_core ${libraries} PRIVATE ZLIB::ZLIB)
# No lower layer refers to the registration, so the linker would leave it in the archive.
target_link_options(lockstep_sim INTERFACE LINKER:--undefined=lockstep_register_protocols)

# The results folder, and the tables of sweeps, for every program that runs scenarios, and for their tests.
sim_part(results_tables COLD FOLDERS program/results/sweep program/results/tables USES results_run sim_stats sim_search)
sim_part(results_run COLD FOLDERS program/common program/results USES sim_report)
add_library(lockstep_results STATIC)
add_objects(lockstep_results results_run results_tables)
target_link_libraries(lockstep_results PUBLIC lockstep_sim)
set_source_files_properties(program/common/version.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON COMPILE_DEFINITIONS
  "LOCKSTEP_VERSION=\"${PROJECT_VERSION}\";LOCKSTEP_COMMIT=\"${LOCKSTEP_COMMIT}\";LOCKSTEP_BUILD_TYPE=\"${CMAKE_BUILD_TYPE}\"")

# The program as a library, for programs with further protocols in them, and ours.
sim_part(program_run COLD FOLDERS program/run USES results_run arguments)
sim_part(program_fuzz COLD FOLDERS program/fuzz program/sweep/engines.cpp program/sweep/parallel.cpp program/sweep/slurm.cpp
         USES program_run results_tables sim_walk)
set(go_instrumenter program/fuzz/code/instrument.go)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${go_instrumenter})
file(READ ${go_instrumenter} go_text)
file(CONFIGURE OUTPUT go_instrumenter.cpp @ONLY CONTENT
     "namespace lockstep::sim::code { extern const char go_instrumenter[] = R\"go(@go_text@)go\"; }\n")
target_sources(lockstep_program_fuzz PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/go_instrumenter.cpp)
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/go_instrumenter.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
sim_part(program_debug COLD FOLDERS program/debug USES program_run sim_explore)
file(GLOB debug_parts CONFIGURE_DEPENDS program/debug/page/*)
set(debug_page ${CMAKE_CURRENT_BINARY_DIR}/debug_page.cpp)
add_custom_command(
  OUTPUT ${debug_page}
  COMMAND ${CMAKE_COMMAND} -DFOLDER=${CMAKE_CURRENT_SOURCE_DIR}/program/debug/page -DOUTPUT=${debug_page}
          -P ${CMAKE_CURRENT_SOURCE_DIR}/program/debug/embed.cmake
  DEPENDS ${debug_parts} ${CMAKE_CURRENT_SOURCE_DIR}/program/debug/embed.cmake
  VERBATIM)
target_sources(lockstep_program_debug PRIVATE ${debug_page})
set_source_files_properties(${debug_page} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
sim_part(program_testing COLD FOLDERS program/testing USES program_fuzz sim_hosted)
sim_part(program_bench COLD FOLDERS program/bench)
sim_part(program_rest COLD FOLDERS program USES program_fuzz program_debug sim_maelstrom sim_real sim_report_comparison)
sim_part(program_whole COLD FOLDERS cmd/program.cpp)
add_library(lockstep_program STATIC)
add_objects(lockstep_program program_run program_fuzz program_debug program_rest program_bench protocols_bench
            program_whole program_testing)
target_link_libraries(lockstep_program PUBLIC lockstep_results lockstep_command_line)
# What others are measured against is compiled as they are.
set_source_files_properties(program/bench/bare_loop.cpp PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O2>
                            SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON)

# For an author's project (tools/cmake/LockstepProtocol.cmake): <lockstep.hpp>, and the simulator's main().
add_library(lockstep_author INTERFACE)
target_link_libraries(lockstep_author INTERFACE lockstep_sim)
target_include_directories(lockstep_author INTERFACE $<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/hosted/author>
                                                     $<INSTALL_INTERFACE:include/lockstep/sim/hosted/author>)
add_library(lockstep_author_main STATIC cmd/main_author.cpp $<TARGET_OBJECTS:lockstep_allocator>)
target_link_libraries(lockstep_author_main PUBLIC lockstep_program)
compile_lightly(lockstep_author_main)
target_precompile_headers(lockstep_author_main REUSE_FROM sim_headers)
# For that project's tests: <lockstep_testing.hpp> and <lockstep_rapidcheck.hpp>.
add_library(lockstep_testing INTERFACE)
target_link_libraries(lockstep_testing INTERFACE lockstep_program lockstep_author)
target_include_directories(lockstep_testing INTERFACE $<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/program/testing>
                                                      $<INSTALL_INTERFACE:include/lockstep/sim/program/testing>)

function(sim_program name)
  target_link_libraries(${name} PRIVATE lockstep_allocator)
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}
                        BUILD_WITH_INSTALL_RPATH ON INSTALL_RPATH "$ORIGIN;$ORIGIN/../lib/lockstep")
endfunction()
add_executable(lockstep cmd/main.cpp)
target_link_libraries(lockstep PRIVATE lockstep_program)
compile_lightly(lockstep)
target_precompile_headers(lockstep REUSE_FROM sim_headers)
sim_program(lockstep)

# SimGrid, in a module that is loaded when a run needs it (sim/program/run/load_simgrid.cpp). What it uses of the simulator it
# finds in the program that loads it.
if(LOCKSTEP_SIMGRID)
  find_path(SIMGRID_INCLUDE simgrid/s4u.hpp REQUIRED)
  find_library(SIMGRID_LIBRARY simgrid REQUIRED)
  add_library(lockstep-simgrid MODULE ${simgrid})
  target_include_directories(lockstep-simgrid SYSTEM PRIVATE ${SIMGRID_INCLUDE})
  target_link_libraries(lockstep-simgrid PRIVATE lockstep_flags nlohmann_json::nlohmann_json fmt::fmt ${SIMGRID_LIBRARY})
  set_target_properties(lockstep-simgrid PROPERTIES PREFIX "" LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
  compile_together(lockstep-simgrid)
  compile_lightly(lockstep-simgrid)
  target_link_options(lockstep_program INTERFACE -rdynamic)
  if(NOT PROJECT_IS_TOP_LEVEL)  # the programs of a project that fetches Lockstep do not lie beside the module
    target_link_options(lockstep_program INTERFACE "LINKER:-rpath,${PROJECT_BINARY_DIR}")
    add_dependencies(lockstep_program lockstep-simgrid)
  endif()
  add_dependencies(lockstep lockstep-simgrid)
  foreach(part program_run program_rest)
    target_compile_definitions(lockstep_${part} PRIVATE LOCKSTEP_HAS_SIMGRID=1)
  endforeach()
endif()

if(TARGET lockstep-python)
  add_dependencies(lockstep_program lockstep-python)
  if(NOT PROJECT_IS_TOP_LEVEL AND NOT LOCKSTEP_SIMGRID)
    target_link_options(lockstep_program INTERFACE "LINKER:-rpath,${PROJECT_BINARY_DIR}")
  endif()
endif()

include(cmd/partial.cmake)
