# Chooses how much memory one compiler may use. With more memory, g++ collects no garbage and the largest units are not
# split, and both save time. tools/setup.sh derives the number of parallel compilers from LOCKSTEP_COMPILER_MIB.
set(small_compiler_mib 1600)
set(large_compiler_mib 3600)

set(plenty OFF)
execute_process(COMMAND bash ${CMAKE_CURRENT_LIST_DIR}/../memory_limit.sh MemTotal RESULT_VARIABLE unknown
                OUTPUT_VARIABLE memory_mib OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
if(NOT unknown)
  cmake_host_system_information(RESULT cores QUERY NUMBER_OF_LOGICAL_CORES)
  math(EXPR needed_mib "(${cores} + 2) * ${large_compiler_mib}")  # Ninja by default starts two more jobs than cores
  if(memory_mib GREATER_EQUAL needed_mib)
    set(plenty ON)
  endif()
endif()
option(LOCKSTEP_LARGE_UNITS "Build faster, with up to ${large_compiler_mib} MiB for each compiler" ${plenty})

if(LOCKSTEP_LARGE_UNITS)
  set(LOCKSTEP_COMPILER_MIB ${large_compiler_mib} CACHE INTERNAL "")
  set(collector_flags --param=ggc-min-heapsize=2300000 --param=ggc-min-expand=20)
else()
  set(LOCKSTEP_COMPILER_MIB ${small_compiler_mib} CACHE INTERNAL "")
  set(collector_flags --param=ggc-min-heapsize=870400 --param=ggc-min-expand=20)
endif()
