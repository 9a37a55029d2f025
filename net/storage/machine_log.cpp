#include <algorithm>

#include "net/storage/shared_log.hpp"

namespace lockstep::net {

void MachineLog::open_own() {
  storage::RecordIndex index(own_options_.folder);
  auto opened = std::make_shared<LogStore>(log_.files_, own_options_, log_.log_,
                                           std::bind_front(&storage::RecordIndex::add, &index));
  own_records_ = opened->earlier_records();
  index.finish(own_records_ + 1, 0);
  index.find_runs([](const auto&) {});
  own_runs_ = index.take(storage::first_machine, 1);
  const std::lock_guard guard(mutex_);
  own_ = std::move(opened);
}

std::string MachineLog::read(LogStore& store, const storage::RecordIndex::Run& run) const {
  if (auto frames = store.read(run.position, run.bytes)) return *std::move(frames);
  throw StorageFailed(log_.options_.folder +
                      ": the log cannot be read for lack of open files or memory; raise the limit "
                      "and start the node again");
}

void MachineLog::read_recovered(const std::function<void(std::string_view)>& each) const {
  const auto read_runs = [&](LogStore& store, const auto& runs, storage::MachineId machine) {
    for (const storage::RecordIndex::Run& run : runs) {
      const std::string frames = read(store, run);
      std::string_view rest = frames;
      for (std::uint64_t number = run.first; number < run.end; ++number) {
        const storage::Tagged record = log_.take_frame(store, rest, number);
        if (record.machine == machine && record.number >= std::max(run.own_first, first_))
          each(record.bytes);
      }
    }
  };
  if (own_) read_runs(*own_, own_runs_, storage::first_machine);
  read_runs(log_.store_, runs_, id_);
}

std::uint64_t MachineLog::recovered_bytes() const {
  std::uint64_t bytes = 0;
  for (const auto* runs : {&own_runs_, &runs_}) {
    for (const auto& run : *runs) bytes += run.own_end > first_ ? run.own_bytes : 0;
  }
  return bytes;
}

std::vector<std::string> MachineLog::take_recovered() {
  require_memory(log_.options_.folder + ": loading this log",
                 memory_to_load(recovered_count(), recovered_bytes()), own_options_.memory_bytes);
  std::vector<std::string> records;
  records.reserve(recovered_count());
  read_recovered([&](std::string_view record) { bytes_ += records.emplace_back(record).size(); });
  runs_.clear();
  own_runs_.clear();
  return records;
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
