cmake_minimum_required(VERSION 3.25)
project(lockstep VERSION 0.1.0 LANGUAGES CXX)

option(LOCKSTEP_SIMGRID "Build the SimGrid fabric" ON)
option(LOCKSTEP_NODE "Build the node: net, lockstepd, lockstepctl" ${PROJECT_IS_TOP_LEVEL})
option(LOCKSTEP_TESTS "Build the tests" ${PROJECT_IS_TOP_LEVEL})

if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
find_program(CCACHE ccache)
if(CCACHE)
  # ccache looks at precompiled headers only when it is told to.
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env CCACHE_SLOPPINESS=pch_defines,time_macros ${CCACHE})
endif()

# -O2 in place of CMake's -O3: the targets of bench sim are met with it, and it builds faster.
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -DNDEBUG")
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
# Most of a compilation is headers and what they instantiate, so files of one folder are compiled together, at most twenty at
# a time: names local to a file do not stand twice in its folder or, ACROSS_FOLDERS, in its target. `./lockstep test determinism`
# compiles every file by itself.
option(LOCKSTEP_UNITY "Compile the files of a folder together" ON)
function(compile_together)
  cmake_parse_arguments(together ACROSS_FOLDERS "" "" ${ARGN})
  foreach(target ${together_UNPARSED_ARGUMENTS})
    get_target_property(sources ${target} SOURCES)
    list(SORT sources)
    set(folder "")
    set(group 0)
    set(held 0)
    foreach(source ${sources})
      set(here ${target})
      if(NOT together_ACROSS_FOLDERS)
        get_filename_component(here ${source} DIRECTORY)
      endif()
      if(NOT here STREQUAL folder OR held EQUAL 20)
        set(folder ${here})
        math(EXPR group "${group} + 1")
        set(held 0)
      endif()
      math(EXPR held "${held} + 1")
      set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${target}_${group})
    endforeach()
    set_target_properties(${target} PROPERTIES UNITY_BUILD ${LOCKSTEP_UNITY} UNITY_BUILD_MODE GROUP)
  endforeach()
endfunction()

# For what waits for people and for other programs: it compiles in three quarters of the time.
function(compile_lightly)
  foreach(target ${ARGN})
    target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-O1>)
  endforeach()
endfunction()

# Every target builds with the same warnings, and with nothing that could let two builds compute different numbers or
# say of a failed check where this machine keeps its sources.
add_library(lockstep_flags INTERFACE)
target_compile_features(lockstep_flags INTERFACE cxx_std_20)
set(ours -fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # g++ 12 sees overlapping copies in plain string concatenation (GCC bug 105651), and uninitialised
  # memory in optionals that hold nothing (GCC bug 80635).
  list(APPEND ours -Wno-restrict -Wno-maybe-uninitialized)
  # A twentieth of a compilation was the compiler's own collecting of garbage, which half a gigabyte makes rare.
  list(APPEND ours "SHELL:--param ggc-min-heapsize=524288")
endif()
if(PROJECT_IS_TOP_LEVEL)
  set(warnings -Wall -Wextra -Wpedantic -Wconversion -Wshadow -Werror=switch)
endif()
target_compile_options(lockstep_flags INTERFACE "$<BUILD_INTERFACE:${warnings}>" -ffp-contract=off "$<BUILD_INTERFACE:${ours}>")
target_include_directories(lockstep_flags INTERFACE $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>
                                                    $<INSTALL_INTERFACE:include/lockstep>)

# A room is a library of the sources below its folder; tests stand beside what they test as *_test.cpp.
function(room_sources out folder)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${folder}/*.cpp)
  list(FILTER sources EXCLUDE REGEX "_test\\.cpp$")
  set(${out} ${sources} PARENT_SCOPE)
endfunction()
function(room_tests out folder)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${folder}/*_test.cpp)
  set(${out} ${sources} PARENT_SCOPE)
endfunction()

execute_process(COMMAND git describe --always --dirty --abbrev=12 --exclude=* WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
                OUTPUT_VARIABLE LOCKSTEP_COMMIT OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
if(NOT LOCKSTEP_COMMIT)
  set(LOCKSTEP_COMMIT unknown)
endif()

add_subdirectory(core)
add_subdirectory(allocator)
add_subdirectory(command_line)
add_subdirectory(sim)
if(LOCKSTEP_NODE)
  add_subdirectory(net)
  add_subdirectory(node)
  add_subdirectory(processes)
endif()
if(LOCKSTEP_TESTS)
  enable_testing()
  add_subdirectory(tests)
  add_subdirectory(property_tests)
endif()

# The same names for who takes this by FetchContent and by find_package.
foreach(library core program)
  add_library(Lockstep::${library} ALIAS lockstep_${library})
  set_target_properties(lockstep_${library} PROPERTIES EXPORT_NAME ${library})
endforeach()
if(PROJECT_IS_TOP_LEVEL)
  include(packaging/install.cmake)
else()
  set_property(DIRECTORY PROPERTY EXCLUDE_FROM_ALL ON)
endif()
