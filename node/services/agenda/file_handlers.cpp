// A whole calendar as an iCalendar file, out and in.
#include <fmt/format.h>

#include <map>

#include "node/services/agenda/handlers.hpp"
#include "node/services/agenda/ical_write.hpp"
#include "node/services/agenda/upload_commands.hpp"

namespace lockstep::agenda {
namespace {

constexpr std::size_t saves_at_a_time = 32;
constexpr std::size_t most_lookups = 32;  // for more addresses, the whole index is listed

struct Import {
  struct Item {
    std::size_t line;
    std::string uid;
    Save save;
  };
  // Costly commands go one at a time, so that no burst of the node's thread gets long.
  std::vector<Item> cheap, costly;
  std::size_t taken = 0;
  std::map<std::size_t, Json> refused;  // by line

  void refuse(const Item& item, const ApiError& trouble) {
    refused[item.line] = {
        {"line", item.line}, {"uid", item.uid}, {"why", trouble.why}, {"reason", trouble.what()}};
  }
};

bool is_cheap(const Save& save, const Listed* before) {
  const Plan& plan = save.plan;
  const Day first = plan.start.day();
  const bool counts_far =
      plan.rule && plan.rule->count != 0 && last_counted(*plan.rule, first) > first + 2000;
  return !counts_far && save.people.size() <= 4 && rooms_in(plan).empty() &&
         encoded(plan).size() <= 4096 &&
         (before == nullptr || (before->bytes <= 16'384 && before->event->guests.size() <= 4 &&
                                rooms_in(before->event->plan).empty()));
}

Import import_of(const Calendar& calendar, std::vector<Upload> uploads) {
  std::map<std::string_view, const std::string*> ids;  // by UID
  for (const auto& [id, listed] : calendar.entries) {
    if (listed.event &&
        (organizer_of(id) == calendar.owner || !ids.contains(listed.event->plan.uid)))
      ids[listed.event->plan.uid] = &id;
  }
  Import import;
  for (Upload& upload : uploads) {
    // The same UID gives the same id, so that an import can be repeated.
    const std::string id = ids.contains(upload.uid)
                               ? *ids.at(upload.uid)
                               : event_id(calendar.owner, digest_of(upload.uid).substr(0, 24));
    if (organizer_of(id) != calendar.owner && std::holds_alternative<Plan>(upload.plan)) {
      ++import.taken;  // an invitation that the calendar already has
      continue;
    }
    Import::Item item{upload.line, upload.uid, {}};
    const Listed* const listed = calendar.find(id);
    const Event* const before = listed != nullptr ? &*listed->event : nullptr;
    attempt([&](const ApiError& trouble) { import.refuse(item, trouble); },
            [&] {
              item.save = save_of(std::move(upload), id, before);
              if (item.save.plan.lacks_series && before != nullptr && recurs(before->plan))
                item.save = merged_into(*before, item.save);
              auto& queue = is_cheap(item.save, listed) ? import.cheap : import.costly;
              queue.push_back(std::move(item));
            });
  }
  return import;
}

void save_all(const SharedContext& context, const std::shared_ptr<Import>& import,
              std::vector<Import::Item>& items, std::size_t at_a_time, std::function<void()> done) {
  const auto save = [context, import, &items](std::size_t place, const Fail& stop,
                                              const std::function<void()>& next) {
    Import::Item& item = items[place];
    const Fail refuse = [import, &item, stop, next](const ApiError& trouble) {
      if (trouble.status >= 500 && trouble.why != name_of(Why::over_quota)) return stop(trouble);
      import->refuse(item, trouble);
      next();
    };
    context->house.cluster.command(context->who->name, std::move(item.save), refuse,
                                   [import, next](const Done& /*done*/) {
                                     ++import->taken;
                                     next();
                                   });
  };
  run_jobs(items.size(), at_a_time, context->fail, save, std::move(done));
}

void run_import(const SharedContext& context, const std::shared_ptr<Import>& import) {
  const auto report = [context, import] {
    Import finished = std::move(*import);
    Json refused = Json::array();
    for (auto& one : finished.refused) refused.push_back(std::move(one.second));
    return answering(context, json_response(200, {{"imported", finished.taken},
                                                  {"refused", std::move(refused)}}));
  };
  save_all(context, import, import->cheap, saves_at_a_time, [context, import, report] {
    save_all(context, import, import->costly, 1, [context, report] {
      context->house.background.run(context->who->name, context->fail, report);
    });
  });
}

struct SentFile {
  Reading reading;
  std::vector<std::string> addresses = {};
};

void find_accounts(const SharedContext& context, const std::shared_ptr<SentFile>& file,
                   const std::function<void()>& then) {
  const auto take = [file](const std::string& key, const std::string& value) {
    const std::string address = key.substr(addresses_prefix.size());
    if (is_in(file->addresses, address))
      file->reading.accounts[address] = record_in<Claim>(key, value).holder;
  };
  const auto each = [take](Cluster::Items&& items) {
    for (const kv::Item& item : items) take(item.key, item.value);
  };
  Cluster& cluster = context->house.cluster;
  if (file->addresses.size() > most_lookups)
    return cluster.list(std::string(addresses_prefix), context->fail, each, then);
  std::vector<std::string> keys;
  for (const std::string& address : file->addresses) keys.push_back(address_key(address));
  cluster.read_all(keys, context->fail, [keys, take, then](std::vector<Cluster::Value>&& values) {
    for (std::size_t place = 0; place < keys.size(); ++place) {
      if (values[place]) take(keys[place], *values[place]);
    }
    then();
  });
}

// Many clients name a room like a person, without a CUTYPE.
void find_rooms(const SharedContext& context, const std::shared_ptr<SentFile>& file,
                const std::function<void()>& then) {
  const auto each = [file](Cluster::Items&& items) {
    for (const kv::Item& item : items)
      file->reading.rooms.insert(item.key.substr(rooms_prefix.size()));
  };
  context->house.cluster.list(std::string(rooms_prefix), context->fail, each, then);
}

}  // namespace

void work_on_uploads(const SharedContext& context, const UploadWork& work) {
  House& house = context->house;
  const auto file = std::make_shared<SentFile>(SentFile{{house.zones,
                                                         house.config.domain,
                                                         context->who->name,
                                                         context->who->person.zone,
                                                         {},
                                                         house.cluster.is_extended()}});
  // The file is parsed twice: a parsed file is many times larger, and many requests may be waiting.
  const auto read = [context, file, work] {
    work_on_calendar(context, [context, file, work](const Calendar& calendar) {
      return work(calendar, uploads_in(components_in(context->request.body), file->reading));
    });
  };
  if (context->request.body.find('@') == std::string::npos) return read();
  house.background.run(context->who->name, context->fail, [context, file, read] {
    file->addresses = addresses_in(components_in(context->request.body), file->reading.domain);
    return [context, file, read] {
      find_accounts(context, file, [context, file, read] { find_rooms(context, file, read); });
    };
  });
}

void export_calendar(const SharedContext& context) {
  work_on_calendar(context, [context](const Calendar& calendar) {
    const std::string tag = fmt::format("\"{}\"", calendar.feed.number);
    const std::string* const known = context->request.header("if-none-match");
    if (known != nullptr && *known == tag)
      return answering(context, {304, ical_type, "", {{"ETag", tag}}});
    std::size_t stored = 0;
    for (const auto& entry : calendar.entries) stored += entry.second.bytes;
    IcalWriter writer(calendar.owner, context->house.config.domain, stored);
    for (const auto& [id, listed] : calendar.entries) {
      if (listed.event) writer.add(id, *listed.event);
    }
    return answering(context, {200,
                               ical_type,
                               writer.finish(context->who->person.title),
                               {{"ETag", tag}, {"Cache-Control", "private, no-cache"}}});
  });
}

void import_calendar(const SharedContext& context) {
  work_on_uploads(context, [context](const Calendar& calendar, std::vector<Upload> uploads) {
    return [context, import = std::make_shared<Import>(import_of(calendar, std::move(uploads)))] {
      run_import(context, import);
    };
  });
}

}  // namespace lockstep::agenda
