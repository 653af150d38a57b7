// SPDX-License-Identifier: Apache-2.0
/// What the laws know about a run, and how they report.
#pragma once

#include "stress/checker/outage_table.hpp"
#include "stress/checker/round_checker.hpp"
#include "stress/checker/shard_costs.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <span>

namespace stakemine::stress::checker {

inline constexpr double kBitsPerByte = 8;

/// Times are rounded to nanoseconds in several steps, and then to doubles.
[[nodiscard]] inline double slack_s(double time_s) {
  return 1e-8 + 1e-14 * std::abs(time_s);
}
[[nodiscard]] inline bool not_after(double first_s, double second_s) {
  return first_s <= second_s + slack_s(second_s);
}
[[nodiscard]] inline bool same_time(double a, double b) {
  return not_after(a, b) && not_after(b, a);
}
/// Whether the update arrived while the coordinator waited for it.
[[nodiscard]] inline bool was_taken(const HistoryRow& row) {
  return row.outcome == Outcome::counted || row.outcome == Outcome::rejected || row.is_dropped;
}
/// Whether the assignment has waited for its miner's set-up to its end, and so has never departed.
[[nodiscard]] inline bool is_held(const HistoryRow& row) {
  return row.setup_s > 0 && row.began_s == kNoTime && not_after(row.ended_s, row.departed_s());
}

/// The rows of one message to a miner. The base is the first of them, with the shards of all.
struct Assignment : HistoryRow {
  std::span<const HistoryRow> ranges;
  bool carries_sum = false;  ///< it is a request for a sum, and its answer is known not to be empty
};

/// The assignments for which the coordinator waits together, in the order of their arrival.
struct Wait {
  std::vector<const Assignment*> assignments;
  double sent_s = kNoTime, ended_s = 0;
};

struct CheckedRound : RoundRow {
  std::uint64_t number = 0;
  double began_s = 0;
  bool is_void = false;
  double leader_fails_s = kNoTime;  ///< it crashes or leaves; this may be after the round
  /// In a void round, the earliest time from which its leader can have been given up, also for a pause or a partition.
  double leader_may_fail_s = kNoTime;
  std::span<const HistoryRow> rows{};
  std::span<const Assignment> sums{};
  std::vector<Wait> waits{};         ///< in the order of time; at most one if miners do not begin together
  std::vector<double> arrivals_s{};  ///< [shards] in a service; else empty
};

/// The properties of a config that decide which rules apply.
struct RunTraits {
  bool is_simulated = true, is_asynchronous = false, is_tree = false, is_ring = false;
  bool is_star = true;          ///< a message needs only the latency of its node
  bool has_own_clocks = false;  ///< miners begin without a message of the coordinator
  bool overlaps = false;        ///< miners compute while updates travel
  bool is_secure = false;       ///< the history shows only one of the phases of secure aggregation
  double deadline_s = kNoTime;
  /// In asynchronous mode, an update may wait for a later round: for copies, or while the coordinator is busy.
  bool updates_wait = false;
  double most_copies = 1;      ///< for the verification
  bool is_dispatched = false;  ///< a round has one wait for its chunks, and one for their verification
  double message_s = 0;
  double leader_timeout_s = kNoTime;  ///< kNoTime: there are no leaders
  bool has_policy = false;            ///< it may leave any miner without work
  bool has_sized_chunks = false;      ///< by a policy or by the queue "guided"; a free miner may get none
  bool is_per_core = false;           ///< each core fetches its own chunks
  bool has_heartbeats = false, has_jitter = false, has_tcp = false;
  bool has_sums = false;  ///< updates are receipts; a ring of sums is not in the history, so `is_ring` is false
  bool notices_leave = false;
};

/// The tables must name only miners and rounds that exist. It cannot be copied, because its parts refer to each other.
struct CheckedRun : RunTraits {
  CheckedRun(const experiment::ExperimentConfig& its_config, const RunTables& its_tables);
  CheckedRun(const CheckedRun&) = delete;
  CheckedRun& operator=(const CheckedRun&) = delete;

  [[nodiscard]] double end_s() const { return tables.rounds.empty() ? 0 : tables.rounds.back().virtual_time_s; }
  /// The assignments, and then the requests for sums.
  [[nodiscard]] std::vector<std::reference_wrapper<const Assignment>> messages() const;
  [[nodiscard]] bool has_leaders() const { return leader_timeout_s != kNoTime; }
  /// The number of cores that compute one assignment of the miner.
  [[nodiscard]] double cores_of_assignment(std::uint32_t miner) const;
  /// The number of assignments that the miner can compute at the same time.
  [[nodiscard]] double workers_of(std::uint32_t miner) const;
  /// Under the wall clock, messages may take no time.
  [[nodiscard]] double least_latency_s(std::uint32_t miner) const {
    return is_simulated ? population.latency_s[miner] : 0;
  }
  /// The speed of one core during an assignment, with its slowdown. Absent if that is not known.
  [[nodiscard]] std::optional<double> core_flops(const HistoryRow& row) const;

