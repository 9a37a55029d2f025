# A protocol that is built as an author's project builds it.
lockstep_protocol(ledger.cpp certify.cpp mistakes.cpp announce.cpp services.cpp)
target_compile_options(protocol PRIVATE -O0)

set(both protocol-lockstep protocol-lockstep-serve)
lockstep_test(author default BUILDS protocol-lockstep RUN simulator_test.py ${CMAKE_CURRENT_BINARY_DIR})
lockstep_test(author.mistakes default BUILDS ${both} RUN mistakes_test.py ${CMAKE_CURRENT_BINARY_DIR})
lockstep_test(author.ready_made default BUILDS protocol-lockstep RUN ready_made_test.py ${CMAKE_CURRENT_BINARY_DIR})
lockstep_test(author.misspelt default RUN misspelt_test.py ${CMAKE_CXX_COMPILER})
lockstep_test(author.byzantine default BUILDS protocol-lockstep RUN byzantine_test.py ${CMAKE_CURRENT_BINARY_DIR})
lockstep_test(author.nodes default BUILDS ${both} RUN nodes_test.py ${CMAKE_CURRENT_BINARY_DIR})
lockstep_test(author.services default BUILDS ${both} RUN services_test.py ${CMAKE_CURRENT_BINARY_DIR})
lockstep_test(author.logins default BUILDS ${both} RUN logins_test.py ${CMAKE_CURRENT_BINARY_DIR})
lockstep_test(author.hosts default BUILDS ${both} PACKAGES hosts RUN hosts_test.py ${CMAKE_CURRENT_BINARY_DIR})
lockstep_test(author.built_in full ALONE BUILDS lockstep lockstep-serve PACKAGES hosts RUN built_in_test.py ${CMAKE_BINARY_DIR})
lockstep_test(author.backends default BUILDS lockstep lockstep-serve lockstep-processes lockstepd
              RUN backends_test.py ${CMAKE_BINARY_DIR})
lockstep_test(author.signatures default BUILDS lockstep lockstep-serve lockstepctl RUN signatures_test.py ${CMAKE_BINARY_DIR})
lockstep_test(author.attacks default BUILDS lockstep RUN attacks_test.py ${CMAKE_BINARY_DIR})
