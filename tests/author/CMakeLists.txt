# A protocol that is built as an author's project builds it.
lockstep_protocol(ledger.cpp)
target_compile_options(protocol PRIVATE -O0)

lockstep_test(author default BUILDS simulator RUN simulator_test.py ${CMAKE_CURRENT_BINARY_DIR})
lockstep_test(author.nodes default BUILDS simulator node RUN nodes_test.py ${CMAKE_CURRENT_BINARY_DIR})
lockstep_test(author.hosts default BUILDS simulator node PACKAGES hosts RUN hosts_test.py ${CMAKE_CURRENT_BINARY_DIR})
lockstep_test(author.built_in full ALONE BUILDS lockstep lockstep-serve PACKAGES hosts RUN built_in_test.py ${CMAKE_BINARY_DIR})
