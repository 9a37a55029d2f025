# What `cmake --install` puts where. Each component is a Debian package (tools/packaging/debian/rules).

# A link at PLACE below the prefix.
function(install_link place target component)
  get_filename_component(folder ${place} DIRECTORY)
  install(CODE "file(MAKE_DIRECTORY \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${folder}\")
                file(CREATE_LINK ${target} \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${place}\" SYMBOLIC)
                list(APPEND CMAKE_INSTALL_MANIFEST_FILES \"\${CMAKE_INSTALL_PREFIX}/${place}\")" COMPONENT ${component})
endfunction()

# The scripts of `lockstep cluster`. wheel.cmake calls this too.
function(install_cluster_tools folder)
  install(FILES tools/agenda_samples.py tools/agenda_site.py tools/cluster_command.py tools/cluster_folder.py
                tools/cluster_foreground.py tools/cluster_programs.py tools/cluster_protocol.py tools/cluster_systems.py
          DESTINATION ${folder} ${ARGN})
  install(FILES tools/bench/__init__.py tools/bench/cluster.py DESTINATION ${folder}/bench ${ARGN})
endfunction()

# The scripts of `lockstep mutants FILE.py`. wheel.cmake calls this too.
function(install_mutation_tools folder)
  install(FILES tools/mutants_protocol.py DESTINATION ${folder} ${ARGN})
  install(DIRECTORY tools/mutation DESTINATION ${folder} ${ARGN} PATTERN __pycache__ EXCLUDE)
endfunction()

# The script of `lockstep docs`, and the site if `./lockstep docs` has built it. The site is not below share/doc, which
# minimal systems leave out. wheel.cmake calls this too.
function(install_site folder)
  install(FILES tools/docs_command.py DESTINATION ${folder}/tools ${ARGN})
  install(DIRECTORY build/site DESTINATION ${folder} OPTIONAL MESSAGE_NEVER ${ARGN})
endfunction()

# The manual as Markdown, with the deployment guides and the results that it links. wheel.cmake calls this too.
function(install_markdown folder)
  install(FILES README.md CITATION.cff DESTINATION ${folder} ${ARGN})
  install(DIRECTORY docs DESTINATION ${folder} ${ARGN}
          PATTERN __pycache__ EXCLUDE PATTERN .mypy_cache EXCLUDE PATTERN .gitignore EXCLUDE)
  file(GLOB pages RELATIVE ${PROJECT_SOURCE_DIR} CONFIGURE_DEPENDS
       deploy/README.md deploy/*/README.md deploy/terraform/examples/*/README.md
       results/*.md results/paper/README.md results/paper/*/section.md results/paper/*/*.svg)
  foreach(page IN LISTS pages)
    cmake_path(GET page PARENT_PATH parent)
    install(FILES ${page} DESTINATION ${folder}/${parent} ${ARGN})
  endforeach()
endfunction()

install(TARGETS lockstep RUNTIME DESTINATION lib/lockstep COMPONENT lockstep)
install(PROGRAMS tools/packaging/lockstep.sh DESTINATION share/lockstep RENAME lockstep COMPONENT lockstep)
install_link(bin/lockstep ../share/lockstep/lockstep lockstep)
install(PROGRAMS tools/study.sh tools/new.py tools/program.py DESTINATION share/lockstep/tools COMPONENT lockstep)
install(FILES tools/subcommands.sh tools/subcommands.txt tools/steps.py tools/unpack.py DESTINATION share/lockstep/tools COMPONENT lockstep)
install_cluster_tools(share/lockstep/tools COMPONENT lockstep)
install_mutation_tools(share/lockstep/tools COMPONENT lockstep)
install_site(share/lockstep COMPONENT lockstep)
install(DIRECTORY tools/new DESTINATION share/lockstep/tools COMPONENT lockstep PATTERN __pycache__ EXCLUDE)
install(DIRECTORY sdk/python DESTINATION share/lockstep COMPONENT lockstep PATTERN __pycache__ EXCLUDE PATTERN .mypy_cache EXCLUDE)
install(DIRECTORY scenarios plots DESTINATION share/lockstep COMPONENT lockstep PATTERN __pycache__ EXCLUDE PATTERN .gitignore EXCLUDE)
install(DIRECTORY sim/hosted/go DESTINATION share/lockstep COMPONENT lockstep PATTERN *_test.go EXCLUDE)
install_markdown(share/doc/lockstep COMPONENT lockstep)
install_link(share/doc/lockstep/scenarios ../../lockstep/scenarios lockstep)
if(LOCKSTEP_SIMGRID)
  install(TARGETS lockstep-simgrid LIBRARY DESTINATION lib/lockstep COMPONENT lockstep)
endif()
if(TARGET lockstep-python)
  install(TARGETS lockstep-python LIBRARY DESTINATION lib/lockstep COMPONENT lockstep)
endif()

if(LOCKSTEP_NODE)
  install(TARGETS lockstep-processes lockstep-serve RUNTIME DESTINATION lib/lockstep COMPONENT lockstep)
  install(TARGETS lockstep-debug EXPORT Lockstep RUNTIME DESTINATION lib/lockstep COMPONENT lockstep)
  install(TARGETS lockstepd lockstepctl RUNTIME DESTINATION bin COMPONENT lockstep-node)
  # lockstep-processes starts what lies beside it.
  install_link(lib/lockstep/lockstepd ../../bin/lockstepd lockstep-node)
  install(FILES clients/python/lockstep_client.py DESTINATION share/lockstep/python COMPONENT lockstep-node)
  install(PROGRAMS deploy/make-certificates.sh DESTINATION share/lockstep COMPONENT lockstep-node)
  install(FILES deploy/lockstepd.example.json DESTINATION share/lockstep COMPONENT lockstep-node)
  # deploy/services.json and deploy/member/services.py are links to these files, and CMake would install the links.
  set(role_files deploy/ansible/roles/lockstep/files)
  install(FILES ${role_files}/services.json DESTINATION share/lockstep COMPONENT lockstep-node)
  install(FILES ${role_files}/member/services.py DESTINATION share/lockstep/member COMPONENT lockstep-node)
  install(DIRECTORY deploy/monitoring DESTINATION share/lockstep COMPONENT lockstep-node)
  install(DIRECTORY deploy/member DESTINATION share/lockstep COMPONENT lockstep-node USE_SOURCE_PERMISSIONS
          FILES_MATCHING PATTERN "*.py" PATTERN services.py EXCLUDE PATTERN __pycache__ EXCLUDE)
endif()

# For programs with protocols of their own in them (docs/tutorials/add_a_protocol.md): find_package(Lockstep).
include(CMakePackageConfigHelpers)
set(package lib/cmake/Lockstep)
install(TARGETS lockstep_flags lockstep_core lockstep_command_line lockstep_json lockstep_sim lockstep_results lockstep_program
                lockstep_author lockstep_author_main lockstep_testing
        EXPORT Lockstep ARCHIVE DESTINATION lib/lockstep COMPONENT lockstep-dev)
if(LOCKSTEP_NODE)
  install(TARGETS lockstep_serve lockstep_serve_main lockstep_asio lockstep_net_driver lockstep_net_journal lockstep_net_storage
                  lockstep_net_http lockstep_net_transport lockstep_node_config lockstep_node_membership lockstep_node_web
          EXPORT Lockstep ARCHIVE DESTINATION lib/lockstep COMPONENT lockstep-dev)
endif()
install(EXPORT Lockstep NAMESPACE Lockstep:: FILE LockstepTargets.cmake DESTINATION ${package} COMPONENT lockstep-dev)
install(CODE "include(\"${PROJECT_SOURCE_DIR}/tools/cmake/public_headers.cmake\")
              install_public_headers(\"${PROJECT_SOURCE_DIR}\" \"${PROJECT_BINARY_DIR}/include\"
                                     \"\${CMAKE_INSTALL_PREFIX}/include/lockstep\")" COMPONENT lockstep-dev)
write_basic_package_version_file(LockstepConfigVersion.cmake COMPATIBILITY SameMajorVersion)
install(FILES tools/cmake/LockstepConfig.cmake tools/cmake/LockstepProtocol.cmake ${CMAKE_CURRENT_BINARY_DIR}/LockstepConfigVersion.cmake
        DESTINATION ${package} COMPONENT lockstep-dev)
