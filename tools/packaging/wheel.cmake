# The files of the wheel, below site-packages. pyproject.toml names the two components, and a plain installation has
# neither. The programs and their data lie in the package, arranged like an installation but without symbolic links.

set(python COMPONENT wheel-python EXCLUDE_FROM_ALL)
set(sources PATTERN __pycache__ EXCLUDE PATTERN .mypy_cache EXCLUDE PATTERN .gitignore EXCLUDE)
install(DIRECTORY sdk/python/ DESTINATION . ${python} ${sources})
install(FILES clients/python/lockstep_client.py DESTINATION . ${python})
# Without __init__.py, this folder gives way to a user's own module `plots`.
install(FILES plots/lockstep/__init__.py DESTINATION plots RENAME lockstep.py ${python})

set(rest COMPONENT wheel-programs EXCLUDE_FROM_ALL)
set(prefix lockstep/_prefix)
install(DIRECTORY scenarios plots DESTINATION ${prefix}/share/lockstep ${rest} ${sources})
install(DIRECTORY tools/new DESTINATION ${prefix}/share/lockstep/tools ${rest} ${sources})
install(PROGRAMS tools/study.sh tools/new.py tools/program.py DESTINATION ${prefix}/share/lockstep/tools ${rest})
install(FILES tools/subcommands.txt tools/steps.py tools/unpack.py DESTINATION ${prefix}/share/lockstep/tools ${rest})
install_cluster_tools(${prefix}/share/lockstep/tools ${rest})
install_mutation_tools(${prefix}/share/lockstep/tools ${rest})
install_site(${prefix}/share/lockstep ${rest})
install(DIRECTORY sim/hosted/go DESTINATION ${prefix}/share/lockstep ${rest} PATTERN *_test.go EXCLUDE)
install_markdown(${prefix}/share/doc/lockstep ${rest})

add_custom_target(wheel-programs)
foreach(program lockstep lockstep-simgrid lockstep-python lockstep-debug lockstep-serve lockstep-processes lockstepd
                lockstepctl)
  if(TARGET ${program})
    add_dependencies(wheel-programs ${program})
    install(TARGETS ${program} DESTINATION ${prefix}/lib/lockstep ${rest})
  endif()
endforeach()
