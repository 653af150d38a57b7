// SPDX-License-Identifier: Apache-2.0
/// Measures how the time of rounds is spent: the waits of all rounds, the timeline of the slowest, and the mean
/// miner's times in a sample.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"
#include "stakemine/protocol/round_record.hpp"

#include "experiment/tally/lane_recorder.hpp"
#include "experiment/tally/wait_totals.hpp"

#include <optional>
#include <vector>

namespace stakemine::experiment {

class RoundTimes final : public protocol::WorkObserver, public protocol::RoundObserver {
 public:
  explicit RoundTimes(const ExperimentConfig& config);
  /// Adds lanes to the timeline. Returns the log that the run must fill, or null if this kind of run has no lanes.
  [[nodiscard]] protocol::LaneLog* record_lanes(const protocol::Population& population);

  void run_begins(const protocol::RunInfo& run) override;
  [[nodiscard]] bool observes(Round round) override;
  void request_ended(const protocol::EndedRequest& request) override;
  /// Asynchronous runs have no such statistics.
  void work_ended(const protocol::EndedWork&) override {}
  void path_divided(std::span<const protocol::WaitShare> shares) override;
  void assignment_divided(const protocol::RoundWaits& waits) override { assignments_.add(waits, 0, path_); }
  void round_finished(const protocol::RoundRecord& record) override;
  void serialize(Archive& archive) override;

  /// Writes the means to the summary. Returns the timeline of the slowest round.
  [[nodiscard]] std::optional<Timeline> take(Summary& summary);
  [[nodiscard]] const WaitTotals& waits() const { return waits_; }
  /// The summary shows this. An asynchronous round has only the end of an assignment on its path, which is no cause.
  [[nodiscard]] WaitTotals causes() const {
    return assignments_.rounds > 0 ? waits_.in_proportions_of(assignments_) : waits_;
  }

 private:
  /// A copy of a round's first request. Only the end of the round tells whether it is the slowest.
  struct FirstRequest {
    Round round = 0;
    VirtualTime sent{}, ended{};
    std::vector<engine::ActorId> actor;
    std::vector<VirtualTime> began, done, arrived;
  };

  [[nodiscard]] bool is_sampled(Round round) const;
  [[nodiscard]] Duration paused(engine::ActorId actor, VirtualTime sent, const network::Outage& work) const;
  void add(const protocol::EndedRequest& request);
  void make_timeline(const protocol::RoundWaits& waits);
  void add_lanes(const protocol::RoundRecord& record);

  const ExperimentConfig& config_;
  network::Availability* availability_ = nullptr;  // null without pauses
  network::Availability* outages_ = nullptr;  // null without churn
  std::optional<LaneRecorder> lanes_;
  bool sees_miners_ = false;
  Round step_ = 1;
  std::uint64_t miners_ = 0;               // number of assignments over all sampled rounds
  std::uint64_t rounds_with_updates_ = 0;  // number of sampled rounds with at least one update
  RoundTimeReport sums_;
  std::optional<Timeline> timeline_;  // until take(), it has all arrivals, unsorted
  FirstRequest request_;
  std::vector<protocol::WaitShare> path_;  // of the round or assignment that is reported next
  WaitTotals waits_, assignments_;
};

}  // namespace stakemine::experiment
