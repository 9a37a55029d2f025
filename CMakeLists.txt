cmake_minimum_required(VERSION 4.4)
# The version of the programs, the packages and the results. CONTRIBUTING.md says how to raise it.
project(lockstep VERSION 0.4.0 LANGUAGES CXX)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
  message(FATAL_ERROR "Lockstep needs GCC 16 or later, but ${CMAKE_CXX_COMPILER} is ${CMAKE_CXX_COMPILER_VERSION}. "
                      "docs/how-to/install.md says how to get it.")
endif()

option(LOCKSTEP_CORE_ONLY "Build only Lockstep::core, which needs no library" OFF)
option(LOCKSTEP_SIMGRID "Build the SimGrid fabric" ON)
option(LOCKSTEP_NODE "Build the node: net, lockstepd, lockstepctl" ${PROJECT_IS_TOP_LEVEL})
option(LOCKSTEP_TESTS "Build the tests" ${PROJECT_IS_TOP_LEVEL})

if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
find_program(CCACHE ccache)
if(CCACHE)
  # The sloppiness lets ccache handle precompiled headers. In depend mode a miss costs no run of the preprocessor.
  set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_DEPEND=1 ${CCACHE})
endif()

# -O2 in place of CMake's -O3: the targets of bench sim are met with it, and it builds faster.
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -DNDEBUG")
# The assertions of libraries are off, because an ordinary timeout violates one in Beast 1.74. check() is always on.
set(CMAKE_CXX_FLAGS_SANITIZED "-Og -g1 -fno-omit-frame-pointer -fno-sanitize-recover=all -DNDEBUG -D_GLIBCXX_ASSERTIONS")
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # scanning would switch off the unity build
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
include(tools/cmake/compiler_memory.cmake)
if(SKBUILD AND PROJECT_IS_TOP_LEVEL)
  include(tools/packaging/pip_build.cmake)
endif()
include(tools/cmake/old_glibc.cmake)
include(tools/cmake/libraries.cmake)
include(tools/cmake/public_headers.cmake)
include(tools/cmake/LockstepProtocol.cmake)

# Every target builds with the same warnings, and with nothing that could let two builds compute different numbers or
# say of a failed check where this machine keeps its sources.
add_library(lockstep_flags INTERFACE)
# The installed headers stay valid C++20, so that a user's project can keep its standard.
target_compile_features(lockstep_flags INTERFACE cxx_std_20)
set(ours -fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # g++ sees uninitialised memory in optionals that hold nothing (GCC bug 80635).
  list(APPEND ours -Wno-maybe-uninitialized)
  if(LOCKSTEP_UNITY)
    list(APPEND ours ${collector_flags})
  endif()
endif()
if(PROJECT_IS_TOP_LEVEL)
  set(warnings -Wall -Wextra -Wpedantic -Wconversion -Wshadow -Werror=switch)
endif()
target_compile_options(lockstep_flags INTERFACE "$<BUILD_INTERFACE:${warnings}>" -ffp-contract=off "$<BUILD_INTERFACE:${ours}>")
# Debian 12's C++ runtime is too old. The packages bring the compiler's (tools/packaging/debian/rules), and a program
# finds it there, even after it was copied to another host.
set(runtime /usr/lib/lockstep/runtime/$<CXX_COMPILER_VERSION>)
target_link_options(lockstep_flags INTERFACE "LINKER:-rpath,${runtime}/lockstep:${runtime}/lockstep-node")
write_forwarding_headers(${PROJECT_BINARY_DIR}/include)
target_include_directories(lockstep_flags INTERFACE $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>
                                                    $<BUILD_INTERFACE:${PROJECT_BINARY_DIR}/include>
                                                    $<INSTALL_INTERFACE:include/lockstep>)

execute_process(COMMAND git describe --always --dirty --abbrev=12 --exclude=* WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
                OUTPUT_VARIABLE LOCKSTEP_COMMIT OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
if(NOT LOCKSTEP_COMMIT)
  set(LOCKSTEP_COMMIT unknown)
endif()

if(NOT PROJECT_IS_TOP_LEVEL)
  set_property(DIRECTORY PROPERTY EXCLUDE_FROM_ALL ON)
endif()

add_subdirectory(core)
if(LOCKSTEP_CORE_ONLY)
  add_library(Lockstep::core ALIAS lockstep_core)
  return()
endif()
add_subdirectory(support)
add_subdirectory(sim)
if(LOCKSTEP_NODE)
  add_subdirectory(net)
  add_subdirectory(node)
  add_subdirectory(node/harness)
  add_subdirectory(node/cmd/serve)
  add_subdirectory(node/cmd/debug)
  add_subdirectory(tools/bench/node)
  add_custom_target(programs DEPENDS lockstep lockstepd lockstepctl lockstep-processes lockstep-bench-node lockstep-serve
                                     lockstep-debug lockstep_author_main)
endif()

# The same names for who takes this by FetchContent and by find_package.
foreach(library core program author author_main testing serve serve_main)
  if(TARGET lockstep_${library})
    add_library(Lockstep::${library} ALIAS lockstep_${library})
    set_target_properties(lockstep_${library} PROPERTIES EXPORT_NAME ${library})
  endif()
endforeach()

if(LOCKSTEP_TESTS)
  enable_testing()
  include(tools/cmake/tests.cmake)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  add_subdirectory(tests)
  add_subdirectory(property_tests)
  write_test_list()
endif()

if(PROJECT_IS_TOP_LEVEL)
  include(tools/packaging/install.cmake)
  include(tools/packaging/wheel.cmake)
endif()
