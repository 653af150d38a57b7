// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/run_keeper.hpp"

#include "stakemine/core/error.hpp"

#include "core/interruption.hpp"
#include "core/platform/free_memory.hpp"

#include <new>
#include <utility>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

constexpr int kPause = 100;  // minimum time between states in memory, as a multiple of the time to save one
constexpr std::size_t kLargeStateBytes = std::size_t{4} << 20;
constexpr double kMostShareOfMemory = 0.25;  // for a copy of the state; the run itself may need the rest

}  // namespace

bool RunKeeper::saves() const {
  return ranks_.broadcast(checkpoints_ != nullptr ? "yes" : "no") == "yes";
}

const engine::RunState* RunKeeper::begin(const Parts& parts) {
  parts_ = parts;
  Checkpoint checkpoint = latest();
  checkpoint.state = ranks_.broadcast(std::move(checkpoint.state));
  return restore(checkpoint);
}

void RunKeeper::restore_latest(engine::RunReport& report) {
  const Interruptible to_the_end{nullptr};
  const engine::RunState* const state = is_as_saved_ ? &*restored_ : restore(latest());
  if (state == nullptr) return;
  report.totals = state->totals;
  report.end_time = state->time;
  report.dropped = state->totals.sent - state->totals.delivered;
  report.undelivered = 0;
}

Checkpoint RunKeeper::latest() const {
  return checkpoints_ == nullptr ? Checkpoint{} : checkpoints_->load_latest(run_).value_or(Checkpoint{});
}

const engine::RunState* RunKeeper::restore(const Checkpoint& checkpoint) {
  if (checkpoint.state.empty()) return nullptr;
  try {
    Archive archive{checkpoint.state};
    serialize(archive, restored_.emplace());
    if (ranks_.is_first()) archive.finish();  // The other ranks have no spool and no history, which come last.
  } catch (const UserError& error) {
    throw OutdatedCheckpoint(
        fmt::format("the state after round {} cannot be read: {}", checkpoint.round, error.what()));
  }
  return &*restored_;
}

bool RunKeeper::is_due() const {
  asked_ = SteadyClock::now();
  const bool is_due = checkpoints_ != nullptr && (stop_.is_requested() || checkpoints_->is_due() || asked_ >= next_);
  return ranks_.broadcast(is_due ? "yes" : "no") == "yes";
}

void RunKeeper::save(Round finished, const engine::RunState& state) {
  parts_.workload->gather_state();
  if (!ranks_.is_first()) return;
  engine::RunState engine_state = state;
  const auto write_state = [&](Archive& archive) { serialize(archive, engine_state); };
  const bool is_due = checkpoints_->is_due() || stop_.is_requested();
  if (saved_ == 0) {  // Counting the bytes is much faster than beginning a copy that does not fit.
    Archive counter{[&](std::string_view piece) { state_bytes_ += piece.size(); }};
    write_state(counter);
    counter.finish();
    const bool has_room =
        state_bytes_ <= kLargeStateBytes || static_cast<double>(state_bytes_) <= kMostShareOfMemory * usable_memory_bytes();
    fits_in_memory_ = state_bytes_ <= kMostBytesInMemory && has_room;
  }
  if (!is_due && fits_in_memory_) copy_to_memory(finished, engine_state);
  if (is_due || !fits_in_memory_) {
    if (parts_.spool != nullptr) parts_.spool->sync();
    checkpoints_->write(run_, finished, write_state);
  }
  // The first save takes longer than the next ones, because it allocates memory and hashes the data.
  // With a large state, every save is slow.
  if (saved_++ > 0 || !fits_in_memory_ || state_bytes_ > kLargeStateBytes)
    next_ = SteadyClock::now() + kPause * (SteadyClock::now() - asked_);
  if (!stop_.is_requested()) return;
  stop_.end_now();
  // The run ends in this very state, since restoring it would need memory for a second one. After a state that was
  // taken between two windows, the engine begins no further one.
  is_as_saved_ = ranks_.count() == 1;
  if (!is_as_saved_) return;
  restored_ = std::move(engine_state);
  if (!state.is_under_way) throw Interrupted{};
}

void RunKeeper::copy_to_memory(Round finished, engine::RunState& state) try {
  checkpoints_->discard_in_memory(run_);  // so that there are never two copies of the state
  std::string copy;
  copy.reserve(state_bytes_ + state_bytes_ / 8);  // The state may have grown.
  Archive archive{[&](std::string_view piece) {
    fits_in_memory_ = fits_in_memory_ && copy.size() + piece.size() <= kMostBytesInMemory;
    if (fits_in_memory_) copy += piece;
  }};
  serialize(archive, state);
  archive.finish();
  state_bytes_ = copy.size();
  if (fits_in_memory_) checkpoints_->store_in_memory(run_, {finished, std::move(copy)});
} catch (const std::bad_alloc&) {
  fits_in_memory_ = false;
}

void RunKeeper::serialize(Archive& archive, engine::RunState& state) {
  state.serialize(archive);
  parts_.protocol->serialize(archive);
  archive.section("workload");
  parts_.workload->serialize(archive);
  archive.section("network");
  parts_.links->serialize(archive);
  parts_.transport->serialize(archive);
  parts_.faulty->serialize(archive);
  parts_.machine->serialize(archive);
  for (protocol::WorkObserver* observer : parts_.observers) observer->serialize(archive);
  if (parts_.spool != nullptr) parts_.spool->serialize(archive);
  if (parts_.history != nullptr) parts_.history->serialize(archive);
}

}  // namespace stakemine::experiment
