// SPDX-License-Identifier: Apache-2.0
/// Decides on the size and the settings of a scaling study, and finds its limits, by simulating changes of its config
/// (as the causal profiler Coz does: Curtsinger and Berger 2015).
///
/// 1. Climbs from several starts try sizes and settings under the first two seeds, and then with servers, aggregators
///    and faster shared links. A large network is replaced by a miniature for this. The best few results race at their
///    real sizes on new seeds. Each winner gives up the nodes that gain little, and further seeds measure it
///    (DecidedDesign).
/// 2. The largest size also gets each change alone (Remedy): each setting, the worst group, link or region at the level
///    of the others, and the fields of each limit (config/relief.hpp). Halving finds the few fields that bring 90 % of
///    a limit's gain. These change by at most a factor of ten.
///
/// A remedy must achieve an AdviceAim in whole runs, under seeds that the search has not used, and do nine tenths of
/// the useful work. After a change of the design, a model must also learn as well as before. Every run goes into the
/// study's journal, so the search can be resumed, and repeated from there.
#pragma once

#include "stakemine/experiment/judgement.hpp"
#include "stakemine/study/scale.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::study {

class SearchProgress;
struct Decision;
struct LongRun;

/// A change that makes a network this many times as fast is worth an advice.
inline constexpr double kLeastGain = 1.1;

/// The factor by which a change speeds up a network: the geometric mean over the seeds, with its 95 % interval.
struct SpeedFactor {
  double value = 1;
  std::optional<statistics::Interval> interval = std::nullopt;
};

/// What a change asks for, the least first.
enum class AdviceKind : std::uint8_t {
  level,     ///< the worst group, link or region comes up to the others
  design,    ///< the same machines and links work together in another way, possibly with more servers
  purchase,  ///< everybody gets something faster
};
[[nodiscard]] std::string_view name_of(AdviceKind kind);

/// A figure without and with a change.
struct BeforeAndAfter {
  double before = 0, after = 0;
};

/// Names what a change achieves. The first value that holds is used.
enum class AdviceAim : std::uint8_t {
  target,     ///< it reaches a target that the network misses
  speed,      ///< it gains a tenth
  lost_work,  ///< it halves the lost work, or gets work done where none was; it may be slower
};
[[nodiscard]] std::string_view name_of(AdviceAim aim);

/// A figure that a change makes worse.
struct Harm {
  std::string figure;  ///< its path in summary.json
  BeforeAndAfter mean;
};

/// What a change does under the seeds of its factor.
struct AdviceCheck {
  AdviceAim aim = AdviceAim::speed;
  std::uint64_t new_seeds = 0;                 ///< 0: the figures are those of the search's own seed
  bool is_confirmed = false;                   ///< false with too few new seeds, or if the warm-up decides the gain
  BeforeAndAfter lost_share{};                 ///< means
  double worst_lost_share = 0;                 ///< of any seed, with the change
  std::optional<BeforeAndAfter> pay_moved{};   ///< the mean share of the pay that goes to other miners than by stake
  std::vector<Harm> harms{};                   ///< besides time, lost work and pay
  std::uint64_t reached = 0;                   ///< the seeds under which the changed network reaches the target
  std::optional<double> time_to_target_s{};    ///< its mean; absent unless all seeds reach it
  std::optional<BeforeAndAfter> idle_share{};  ///< the mean share of the miners without work in a round
  std::optional<BeforeAndAfter> round_s{};     ///< arithmetic means
  bool lacks_price = false;                    ///< it adds machines for which the config's prices have none
  std::optional<double> long_run_gain{};       ///< the factor in longer runs, if it differs from that of short ones
  std::optional<double> long_run_loss{};       ///< the lost share with the change in longer runs, if it differs
  std::optional<double> long_run_round_s{};    ///< the same for the round time
  /// The mean lost shares of the work, where `lost_share` counts shards. Absent if the shards are equal.
  std::optional<BeforeAndAfter> lost_work_share{};
  std::optional<BeforeAndAfter> cost{};  ///< geometric means; only with prices
};

/// A change of a config that was simulated.
struct Remedy {
  std::vector<std::string> limits;  ///< the names of the limits that it relieves
  std::vector<config::Override> set;
  std::string caution;  ///< what it costs; may be empty
  /// "virtual_time_s", or "speed_up" or "useful_rate" if the work of a round changes; and its values under the first
  /// seed.
  std::string metric;
  double before = 0, after = 0;
  /// Under the seeds of `check`, or in longer runs if it is larger there. Absent if no work was done before the change.
  std::optional<SpeedFactor> factor;
  /// The share of the time that vanishes if these fields are relieved completely; only for "virtual_time_s". A large
  /// network has this figure from its miniature.
  std::optional<double> time_share;
  double lost_share = 0;  ///< after the change, under the first seed
  // Studies that 0.4.0 or an earlier release stored have none of these.
  std::optional<AdviceKind> kind{};
  std::optional<BeforeAndAfter> round_s{};
  std::optional<BeforeAndAfter> cost{};  ///< of the whole run; only with prices
  std::optional<AdviceCheck> check{};    ///< absent in studies before 0.8.0
  bool adds_hardware = false;            ///< it needs further or faster machines or links
};

/// The gain of a network if all fields of one limit are relieved.
struct LimitGain {
  std::string limit;
  SpeedFactor factor;
  std::vector<config::Override> set{};  ///< gives this gain
  /// The miners of the miniature that has shown this limit to be far from the bottleneck, and that has given `factor`.
  /// It is 0 if the factor is from the real size.
  std::uint64_t miniature = 0;
};

/// Returns what the largest network would gain without each limit of limits.hpp, as far as the records tell it. The
/// largest gain comes first. A factor compares the accepted work per second.
[[nodiscard]] std::vector<LimitGain> gains_without_limits(const ScaleStudy& study,
                                                          std::span<const TrialRecord> records);

