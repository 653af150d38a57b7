// SPDX-License-Identifier: Apache-2.0
// The protocol needs no special code for this workload. Verification and payment treat a result's hash like any other
// update, and measured costs arrive through the ordinary flops(). Results are folded from left to right, so they are
// bit-identical for any number of threads and ranks.
#include "tasks/own/merging_workload.hpp"

#include "stakemine/core/digest.hpp"

#include "core/byte_count.hpp"
#include "core/platform/busy_time.hpp"
#include "tasks/own/held_bytes.hpp"
#include "tasks/own/users_call.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace stakemine::tasks {

using protocol::MinerShards;

namespace {

std::uint64_t usual_held_bytes(const TaskRequest& request) {
  return request.ranks->count() > 1 ? held_bytes_within(request.memory_limit_bytes)
                                    : held_bytes_here(request.memory_limit_bytes);
}

}  // namespace

MergingWorkload::MergingWorkload(const OwnWorkTask::Options& options, StartedWork work, const TaskRequest& request)
    : options_(options),
      population_(request.population),
      runs_in_real_time_(request.runs_in_real_time),
      code_(std::move(work.code)),
      fingerprints_(std::move(work.fingerprints)),
      costs_(std::move(work.costs)),
      results_({.code = code_.get(),
                .runner = code_->worker_runner() ? code_->worker_runner() : request.runner,
                .ranks = request.ranks,
                .most_held_bytes = options.most_held_bytes ? *options.most_held_bytes : usual_held_bytes(request),
                .fingerprints = fingerprints_.get(),
                .measures_time = runs_in_real_time_}),
      report_{.shards = code_->shards(),
              .shard_work_flop = options.shard_work_flop.value_or(OwnWorkTask::kAssumedShardWork_flop),
              .shard_work_is_assumed = !options.shard_work_flop && costs_ == nullptr,
              .has_costs = costs_ != nullptr} {
  if (costs_ != nullptr)
    report_.shard_work_flop =
        CostModel::kCoreFlops * costs_->compute_s({0, report_.shards}) / static_cast<double>(report_.shards);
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
    if (fault_.empty()) {
      fault_ = error.what();
      if (options_.notice_fault) options_.notice_fault(error);
    }
    throw Interrupted{};
  }
}

void MergingWorkload::note_state() {
  state_ = call_users("state", round_.number, nullptr, [&] {
    State state{.saved = code_->state_bytes()};
    const Fingerprint print = fingerprints_->of_state(state.saved);
    state.hash = print.hash;
    state.bytes = print.bytes;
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

protocol::ShardRange MergingWorkload::equal_share() const {
  return {0, std::max<std::uint64_t>(1, shards() / (population_ != nullptr ? population_->size() : 1))};
}

void MergingWorkload::estimate_result_size() const {
  const std::scoped_lock lock{mutex_};
  if (mean_result_bytes_ || knows_sizes()) return;
  try {
    mean_result_bytes_ = fingerprints_->of_result(*code_, code_->compute(equal_share()), equal_share()).bytes;
  } catch (...) {  // The round reports the exception, with its miner.
    mean_result_bytes_ = 0;
  }
}

std::uint64_t MergingWorkload::update_message_bytes() const {
  if (knows_sizes()) return expected_bytes(equal_share());
  if (!runs_in_real_time_) estimate_result_size();
  const std::scoped_lock lock{mutex_};
  return mean_result_bytes_.value_or(0);
}

std::uint64_t MergingWorkload::expected_bytes(protocol::ShardRange range) const {
  if (options_.result_size_bytes) return byte_count(std::round(*options_.result_size_bytes));
  return costs_ != nullptr ? result_size_at(costs_->costs().result_sizes, range.count) : update_message_bytes();
}

void MergingWorkload::note_sizes(std::span<const MinerShards> parts) {
  if (parts.empty() || knows_sizes()) return;
  std::uint64_t bytes = 0;
  for (const MinerShards& part : parts) bytes += results_.known(part.shards)->bytes;
  if (runs_in_real_time_)
    round_.uncounted_bytes = static_cast<double>(bytes) - static_cast<double>(parts.size() * update_message_bytes());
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
    if (options_.result_size_bytes || runs_in_real_time_) return expected_bytes(plan.shards[update]);
    const auto known = results_.known(plan.shards[update]);
    if (!known || !works(plan.miner[update])) return 0;
    return costs_ != nullptr ? expected_bytes(plan.shards[update]) : known->bytes;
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
    round_.merged = results_.merge(accepted, times_.merge_s);
    if (options_.inspect) options_.inspect(round_.number, *code_, accepted, round_.merged);
  });
  ++times_.merges;
  note_sizes(accepted);
  if (costs_ != nullptr)
    for (const MinerShards& part : accepted) round_.useful_s += costs_->useful_s(part.shards);
  return true;
}

Duration MergingWorkload::spend_merging(std::uint64_t results) {
  if (costs_ == nullptr || runs_in_real_time_) return {};
  const double time_s = costs_->merge_s(results) + costs_->costs().apply_s;
  times_.merge_s += time_s;
  return duration_from_seconds(time_s);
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
    const platform::BusyTime time;
    call_users("apply", round_.number, nullptr, [&] { code_->apply(round_.merged, round_.missing); });
    if (runs_in_real_time_) times_.merge_s += time.elapsed_s();
    round_.merged.reset();
    if (const std::uint64_t now = call_users("shards", round_.number, nullptr, [&] { return code_->shards(); });
        now != shards())
      throw WorkFault{
          fmt::format("your `apply` changed the number of shards from {} to {} in round {}; it must stay the same",
                      shards(), now, round_.number)};
    if (code_->has_metrics()) metrics_.add(round_.number, metrics_of(*code_, round_.number));
    note_state();
  });
  times_.useful_s += round_.useful_s;
}

