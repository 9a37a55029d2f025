# The dashboard in a real browser; skipped where there is none.
add_test(NAME dashboard COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/page_test.sh)
add_test(NAME dashboard.nodes COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/page_test.sh $<TARGET_FILE:lockstepd> nodes_test.js)
add_test(NAME dashboard.roster COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/page_test.sh $<TARGET_FILE:lockstepd> roster_nodes_test.js)
add_test(NAME dashboard.election COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/page_test.sh $<TARGET_FILE:lockstepd> election_nodes_test.js)
add_test(NAME dashboard.messages COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/page_test.sh $<TARGET_FILE:lockstepd> messages_nodes_test.js)
add_test(NAME dashboard.files COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/page_test.sh $<TARGET_FILE:lockstepd> files_nodes_test.js)
add_test(NAME dashboard.front_end COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/page_test.sh $<TARGET_FILE:lockstepd> front_end_test.js)
set_tests_properties(dashboard dashboard.front_end dashboard.nodes dashboard.roster dashboard.election dashboard.messages dashboard.files PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 250 LABELS browser)
