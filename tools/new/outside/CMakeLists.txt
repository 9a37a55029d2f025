cmake_minimum_required(VERSION 4.4)
project(ring_election LANGUAGES CXX)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # saves a pass over each file
if(NOT CMAKE_BUILD_TYPE)
  add_compile_options(-O1)  # compiles quickly, and runs almost as fast as a Release build
endif()
find_package(Lockstep REQUIRED)

# The simulator build/lockstep and the real node build/lockstep-serve.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
list(FILTER sources EXCLUDE REGEX "_test\\.cpp$")
lockstep_protocol(${sources})

# `ctest --test-dir build` builds and runs the unit tests.
file(GLOB tests CONFIGURE_DEPENDS *_test.cpp)
find_package(rapidcheck QUIET)
if(NOT rapidcheck_FOUND)
  message(WARNING "The property tests are left out. Install rapidcheck, such as Debian's librapidcheck-dev.")
  list(FILTER tests EXCLUDE REGEX "_property_test\\.cpp$")
endif()
enable_testing()
lockstep_unit_tests(${tests})
