find_package(nlohmann_json 3.11 REQUIRED)
find_package(fmt REQUIRED)
find_package(xtensor 0.24 REQUIRED)
find_package(ZLIB REQUIRED)

# Everything but SimGrid and the program, so that tests and fuzzers build without SimGrid.
room_sources(sources ${CMAKE_CURRENT_SOURCE_DIR})
list(FILTER sources EXCLUDE REGEX "/fabric/simgrid[^/]*\\.cpp$|/program/")
add_library(lockstep_sim STATIC ${sources})
target_link_libraries(lockstep_sim PUBLIC lockstep_core nlohmann_json::nlohmann_json fmt::fmt PRIVATE xtensor ZLIB::ZLIB)
# Half of the time to compile is these headers. Every file includes what it uses all the same; the test `headers` looks.
target_precompile_headers(lockstep_sim PRIVATE <nlohmann/json.hpp> <fmt/format.h> <functional> <map> <variant> <vector>)

# The fixed parts of report.html, embedded.
file(GLOB page_parts CONFIGURE_DEPENDS report/template.html report/report.css report/js/*.js)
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
          -P ${CMAKE_CURRENT_SOURCE_DIR}/report/embed_papers.cmake
  DEPENDS ${paper_parts} ${CMAKE_CURRENT_SOURCE_DIR}/report/embed_papers.cmake
  VERBATIM)
target_sources(lockstep_sim PRIVATE ${page} ${papers})
compile_together(lockstep_sim)

# The results folder, and the tables of sweeps, for every program that runs scenarios, and for their tests.
set(results "")
foreach(part files_below interrupts progress_log worker_pool run/crate run/keep_inputs run/kept_scenario run/metrics run/recording run/results
             run/stamps stats/compared_run stats/csv_text stats/grouped stats/rows sweep/home sweep/judged sweep/plan sweep/rows sweep/shards
             terminal version whole_files)
  list(APPEND results ${CMAKE_CURRENT_SOURCE_DIR}/program/${part}.cpp)
endforeach()
add_library(lockstep_results STATIC ${results})
target_link_libraries(lockstep_results PUBLIC lockstep_sim)
target_precompile_headers(lockstep_results PRIVATE <nlohmann/json.hpp> <fmt/format.h>)

# The program as a library, for programs with further protocols in them, and ours.
room_sources(program ${CMAKE_CURRENT_SOURCE_DIR}/program)
list(REMOVE_ITEM program ${results} ${CMAKE_CURRENT_SOURCE_DIR}/program/main.cpp)
add_library(lockstep_program STATIC ${program})
target_link_libraries(lockstep_program PUBLIC lockstep_results lockstep_command_line)
add_executable(lockstep program/main.cpp)
target_link_libraries(lockstep PRIVATE lockstep_allocator lockstep_program)
compile_together(lockstep_results lockstep_program)
compile_lightly(lockstep_results lockstep_program lockstep)
# What others are measured against is compiled as they are.
set_source_files_properties(program/bench/bare_loop.cpp PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O2>
                            SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON)
target_precompile_headers(lockstep_program REUSE_FROM lockstep_results)
set_source_files_properties(program/version.cpp PROPERTIES COMPILE_DEFINITIONS
  "LOCKSTEP_VERSION=\"${PROJECT_VERSION}\";LOCKSTEP_COMMIT=\"${LOCKSTEP_COMMIT}\";LOCKSTEP_BUILD_TYPE=\"${CMAKE_BUILD_TYPE}\"")
set_target_properties(lockstep PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})

# SimGrid, in a module that is loaded when a run needs it (sim/program/run/load_simgrid.cpp). What it uses of the simulator it
# finds in the program that loads it.
if(LOCKSTEP_SIMGRID)
  find_path(SIMGRID_INCLUDE simgrid/s4u.hpp REQUIRED)
  find_library(SIMGRID_LIBRARY simgrid REQUIRED)
  file(GLOB simgrid CONFIGURE_DEPENDS fabric/simgrid*.cpp)
  add_library(lockstep-simgrid MODULE ${simgrid})
  target_include_directories(lockstep-simgrid SYSTEM PRIVATE ${SIMGRID_INCLUDE})
  target_link_libraries(lockstep-simgrid PRIVATE lockstep_flags nlohmann_json::nlohmann_json fmt::fmt ${SIMGRID_LIBRARY})
  set_target_properties(lockstep-simgrid PROPERTIES PREFIX "" LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
  compile_together(lockstep-simgrid)
  compile_lightly(lockstep-simgrid)
  target_link_options(lockstep_program INTERFACE -rdynamic)
  add_dependencies(lockstep lockstep-simgrid)
  set_target_properties(lockstep PROPERTIES BUILD_WITH_INSTALL_RPATH ON INSTALL_RPATH "$ORIGIN;$ORIGIN/../lib/lockstep")
  target_compile_definitions(lockstep_program PRIVATE LOCKSTEP_HAS_SIMGRID=1)
endif()
