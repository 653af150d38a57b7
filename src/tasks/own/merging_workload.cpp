// SPDX-License-Identifier: Apache-2.0
#include "tasks/own/merging_workload.hpp"

#include "stakemine/core/digest.hpp"

#include "core/byte_count.hpp"
#include "tasks/own/users_call.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace stakemine::tasks {

using protocol::MinerShards;

MergingWorkload::MergingWorkload(const OwnWorkTask::Options& options, const TaskRequest& request)
    : options_(options),
      population_(request.population),
      runs_in_real_time_(request.runs_in_real_time),
      code_(options.code->copy()),
      results_({.code = code_.get(),
                .runner = code_->worker_runner() ? code_->worker_runner() : request.runner,
                .ranks = request.ranks,
                .most_held_bytes = options.most_held_bytes}),
      report_{.shards = code_->shards(),
              .shard_work_flop = options.shard_work_flop.value_or(OwnWorkTask::kAssumedShardWork_flop),
              .shard_work_is_assumed = !options.shard_work_flop} {
  note_state();
  identity_ = hash_text(fmt::format("{} {} {}", code_->name(), report_.shards, state_.hash));
  request.ranks->share([&](std::size_t rank, Archive& archive) {
    std::uint64_t identity = identity_;
    archive(identity);
    if (identity != identity_)
      throw UserError(
          fmt::format("rank {} has other shards or another first state than rank {}; give all ranks the same data",
                      rank, request.ranks->own()));
  });
}

void MergingWorkload::end_run_on_fault(const std::function<void()>& calls) const {
  try {
    calls();
  } catch (const WorkFault& error) {
    const std::scoped_lock lock{mutex_};
    if (fault_.empty()) fault_ = error.what();
    if (options_.notice_fault) options_.notice_fault(fault_);
    throw Interrupted{};
  }
}

void MergingWorkload::note_state() {
  state_ = call_users("state", round_.number, nullptr, [&] {
    State state{.saved = code_->state_bytes()};
    state.hash = hash_as_number(state.saved);
    state.bytes = state.saved.size();
    if (auto saved = code_->save_state()) state.saved = std::move(*saved);
    return state;
  });
}

bool MergingWorkload::works(MinerIndex miner) const {
  return population_ == nullptr || population_->work_share(miner) > 0 || (!paused_.empty() && paused_[miner] != 0);
}

std::uint64_t MergingWorkload::assignment_bytes(protocol::ShardRange range) const {
  return byte_count(static_cast<double>(state_.bytes) + std::round(samples(range) * options_.shard_size_bytes));
}

// Before there is any result, the size is that of an equal share of the shards.
std::uint64_t MergingWorkload::update_message_bytes() const {
  if (options_.result_size_bytes) return byte_count(std::round(*options_.result_size_bytes));
  const std::scoped_lock lock{mutex_};
  if (mean_result_bytes_) return *mean_result_bytes_;
  const protocol::ShardRange share{
      0, std::max<std::uint64_t>(1, shards() / (population_ != nullptr ? population_->size() : 1))};
  try {
    mean_result_bytes_ = code_->result_bytes(code_->compute(share)).size();
  } catch (...) {  // The round reports the exception, with its miner.
    mean_result_bytes_ = 0;
  }
  return *mean_result_bytes_;
}

void MergingWorkload::note_sizes(std::span<const MinerShards> parts) {
  if (parts.empty() || options_.result_size_bytes) return;
  std::uint64_t bytes = 0;
  for (const MinerShards& part : parts) bytes += results_.known(part.shards)->bytes;
  const std::scoped_lock lock{mutex_};
  mean_result_bytes_ = bytes / parts.size();
}

void MergingWorkload::begin_round(Round round, const protocol::WorkPlan&) {
  round_ = {.number = round, .report_before = report_};
  results_.begin_round(round);
}

void MergingWorkload::compute_ahead(const protocol::WorkPlan& plan, std::span<const std::size_t> updates) {
  if (runs_in_real_time_) return;
  std::vector<MinerShards> parts;
  for (const std::size_t update : updates)
    if (plan.shards[update].count > 0 && works(plan.miner[update]))
      parts.push_back({plan.miner[update], plan.shards[update]});
  end_run_on_fault([&] { results_.compute_all(parts); });
  note_sizes(parts);
}

