#include "net/storage/shared_log.hpp"

namespace lockstep::net {

void MachineLog::open_own() {
  auto opened = std::make_shared<LogStore>(log_.files_, own_options_, log_.log_);
  own_records_ = opened->earlier_records();
  const std::lock_guard guard(mutex_);
  own_ = std::move(opened);
}

std::uint64_t MachineLog::append(std::string_view record) {
  ++appended_;
  bytes_ += record.size();
  if (id_ == storage::first_machine || log_.is_format_2()) {
    log_.fresh_bytes_ += record.size();
    log_.append({id_, before_ + appended_, record});
  } else {
    if (!own_) open_own();
    own_->append(record);
    ++own_records_;
  }
  return appended_;
}

void MachineLog::release(std::uint64_t below) {
  if (below != 0) log_.release(*this, before_ + below);
}

void MachineLog::release_oldest(std::uint64_t count) {
  if (count != 0) log_.release(*this, first_ + count);
}

bool MachineLog::releases() const { return log_.is_format_2(); }

bool MachineLog::has_room() const {
  if (own_ && !log_.is_format_2()) return own_->has_room();
  return !log_.short_of_room_ && log_.store_.has_room();
}

bool MachineLog::is_full() const {
  if (own_ && !log_.is_format_2()) return own_->is_full();
  return log_.short_of_room_ || log_.store_.is_full();
}

std::uint64_t MachineLog::bytes_on_disk() const {
  return log_.usage_.bytes_of(id_) + (own_ ? own_->bytes_on_disk() : 0);
}

}  // namespace lockstep::net
