#include "core/groups/procedures.hpp"

#include <doctest/doctest.h>

#include "core/agenda/procedure.hpp"

namespace lockstep::groups {
namespace {

TEST_CASE("a procedure writes all at one revision, or nothing where the store is full") {
  kv::Store store({.deduplicate = false});
  store.apply(kv::Revision(1), kv::BeginRevisions{});
  kv::Authorized asked{.capacity = 400,
                       .action = agenda::procedure_of({0, "ana", agenda::Enrol{}})};
  CHECK(apply_procedure(store, kv::Revision(2), asked, nullptr) ==
        kv::Result(kv::Refused{kv::Why::store_full}));
  CHECK(store.data().empty());
  asked.capacity = 0;
  const kv::Result result = apply_procedure(store, kv::Revision(3), asked, nullptr);
  CHECK(agenda::outcome_in(std::get<kv::Committed>(result)) == agenda::Outcome(agenda::Done{}));
  for (const char* key : {"events/ana/feed", "users/ana"})
    CHECK(store.item(key).revision == kv::Revision(3));
}

TEST_CASE("a procedure is for who may write all its keys, which ascend") {
  const kv::Procedure procedure{{"events/ana/feed", "users/ana"}, ""};
  CHECK(kv::allows({.write = {"events/", "users/"}}, procedure));
  CHECK_FALSE(kv::allows({.read = {""}, .write = {"events/"}}, procedure));
  CHECK(kv::is_well_formed(procedure));
  CHECK_FALSE(kv::is_well_formed(kv::Procedure{{"b", "a"}, ""}));
  CHECK_FALSE(kv::is_well_formed(kv::Procedure{}));
}

}  // namespace
}  // namespace lockstep::groups
