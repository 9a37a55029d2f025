#include "net/storage/shared_log.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/wire/codec.hpp"
#include "net/storage/segment.hpp"

namespace lockstep::net {
namespace {

StorageOptions releasing(StorageOptions options) {
  options.releases = true;
  return options;
}

// Copying one delays a sync by a millisecond or so.
std::uint64_t stretch_bytes(const StorageOptions& options) {
  return std::min(options.segment_bytes / 16, std::uint64_t{256} * 1024);
}

[[noreturn]] void refuse_folder(const FileError& error) {
  throw StorageFailed(std::string(error.what()) +
                      ": the data directory must belong to this user and be on a working disk; fix "
                      "that and start the node again");
}

std::vector<std::string> segments_below(Files& files, const std::string& folder) try {
  auto names = files.exists(folder) ? files.list(folder) : std::vector<std::string>();
  std::erase_if(names, [](const std::string& name) { return !storage::segment_number(name); });
  return names;
} catch (const FileError& error) {
  refuse_folder(error);
}

// The newest first: what a crash leaves is a log, and released as well.
void delete_segments(Files& files, const std::string& folder) try {
  for (auto names = segments_below(files, folder); !names.empty(); names.pop_back())
    files.remove_durably(folder, names.back());
} catch (const FileError& error) {
  refuse_folder(error);
}

}  // namespace

SharedLog::SharedLog(Files& files, StorageOptions options, Log& log)
    : files_(files),
      log_(log),
      options_(releasing(std::move(options))),
      found_(options_.folder),
      store_(files, options_, log, std::bind_front(&storage::RecordIndex::add, &*found_)),
      needed_(found_->finish(store_.earlier_records() + 1, store_.format_2_from())),
      usage_(stretch_bytes(options_), found_->bytes_before_tail()),
      format_2_(store_.format_2_from() != 0) {
  found_->find_runs([this](const auto& frame) { usage_.add(frame); });
  store_.release_number(needed_.tail);
  plan();
}

MachineLog& SharedLog::open(storage::MachineId machine, StorageOptions own) {
  check(found_.has_value(), "machines are opened before anything is written");
  MachineLog& part = machines_.emplace_back(*this, machine, std::move(own));
  if (machine != storage::first_machine &&
      !segments_below(files_, part.own_options_.folder).empty())
    part.open_own();
  part.first_ = needed_.first[machine] = found_->first_of(machine);
  const std::uint64_t next = std::max(part.first_, part.own_records_ + 1);
  part.runs_ = found_->take(machine, next);
  part.before_ = (part.runs_.empty() ? next : part.runs_.back().own_end) - 1;
  needed_due_ = needed_due_ || (format_2_ && part.own_ && part.own_records_ < part.first_);
  return part;
}

void SharedLog::begin_format_2() {
  if (format_2_) return;
  put({}, storage::format_2_begins);
  format_2_ = needed_due_ = true;
  plan();
}

void SharedLog::append(const storage::Tagged& record) {
  if (!format_2_) return put(record, record.bytes);
  buffer_.clear();
  storage::append_tagged(record, buffer_);
  put(record, buffer_);
  constexpr std::size_t kept = std::size_t{1} << 20;
  if (buffer_.capacity() > kept) std::string().swap(buffer_);
}

void SharedLog::put(const storage::Tagged& record, std::string_view bytes) {
  const std::uint64_t number = store_.earlier_records() + store_.append(bytes);
  usage_.add({number, storage::record_size(bytes.size()), record.machine, record.number});
}

void SharedLog::release(MachineLog& machine, std::uint64_t first) {
  if (first <= needed_.first[machine.id_]) return;
  check(first <= machine.before_ + machine.durable_ + 1, "what is released was durable");
  needed_.first[machine.id_] = first;
  needed_due_ = needed_due_ || (format_2_ && machine.own_ && machine.own_records_ < first);
  plan();
}

void SharedLog::set_eager(bool is) {
  if (std::exchange(eager_, is) != is) plan();
}

void SharedLog::plan() {
  if (!format_2_) return;
  plan_ = usage_.plan(needed_.first, eager_ ? 16 : 1);
  move_tail();
}

// Over what nobody needs, as far as that lets a segment go.
void SharedLog::move_tail() {
  goal_ = store_.segment_begin(plan_.end);
  while (!reading_ && needed_.tail < goal_ &&
         usage_.stretches().front().needed_bytes(needed_.first) == 0) {
    needed_.tail = usage_.stretches().front().end;
    usage_.pop();
    needed_due_ = true;
  }
}

// Faster than segments are made, it would leave the machines without room.
bool SharedLog::copies() const {
  return needed_.tail < goal_ && !short_of_files_ && store_.has_room() && !store_.wants_segment();
}

bool SharedLog::has_work() const {
  const auto waits = [](const MachineLog& one) { return one.own_ && one.own_->has_waiting(); };
  return store_.has_waiting() || needed_due_ || copies() ||
         std::any_of(machines_.begin(), machines_.end(), waits);
}

SharedLog::Batch SharedLog::take() {
  found_.reset();
  Batch batch;
  for (const MachineLog& machine : machines_) {
    batch.appended.push_back(machine.appended_);
    if (machine.own_ && machine.own_->has_waiting())
      batch.writes.emplace_back(machine.own_.get(), machine.own_->take());
  }
  if (std::exchange(needed_due_, false)) {
    std::string bytes;
    wire::encode(batch.needed.emplace(needed_), bytes);
    append({storage::log_itself, 0, bytes});
  }
  reading_ = copies();
  // The tail has to move faster than the log grows.
  const std::uint64_t enough = 4 * std::exchange(fresh_bytes_, 0);
  for (const auto& stretch : usage_.stretches()) {
    if (!reading_ || stretch.first >= goal_ ||
        batch.bytes > std::min(enough, options_.reserve_bytes / 2))
      break;
    batch.position = usage_.stretches().front().position;
    batch.bytes += stretch.bytes;
    batch.end = stretch.end;
    if (&stretch == &usage_.stretches().back()) usage_.close();
  }
  if (store_.has_waiting()) batch.writes.emplace_back(&store_, store_.take());
  return batch;
}

void SharedLog::write(Batch& batch) {
  for (const auto& [store, records] : batch.writes) store->write(records);
  if (batch.bytes > 0) batch.frames = store_.read(batch.position, batch.bytes);
}

void SharedLog::written(const Batch& batch) {
  for (std::size_t i = 0; i < machines_.size(); ++i) {
    MachineLog& machine = machines_[i];
    machine.durable_ = batch.appended[i];
    if (!batch.needed || !machine.own_ ||
        *batch.needed->first.find(machine.id_) <= machine.own_records_)
      continue;
    const std::lock_guard guard(machine.mutex_);
    machine.own_.reset();
    machine.deletes_own_ = true;
  }
  if (batch.needed) store_.release_number(batch.needed->tail);
  if (std::exchange(reading_, false)) short_of_files_ = !batch.frames;
  if (batch.frames) copy_forward(batch);
  if (needed_.tail < plan_.end) move_tail();
}

storage::Tagged SharedLog::take_frame(const LogStore& store, std::string_view& frames,
                                      std::uint64_t number) const {
  const auto read = wire::read_log_record(frames);
  const auto* const frame = std::get_if<wire::LogFrame>(&read);
  const bool is_tagged = store.format_2_from() != 0 && store.format_2_from() <= number;
  const auto record = frame == nullptr || frame->record.number != number
                          ? std::nullopt
                          : storage::read_tagged(is_tagged ? 2 : 1, number, frame->record.bytes);
  if (!record)
    throw LogDamaged(options_.folder + ": record " + std::to_string(number) +
                     " is corrupt; run lockstepctl wal verify to locate the damage. Replace the "
                     "disk, and start this node with an empty data directory");
  frames.remove_prefix(frame->size);
  return *record;
}

void SharedLog::copy_forward(const Batch& batch) {
  for (std::string_view rest = *batch.frames; needed_.tail < batch.end; ++needed_.tail) {
    const std::size_t before = rest.size();
    const storage::Tagged record = take_frame(store_, rest, needed_.tail);
    const std::uint64_t* const first = needed_.first.find(record.machine);
    if (record.number >= (first == nullptr ? 1 : *first)) {
      append(record);
      plan_.copied_bytes -= std::min<std::uint64_t>(plan_.copied_bytes, before - rest.size());
    }
  }
  while (!usage_.stretches().empty() && usage_.stretches().front().end <= batch.end) usage_.pop();
  needed_due_ = true;
}

void SharedLog::prepare(const std::function<void()>& meanwhile) {
  short_of_files_ = false;
  store_.prepare(meanwhile);
  for (MachineLog& machine : machines_) {
    std::unique_lock guard(machine.mutex_);
    const std::shared_ptr<LogStore> own = machine.own_;
    guard.unlock();
    if (own && !format_2_) own->prepare(meanwhile);
    if (machine.deletes_own_.exchange(false)) delete_segments(files_, machine.own_options_.folder);
  }
}

std::uint64_t SharedLog::usable_bytes(std::uint64_t capacity) const {
  const std::uint64_t all = store_.usable_bytes(capacity, goal_);
  // No segment goes before what others need of it has been copied.
  const std::uint64_t to_copy =
      std::min(usage_.bytes_beside(storage::first_machine), options_.segment_bytes);
  return all - std::min(all, to_copy + (needed_.tail < goal_ ? plan_.copied_bytes : 0));
}

}  // namespace lockstep::net
