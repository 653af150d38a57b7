// SPDX-License-Identifier: Apache-2.0
/// Adds up the critical paths of any number of rounds, in bounded memory.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/experiment/wait_report.hpp"
#include "stakemine/protocol/round_record.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::experiment {

/// The name of the coordinator's link in waits.csv.
inline constexpr std::string_view kHubLink = "hub";

/// Finds the miner or link with the most time, by the algorithm Space-Saving (Metwally, Agrawal and El Abbadi 2005).
/// With more than kPlaces keys, an entry may lack up to 1 / kPlaces of the total time.
template <class Key>
class LongestWaits {
 public:
  struct Entry {
    Key key{};
    double inherited_s = 0;  ///< of the keys that had this entry before
    double time_s = 0, work_flop = 0, rounds = 0;
    double straggling_s = 0;  ///< the part of `time_s` in rounds whose straggler it was

    void serialize(Archive& archive) { archive(key, inherited_s, time_s, work_flop, rounds, straggling_s); }
  };

  Entry& add(const Key& key, double time_s, double work_flop) {
    auto entry = std::ranges::find(entries_, key, &Entry::key);
    if (entry == entries_.end()) {
      if (entries_.size() < kPlaces) entries_.emplace_back();
      entry = std::ranges::min_element(entries_, {},
                                       [](const Entry& candidate) { return candidate.inherited_s + candidate.time_s; });
      *entry = {.key = key, .inherited_s = entry->inherited_s + entry->time_s};
    }
    entry->time_s += time_s;
    entry->work_flop += work_flop;
    ++entry->rounds;
    return *entry;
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
  /// The entry with the most time; null if there is none.
  [[nodiscard]] const Entry* longest() const {
    return entries_.empty() ? nullptr : &*std::ranges::max_element(entries_, {}, &Entry::time_s);
  }
  void serialize(Archive& archive) { archive(entries_); }

 private:
  static constexpr std::size_t kPlaces = 16;
  std::vector<Entry> entries_;
};

/// The times of waits.csv, divided by what a user would have to change.
enum class WaitSource : std::uint8_t {
  computing,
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
  cut  ///< a partition, or an outage of the hub
};
inline constexpr std::array<std::string_view, 13> kWaitSourceNames{
    "computing", "messages",    "pause", "crash",        "loss",           "shared_link", "queue",
    "absence",   "coordinator", "votes", "server_pause", "server_failure", "partition"};

struct WaitTotals {
  struct OfSource {
    double time_s = 0;
    LongestWaits<MinerIndex> miners;

    void serialize(Archive& archive) { archive(time_s, miners); }
  };

  Round rounds = 0;
  WaitTimes times_s{};
  double hub_s = 0, retry_s = 0, fetch_s = 0, exchange_s = 0;
  std::uint64_t deepest_queue = 0;
  std::array<OfSource, kWaitSourceNames.size()> sources{};
  LongestWaits<std::string> links;
  LongestWaits<std::uint32_t> cuts;  ///< by their entries, as in network::FirstCut
  Round slowest_round = 0;
  double slowest_s = 0;
  protocol::RoundWaits slowest;

  /// Adds the next round.
  void add(const protocol::RoundWaits& waits, double duration_s);
  /// Adds an asynchronous assignment. Nobody waits for it, so only its faults belong to its miner.
  void add_assignment(protocol::RoundWaits waits);
  /// Scales the totals of assignments to the time of these rounds. The time without any miner stays as it is.
  [[nodiscard]] WaitTotals in_proportions_of(WaitTotals assignments) const;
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
