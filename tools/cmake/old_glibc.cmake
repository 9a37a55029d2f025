# Lets Lockstep build with glibc 2.28, as the wheel does. The headers in old_glibc/ wrap the system's and add what later
# versions have, so no other source needs to know. With glibc 2.36 or later, this file does nothing.
include(CheckCXXSourceCompiles)
check_cxx_source_compiles("
  #include <features.h>
  #if __GLIBC_PREREQ(2, 36)
  #error
  #endif
  int main() {}" LOCKSTEP_OLD_GLIBC)
if(LOCKSTEP_OLD_GLIBC)
  include_directories(SYSTEM ${CMAKE_CURRENT_LIST_DIR}/old_glibc)
  # libstdc++ refers to libpthread only weakly, so --as-needed would drop it.
  string(APPEND CMAKE_CXX_STANDARD_LIBRARIES " -ldl -lrt -Wl,--no-as-needed -lpthread")
endif()
