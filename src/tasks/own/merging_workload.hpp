// SPDX-License-Identifier: Apache-2.0
/// The workload of a user's own computation. An update is the hash of a result, and the one parameter that of the
/// state.
///
/// In virtual time, the size of a result decides when it arrives. So the results of a request are computed when it is
/// sent, and compute() only looks them up. Under the wall clock, each miner really computes its result.
///
/// If the user's code throws, the run is abandoned with Interrupted, and fault() tells why.
#pragma once

#include "stakemine/tasks/own_work_report.hpp"

#include "tasks/own/round_results.hpp"
#include "tasks/own/started_work.hpp"
#include "tasks/own/work_metrics.hpp"

#include <mutex>

namespace stakemine::tasks {

class MergingWorkload final : public protocol::Workload, private protocol::ResultMerger {
 public:
  struct Outcome {
    OwnWorkReport report;
    std::shared_ptr<ShardCode> code;  ///< with the state after the last finished round
    std::vector<std::string> warnings;
    std::optional<double> useful_flop;  ///< with costs: of the applied shards, without the time of further calls
    bool has_waited_for_cores = false;  ///< for a notable share of the real time of `compute`
  };

  MergingWorkload(const OwnWorkTask::Options& options, StartedWork work, const TaskRequest& request);

  /// Under the wall clock, nothing is computed only to learn its size. If links take real time, call this before the
  /// run. It may compute an equal share of the shards.
  void estimate_result_size() const;

  /// Why the user's code has ended the run; empty if it has not. Call these two after the run.
  [[nodiscard]] const std::string& fault() const { return fault_; }
  [[nodiscard]] Outcome finish();

  [[nodiscard]] std::uint64_t shards() const override { return report_.shards; }
  [[nodiscard]] std::uint64_t assignment_bytes(protocol::ShardRange range) const override;
  /// Without "result_size", the mean size of the latest results.
  [[nodiscard]] std::uint64_t update_message_bytes() const override;
  [[nodiscard]] double flops(MinerIndex, protocol::ShardRange range) const override {
    return costs_ != nullptr ? CostModel::kCoreFlops * costs_->compute_s(range)
                             : samples(range) * report_.shard_work_flop;
  }
  [[nodiscard]] std::optional<double> share_of_work(protocol::ShardRange range) const override {
    return costs_ != nullptr ? std::optional{costs_->share_of(range)} : std::nullopt;
  }
  [[nodiscard]] std::optional<protocol::MinerSetup> miner_setup() const override { return options_.setup; }
  [[nodiscard]] double samples(protocol::ShardRange range) const override { return static_cast<double>(range.count); }
  [[nodiscard]] std::size_t update_size() const override { return 1; }
  void begin_round(Round round, const protocol::WorkPlan&) override;
  void pause_attackers(std::span<const std::uint8_t> paused) override { paused_ = paused; }
  void compute(MinerIndex miner, protocol::ShardRange range, std::span<double> update) override;
  [[nodiscard]] bool can_recompute() const override { return true; }
  void recompute(MinerIndex miner, protocol::ShardRange range, std::span<double> update) const override;
  [[nodiscard]] protocol::ResultMerger* merger() const override { return merger_; }
  void apply(std::span<const double>) override;
  [[nodiscard]] protocol::Evaluation evaluate(const BlockRunner&) const override { return {}; }
  [[nodiscard]] std::span<const double> parameters() const override { return {&state_.hash, 1}; }
  [[nodiscard]] protocol::ResultTable results() const override { return metrics_.table(); }
  void serialize(Archive& archive) override;

 private:
  struct State {
    std::string saved;
    double hash = 0;
    std::uint64_t bytes = 0;
  };
  struct OpenRound {
    Round number = 0;
    ShardResult merged{};
    std::vector<protocol::ShardRange> missing{};
    OwnWorkReport report_before{};
    double uncounted_bytes = 0, useful_s = 0;
  };
  struct Times {
    double merge_s = 0, merges = 0;  // simulated, or else real
    double useful_s = 0;
  };

  void compute_ahead(const protocol::WorkPlan& plan, std::span<const std::size_t> updates) override;
  [[nodiscard]] std::vector<std::uint64_t> expect(const protocol::WorkPlan& plan,
                                                  const protocol::Assignments& assignments) override;
  [[nodiscard]] bool merge(std::vector<protocol::MinerShards> accepted) override;
  [[nodiscard]] std::uint64_t expected_bytes(protocol::ShardRange range) const override;
  [[nodiscard]] double uncounted_bytes() const override { return round_.uncounted_bytes; }
  [[nodiscard]] Duration spend_merging(std::uint64_t results) override;
  [[nodiscard]] bool has_metrics() const override { return code_->has_metrics(); }
  [[nodiscard]] std::optional<double> metric(std::string_view name) const override {
    return metrics_.value_for_stop(round_.number, name);
  }
  [[nodiscard]] bool knows_sizes() const { return options_.result_size_bytes || costs_ != nullptr; }
  [[nodiscard]] protocol::ShardRange equal_share() const;
  void report_real_times(Outcome& outcome) const;
  [[nodiscard]] bool works(MinerIndex miner) const;
  void note_state();
  void note_missing(std::span<const protocol::MinerShards> merged);
  void note_sizes(std::span<const protocol::MinerShards> parts);
  void end_run_on_fault(const std::function<void()>& calls) const;

  OwnWorkTask::Options options_;
  protocol::ResultMerger* merger_ = this;
  const protocol::Population* population_;
  bool runs_in_real_time_;
  std::shared_ptr<ShardCode> code_;
  std::shared_ptr<Fingerprints> fingerprints_;
  std::shared_ptr<const CostModel> costs_;  // may be null
  mutable RoundResults results_;
  std::span<const std::uint8_t> paused_;
  State state_;
  std::uint64_t identity_ = 0;  // of the work as it was before the first round
  OpenRound round_;
  OwnWorkReport report_;
  MetricTable metrics_;
  Times times_;
  mutable std::mutex mutex_;  // guards the members below
  mutable std::optional<std::uint64_t> mean_result_bytes_;
  mutable std::string fault_;
};

}  // namespace stakemine::tasks
