// Declares the keys of the top level that parse.cpp leaves to other files.
#pragma once

namespace lockstep::sim {

class Reader;

void declare_other_keys(const Reader& top);

}  // namespace lockstep::sim
