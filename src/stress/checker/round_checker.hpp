// SPDX-License-Identifier: Apache-2.0
/// Tests the history and the tables of a run against the laws of a round (docs/internals/checks.md). The checker
/// shares no code with the protocol. It takes only inputs from there: the config, the drawn miners and their outages.
///
/// Durations are compared with the configured speeds only in virtual time. Computing times are checked for the tasks
/// `synthetic` and `timing`. The time of each transfer is checked for `synthetic`. It is also checked for a `timing`
/// task that has shards and no compression. For `synthetic` and `timing`, the checker also tests that each update that
/// was counted as late really was late. This test needs a star network whose links have no jitter or losses. If a
/// run is expected to have over five million outages, the checker skips the rules that depend on outages.
///
/// Sometimes the tables lack a fact that decides an outcome, such as the moment at which a message was lost. The
/// checker then accepts both outcomes. For a message that may have waited or been sent again, the exact time of travel
/// is unknown. The checker then requires only that the path was open for a period at least as long as the path's
/// latency.
///
/// The checker uses the drawn miners, shards, slowdowns and outages, and does not test the draws themselves.
#pragma once

#include <array>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::experiment {
struct ExperimentConfig;
}

namespace stakemine::stress::checker {

/// A time that had not come when the assignment ended.
inline constexpr double kNoTime = std::numeric_limits<double>::infinity();

enum class Outcome { counted, not_needed, late, down, lost, rejected };
inline constexpr std::array<std::string_view, 6> kOutcomeNames{"counted", "not_needed", "late",
                                                               "down",    "lost",       "rejected"};

/// A row of history.csv. With `accumulate`, a row without shards is a request for the miner's sum.
struct HistoryRow {
  std::uint64_t round = 1;
  std::uint32_t miner = 0;
  std::uint64_t first_shard = 0, shards = 0;
  double sent_s = 0, began_s = kNoTime, done_s = kNoTime, arrived_s = kNoTime, ended_s = 0;
  Outcome outcome = Outcome::counted;
  double setup_s = 0;

  // The checker sets these two.
  bool is_dropped = false;  ///< it arrived in time, but was censored, lacked its sum, or its round was void
  double timed_from_s = 0;  ///< when its deadline began, unless it has waited behind another chunk

  /// When it left the coordinator, unless it is held.
  [[nodiscard]] double departed_s() const { return sent_s + setup_s; }
};

/// A row of rounds.csv.
struct RoundRow {
  double virtual_time_s = 0;
  std::uint64_t shards = 0, lost_shards = 0;
  bool is_committed = false;  ///< by a vote of validators
  std::optional<std::uint32_t> leader{};
  double bytes = 0;
};

/// A row of waits.csv.
struct PathRow {
  std::optional<std::uint32_t> miner{};
  std::uint64_t shards = 0;
  double queue_s = 0, download_s = 0, compute_s = 0, paused_s = 0, upload_s = 0, shared_link_s = 0, timeout_s = 0;
  double coordinator_s = 0, votes_s = 0;
};

/// A row of miners.csv.
struct MinerRow {
  double compute_s = 0;
  double reward = 0;                     ///< units of money
  std::optional<double> stake_at_end{};  ///< tokens; absent: no stake has changed
};

struct RunTables {
  std::vector<HistoryRow> history{};                       ///< in any order
  std::vector<RoundRow> rounds{};                          ///< all finished rounds, from the first
  std::vector<MinerRow> miners{};                          ///< all miners
  std::optional<std::array<std::uint64_t, 6>> outcomes{};  ///< of the summary, by Outcome; absent: not compared
  /// If it is present, the history lacks earlier rounds. Only the rules about single rounds from this one on count.
  std::optional<std::uint64_t> first_round{};
  std::vector<PathRow> paths{};  ///< like `rounds`; empty: not compared
};

/// The values are the numbers of the laws. `books` says that the tables follow from the history.
enum class Law { books = 0, cause = 1, capacity = 2, outages = 3, waits = 4, shards = 5, blame = 7 };
[[nodiscard]] std::string_view law_name(Law law);

struct Violation {
  Law law = Law::books;
  std::string_view rule{};               ///< what should hold; a literal, which identifies the kind of violation
  std::optional<std::uint64_t> round{};  ///< absent: the whole run
  std::optional<std::uint32_t> miner{};  ///< absent: no single miner
  std::string figures{};

  /// One line with all of the above.
  [[nodiscard]] std::string text() const;
};

struct CheckReport {
  static constexpr std::size_t kMaxViolations = 1000;
  std::vector<Violation> violations;           ///< the first kMaxViolations
  std::map<Law, std::uint64_t> exercised;      ///< how often a rule of each law applied
  std::optional<std::uint64_t> first_round{};  ///< as in the tables
};

/// With the wall clock, no time is compared with a speed. Takes O(n log n) time and about 200 bytes for each row.
[[nodiscard]] CheckReport check_rounds(const experiment::ExperimentConfig& config, const RunTables& tables);

}  // namespace stakemine::stress::checker
