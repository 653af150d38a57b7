// SPDX-License-Identifier: Apache-2.0
/// Turns the records of assignments into the bars of lanes, and merges bars that are too thin to see.
#pragma once

#include "stakemine/experiment/timeline.hpp"
#include "stakemine/network/availability.hpp"

#include "protocol/work/lane_log.hpp"

#include <span>
#include <string_view>
#include <vector>

namespace stakemine::experiment {

class LaneBars {
 public:
  using Period = network::Outage;

  /// \param outages may be null, and must outlive this.
  LaneBars(Period round, const network::Availability* outages) : round_(round), outages_(outages) {}

  /// \param lane has no bars yet.
  void add(Lane lane, std::span<const protocol::LaneLog::Entry> entries);
  /// The lanes, with as much detail as fits into about 60 kB of JSON.
  [[nodiscard]] std::vector<Lane> merged() const;

 private:
  struct Bar {
    std::string_view activity;
    Duration from{}, until{}, busy{};
    protocol::ShardRange shards{};
    std::uint64_t parts = 1;
  };

  void add_bar(std::string_view activity, Period period, protocol::ShardRange shards);
  void add_assignment(const protocol::LaneLog::Entry& entry);
  void add_pauses(MinerIndex miner);
  [[nodiscard]] static std::vector<Bar> merge(std::span<const Bar> bars, Duration thinnest);
  void write(std::span<const Bar> bars, Lane& lane) const;

  Period round_;
  const network::Availability* outages_;
  std::vector<Lane> lanes_;
  std::vector<std::vector<Bar>> bars_;  // [lanes] ordered by activity, and then by time
};

}  // namespace stakemine::experiment
