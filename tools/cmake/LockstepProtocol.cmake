# lockstep_protocol(SOURCE...) builds the protocols that the sources register with LOCKSTEP_REGISTER into two programs:
# the simulator `lockstep` and the generic node `lockstep-serve`. The sources are compiled once, as the target `protocol`.
function(lockstep_protocol)
  add_library(protocol OBJECT ${ARGN})
  target_link_libraries(protocol PUBLIC Lockstep::author)
  target_compile_options(protocol PRIVATE -UNDEBUG)  # an assert is a check, also in a Release build
  option(LOCKSTEP_COVERAGE "Compile the protocol for `lockstep fuzz --coverage`" OFF)
  if(LOCKSTEP_COVERAGE)
    _lockstep_compile_for_gcov(protocol)
  endif()

  # Where Lockstep itself is part of the build, its own programs have the plain target names.
  set(prefix "")
  if(TARGET lockstep)
    set(prefix protocol-)
  endif()
  set(programs lockstep lockstep-serve)
  set(mains Lockstep::author_main Lockstep::serve_main)
  foreach(program main IN ZIP_LISTS programs mains)
    # There is no node if Lockstep was built without LOCKSTEP_NODE.
    if(TARGET ${main})
      add_executable(${prefix}${program})
      target_link_libraries(${prefix}${program} PRIVATE protocol ${main})
      set_target_properties(${prefix}${program} PROPERTIES OUTPUT_NAME ${program})
    endif()
  endforeach()

  # `lockstep debug` looks for its server in its own folder.
  if(TARGET Lockstep::debug)
    add_custom_command(TARGET ${prefix}lockstep POST_BUILD VERBATIM
      COMMAND ${CMAKE_COMMAND} -E copy_if_different $<TARGET_FILE:Lockstep::debug> $<TARGET_FILE_DIR:${prefix}lockstep>)
  endif()

  # Lets `lockstep explore` see calls of the system's randomness and clocks (sim/search/explore/inspection.cpp).
  foreach(symbol rand random lrand48 drand48 getentropy getrandom _ZNSt13random_device9_M_getvalEv
                 time clock clock_gettime gettimeofday
                 _ZNSt6chrono3_V212system_clock3nowEv _ZNSt6chrono3_V212steady_clock3nowEv)
    target_link_options(${prefix}lockstep PRIVATE LINKER:--wrap=${symbol},--undefined=${symbol})
  endforeach()
endfunction()

# Only the author's own files are measured. The counters of all headers would make each dump several times slower.
function(_lockstep_compile_for_gcov target)
  if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    message(FATAL_ERROR "LOCKSTEP_COVERAGE needs g++; use a new build folder with -DCMAKE_CXX_COMPILER=g++")
  endif()
  set(folders ${CMAKE_CXX_IMPLICIT_INCLUDE_DIRECTORIES})
  if(TARGET lockstep)
    list(APPEND folders ${lockstep_SOURCE_DIR}/core ${lockstep_SOURCE_DIR}/sim ${lockstep_SOURCE_DIR}/support)
  endif()
  list(TRANSFORM folders REPLACE "[][+.*?(){}^$|]" ".")
  list(JOIN folders "|" folders)
  target_compile_options(${target} PRIVATE --coverage -O0 -fprofile-abs-path
                         "-fprofile-exclude-files=^(${folders})/|/include/lockstep/")
  target_link_options(${target} INTERFACE --coverage LINKER:--undefined=__gcov_dump,--undefined=__gcov_reset)
endfunction()

# lockstep_unit_tests(SOURCE...) links doctest cases with the protocol. ctest builds them, so they do not slow other builds.
# They can run scenarios, and use rapidcheck if the project has found it.
function(lockstep_unit_tests)
  if(NOT ARGN)
    return()
  endif()
  file(CONFIGURE OUTPUT doctest_main.cpp CONTENT "#define DOCTEST_CONFIG_IMPLEMENT_WITH_MAIN\n#include <doctest/doctest.h>\n")
  add_executable(unit_tests EXCLUDE_FROM_ALL ${ARGN} ${CMAKE_CURRENT_BINARY_DIR}/doctest_main.cpp)
  target_link_libraries(unit_tests PRIVATE protocol Lockstep::testing $<TARGET_NAME_IF_EXISTS:rapidcheck>)
  target_compile_options(unit_tests PRIVATE -O0)
  add_test(NAME build_unit_tests COMMAND ${CMAKE_COMMAND} --build ${CMAKE_BINARY_DIR} --target unit_tests)
  add_test(NAME unit_tests COMMAND unit_tests)
  set_tests_properties(build_unit_tests PROPERTIES FIXTURES_SETUP built)
  set_tests_properties(unit_tests PROPERTIES FIXTURES_REQUIRED built)
endfunction()
