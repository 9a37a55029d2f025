// One response of POST /v1/admin/backup/messages or /v1/admin/backup/audit. The member keeps no
// state between two requests.
#pragma once

#include <string>
#include <string_view>

namespace lockstep::node {

struct BackupPage {
  std::string records;  // an encoded vector of lamport::Record or of audit::Record
  std::string cursor;   // the body of the next request; empty after the last page
  static constexpr std::string_view name = "backup_page";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("records", self.records);
    visit("cursor", self.cursor);
  }
};

}  // namespace lockstep::node
