# lockstep-python.so, the native module of the Python library. It uses the stable ABI, so the headers of any Python
# from 3.10 on give a module for all of them. Without such headers, protocols run in plain Python.
file(GLOB native_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/*.cpp)
set_property(DIRECTORY APPEND PROPERTY LOCKSTEP_TAKEN_SOURCES ${native_sources})

find_path(LOCKSTEP_PYTHON_INCLUDE Python.h PATH_SUFFIXES python3.10 python3.11 python3.12 python3.13 python3.14 python3.15
          DOC "The folder of Python.h, for the native module")
if(LOCKSTEP_PYTHON_INCLUDE)  # a cross compiler may find the headers of the wrong architecture
  include(CheckCXXSymbolExists)
  set(CMAKE_REQUIRED_INCLUDES ${LOCKSTEP_PYTHON_INCLUDE})
  check_cxx_symbol_exists(Py_TPFLAGS_IMMUTABLETYPE Python.h LOCKSTEP_PYTHON_IS_USABLE)  # new in 3.10
  unset(CMAKE_REQUIRED_INCLUDES)
endif()
if(NOT LOCKSTEP_PYTHON_IS_USABLE)
  message(STATUS "No headers of Python 3.10 or later; install python3-dev to make Python protocols faster")
  return()
endif()

add_library(lockstep-python MODULE ${native_sources})
target_include_directories(lockstep-python SYSTEM PRIVATE ${LOCKSTEP_PYTHON_INCLUDE})
target_link_libraries(lockstep-python PRIVATE lockstep_flags)
# An interpreter without a sanitizer cannot load a sanitized module. python.native_sanitized builds its own.
target_compile_options(lockstep-python PRIVATE -fno-sanitize=all -fno-plt)
# The interpreter may have loaded an older C++ library, or none.
target_link_options(lockstep-python PRIVATE -fno-sanitize=all -static-libstdc++ -static-libgcc
                    LINKER:--exclude-libs,ALL LINKER:--gc-sections)
set_target_properties(lockstep-python PROPERTIES PREFIX "" LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}
                      CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
compile_together(lockstep-python)