  const experiment::ExperimentConfig& config;
  const RunTables& tables;
  protocol::Population population;  ///< only its columns are read
  ShardCosts costs;
  std::vector<MinerOutages> outages;  ///< [miners + validators]; empty: not known
  std::vector<Cut> cuts;
  std::vector<HistoryRow> rows;  ///< by round, time of sending, and miner
  std::vector<Assignment> assignments;
  std::vector<Assignment> sums;  ///< the requests for them, in the order of `rows`; they have no ranges
  std::vector<CheckedRound> rounds;
  std::vector<std::uint64_t> first_rejection;  ///< [miners] the round; the largest number if there is none
};

/// Sets HistoryRow::timed_from_s in the run's rows, which must be in the order of sending.
void set_starts_of_deadlines(CheckedRun& run);

/// Whether the update has arrived, but more rounds than max_staleness may have ended since it was sent.
[[nodiscard]] bool is_too_stale(const CheckedRun& run, const HistoryRow& row);

/// Whether the assignment may still have been open when the round's leader failed.
[[nodiscard]] inline bool outlives_leader(const CheckedRound& round, const HistoryRow& row) {
  return not_after(round.leader_may_fail_s, row.ended_s);
}
/// The earliest time at which the coordinator can know that the miner has left with this work; kNoTime if it cannot.
[[nodiscard]] double notice_of_leave_s(const CheckedRun& run, const HistoryRow& row);
/// Whether the coordinator had the miner's goodbye, or the notice of its return, when the work ended.
[[nodiscard]] bool is_known_to_be_down(const CheckedRun& run, const HistoryRow& row);
/// With heartbeats, whether outages or a lost message can have silenced the work for a whole deadline before its end.
[[nodiscard]] bool may_end_in_silence(const CheckedRun& run, const HistoryRow& row);
/// Whether the cut lies between the row's miner and the coordinator of its round.
[[nodiscard]] bool separates(const CheckedRun& run, const Cut& cut, const HistoryRow& row);
/// Whether only an outage can keep this miner from work. Jail, for example, is not in the tables.
[[nodiscard]] bool always_may_work(const CheckedRun& run, std::uint32_t miner);

/// Whether the stakes of the config hold for the whole run. The tables do not have those of each round.
[[nodiscard]] inline bool keeps_stakes(const CheckedRun& run) {
  const incentive::IncentivesConfig& rules = run.config.incentives;
  return !rules.compound && !rules.slashing && rules.withdrawals.empty() && rules.delegation.empty();
}

/// Enters the rules of one law into a report.
class LawCheck {
 public:
  LawCheck(CheckReport& report, Law law) : report_(report), law_(law) {}

  struct RowLocation {
    std::optional<std::uint64_t> round{};
    std::optional<std::uint32_t> miner{};
  };
  /// \param limit is the figure with which the row was compared, if there is one.
  void expect(bool holds, std::string_view rule, const HistoryRow& row, double limit = kNoTime) const;
  void expect_between(double found, double least, double most, std::string_view rule,
                      const RowLocation& location) const;

 private:
  [[nodiscard]] bool has_room(std::optional<std::uint64_t> round) const {
    return report_.violations.size() < CheckReport::kMaxViolations && round >= report_.first_round;
  }

  CheckReport& report_;
  Law law_;
};

/// The time at which a round has no open chunk any more. Copies for verification begin then.
[[nodiscard]] double end_of_chunks_s(const CheckedRun& run, const CheckedRound& round);
/// Returns how long a round may wait in vain after its last chunk, for probes or for a silent miner.
[[nodiscard]] double longest_wait_for_miners_s(const CheckedRun& run, const CheckedRound& round, double last_chunk_s);
/// Returns that time for a service with faults, which also waits for set-ups and for the ends of outages.
[[nodiscard]] double longest_wait_of_service_s(const CheckedRun& run, const CheckedRound& round, double last_chunk_s);
/// Returns the longest time for a set-up that meets no outage, if all miners fetch theirs at once. It is kNoTime if
/// chance or a topology decides that.
[[nodiscard]] double longest_setup_s(const CheckedRun& run);

void check_chunks(const CheckedRun& run, const CheckedRound& round, const LawCheck& law);
void check_waits_in_tree(const CheckedRun& run, const CheckedRound& round, const LawCheck& law);
void check_heartbeats(const CheckedRun& run, const LawCheck& law);
void check_waits_for_sums(const CheckedRun& run, const LawCheck& law);
void check_held_results(const CheckedRun& run, const LawCheck& law);
void check_message_time(const CheckedRun& run, const LawCheck& law);
void check_causes(const CheckedRun& run, const LawCheck& law);
void check_arrivals(const CheckedRun& run, const LawCheck& law);
void check_setups(const CheckedRun& run, const LawCheck& law);
void check_capacity(const CheckedRun& run, const LawCheck& law);
void check_links(const CheckedRun& run, const LawCheck& law);
void check_leaders(const CheckedRun& run, const LawCheck& law);
void check_outages(const CheckedRun& run, const LawCheck& law);
void check_cuts(const CheckedRun& run, const LawCheck& law);
void check_waits(const CheckedRun& run, const LawCheck& law);
void check_votes(const CheckedRun& run, const LawCheck& law);
void check_shards(const CheckedRun& run, const LawCheck& law);
void check_blame(const CheckedRun& run, const LawCheck& law);
void check_paths(const CheckedRun& run, const LawCheck& law);
void check_books(const CheckedRun& run, const LawCheck& law);

}  // namespace stakemine::stress::checker
