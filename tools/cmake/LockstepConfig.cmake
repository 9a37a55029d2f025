# What find_package(Lockstep) reads: Lockstep::program is the program `lockstep` as a library.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
  message(WARNING "Lockstep's libraries need the C++ runtime of GCC 16, so linking with ${CMAKE_CXX_COMPILER} "
                  "(${CMAKE_CXX_COMPILER_VERSION}) may fail. See \"Install Lockstep\" in the manual.")
endif()
include(CMakeFindDependencyMacro)
find_dependency(nlohmann_json)
find_dependency(fmt)
find_dependency(ZLIB)
find_dependency(xtensor)
find_dependency(Boost COMPONENTS program_options)
# Only the generic node needs these, so a project without it must not fail here.
find_package(OpenSSL 3 QUIET)
find_package(Threads QUIET)
include(${CMAKE_CURRENT_LIST_DIR}/LockstepTargets.cmake)
include(${CMAKE_CURRENT_LIST_DIR}/LockstepProtocol.cmake)

# Programs find SimGrid's module where it was installed.
get_filename_component(lockstep_modules ${CMAKE_CURRENT_LIST_DIR}/../../lockstep ABSOLUTE)
set_property(TARGET Lockstep::program APPEND PROPERTY INTERFACE_LINK_OPTIONS "LINKER:-rpath,${lockstep_modules}")
