// SPDX-License-Identifier: Apache-2.0
/// Adds up what the requests of a service have experienced. A *window* is the traffic of one round. The *backlog* is
/// the number of requests that have arrived, and are neither answered nor lost.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/core/time.hpp"

#include "protocol/books/routing.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// Keeps the first million times exactly. Then it merges those that differ by less than 0.013 %, to bound its memory.
class ResponseTimes {
 public:
  struct Bin {
    Duration longest{};
    std::uint64_t count = 0;

    void serialize(Archive& archive) { archive(longest, count); }
  };

  void add(Duration time);
  /// Returns the bins in ascending order.
  [[nodiscard]] std::vector<Bin> sorted() const;
  void serialize(Archive& archive) { archive(bins_); }

 private:
  void merge_neighbours();

  std::vector<Bin> bins_;
};

/// Keeps the largest backlog in each of up to 256 equal intervals. They get longer as the window goes on.
class BacklogCurve {
 public:
  /// \param time since the window began; it must not decrease.
  void note(Duration time, std::uint64_t backlog);
  [[nodiscard]] Duration interval() const { return Duration{std::int64_t{1} << doublings_}; }
  [[nodiscard]] const std::vector<std::uint64_t>& peaks() const { return peaks_; }
  [[nodiscard]] std::uint64_t peak() const;
  void serialize(Archive& archive) { archive(peaks_, doublings_, latest_); }

 private:
  void double_intervals();

  std::vector<std::uint64_t> peaks_;
  std::uint32_t doublings_ = 0;  // of an interval of 1 ns
  std::uint64_t latest_ = 0;
};

/// These figures of windows can be added up.
struct WindowTotals {
  std::uint64_t requests = 0;
  std::uint64_t answered = 0;
  double response_s = 0;  ///< of all answered requests
  double waiting_s = 0;   ///< the part of it beyond their computing and their transfers on their miners' links
  double arrivals_s = 0;  ///< until the last arrival
  double duration_s = 0;  ///< until the last answer
  std::uint64_t middle_backlog = 0;  ///< when half of the requests had arrived
  std::uint64_t last_backlog = 0;    ///< when all had arrived

  void serialize(Archive& archive) {
    archive(requests, answered, response_s, waiting_s, arrivals_s, duration_s, middle_backlog, last_backlog);
  }
};

struct ServiceWindow {
  WindowTotals totals{};
  std::vector<Duration> response_times{};
  BacklogCurve backlog{};
  std::vector<Routing> routing{};  ///< [places]; empty with a shared queue
};

struct ServiceTally {
  WindowTotals totals;
  ResponseTimes response_times;
  BacklogCurve backlog;          ///< of the window with the largest one
  Round backlog_round = 0;       ///< that window
  std::vector<Routing> routing;  ///< [miners] over all windows

  /// \param miners has the miner at each place.
  void add(Round round, const ServiceWindow& window, std::span<const MinerIndex> miners);
  void serialize(Archive& archive) { archive(totals, response_times, backlog, backlog_round, routing); }
};

}  // namespace stakemine::protocol
