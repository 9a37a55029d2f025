#include "node/services/agenda/cluster.hpp"

#include "core/agenda/occurrences.hpp"
#include "core/agenda/procedure.hpp"
#include "node/services/agenda/times.hpp"

namespace lockstep::agenda {
namespace {

// So that the node's thread soon turns to others.
constexpr std::size_t reads_at_a_time = 256;
constexpr std::uint32_t keys_a_page = 512;

// How long a command waits for a starting node to learn the committed feature level.
constexpr std::chrono::milliseconds level_poll(20);
constexpr int level_polls = 250;

// Uses the forms of feature level 4 wherever that changes no time, booking or invitation.
void simplify(Save& save) {
  Plan& plan = save.plan;
  const auto drop_spellings = [](Wording& wording) {
    wording.spellings.clear();
    wording.sequence.reset();
  };
  drop_spellings(plan.wording);
  plan.is_floating = false;
  for (Changed& one : plan.changed) {
    drop_spellings(one.wording);
    if (one.is_cancelled.value_or(false)) plan.excluded.push_back(one.day);
  }
  std::erase_if(plan.changed, [](const Changed& one) { return one.is_cancelled.value_or(false); });
  sort_unique(plan.excluded);
  if (plan.is_cancelled && plan.room.empty() && save.people.empty() && !save.teams) {
    plan.is_cancelled = false;
    plan.leaves_free = true;
    plan.wording.kept.insert(0, "STATUS:CANCELLED\n");
  }
}

struct Jobs : std::enable_shared_from_this<Jobs> {
  std::size_t count = 0, at_a_time = 0, begun = 0, ended = 0;
  bool is_over = false, is_starting = false;
  Fail fail;
  Job job;
  std::function<void()> done;

