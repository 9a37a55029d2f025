# Included into SimGrid's build. Its files spend a third of their time on the same standard headers.
set(headers algorithm functional map memory set sstream string unordered_map unordered_set vector)
list(TRANSFORM headers REPLACE ".+" "$<$<COMPILE_LANGUAGE:CXX>:<\\0$<ANGLE-R>>")
set(LOCKSTEP_PRECOMPILED ${headers})
cmake_language(DEFER CALL target_precompile_headers simgrid PRIVATE ${LOCKSTEP_PRECOMPILED})
