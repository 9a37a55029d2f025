# Partial programs, which ./lockstep builds so that a command does not wait for code that it cannot run. Each has a set of
# subcommands and at most one built-in protocol, with the protocols that this one uses. They share one main() and all
# other objects with the whole simulator, so each costs only a link. command_needs.cpp chooses among them.
#
#   lockstep-run[-PROTOCOL]      run; lockstep-run-hosted runs users' protocols
#   lockstep-fuzz[-PROTOCOL]     also fuzz and shrink, and users' protocols
#   lockstep-engine[-PROTOCOL]   all subcommands but bench
find_package(Boost 1.74 REQUIRED COMPONENTS program_options)

# The objects of a main() that may link only some protocols.
function(partial_main name)
  add_library(${name} OBJECT EXCLUDE_FROM_ALL ${ARGN} cmd/registration.cpp protocols/built_in.cpp)
  target_compile_definitions(${name} PRIVATE LOCKSTEP_PARTIAL)
  target_link_libraries(${name} PRIVATE lockstep_flags ${libraries})
  target_precompile_headers(${name} REUSE_FROM sim_headers)
  set_target_properties(${name} PROPERTIES UNITY_BUILD ${LOCKSTEP_UNITY})
  compile_lightly(${name})
endfunction()
partial_main(lockstep_partial_main cmd/main_partial.cpp cmd/command_needs.cpp)
partial_main(lockstep_train_main cmd/main_train.cpp)
partial_main(lockstep_partial_registry)  # for tests, which bring their own main()

function(partial_program name main)
  add_executable(${name} EXCLUDE_FROM_ALL $<TARGET_OBJECTS:${main}>)
  link_parts(${name} ${ARGN})
  target_link_libraries(${name} PRIVATE ${libraries} ZLIB::ZLIB Boost::program_options ${CMAKE_DL_LIBS})
  target_link_options(${name} PRIVATE -rdynamic)  # for the modules
  sim_program(${name})
  if(LOCKSTEP_SIMGRID)
    add_dependencies(${name} lockstep-simgrid)
  endif()
  get_target_property(parts ${name} LOCKSTEP_LINKED_PARTS)
  if(TARGET lockstep-python AND sim_hosted IN_LIST parts)
    add_dependencies(${name} lockstep-python)
  endif()
  set_property(DIRECTORY APPEND PROPERTY LOCKSTEP_PARTIAL_PROGRAMS ${name})
endfunction()

set(subcommand_sets run fuzz engine)
set(subcommand_parts program_run program_fuzz program_rest)
foreach(set part IN ZIP_LISTS subcommand_sets subcommand_parts)
  partial_program(lockstep-${set} lockstep_partial_main ${part})
  partial_program(lockstep-${set}-programs lockstep_partial_main ${part} sim_programs)
  foreach(protocol ${protocols})
    partial_program(lockstep-${set}-${protocol} lockstep_partial_main ${part} protocol_${protocol})
  endforeach()
endforeach()
partial_program(lockstep-run-hosted lockstep_partial_main program_run sim_hosted)
partial_program(lockstep-train lockstep_train_main program_run sim_search protocol_raft)
