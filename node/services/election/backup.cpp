// The audit trail for a backup: the state before its first event, and then the events.
#include <stdexcept>
#include <vector>

#include "core/wire/codec.hpp"
#include "node/services/answers.hpp"
#include "node/services/backup_page.hpp"
#include "node/services/election/audit/reader.hpp"
#include "node/services/election/service.hpp"

namespace lockstep::node {

net::HttpResponse ElectionService::read_backup(std::string_view cursor) const try {
  constexpr std::size_t page_records = 1000;
  AuditReader reader(audit_file_);
  audit::Snapshot read = reader.beginning();
  std::vector<audit::Record> records;
  if (cursor.empty())
    records.emplace_back(read);
  else if (!wire::decode_into(cursor, read))
    return answers::refused(400, "the body is not a cursor; send that of the previous page");
  audit::Trail trail(read);
  reader.events(trail.last().next(), [&](const audit::Event& event) {
    if (!trail.followed_by(event))
      throw AuditRefused(audit_file_, "the chain of events is broken after event " +
                                          std::to_string(trail.last().value()));
    trail.take(event);
    records.emplace_back(event);
    return records.size() < page_records;
  });
  BackupPage page;
  if (records.size() == page_records) wire::encode(trail.snapshot(), page.cursor);
  wire::encode(records, page.records);
  net::HttpResponse response{200, "application/octet-stream", {}, {}};
  wire::encode(page, response.body);
  return response;
} catch (const std::runtime_error& error) {
  return answers::refused(409, std::string(error.what()) + "; see lockstepctl audit verify");
}

}  // namespace lockstep::node
