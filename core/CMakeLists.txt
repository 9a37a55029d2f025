# One part for each protocol, and the library of them all. The core links the standard library only.
tune_for_state_machines()
add_part(core_base FOLDERS base fencing text wire)
add_part(core_bully FOLDERS bully quorum USES core_base)
add_part(core_advanced_bully FOLDERS advanced_bully audit predict USES core_bully)
add_part(core_store_state FOLDERS journal/store_state.cpp USES core_kv)
compile_lightly(lockstep_core_store_state)

# Any other folder is a part of its own name, which uses core_base and the parts named here.
set(kv_uses core_raft)
set(pbft_uses core_kv)
set(agenda_uses core_kv)
set(groups_uses core_agenda)
set(lamport_uses core_bully)
set(leadership_uses core_kv)
subfolders(folders ${CMAKE_CURRENT_SOURCE_DIR})
get_directory_property(taken LOCKSTEP_TAKEN_SOURCES)
foreach(folder ${folders})
  room_sources(sources ${CMAKE_CURRENT_SOURCE_DIR}/${folder})
  list(REMOVE_ITEM sources ${taken})
  if(sources)
    add_part(core_${folder} FOLDERS ${folder} USES core_base ${${folder}_uses})
  endif()
endforeach()

option(LOCKSTEP_CORE_BY_FILE "Compile each file of core by itself: for builds that change one again and again" OFF)
get_directory_property(parts LOCKSTEP_PARTS)
add_precompiled_header(core_headers HEADERS <algorithm> <deque> <map> <memory> <optional> <set> <string> <variant> <vector>
                       ${CMAKE_CURRENT_SOURCE_DIR}/base/machine.hpp ${CMAKE_CURRENT_SOURCE_DIR}/wire/instantiate.hpp)
foreach(part ${parts})
  target_precompile_headers(lockstep_${part} REUSE_FROM core_headers)
  if(NOT LOCKSTEP_CORE_BY_FILE)
    compile_together(ACROSS_FOLDERS lockstep_${part})
  endif()
endforeach()

add_library(lockstep_core STATIC)
add_objects(lockstep_core ${parts})
target_link_libraries(lockstep_core PUBLIC lockstep_flags)

# lockstepd and lockstepctl do not wait for protocols that they cannot run. Their libraries link ${core_for_node},
# which is the whole core once installed.
list(REMOVE_ITEM parts core_bracha core_fast_bft core_hotstuff core_pbft core_two_phase_commit)
add_library(lockstep_core_for_node STATIC)
add_objects(lockstep_core_for_node ${parts})
target_link_libraries(lockstep_core_for_node PUBLIC lockstep_flags)
set(core_for_node $<BUILD_INTERFACE:lockstep_core_for_node> $<INSTALL_INTERFACE:Lockstep::core> PARENT_SCOPE)
