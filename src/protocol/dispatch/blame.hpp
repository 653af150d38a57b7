// SPDX-License-Identifier: Apache-2.0
/// Decides whether a failure is the fault of its miner, rather than of its chunk or of an outage that hits everybody.
///
/// Miners that fail quickly ask for work most often, so they would use up the retries of chunk after chunk. A miner is
/// therefore *to blame* if it has at least 2(b + 1) failures since its last result, where the best *candidate* has b.
/// A candidate is a worker that can take chunks now, or for which the round would wait. The failure of such a miner
/// is *pardoned*: it uses no retry. The best candidate is never to blame and gets its turn, so every round ends.
#pragma once

#include "stakemine/core/time.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

namespace stakemine::protocol {

/// A miner is identified by its place. All cores of a miner share its record, because they fail together.
class Blame {
 public:
  enum class Among : std::uint8_t { all, trusted };

  /// Adds the miner of the next place. None of its workers is a candidate yet.
  void add_miner(Among among) { records_.push_back({.among = among}); }
  /// Adds one of the miner's workers to the candidates (+1), or removes it (−1).
  void count_candidate(std::uint32_t place, int change);

  /// Counts the failure of a chunk. If it was sent before the miner's last failure, both count as one.
  void count_failure(std::uint32_t place, VirtualTime sent, VirtualTime now);
  /// The miner's last failure was pardoned.
  void count_pardon(std::uint32_t place);
  /// The miner has delivered a result, which clears its failures and pardons.
  void count_result(std::uint32_t place);

  /// \param among says which candidates could take the miner's work.
  [[nodiscard]] bool is_to_blame(std::uint32_t place, Among among) const;
  /// A miner in a crash loop gets no chunk before this time. From its 32nd pardon in a row, it rests for 1/32 of the
  /// time since the first one. With this exponential back-off, the wasted chunks grow with the logarithm of the time.
  [[nodiscard]] VirtualTime rests_until(std::uint32_t place) const;

 private:
  struct Record {
    VirtualTime last_failure{};
    VirtualTime first_pardon{};  // This and the next are the times of the pardoned failures.
    VirtualTime last_pardon{};
    std::uint32_t failures = 0;  // since its last result
    std::uint32_t pardons = 0;   // since its last result
    int candidates = 0;          // among its workers
    Among among = Among::all;
  };
  /// The number of candidates for each number of failures.
  using Histogram = std::map<std::uint32_t, std::int64_t>;

  /// Adds so many candidates at the record's number of failures. A negative number removes them.
  void add_to_histograms(const Record& record, int candidates);
  /// Changes the miner's number of failures, and moves its candidates in the histograms.
  void set_failures(Record& record, std::uint32_t failures);

  std::vector<Record> records_;  // [places]
  Histogram all_;
  Histogram trusted_;
};

}  // namespace stakemine::protocol
