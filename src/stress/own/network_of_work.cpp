// SPDX-License-Identifier: Apache-2.0
// The runs of a network are compared by hashes, which rounding would change. So a result's hash here is that of its
// range, unless it really differs from the first result of that range and state.
#include "stakemine/core/error.hpp"

#include "core/out_of_memory.hpp"
#include "engine/workers.hpp"
#include "stress/own/round_checks.hpp"
#include "stress/own/work_checks.hpp"
#include "stress/own/work_guard.hpp"
#include "stress/time_limit.hpp"
#include "tasks/own/held_bytes.hpp"
#include "tasks/own/started_work.hpp"
#include "tasks/own/users_call.hpp"

#include <algorithm>
#include <mutex>

#include <fmt/core.h>

namespace stakemine::stress {
namespace {

// The first results of all runs of a test, as far as they fit into the memory. Thread-safe.
class FirstResults {
 public:
  using Key = std::array<std::uint64_t, 4>;  // round, hash of the state, first shard, count

  // Returns the first result if that has other bytes.
  std::optional<std::string> other_than(const Key& key, const std::string& bytes) {
    constexpr std::size_t kBytesPerEntry = 112;
    const std::scoped_lock lock{mutex_};
    if (const auto found = results_.find(key); found != results_.end())
      return found->second == bytes ? std::nullopt : std::optional{found->second};
    if (bytes_ < notes.most_held_bytes) bytes_ += kBytesPerEntry + results_.emplace(key, bytes).first->second.size();
    return std::nullopt;
  }

  CheckNotes notes;

 private:
  std::mutex mutex_;  // guards the members below
  std::map<Key, std::string> results_;
  std::size_t bytes_ = 0;
};

class TolerantFingerprints final : public tasks::Fingerprints {
 public:
  explicit TolerantFingerprints(FirstResults& first) : first_(first) {}

  [[nodiscard]] tasks::Fingerprint of_result(const tasks::ShardCode& code, const tasks::ShardResult& result,
                                             protocol::ShardRange shards) const override {
    const std::string bytes = code.result_bytes(result);
    const tasks::Fingerprint of_range{tasks::hash_as_number(fmt::format("{} {}", shards.first, shards.count)),
                                      bytes.size()};
    // Python's results cannot be read back.
    const auto other =
        code.can_race() ? first_.other_than({round_, state_, shards.first, shards.count}, bytes) : std::nullopt;
    if (!other) return of_range;
    const ValueDifference difference =
        ResultComparison{code, round_, {{.miner = 0, .shards = shards}}}.compare(result, code.read_result(*other));
    first_.notes.note_rounding("compute", difference);
    return difference.is_real() ? tasks::Fingerprint::of(bytes) : of_range;
  }

  // The check of the work has compared the states.
  [[nodiscard]] tasks::Fingerprint of_state(std::string_view state) override {
    state_ = hash_text(state);
    return {tasks::hash_as_number(std::to_string(++round_)), state.size()};
  }

