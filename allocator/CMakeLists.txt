# For programs alone: whoever takes a library of ours keeps the operator new that they have.
add_library(lockstep_allocator OBJECT small_blocks.cpp)
target_link_libraries(lockstep_allocator PUBLIC lockstep_flags)