  // A job may end at once, which must not deepen the stack.
  void go_on() {
    if (std::exchange(is_starting, true)) return;
    const auto self = shared_from_this();
    const Fail stop = [self](const ApiError& trouble) {
      if (!std::exchange(self->is_over, true)) self->fail(trouble);
    };
    const std::function<void()> next = [self] {
      ++self->ended;
      self->go_on();
    };
    while (!is_over && begun < count && begun - ended < at_a_time)
      attempt(stop, [&] { job(begun++, stop, next); });
    is_starting = false;
    if (ended == count && !std::exchange(is_over, true)) attempt(fail, done);
  }
};

}  // namespace

void run_jobs(std::size_t count, std::size_t at_a_time, Fail fail, Job job,
              std::function<void()> done) {
  const auto jobs = std::make_shared<Jobs>();
  jobs->count = count;
  jobs->at_a_time = at_a_time;
  jobs->fail = std::move(fail);
  jobs->job = std::move(job);
  jobs->done = std::move(done);
  jobs->go_on();
}

void Cluster::ask(kv::Action action, Fail fail, std::function<void(kv::Result&&)> then,
                  bool is_exempt) {
  act_(std::move(action), is_exempt,
       [no = std::move(fail), next = std::move(then)](std::optional<kv::Result>&& result) {
         attempt(no, [&] {
           if (!result) throw unavailable();
           if (const auto* refused = std::get_if<kv::Refused>(&*result))
             throw ApiError(refused->why == kv::Why::store_full ? 507 : 422, name_of(refused->why),
                            std::string(kv::advice_on(refused->why)));
           next(*std::move(result));
         });
       });
}

void Cluster::command(const std::string& by, Wish wish, Fail fail,
                      std::function<void(const Done&)> then) {
  submit({now(), by, std::move(wish)}, level_polls, std::move(fail), std::move(then));
}

void Cluster::submit(Command command, int tries_left, Fail fail,
                     std::function<void(const Done&)> then) {
  const std::optional<bool> is_extended = is_extended_();
  if (!is_extended) {
    if (tries_left == 0) return fail(unavailable());
    const auto timer = std::make_shared<net::asio::steady_timer>(io_, level_poll);
    return timer->async_wait(
        [this, timer, command, tries_left, fail, then](const net::ErrorCode& error) {
          if (!error) submit(command, tries_left - 1, fail, then);
        });
  }
  if (*is_extended)
    command.quota = quota_;
  else if (auto* const save = std::get_if<Save>(&command.wish))
    simplify(*save);
  if (!command.quota && needs_extension(command.wish))
    return fail({409, "upgrade_needed",
                 "this needs a cluster at feature level 5; upgrade all members, then run "
                 "lockstepctl upgrade --finish"});
  // People have to sign in to read or delete, and each has only a few sessions.
  const bool is_exempt = std::holds_alternative<SignIn>(command.wish);
  run(procedure_of(command), is_exempt, std::move(fail), std::move(then));
}

void Cluster::run(kv::Procedure procedure, bool is_exempt, Fail fail,
                  std::function<void(const Done&)> then) {
  if (procedure.command.size() > kv::largest_command)
    return fail(api_error_of({Why::too_many, "an event has 256 KiB at most"}));
  kv::Action action = procedure;
  auto finish = [this, is_exempt, fail, asked = std::move(procedure),
                 next = std::move(then)](kv::Result&& result) mutable {
    const std::optional<Outcome> outcome = outcome_in(std::get<kv::Committed>(result));
    if (!outcome) throw unavailable();
    if (const auto* done = std::get_if<Done>(&*outcome)) return next(*done);
    if (const auto* refusal = std::get_if<Refusal>(&*outcome)) throw api_error_of(*refusal);
    if (!widen(asked, std::get<Needs>(*outcome)))
      throw api_error_of(
          {Why::too_many, "that concerns too many people and weeks; change fewer at a time"});
    run(std::move(asked), is_exempt, fail, std::move(next));
  };
  ask(std::move(action), fail, std::move(finish), is_exempt);
}

void Cluster::read(const std::string& key, Fail fail, std::function<void(Value&&)> then) {
  ask(kv::Range{{key}}, std::move(fail), [next = std::move(then)](kv::Result&& result) {
    Items& items = std::get<kv::Page>(result).items;
    next(items.empty() ? std::nullopt : Value(std::move(items.front().value)));
  });
}

void Cluster::read_all(std::vector<std::string> keys, Fail fail,
                       std::function<void(std::vector<Value>&&)> then) {
  const std::size_t count = keys.size();
  const auto values = std::make_shared<std::vector<Value>>(count);
  const auto one = [this, values,
                    all = std::make_shared<const std::vector<std::string>>(std::move(keys))](
                       std::size_t place, const Fail& stop, const std::function<void()>& next) {
    read((*all)[place], stop, [values, place, next](Value&& value) {
      (*values)[place] = std::move(value);
      next();
    });
  };
  run_jobs(count, reads_at_a_time, std::move(fail), one,
           [values, done = std::move(then)] { done(std::move(*values)); });
}

struct Cluster::Listing {
  std::string prefix;
  Fail fail;
  std::function<void(Items&&)> each;
  std::function<void()> done;
  bool has_failed = false;

  // A page and the question for the next one may both fail.
  void stop(const ApiError& trouble) {
    if (!std::exchange(has_failed, true)) fail(trouble);
  }
};

void Cluster::list(std::string prefix, Fail fail, std::function<void(Items&&)> each,
                   std::function<void()> done) {
  Listing listing{std::move(prefix), std::move(fail), std::move(each), std::move(done)};
  ask_for_page(std::make_shared<Listing>(std::move(listing)), {});
}

// An answer comes within a step of the machine, which takes no question until that is over.
void Cluster::ask_for_page(const std::shared_ptr<Listing>& listing, std::string after) {
  const Fail stop = [listing](const ApiError& trouble) { listing->stop(trouble); };
  kv::Range range{{listing->prefix, true}, kv::Detail::values, std::move(after), keys_a_page};
  ask(std::move(range), stop, [this, listing, stop](kv::Result&& result) {
    net::asio::post(io_,
                    [this, listing, stop, page = std::get<kv::Page>(std::move(result))]() mutable {
                      attempt(stop, [&] { take_page(listing, std::move(page)); });
                    });
  });
}

void Cluster::take_page(const std::shared_ptr<Listing>& listing, kv::Page page) {
  if (page.more_after && !listing->has_failed) {
    ask_for_page(listing, *page.more_after);
    flush_();
  }
  if (listing->has_failed) return;
  listing->each(std::move(page.items));
  if (!page.more_after) listing->done();
}

}  // namespace lockstep::agenda