std::vector<std::uint64_t> MergingWorkload::expect(const protocol::WorkPlan& plan,
                                                   const protocol::Assignments& assignments) {
  if (assignments.size() == 0) return {0};
  std::vector<std::size_t> updates(assignments.first_update_of(assignments.size()) - assignments.first_update_of(0));
  std::iota(updates.begin(), updates.end(), assignments.first_update_of(0));
  compute_ahead(plan, updates);
  const auto bytes_of = [&](std::size_t update) -> std::uint64_t {
    if (options_.result_size_bytes || runs_in_real_time_) return update_message_bytes();
    const auto known = results_.known(plan.shards[update]);
    return known && works(plan.miner[update]) ? known->bytes : 0;
  };
  std::vector<std::uint64_t> bytes(assignments.size());
  for (std::size_t i = 0; i < bytes.size(); ++i)
    for (std::size_t update = assignments.first_update_of(i); update < assignments.end_of(i); ++update)
      bytes[i] += bytes_of(update);
  return bytes;
}

void MergingWorkload::compute(MinerIndex miner, protocol::ShardRange range, std::span<double> update) {
  recompute(miner, works(miner) ? range : protocol::ShardRange{}, update);
}

void MergingWorkload::recompute(MinerIndex miner, protocol::ShardRange range, std::span<double> update) const {
  if (range.count == 0) {
    update.front() = 0;
  } else if (const auto known = runs_in_real_time_ ? std::nullopt : results_.known(range)) {
    update.front() = known->hash;
  } else {
    end_run_on_fault([&] { update.front() = results_.compute({miner, range}).hash; });
  }
}

bool MergingWorkload::merge(std::vector<MinerShards> accepted) {
  const auto is_empty = [](const MinerShards& part) { return part.shards.count == 0 || part.update == 0.0; };
  for (const MinerShards& part : accepted)
    if (is_empty(part)) report_.empty_shards += part.shards.count;
  std::erase_if(accepted, is_empty);
  std::ranges::sort(accepted, {}, [](const MinerShards& part) { return part.shards.first; });
  note_missing(accepted);
  if (accepted.empty()) return false;
  end_run_on_fault([&] {
    round_.merged = results_.merge(accepted);
    if (options_.inspect) options_.inspect(round_.number, *code_, accepted);
  });
  note_sizes(accepted);
  return true;
}

void MergingWorkload::note_missing(std::span<const MinerShards> merged) {
  std::uint64_t next = 0;
  const auto skip_to = [&](std::uint64_t first) {
    STAKEMINE_ASSERT(first >= next, "a shard counts once in a round");
    if (first > next) round_.missing.push_back({next, first - next});
    report_.missing_shards += first - next;
  };
  for (const MinerShards& part : merged) {
    skip_to(part.shards.first);
    next = part.shards.first + part.shards.count;
  }
  skip_to(shards());
  if (round_.missing.empty()) return;
  if (report_.incomplete_rounds++ == 0) report_.first_incomplete_round = round_.number;
}

void MergingWorkload::apply(std::span<const double>) {
  STAKEMINE_ASSERT(round_.merged != nullptr, "the results were merged");
  end_run_on_fault([&] {
    call_users("apply", round_.number, nullptr,
               [&] { code_->apply(std::exchange(round_.merged, nullptr), round_.missing); });
    if (const std::uint64_t now = call_users("shards", round_.number, nullptr, [&] { return code_->shards(); });
        now != shards())
      throw WorkFault{
          fmt::format("your `apply` changed the number of shards from {} to {} in round {}; it must stay the same",
                      shards(), now, round_.number)};
    note_state();
  });
}

void MergingWorkload::serialize(Archive& archive) {
  std::uint64_t identity = identity_;
  archive(identity);
  if (identity != identity_) throw UserError("your work had another name, other shards or another first state");
  archive(state_.saved, state_.hash, state_.bytes, mean_result_bytes_, report_.missing_shards, report_.empty_shards,
          report_.incomplete_rounds, report_.first_incomplete_round);
  if (archive.reads()) code_->load_state(state_.saved);
}

MergingWorkload::Outcome MergingWorkload::finish() {
  if (!fault_.empty()) code_->load_state(state_.saved);  // `apply` may have changed a part of it.
  Outcome outcome{.report = fault_.empty() ? report_ : round_.report_before, .code = code_, .warning = {}};
  const RoundResults::Observed& observed = results_.observed();
  if (!observed.unequal_at.empty())
    outcome.warning =
        fmt::format("your `compute` gave two different results in {}; the command `stress` looks for the cause",
                    observed.unequal_at);
  if (!runs_in_real_time_ || observed.shards == 0 || population_ == nullptr) return outcome;
  std::vector<double> speeds(population_->speed_flops.begin(), population_->speed_flops.begin() + population_->size());
  const auto median = speeds.begin() + population_->size() / 2;
  std::nth_element(speeds.begin(), median, speeds.end());
  outcome.report.measured_shard_s = observed.compute_s / observed.shards;
  outcome.report.measured_shard_work_flop = *median * observed.compute_s / observed.shards;
  return outcome;
}

}  // namespace stakemine::tasks
