// SPDX-License-Identifier: Apache-2.0
/// Draws the lanes of single miners in trace.json, from the records of each round.
///
/// report/store/trace.hpp names the slices. A transfer includes the time that its message waits in queues. `compute`
/// includes pauses, and is drawn whether or not the result is accepted later. Asynchronous runs show it only if the
/// result arrived. The lane `waits` always includes the slowest round, even if that round comes after the limit of
/// events.
#pragma once

#include "stakemine/protocol/round_record.hpp"

#include "report/store/lane_stack.hpp"
#include "report/store/trace_events.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::report {

class TracedMiners {
 public:
  /// \param lanes are those of the first miners; other miners are ignored. \param events must outlive this.
  TracedMiners(TraceEvents& events, const protocol::RunInfo& run, std::vector<LaneStack> lanes);

  /// Notes an assignment as it was when it ended. It is drawn like this only if the round gets no final records.
  void note(const protocol::AssignmentRecord& record, std::uint64_t bytes);
  [[nodiscard]] std::size_t noted() const { return items_.size(); }
  /// Replaces the noted assignments, of which only the sizes are kept.
  void take_records(std::span<const protocol::AssignmentRecord> assignments,
                    std::span<const protocol::AssignmentRecord> sums);
  /// Draws the round in the order of time. Returns false if it stopped to keep the trace within `most_events`.
  [[nodiscard]] bool draw(Round round, const network::Outage& period, std::uint64_t most_events);
  /// Draws the waits at the end of the last round.
  void finish();

 private:
  struct Item {
    protocol::AssignmentRecord record;
    std::uint64_t bytes = 0;
    bool is_sum = false;
  };

  void draw(Round round, const Item& item);
  void fill_gap(MinerIndex miner, std::string_view name, Round round, VirtualTime until);

  TraceEvents& events_;
  network::Availability* outages_;
  bool has_whole_requests_;       // All miners are asked together, and no chunks are sent.
  std::vector<LaneStack> lanes_;  // [miners]
  std::vector<Item> items_;       // of the current round
  Round last_round_ = 0;          // that was drawn completely
  VirtualTime end_of_last_{};
};

}  // namespace stakemine::report
