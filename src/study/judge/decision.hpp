// SPDX-License-Identifier: Apache-2.0
/// Holds the result of the race of `scale`, with all that its report words.
#pragma once

#include "stakemine/study/limit_search.hpp"

#include "study/judge/doubts.hpp"
#include "study/judge/fixed_faults.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::study {

struct LongRun;

inline constexpr std::string_view kStragglerLimit = "stragglers";
inline constexpr std::string_view kDeadlineLimit = "the deadline";

/// Holds the means of one size under the seeds of the curve.
struct CurvePoint {
  std::uint64_t nodes = 0;
  double time_s = 0;  ///< of a round, or to the target
  double round_s = 0;
  double lost_share = 0;  ///< of the shards
  double lost_work = 0;   ///< the lost share of the work
  double speed_up = 0;    ///< 0 if it is unknown
  double throughput = 0;  ///< the useful work in a second, as in Probe::rated_work()
  double missed_ratings = 0;
  double wrong_share = 0;  ///< the share of the delivered work that is of no use
};

/// Holds the best of the designs that were simulated at one listed size.
struct BestPoint {
  enum class Settings : std::uint8_t { as_written, of_decision, of_fastest };
  Settings settings = Settings::as_written;
  CurvePoint point{};
  std::optional<double> written_s{};  ///< the time as written; absent if a run fails, or misses the target
};

/// Names a design with more nodes than a line, which is slightly faster.
struct FasterDesign {
  std::uint64_t nodes = 0;
  std::vector<config::Override> set{};
  double gain = 1;  ///< in useful work a second, or in the time to the target
  bool has_same_settings = false;
};

/// Holds a figure in which a line is clearly worse than a listed size as written.
struct HarmAgainstSize {
  Harm harm;
  std::uint64_t nodes = 0;
};

/// Says how a line differs from the config as written, in all key figures but the time.
struct SideEffects {
  std::vector<Harm> harms{};     ///< against the same size
  std::vector<Harm> benefits{};  ///< the figures in which it is better than the same size; `before` is that size's
  std::vector<HarmAgainstSize> harms_of_size{};     ///< further figures, against the other listed sizes
  std::vector<experiment::RunNote> new_warnings{};  ///< that most of its runs have, and few of those as written
};

/// Describes one line of the answer. Its means are those of the *promise*: the runs that measure the design again,
/// under seeds that the search has not used.
struct DecisionLine {
  DecidedDesign design;
  double wrong_share = 0;
  double idle_share = 0;
  double error_rate = 0;  ///< as in the table of the curve; `wrong_share` counts only the wrong part of a shard
  double run_s = 0;       ///< the duration of its longest run
  std::optional<FaultEvent> missed_fault{};  ///< it comes after the end of that run
  BeforeAndAfter pay_moved{};
  std::optional<double> cost{};             ///< of a whole run; only with prices
  std::optional<double> quality{};          ///< only if the task trains a model
  std::uint64_t reached = 0;                ///< the runs that reach the target
  Doubts doubts{};                          ///< about the promise
  std::optional<double> long_run_s{};       ///< only if longer runs differ
  std::optional<double> long_run_loss{};    ///< likewise
  std::optional<double> noisy_s{};          ///< only if noise in the speeds changes the time
  std::optional<CurvePoint> as_written{};   ///< the same size and seeds without the settings
  std::vector<CurvePoint> curve{};          ///< its settings at each size, ascending; empty without any
  std::optional<Remedy> remedy{};           ///< absent unless its settings achieve an AdviceAim
  std::string idle_group{};                 ///< the largest group that gets no work in any run; empty if there is none
  std::shared_ptr<const LongRun> longer{};  ///< may be null
  double throughput = 0;
  double missed_ratings = 0;
  /// The share of the time in which a coordinator is busy that all miners share, however many they are; else 0.
  double hub_utilisation = 0;
  SideEffects side_effects{};
  bool lacks_seeds = false;  ///< the budget has allowed too few seeds to confirm it
  /// The time in which the outages settle, if its runs are shorter and code of the user's prevents longer ones.
  std::optional<double> untested_horizon_s{};
  bool may_lack_margin = false;  ///< it sets a time limit, and its runs warn that real links would lose packets
  std::optional<FasterDesign> faster{};
};

/// Describes a run of the search that has failed, usually in a rule of the user's.
struct FailedRun {
  std::uint64_t nodes = 0;
  std::vector<config::Override> set{};
  std::uint64_t seed = 0;
  std::string failure{};
};

/// Names a size, or a change at that size, which has not taken part.
struct Untried {
  std::uint64_t nodes = 0;
  std::vector<config::Override> set{};
  double needed_budget = 0;  ///< if it is too slow to simulate
};

struct Decision {
  std::optional<DecisionLine> own{};        ///< it keeps the machines and the job
  std::optional<DecisionLine> hardware{};   ///< it adds servers, aggregators or shared links
  std::optional<DecisionLine> trade_off{};  ///< it changes the job, or upgrades the weakest machines
  std::vector<Untried> too_slow{};          ///< to simulate within the budget
  std::vector<Untried> too_large{};         ///< for the memory
  std::uint64_t runs_without_memory = 0;    ///< of the whole search
  std::uint64_t unlisted_changes = 0;       ///< they gain in short runs, but the budget allowed no confirmation
  /// These sizes missed the target, but their runs ended before the promised time.
  std::vector<std::uint64_t> undecided{};
  bool has_quorum = false;                 ///< the config as written drops work on purpose
  bool has_regions = false;                ///< a tree then has its aggregators in each region
  std::uint64_t max_rounds = 0;            ///< that a run had to reach the target
  std::optional<std::string> stop_when{};  ///< of all designs, if the study's target replaces that of the config
  /// Without a target: the size with the best model as written, if that is better than the decision's.
  std::optional<std::uint64_t> learns_more{};
  /// Names by limit the groups, links or regions of the largest size that cause it.
  std::map<std::string, std::vector<std::string>> slow_parts{};
  std::vector<FailedRun> failed_runs{};  ///< the one with the fewest changes first
  std::vector<CurvePoint> as_written{};  ///< each listed size with a result, ascending; empty with a target
  std::vector<BestPoint> best_curve{};   ///< each listed size with a result, ascending
  std::uint64_t fastest_nodes = 0;       ///< the size of BestPoint::Settings::of_fastest
  double spent_share = 0;                ///< of the budget; above 1 if that is too small for the races
  bool has_unfinished_climb = false;     ///< the budget has ended it
  bool counts_flop = false;              ///< otherwise a throughput counts shards
  bool misses_all_ratings = false;       ///< as written, at every listed size that does work
};

}  // namespace stakemine::study