/// The names of the two parts of load imbalance, as limits.
inline constexpr std::string_view kMismatchLimit = "mismatch", kRoundingLimit = "rounding";
/// Whether this limit is a property of the miners that can cause a mismatch.
[[nodiscard]] bool is_source_of_mismatch(std::string_view limit);

/// The limit whose removal gains most; null unless one gains a tenth, with an interval above 1. If a more specific
/// limit gains about as much as a part of load imbalance, it is that one.
[[nodiscard]] const LimitGain* bottleneck_of(std::span<const LimitGain> limits);

struct SizeLimits {
  std::uint64_t nodes = 0;
  std::optional<experiment::Outcome> outcome;  ///< of the unchanged network; absent if it has no result
  bool is_complete = false;                    ///< whether no run of the search is missing
  /// Only of the largest size: the limits beyond those of limits.hpp, and those that ran only as a miniature.
  std::vector<LimitGain> gains;
  /// The settings of the decision and of the line with more hardware come first, fitted to this size, if they gain
  /// here. Only the largest size, or the largest that reaches a target, has further changes: the confirmed ones first,
  /// and then by the decision's score.
  std::vector<Remedy> remedies;
  bool only_faster_miners_help = false;
  double lost_share = 0;             ///< of the unchanged network, under the first seed
  bool is_decided_by_start = false;  ///< whether more rounds would change its figures
  /// The means of this size with the decision's settings, or else with more hardware; absent if a run fails.
  std::optional<double> advised_round_s{}, advised_speed_up{};
  bool has_untimed_messages = false;  ///< the coordinator has very many, and the config gives them no time
  /// A round without and with 5 % of noise in the speeds, if exactly equal miners change it by over a tenth.
  std::optional<BeforeAndAfter> round_s_with_noise{};
  std::vector<std::vector<config::Override>> skipped{};  ///< the changes that would take too long to simulate
  std::shared_ptr<const LongRun> long_run{};             ///< for the report: this size in longer runs; may be null
};

/// A decided size that lies between those of the study.
struct PeakSize {
  std::uint64_t nodes = 0;
  double round_s = 0;                              ///< the mean over its seeds
  std::optional<statistics::Interval> interval{};  ///< 95 %; absent for one seed
  double gain = 1;                                 ///< its useful work per second, divided by that of the best size
};

/// A size with its settings, and what they achieve under seeds that the search has not used.
struct DecidedDesign {
  std::uint64_t nodes = 0;
  std::vector<config::Override> set{};  ///< changes base_of_size(); empty for the config as written
  std::uint64_t rounds = 0;             ///< those of the config, or more if it stops at a target
  double time_s = 0;  ///< the mean time of a round; with a target, the total time over the runs that reach it
  std::optional<statistics::Interval> interval{};  ///< 95 %; absent for one seed
  std::uint64_t seeds = 0;
  /// False if the time is uncertain, a run misses the target, or a time limit is tight.
  bool is_confirmed = false;
  double lost_share = 0;                ///< of the shards
  std::vector<std::string> cautions{};  ///< sentences that say what the settings cost
  double lost_work_share = 0;           ///< of the work
};

struct LimitSearch {
  std::vector<SizeLimits> sizes;  ///< the largest first; empty for a stored study without this search
  std::optional<PeakSize> peak{};
  std::shared_ptr<const Decision> decision{};  ///< for the report: the best size with its settings; may be null
  /// The best design with the user's kinds of machines and links. Absent if none works, or the search is incomplete.
  std::optional<DecidedDesign> decided{};
  /// The best design with further servers, aggregators or shared links, if it scores 1.25 times better.
  std::optional<DecidedDesign> with_hardware{};
  /// Only if the search is incomplete: the best design that has run at its real size. It is never confirmed.
  std::optional<DecidedDesign> best_so_far{};
  [[nodiscard]] bool is_complete() const;
};

struct SizedRemedy {
  std::uint64_t nodes = 0;
  const Remedy* remedy = nullptr;  ///< in the search
};
/// All remedies in the order of advice.json: the decided ones, and then by their time to the target, and else as in
/// `search`.
[[nodiscard]] std::vector<SizedRemedy> ranked_remedies(const LimitSearch& search);

/// Is called after each run of the search. \param nodes of that run.
using SearchObserver = std::function<void(const SearchProgress& progress, std::uint64_t nodes)>;

/// Simulates what the search needs and the journal lacks, and appends the records. Call it after run_study(), with the
/// same options. All sizes share one queue of runs, unless the options ask for one at a time. After a stop, the result
/// is incomplete.
LimitSearch search_limits(const ScaleStudy& study, Journal& journal, const StudyOptions& options,
                          const SearchObserver& observer = {});
/// The result of the search as far as the records tell it. Simulates nothing.
[[nodiscard]] LimitSearch found_limits(const ScaleStudy& study, std::span<const TrialRecord> records);
/// Whether the records are those of a finished study that consists only of its grid, without limits and search.
[[nodiscard]] bool is_finished_grid(const ScaleStudy& study, std::span<const TrialRecord> records);

/// Whether a record with this number is a run of the search. These numbers are hashes of size, seed and change.
[[nodiscard]] constexpr bool is_search_trial(std::uint64_t trial) {
  return trial >> 62 == 1;
}

/// The config to which the remedies of a size apply. It stops at the study's target.
[[nodiscard]] experiment::ExperimentConfig base_of_size(const ScaleStudy& study, std::uint64_t nodes);
/// The config that decision.json has for a design.
[[nodiscard]] experiment::ExperimentConfig config_of_design(const ScaleStudy& study, const DecidedDesign& design);

}  // namespace stakemine::study
