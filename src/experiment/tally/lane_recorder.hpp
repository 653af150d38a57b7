// SPDX-License-Identifier: Apache-2.0
/// Chooses the miners that get a lane, and makes their lanes from the records of a round.
///
/// In a tree, an aggregator may stop a miner's work early. The miner's bar is nevertheless drawn up to the moment when
/// the coordinator stops waiting for responses.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/timeline.hpp"

#include "protocol/books/lane_log.hpp"

#include <span>
#include <vector>

namespace stakemine::experiment {

class LaneRecorder {
 public:
  /// \param population must outlive this.
  LaneRecorder(const ExperimentConfig& config, const protocol::Population& population);

  [[nodiscard]] protocol::LaneLog& log() { return log_; }
  [[nodiscard]] bool is_per_core() const { return is_per_core_; }
  struct Lanes {
    std::vector<Lane> shown;
    std::uint64_t awaited = 0;  ///< as in Timeline
  };
  /// The lanes of the round that is in the log. \param path the shares of its waits. \param outages may be null.
  [[nodiscard]] Lanes lanes(const protocol::RoundRecord& round, std::span<const protocol::WaitShare> path,
                            network::Availability* outages) const;

 private:
  [[nodiscard]] std::vector<MinerIndex> miners_on_path(const protocol::RoundRecord& round,
                                                       std::span<const protocol::WaitShare> path) const;
  [[nodiscard]] std::vector<MinerIndex> shown_miners(const protocol::RoundRecord& round,
                                                     std::span<const MinerIndex> on_path) const;

  const protocol::Population& population_;
  const stake::StakeTable& stakes_;
  bool is_per_core_;
  double total_stake_;
  std::vector<MinerIndex> watched_;  // the largest miners and a spread of the others, by descending stake
  protocol::LaneLog log_;
};

}  // namespace stakemine::experiment