void MergingWorkload::serialize(Archive& archive) {
  std::uint64_t identity = identity_;
  archive(identity);
  if (identity != identity_) throw UserError("your work had another name, other shards or another first state");
  archive(state_.saved, state_.hash, state_.bytes, mean_result_bytes_, report_.missing_shards, report_.empty_shards,
          report_.incomplete_rounds, report_.first_incomplete_round, metrics_, times_.merge_s, times_.merges,
          times_.useful_s);
  if (archive.reads()) code_->load_state(state_.saved);
}

void MergingWorkload::report_real_times(Outcome& outcome) const {
  constexpr double kNotableShare = 0.25;
  const RoundResults::Observed& observed = results_.observed();
  if (observed.shards == 0 || population_ == nullptr) return;
  std::vector<double> speeds(population_->speed_flops.begin(), population_->speed_flops.begin() + population_->size());
  const auto median = speeds.begin() + population_->size() / 2;
  std::nth_element(speeds.begin(), median, speeds.end());
  outcome.report.measured_shard_s = observed.compute_s / observed.shards;
  outcome.report.measured_shard_work_flop = *median * observed.compute_s / observed.shards;
  if (times_.merges > 0) outcome.report.measured_imbalance_s = observed.imbalance_s / times_.merges;
  outcome.has_waited_for_cores = observed.waited_s > kNotableShare * observed.compute_s;
  if (observed.computed_again > 0)
    outcome.warnings.push_back(
        fmt::format("{} results did not fit into the memory budget for waiting results and were computed again, which "
                    "held the miners back for {:.3g} s; use fewer miners, or the virtual clock",
                    observed.computed_again, observed.computed_again_s));
}

MergingWorkload::Outcome MergingWorkload::finish() {
  if (!fault_.empty()) {
    code_->load_state(state_.saved);  // `apply` may have changed a part of it.
    metrics_.remove(round_.number);
  }
  Outcome outcome{
      .report = fault_.empty() ? report_ : round_.report_before, .code = code_, .warnings = {}, .useful_flop = {}};
  outcome.report.metrics = metrics_.latest();
  if (costs_ != nullptr) outcome.useful_flop = CostModel::kCoreFlops * times_.useful_s;
  if (times_.merges > 0 && (runs_in_real_time_ || costs_ != nullptr))
    outcome.report.merge_s = times_.merge_s / times_.merges;
  if (const std::string& location = results_.observed().unequal_at; !location.empty())
    outcome.warnings.push_back(fmt::format(
        "your `compute` gave two different results in {}; the command `stress` looks for the cause", location));
  if (runs_in_real_time_) report_real_times(outcome);
  return outcome;
}

}  // namespace stakemine::tasks
