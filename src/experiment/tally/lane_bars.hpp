// SPDX-License-Identifier: Apache-2.0
/// Turns the records of assignments into the bars of lanes, and merges bars that are too thin to see.
#pragma once

#include "stakemine/experiment/timeline.hpp"
#include "stakemine/network/availability.hpp"

#include "protocol/books/lane_log.hpp"

#include <span>
#include <string_view>
#include <vector>

namespace stakemine::experiment {

class LaneBars {
 public:
  using Period = network::Outage;

  /// \param outages may be null, and must outlive this.
  LaneBars(Period round, network::Availability* outages) : round_(round), outages_(outages) {}

  /// \param lane has no bars yet. \param workers is the number of assignments that the miner can compute at once.
  void add(Lane lane, std::vector<protocol::LaneLog::Entry> entries, double workers);
  /// The lanes, with as much detail as fits into about 60 kB of JSON.
  [[nodiscard]] std::vector<Lane> merged() const;

 private:
  struct Bar {
    std::string_view activity;
    Duration from{}, until{}, busy{};
    protocol::ShardRange shards{};
    std::uint64_t parts = 1;
    double machine_share = 1;  // that the activity takes while it is busy
  };

  void add_bar(std::string_view activity, Period period, protocol::ShardRange shards, double machine_share = 1);
  void add_assignment(const protocol::LaneLog::Entry& entry, double workers);
  void add_pauses(MinerIndex miner);
  [[nodiscard]] static std::vector<Bar> merge(std::span<const Bar> bars, Duration thinnest);
  [[nodiscard]] static std::vector<Bar> cut_by_load(const Bar& whole, std::span<const Bar> parts, Duration thinnest);
  [[nodiscard]] static std::vector<Bar> visible(std::span<const Bar> bars, Duration thinnest);
  void write(std::span<const Bar> bars, Lane& lane) const;

  Period round_;
  network::Availability* outages_;
  std::vector<Lane> lanes_;
  std::vector<std::vector<Bar>> bars_;  // [lanes] ordered by activity, and then by time
};

}  // namespace stakemine::experiment
