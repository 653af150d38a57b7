// SPDX-License-Identifier: Apache-2.0
/// Adds up the critical paths of any number of rounds, in memory that grows only with the miners on them.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/experiment/wait_report.hpp"
#include "stakemine/protocol/round_record.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::experiment {

/// The name of the coordinator's link in waits.csv.
inline constexpr std::string_view kHubLink = "hub";

/// Finds the link or cut with the most time, by the algorithm Space-Saving (Metwally, Agrawal and El Abbadi 2005).
/// With more than kPlaces keys, an entry may lack up to 1 / kPlaces of the total time.
template <class Key>
class LongestWaits {
 public:
  struct Entry {
    Key key{};
    double inherited_s = 0;  ///< of the keys that had this entry before
    double time_s = 0;

    void serialize(Archive& archive) { archive(key, inherited_s, time_s); }
  };

  void add(const Key& key, double time_s) {
    auto entry = std::ranges::find(entries_, key, &Entry::key);
    if (entry == entries_.end()) {
      if (entries_.size() < kPlaces) entries_.emplace_back();
      entry = std::ranges::min_element(entries_, {},
                                       [](const Entry& candidate) { return candidate.inherited_s + candidate.time_s; });
      *entry = {.key = key, .inherited_s = entry->inherited_s + entry->time_s};
    }
    entry->time_s += time_s;
  }
  void scale(double factor) {
    for (Entry& entry : entries_) entry.time_s *= factor;
  }
  /// The entry with more than half of this time; null if there is none.
  [[nodiscard]] const Entry* with_most_of(double total_s) const {
    const auto entry =
        std::ranges::find_if(entries_, [&](const Entry& candidate) { return 2 * candidate.time_s > total_s; });
    return entry == entries_.end() ? nullptr : &*entry;
  }
  void serialize(Archive& archive) { archive(entries_); }

 private:
  static constexpr std::size_t kPlaces = 16;
  std::vector<Entry> entries_;
};

/// The times of waits.csv, divided by what a user would have to change.
enum class WaitSource : std::uint8_t {
  computing,  ///< without retries
  messages,
  pause,
  crash,
  loss,
  shared_link,
  queue,
  absence,
  coordinator,
  votes,
  server_pause,  ///< of a leader or an aggregator, like the next one
  server_failure,
  cut,  ///< a partition, or an outage of the hub
  retry,
  setup
};
inline constexpr std::array<std::string_view, 15> kWaitSourceNames{
    "computing",   "messages", "pause",        "crash",          "loss",      "shared_link", "queue", "absence",
    "coordinator", "votes",    "server_pause", "server_failure", "partition", "retry",       "setup"};

/// One miner's own part of the time of a source.
struct MinerWaits {
  double time_s = 0;
  double check_s = 0;       ///< the part of `time_s` for checks
  double straggling_s = 0;  ///< the part of `time_s` in rounds whose straggler it was
  double work_flop = 0;     ///< of its first attempts on the critical path
  double rounds = 0;        ///< in which it has such time
  Round last_round = 0;     ///< of those

  void serialize(Archive& archive) { archive(time_s, check_s, straggling_s, work_flop, rounds, last_round); }
};

struct WaitTotals {
  struct OfSource {
    double time_s = 0;
    std::map<MinerIndex, MinerWaits> miners;

    /// The miner with the most time; absent if there is none.
    [[nodiscard]] std::optional<MinerIndex> longest() const;
    void serialize(Archive& archive) { archive(time_s, miners); }
  };

  Round rounds = 0;
  WaitTimes times_s{};
  double hub_s = 0, retry_s = 0, fetch_s = 0, exchange_s = 0, setup_s = 0;
  std::uint64_t deepest_queue = 0;
  std::array<OfSource, kWaitSourceNames.size()> sources{};
  LongestWaits<std::string> links;
  LongestWaits<std::uint32_t> cuts;  ///< by their entries, as in network::FirstCut
  Round slowest_round = 0;
  double slowest_s = 0;
  protocol::RoundWaits slowest;
  std::vector<protocol::WaitShare> slowest_shares;

  /// Adds the next round, or an asynchronous assignment. Without its shares, `sources` and `cuts` are incomplete.
  void add(const protocol::RoundWaits& waits, double duration_s, std::span<const protocol::WaitShare> shares = {});
  /// Scales the totals of assignments to the time of these rounds. The time without any miner stays as it is. Among the
  /// sources, so does the time of the checks that have stopped other miners.
  [[nodiscard]] WaitTotals in_proportions_of(WaitTotals assignments) const;
  [[nodiscard]] OfSource& operator[](WaitSource source) { return sources.at(static_cast<std::size_t>(source)); }
  [[nodiscard]] const OfSource& operator[](WaitSource source) const {
    return sources.at(static_cast<std::size_t>(source));
  }
  /// The time of `upload_s` without the exchanges among miners.
  [[nodiscard]] double own_uploads_s() const {
    return times_s.at(static_cast<std::size_t>(protocol::WaitKind::upload)) - fetch_s - exchange_s;
  }
  void serialize(Archive& archive);
};

}  // namespace stakemine::experiment
