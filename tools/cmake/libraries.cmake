# Functions that turn folders into libraries. docs/how-to/build_and_test.md explains the design.

# The sources below a folder, without its tests (*_test.cpp); and its tests.
function(room_sources out folder)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${folder}/*.cpp)
  list(FILTER sources EXCLUDE REGEX "_test\\.cpp$")
  set(${out} ${sources} PARENT_SCOPE)
endfunction()
function(room_tests out folder)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${folder}/*_test.cpp)
  set(${out} ${sources} PARENT_SCOPE)
endfunction()

# The names of the folders in a folder.
function(subfolders out folder)
  file(GLOB files CONFIGURE_DEPENDS RELATIVE ${folder} ${folder}/*/*.cpp)
  list(TRANSFORM files REPLACE "/.*" "")
  list(REMOVE_DUPLICATES files)
  set(${out} ${files} PARENT_SCOPE)
endfunction()

# compile_together([ACROSS_FOLDERS] TARGET...) compiles the files of each folder of a target as one unit, or with
# ACROSS_FOLDERS all of its files. Most of the time to compile a file goes into its headers and their templates.
# A unit is named after its folder, so a new file or folder rebuilds no other unit.
option(LOCKSTEP_UNITY "Compile the files of a folder together" ON)
function(compile_together)
  cmake_parse_arguments(together ACROSS_FOLDERS "" "" ${ARGN})
  foreach(target ${together_UNPARSED_ARGUMENTS})
    get_target_property(sources ${target} SOURCES)
    foreach(source ${sources})
      set(unit all)
      if(NOT together_ACROSS_FOLDERS)
        cmake_path(ABSOLUTE_PATH source OUTPUT_VARIABLE path)
        cmake_path(GET path PARENT_PATH folder)
        cmake_path(RELATIVE_PATH folder BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
        string(MAKE_C_IDENTIFIER "${folder}" unit)
      endif()
      set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${unit})
    endforeach()
    set_target_properties(${target} PROPERTIES UNITY_BUILD ${LOCKSTEP_UNITY} UNITY_BUILD_MODE GROUP)
  endforeach()
endfunction()

# Moves the files of a target whose path matches REGEX into the named unit: to split a unit that would need more than
# 1.5 GB of memory, or to merge small ones. Call it after compile_together.
function(compile_apart target unit regex)
  get_target_property(sources ${target} SOURCES)
  list(FILTER sources INCLUDE REGEX "${regex}")
  set_source_files_properties(${sources} PROPERTIES UNITY_GROUP ${unit})
endfunction()

# For the folder of the caller. A step of a state machine mostly inspects variants and copies fields that it has just
# written. Indirect jumps and merged loads are slower for that than branches and plain loads.
function(tune_for_state_machines)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_BUILD_TYPE STREQUAL "Release")
    add_compile_options(-fno-jump-tables -fno-tree-slp-vectorize)
  endif()
endfunction()

# For cold code, which waits for people, files or other programs. It compiles in three quarters of the time.
function(compile_lightly)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    return()  # it rejects precompiled headers of another optimisation level
  endif()
  set(options -O1)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    # -O2 implies these. Without them, g++ rejects the precompiled headers.
    list(APPEND options -munroll-only-small-loops -mvzeroupper)
  endif()
  foreach(target ${ARGN})
    target_compile_options(${target} PRIVATE "$<$<CONFIG:Release>:${options}>")
  endforeach()
endfunction()

# add_part(NAME FOLDERS FOLDER... [USES PART...]) makes the object library lockstep_NAME from the sources below these
# folders. A source belongs to the first part that names it, so declare the part of a subfolder before that of its
# parent. A FOLDER may also be a single source. USES names the parts that a program needs in order to link this one.
#
# The installed libraries hold all parts. A smaller program links only some of the same objects (link_parts).
function(add_part name)
  cmake_parse_arguments(part "" "" "FOLDERS;USES" ${ARGN})
  set(sources "")
  foreach(folder ${part_FOLDERS})
    get_filename_component(found ${folder} ABSOLUTE)
    if(IS_DIRECTORY ${found})
      room_sources(found ${found})
    endif()
    list(APPEND sources ${found})
  endforeach()
  get_directory_property(taken LOCKSTEP_TAKEN_SOURCES)
  list(REMOVE_ITEM sources ${taken})
  set_property(DIRECTORY APPEND PROPERTY LOCKSTEP_TAKEN_SOURCES ${sources})
  add_library(lockstep_${name} OBJECT ${sources})
  target_link_libraries(lockstep_${name} PRIVATE lockstep_flags)
  set_property(TARGET lockstep_${name} PROPERTY LOCKSTEP_USES ${part_USES})
  set_property(DIRECTORY APPEND PROPERTY LOCKSTEP_PARTS ${name})
endfunction()

# Adds the objects of exactly these parts to a library or program.
function(add_objects target)
  foreach(part ${ARGN})
    target_sources(${target} PRIVATE $<TARGET_OBJECTS:lockstep_${part}>)
  endforeach()
endfunction()

# Adds the objects of these parts to a program, with the objects of all parts that they use.
function(link_parts target)
  set(open ${ARGN})
  set(needed "")
  while(open)
    list(POP_FRONT open part)
    if(NOT part IN_LIST needed)
      list(APPEND needed ${part})
      get_property(uses TARGET lockstep_${part} PROPERTY LOCKSTEP_USES)
      list(APPEND open ${uses})
    endif()
  endwhile()
  add_objects(${target} ${needed})
  set_property(TARGET ${target} PROPERTY LOCKSTEP_LINKED_PARTS ${needed})
endfunction()

# add_precompiled_header(NAME HEADERS HEADER... [LINKS LIBRARY...]) makes the target NAME for
# target_precompile_headers(... REUSE_FROM NAME). The header has a target of its own because whatever reuses a
# header waits for all objects of its target.
function(add_precompiled_header name)
  cmake_parse_arguments(header "" "" "HEADERS;LINKS" ${ARGN})
  file(CONFIGURE OUTPUT ${name}.cpp CONTENT "")
  add_library(${name} OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp)
  target_link_libraries(${name} PRIVATE lockstep_flags ${header_LINKS})
  target_precompile_headers(${name} PRIVATE ${header_HEADERS})
endfunction()
