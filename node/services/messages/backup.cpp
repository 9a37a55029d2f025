// The message log for a backup: its entries, stream by stream, and then a summary.
#include <algorithm>
#include <utility>
#include <vector>

#include "core/wire/codec.hpp"
#include "node/services/answers.hpp"
#include "node/services/backup_page.hpp"
#include "node/services/messages/service.hpp"

namespace lockstep::node {

net::HttpResponse MessagesService::read_backup(std::string_view cursor) const {
  constexpr std::size_t page_bytes = std::size_t{1024} * 1024;
  const lamport::Lamport& machine = host_.machine();
  const lamport::Log& log = machine.log();
  std::pair<lamport::Counts, lamport::Counts> progress{{}, log.durable()};  // read, and to be read
  if (!cursor.empty() && !wire::decode_into(cursor, progress))
    return answers::refused(400, "the body is not a cursor; send that of the previous page");
  std::vector<lamport::Record> records;
  std::size_t bytes = 0;
  for (const auto& [stream, last] : progress.second) {
    if (last > log.durable(stream))
      return answers::refused(410, "this member has lost its message log; start a new backup");
    lamport::Number& read = progress.first[stream];
    for (read = std::max(read, log.dropped(stream)); read < last && bytes < page_bytes;) {
      const lamport::Entry& entry = log.at(stream, ++read);
      bytes += lamport::Log::entry_bytes + entry.text.size();
      records.emplace_back(entry);
    }
  }
  BackupPage page;
  if (bytes < page_bytes)
    records.emplace_back(machine.summary_for_backup(progress.second));
  else
    wire::encode(progress, page.cursor);
  wire::encode(records, page.records);
  net::HttpResponse response{200, "application/octet-stream", {}, {}};
  wire::encode(page, response.body);
  return response;
}

}  // namespace lockstep::node
