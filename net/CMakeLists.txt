find_package(Boost 1.74 REQUIRED)
find_package(OpenSSL 3 REQUIRED)
find_package(ZLIB REQUIRED)
find_package(Threads REQUIRED)

add_library(lockstep_asio STATIC asio.cpp)
target_link_libraries(lockstep_asio PUBLIC ${core_for_node} Boost::headers Threads::Threads)
if(PROJECT_IS_TOP_LEVEL)
  target_compile_definitions(lockstep_flags INTERFACE $<BUILD_INTERFACE:BOOST_ASIO_SEPARATE_COMPILATION>)
endif()

# For net, node and processes.
find_package(fmt REQUIRED)
set(headers ${PROJECT_SOURCE_DIR}/net/asio.hpp ${PROJECT_SOURCE_DIR}/support/json/instances.hpp
            ${PROJECT_SOURCE_DIR}/node/config/config.hpp ${PROJECT_SOURCE_DIR}/core/kv/protocol.hpp)
add_precompiled_header(node_headers HEADERS ${headers} LINKS Boost::headers Threads::Threads lockstep_json fmt::fmt)

# A folder is a library, so that it links, and sees, only what it names.
function(net_room name)
  room_sources(sources ${CMAKE_CURRENT_SOURCE_DIR}/${name})
  add_library(lockstep_net_${name} STATIC ${sources})
  target_link_libraries(lockstep_net_${name} PUBLIC ${ARGN})
  compile_together(lockstep_net_${name})
endfunction()
net_room(storage ${core_for_node})
net_room(journal ${core_for_node})
net_room(driver lockstep_asio)
net_room(http lockstep_net_driver OpenSSL::SSL)
net_room(transport lockstep_net_driver OpenSSL::SSL ZLIB::ZLIB)
foreach(room driver http transport)
  target_precompile_headers(lockstep_net_${room} REUSE_FROM node_headers)
  target_link_libraries(lockstep_net_${room} PRIVATE lockstep_json fmt::fmt)  # as the precompiled header does
endforeach()
