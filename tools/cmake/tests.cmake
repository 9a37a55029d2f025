# How a test is declared. docs/how-to/build_and_test.md explains the tiers.

# The seconds that each test took. ctest starts the longest tests first.
file(STRINGS ${PROJECT_SOURCE_DIR}/tests/records/durations.txt durations REGEX "^[a-z_.]+ [0-9.]+$")
foreach(line ${durations})
  string(REPLACE " " ";" line ${line})
  list(GET line 0 name)
  list(GET line 1 seconds_of_${name})
endforeach()

# The short tests, which plain `./lockstep test` runs in two stages. None of them may need the whole simulator.
set(short_tests_1 core.raft core.kv core.advanced_bully core.lamport core.flood)
set(short_tests_2 core.groups core.agenda properties python.first_campaign node.real
                  systems.store systems.calendar systems.election systems.messages systems.files)

# lockstep_test(NAME TIER [CORES N | WAITS | ALONE] [TIMEOUT SECONDS] [BUILDS TARGET...] [PACKAGES GROUP...]
#               RUN COMMAND...)
#
# TIER is quick, default or full. CORES says how many cores the test keeps busy. BUILDS and PACKAGES (groups of
# tools/packages.txt) are all that `./lockstep test NAME` sets up. A Python script runs without its interpreter being
# named. A test that cannot run here prints the reason and exits with 77.
#
# A core counts as two of ctest's slots. WAITS marks a test that mostly waits for real nodes, and takes one slot.
function(lockstep_test name tier)
  cmake_parse_arguments(test "ALONE;WAITS" "CORES;TIMEOUT" "BUILDS;PACKAGES;RUN" ${ARGN})
  list(GET test_RUN 0 program)
  if(program MATCHES "\\.(py|sh)$")
    list(TRANSFORM test_RUN PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/ AT 0)
  endif()
  if(program MATCHES "\\.py$")
    list(PREPEND test_RUN ${Python3_EXECUTABLE} -B)
  endif()
  if(test_CORES)
    math(EXPR slots "2 * ${test_CORES}")
  elseif(test_WAITS AND NOT CMAKE_BUILD_TYPE STREQUAL "Sanitized")
    set(slots 1)
  else()
    set(slots 2)
  endif()
  if(NOT test_TIMEOUT)
    set(test_TIMEOUT 600)
  endif()
  # The timeout only ends a test that hangs, so it leaves room for a machine that is busy with other work.
  math(EXPR test_TIMEOUT "3 * ${test_TIMEOUT}")
  if(CMAKE_BUILD_TYPE MATCHES "^(Debug|Sanitized)$")
    math(EXPR test_TIMEOUT "5 * ${test_TIMEOUT}")
  endif()
  set(stage "")
  foreach(number 1 2)
    if(name IN_LIST short_tests_${number})
      set(stage ${number})
    endif()
  endforeach()
  if(stage AND tier STREQUAL "full")
    set(tier default)  # CI runs the short tests
  endif()
  add_test(NAME ${name} COMMAND ${test_RUN} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES LABELS ${tier} PROCESSORS ${slots} RUN_SERIAL ${test_ALONE}
                                          TIMEOUT ${test_TIMEOUT} SKIP_RETURN_CODE 77)
  # Tests that need several cores start first, beside the tests that wait. Otherwise small tests would take every slot
  # that becomes free, and the large tests would run alone at the end.
  string(REGEX MATCH "^[0-9]+" cost "0${seconds_of_${name}}")
  if(slots GREATER 2 AND NOT test_ALONE)
    math(EXPR cost "${cost} + 10000")
  endif()
  set_tests_properties(${name} PROPERTIES COST ${cost})
  set_property(GLOBAL APPEND PROPERTY LOCKSTEP_TESTED_TARGETS ${test_BUILDS})
  list(JOIN test_BUILDS " " targets)
  list(JOIN test_PACKAGES " " packages)
  set_property(GLOBAL APPEND_STRING PROPERTY LOCKSTEP_TESTS "${name}:${tier}:${targets}:${packages}:${stage}\n")
endfunction()

# Writes the list that tools/test.sh reads, and adds all programs that tests need to the default target. Call it after
# the last test is declared.
function(write_test_list)
  get_property(tests GLOBAL PROPERTY LOCKSTEP_TESTS)
  foreach(name ${short_tests_1} ${short_tests_2})
    if(NOT "\n${tests}" MATCHES "\n${name}:" AND LOCKSTEP_NODE AND NOT CMAKE_BUILD_TYPE STREQUAL "Sanitized")
      message(FATAL_ERROR "The short test ${name} does not exist; correct the list in tools/cmake/tests.cmake")
    endif()
  endforeach()
  file(WRITE ${CMAKE_BINARY_DIR}/tests.txt "${tests}")
  get_property(targets GLOBAL PROPERTY LOCKSTEP_TESTED_TARGETS)
  add_custom_target(tested_programs ALL)
  add_dependencies(tested_programs ${targets})
endfunction()

# unit_tests(NAME HEADERS PRECOMPILED [LINKS LIBRARY...] SOURCES FILE...) makes the program NAME_tests, with the dots
# of NAME as underscores, and its test in the quick tier.
function(unit_tests name)
  cmake_parse_arguments(unit "" "HEADERS" "LINKS;SOURCES" ${ARGN})
  string(MAKE_C_IDENTIFIER ${name}_tests target)
  add_executable(${target} ${unit_SOURCES})
  target_link_libraries(${target} PRIVATE ${unit_LINKS} lockstep_doctest)
  target_precompile_headers(${target} REUSE_FROM ${unit_HEADERS})
  compile_together(${target})
  if(CMAKE_BUILD_TYPE STREQUAL "Sanitized")
    lockstep_test(${name} quick BUILDS ${target} RUN in_slices.sh $<TARGET_FILE:${target}>)
  else()
    lockstep_test(${name} quick BUILDS ${target} RUN ${target})
  endif()
endfunction()
