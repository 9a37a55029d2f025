# lockstep_protocol(SOURCE...) builds the protocols that the sources register with LOCKSTEP_REGISTER into two programs:
# the simulator `lockstep` and the generic node `lockstep-serve`. The sources are compiled once, as the target `protocol`.
function(lockstep_protocol)
  add_library(protocol OBJECT ${ARGN})
  target_link_libraries(protocol PUBLIC Lockstep::author)

  add_executable(simulator)
  target_link_libraries(simulator PRIVATE protocol Lockstep::author_main)
  set_target_properties(simulator PROPERTIES OUTPUT_NAME lockstep)

  # Lockstep may have been built without its network code (LOCKSTEP_NODE).
  if(TARGET Lockstep::serve_main)
    add_executable(node)
    target_link_libraries(node PRIVATE protocol Lockstep::serve_main)
    set_target_properties(node PROPERTIES OUTPUT_NAME lockstep-serve)
  endif()
endfunction()

# lockstep_unit_tests(SOURCE...) links doctest cases with the protocol. ctest builds them, so they do not slow other builds.
function(lockstep_unit_tests)
  if(NOT ARGN)
    return()
  endif()
  file(CONFIGURE OUTPUT doctest_main.cpp CONTENT "#define DOCTEST_CONFIG_IMPLEMENT_WITH_MAIN\n#include <doctest/doctest.h>\n")
  add_executable(unit_tests EXCLUDE_FROM_ALL ${ARGN} ${CMAKE_CURRENT_BINARY_DIR}/doctest_main.cpp)
  target_link_libraries(unit_tests PRIVATE protocol)
  target_compile_options(unit_tests PRIVATE -O0)
  add_test(NAME build_unit_tests COMMAND ${CMAKE_COMMAND} --build ${CMAKE_BINARY_DIR} --target unit_tests)
  add_test(NAME unit_tests COMMAND unit_tests)
  set_tests_properties(build_unit_tests PROPERTIES FIXTURES_SETUP built)
  set_tests_properties(unit_tests PROPERTIES FIXTURES_REQUIRED built)
endfunction()
