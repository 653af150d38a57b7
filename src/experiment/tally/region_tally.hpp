// SPDX-License-Identifier: Apache-2.0
/// Counts the responses and the lost shards of each region, in all rounds.
#pragma once

#include "stakemine/experiment/region_report.hpp"
#include "stakemine/protocol/round_record.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::experiment {

struct Network;

class RegionTally final : public protocol::WorkObserver {
 public:
  explicit RegionTally(const Network& network);

  /// Whether the network has no regions. The tally then need not observe its run.
  [[nodiscard]] bool empty() const { return regions_.empty(); }

  /// Returns the observer of the history that the run needs. It passes everything on to `next`, which may be null.
  [[nodiscard]] protocol::HistoryObserver* before(protocol::HistoryObserver* next);

  void run_begins(const protocol::RunInfo& /*run*/) override {}
  [[nodiscard]] bool observes(Round /*round*/) override { return true; }
  void request_ended(const protocol::EndedRequest& request) override;
  void work_ended(const protocol::EndedWork& work) override;
  void serialize(Archive& archive) override;

  /// \param assigned [miners] the shards of each over all rounds.
  [[nodiscard]] std::vector<RegionReport> report(std::span<const std::uint64_t> assigned) const;

 private:
  /// Counts the final outcomes, for runs in which a ring or a leader can lose an update that the request has got.
  struct Outcomes final : protocol::HistoryObserver {
    RegionTally* tally = nullptr;
    protocol::HistoryObserver* next = nullptr;

    void assignments_ended(Round round, std::span<const protocol::AssignmentRecord> records) override;
    void serialize(Archive& archive) override;
  };

  void count(MinerIndex miner, std::uint64_t shards, VirtualTime sent, VirtualTime arrived);

  std::vector<RegionReport> regions_;     // with names and miners
  std::vector<std::uint32_t> region_of_;  // [miners + validators]
  bool times_responses_;
  bool needs_outcomes_;
  Outcomes outcomes_;
  bool drops_work_;          // Work that was not needed may be lost to a quorum, instead of being a spare copy.
  bool has_earlier_phases_;  // Miners can drop out before they are asked for their updates.
  std::vector<std::uint64_t> shards_, arrived_, responses_;  // [regions]; a spare copy counts as arrived
  std::vector<double> response_s_;                           // [regions] sums, in the order of the assignments
};

}  // namespace stakemine::experiment
