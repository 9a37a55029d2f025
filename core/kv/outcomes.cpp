#include "core/kv/outcomes.hpp"

namespace lockstep::kv {

std::string_view advice_on(Why why) {
  switch (why) {
    case Why::unknown_token:
      return "this cluster asks for a token, and none that it knows was shown; send "
             "Authorization: Bearer TOKEN";
    case Why::forbidden:
      return "this token lacks the role, or the lease is another token's; ask an admin for one "
             "that may";
    case Why::malformed:
      return "a key has 1 to 1024 bytes, a transaction 128 conditions and 128 operations a branch, "
             "a time to live a year at most";
    case Why::no_lease: return "that lease has ended, or never was; take another";
    case Why::too_large:
      return "a value has at most 31 MiB, and so has all that a transaction reads; nothing was "
             "changed";
    case Why::store_full:
      return "the store is at limits.store_bytes, or the memory budget is full; delete keys, or "
             "see lockstepctl status";
    case Why::over_quota: return "this token has used its bytes; delete keys that it wrote";
    case Why::too_old: return "the changes after that position are forgotten; load anew";
    case Why::name_taken:
      return "a token has that name or secret already, or there are 10000; revoke one first";
    case Why::no_such_name: return "no token has that name; lockstepctl tokens lists them";
  }
  return "?";
}

}  // namespace lockstep::kv
