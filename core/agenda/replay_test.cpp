// Logs of feature level 4 must replay to the same bytes in every later version.
#include <doctest/doctest.h>

#include "core/agenda/office_for_tests.hpp"
#include "core/base/random.hpp"
#include "core/base/sha256.hpp"

namespace lockstep::agenda {
namespace {

Save old_save(Random& random, const std::string& id, const std::vector<std::string>& names) {
  Save save = meeting(id, at({2027, 3, 22}, 9 + random.between(0, 7) / 6));
  Plan& plan = save.plan;
  plan.uid = "shared";
  plan.room = random.pick(std::vector<std::string>{"", "hall", "hall", "hall", "none"});
  plan.wording = {std::string(random.below(2) * 300, 't'), "", "",
                  random.below(2) == 0 ? "" : "STATUS:CANCELLED\n"};
  if (random.below(4) != 0) plan.rule = Rule{.count = 4};
  if (random.below(8) == 0) plan.rule = Rule{.frequency = Frequency::monthly, .days = {{-1, 0}}};
  const Day day = plan.start.day() + 7 * random.between(0, 2);
  if (random.below(5) == 0) plan.excluded = {day};
  if (random.below(5) == 0) plan.changed = {{day, plan.start.on(day + random.between(0, 1)), 3600}};
  for (const std::string& name : names) {
    if (random.below(3) != 0) save.people.push_back(name);
  }
  if (random.below(20) == 0) save.people.emplace_back("nobody");
  if (random.below(3) == 0) save.teams.emplace(random.below(2), "lab");
  return save;
}

TEST_CASE("commands without a quota do exactly what release 18bf908 did") {
  Office office;
  Random random(1);
  const std::vector<std::string> names{"ana", "bob", "eva", "zoe"};
  office.ask("ana", FoundTeam{"lab", "Lab", true});
  std::string history;
  for (int step = 0; step < 3000; ++step) {
    const std::string id = event_id(names[random.below(2)], "e");
    const std::vector<Wish> wishes{old_save(random, id, names),
                                   old_save(random, id, names),
                                   Renew{id, madrid()},
                                   Cancel{id},
                                   Reply{id, static_cast<Answer>(random.below(4))},
                                   Forget{id},
                                   SetRole{"lab", random.pick(names)},
                                   Enrol{}};
    const std::size_t kind = random.below(wishes.size());
    office.now += 3600;
    wire::encode(office.ask(kind < 3 ? organizer_of(id) : random.pick(names), wishes[kind]),
                 history);
    history += std::to_string(office.rounds);
    for (const auto& [key, value] : office.store) history.append(key).append(value);
    history = sha256(history).hex();
  }
  // This test, compiled with core/agenda of that release, gives the same digest.
  CHECK(history == "99cdd60700a26e2996e3676ab37cdbc9cefd439cd6d53eea2ee1f49a2a3c8cbf");
}

}  // namespace

}  // namespace lockstep::agenda