 private:
  FirstResults& first_;
  Round round_ = 0;
  std::uint64_t state_ = 0;
};

config::Choice<tasks::Task> task_for_threads(tasks::OwnWorkTask::Options task, const WorkCheck& check,
                                             FirstResults& first) {
  if (task.code->can_race() || !check.rounding.empty())
    task.make_fingerprints = [&first] { return std::make_shared<TolerantFingerprints>(first); };
  if (task.costs) {  // The laws of a round know no time for merging.
    const tasks::CostModel model{tasks::WorkCosts::read(task.costs->path)};
    const std::uint64_t shards = model.costs().shards;
    task.shard_work_flop = tasks::CostModel::kCoreFlops * model.compute_s({0, shards}) / static_cast<double>(shards);
    task.costs.reset();
  }
  return tasks::OwnWorkTask::choose(std::move(task));
}

// The first exception of the user's code ends the test. The runs that it cuts short say nothing about the engine.
StressCell run_until_exception(NetworkStress network, StressOptions options, std::string& mistake) {
  const std::int64_t began_ns = now_ns();
  std::stop_source stop;
  const std::stop_callback forward{options.stop, [&stop] { stop.request_stop(); }};
  options.stop = stop.get_token();
  tasks::OwnWorkTask::Options task = *tasks::own_work_of(network.config.task);
  std::atomic<bool> has_thrown = false;
  std::string lack_of_memory;
  task.notice_fault = [&](const std::exception& fault) {
    if (has_thrown.exchange(true)) return;
    if (is_lack_of_memory(fault)) lack_of_memory = fault.what();
    mistake =
        "A run of the network ended, because " + std::string{fault.what()} + note_on_exception(network.config.task);
    stop.request_stop();
  };
  network.config.task = tasks::OwnWorkTask::choose(std::move(task));
  try {
    StressCell cell = run_network(network, options);
    if (!has_thrown) return cell;
  } catch (const RunError&) {
    if (!has_thrown) throw;
  }
  if (!lack_of_memory.empty()) throw OutOfMemory<RunError>(lack_of_memory);  // It is no verdict on the user's code.
  StressCell cell = unchecked_cell(network);
  cell.elapsed_s = 1e-9 * static_cast<double>(now_ns() - began_ns);
  return cell;
}

}  // namespace

StressCell unchecked_cell(const NetworkStress& network) {
  StressCell cell;
  cell.nodes = network.config.miner_count();
  cell.threads = engine::worker_count(network.config.runtime.threads);
  cell.outcomes = Verdicts{}.outcomes();
  cell.unchecked = {kUncheckedNetwork};
  return cell;
}

// The outcomes of several cells are added by their position, so all earlier rows must exist.
void blame_work(StressCell& cell, Invariant invariant, const std::string& mistake) {
  using enum Invariant;
  std::size_t row = kInvariants;
  for (const Invariant next : {work_repeats, work_divides, work_returns, work_ends, policy_resumes}) {
    if (row == cell.outcomes.size()) cell.outcomes.push_back({next, 0, 0, {}});
    if (next == invariant) break;
    ++row;
  }
  cell.outcomes.at(row) = {invariant, cell.outcomes.at(row).checks + 1, 1, {mistake}};
}

StressCell run_network_of_work(NetworkStress network, const WorkCheck& check, const StressOptions& options) {
  const std::optional<double> asked_s = network.duration_s;
  const bool has_time = !asked_s || check.elapsed_s < TimeLimit::longest_s(*asked_s);
  FirstResults first;
  first.notes.most_held_bytes = tasks::held_bytes_here(network.config.runtime.memory_limit_bytes);
  std::string exception;
  StressCell cell;
  if (!check.has_mistake() && !check.is_interrupted && has_time) {
    if (asked_s) network.duration_s = std::max(0.0, *asked_s - check.elapsed_s);
    network.config.task = task_for_threads(*tasks::own_work_of(network.config.task), check, first);
    cell = run_until_exception(network, options, exception);
    // The miners' threads have overlapped only while they waited for their turn in such code.
    if (cell.coverage && !tasks::own_work_of(network.config.task)->code->can_race()) cell.coverage->overlapping = 0;
  } else {
    cell = unchecked_cell(network);
    cell.interrupted = check.is_interrupted;
    cell.is_out_of_time = !has_time;
  }
  cell.asked_s = asked_s;
  cell.elapsed_s += check.elapsed_s;
  cell.is_out_of_time = cell.is_out_of_time || check.is_out_of_time;
  cell.rounding = check.rounding.empty() ? first.notes.rounding() : check.rounding;
  // The mistake of a policy has already added rows for these, and must stay.
  cell.outcomes.resize(std::max(cell.outcomes.size(), kInvariants + check.outcomes.size()));
  for (std::size_t row = 0; row < check.outcomes.size(); ++row)
    if (Outcome& outcome = cell.outcomes[kInvariants + row]; outcome.broken == 0) outcome = check.outcomes[row];
  if (!exception.empty()) blame_work(cell, Invariant::work_returns, exception);
  cell.unchecked.insert(cell.unchecked.begin(), check.unchecked.begin(), check.unchecked.end());
  return cell;
}

}  // namespace stakemine::stress
