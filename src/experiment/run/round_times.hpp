// SPDX-License-Identifier: Apache-2.0
/// Measures how the time of rounds is spent, in a sample of them.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"
#include "stakemine/protocol/round_record.hpp"

#include <optional>

namespace stakemine::experiment {

class RoundTimes final : public protocol::WorkObserver {
 public:
  explicit RoundTimes(const ExperimentConfig& config);

  void run_begins(const protocol::RunInfo&) override {}
  [[nodiscard]] bool observes(Round round) override;
  void request_ended(const protocol::EndedRequest& request) override;
  /// Asynchronous runs have no such statistics.
  void work_ended(const protocol::EndedWork&) override {}
  void serialize(Archive& archive) override;

  /// Writes the means to the summary. Returns the timeline of the last sampled round.
  [[nodiscard]] std::optional<Timeline> take(Summary& summary);

 private:
  void add(const protocol::EndedRequest& request);
  void make_timeline(const protocol::EndedRequest& request);

  const ExperimentConfig& config_;
  Round step_ = 1;
  std::uint64_t miners_ = 0;               // number of assignments over all sampled rounds
  std::uint64_t rounds_with_updates_ = 0;  // number of sampled rounds with at least one update
  RoundTimeReport sums_;
  std::optional<Timeline> timeline_;
  std::vector<VirtualTime> arrivals_;
};

}  // namespace stakemine::experiment
