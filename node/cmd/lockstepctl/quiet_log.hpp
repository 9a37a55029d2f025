// Where the log of a store that is no node's goes: its errors are thrown as well.
#pragma once

#include <string_view>
#include <vector>

#include "net/log/log.hpp"

namespace lockstep::ctl {

class QuietLog final : public net::Log {
 public:
  void write(net::Level, std::string_view, std::vector<net::Field>) override {}
};

}  // namespace lockstep::ctl
