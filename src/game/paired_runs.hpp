// SPDX-License-Identifier: Apache-2.0
/// Runs a network with and without a deviation of some members. Both runs have the same seed, so that they differ only
/// by what follows from the deviation.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/digest.hpp"
#include "stakemine/game/report.hpp"
#include "stakemine/statistics/paired_gain.hpp"
#include "stakemine/study/journal.hpp"

#include "experiment/run/variants.hpp"
#include "tasks/loaded_data.hpp"

#include <algorithm>
#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

namespace stakemine::game {

/// A network in which nobody deviates.
struct Setting {
  std::uint64_t id = 0;  ///< unique among all settings; 0: the network as it is configured
  experiment::ExperimentConfig config;
  std::shared_ptr<const Setting> honest;  ///< the same network with honest members; null if this is it
  /// For each group that cheats in the config: the same network, in which this group works honestly.
  std::map<std::string, std::shared_ptr<const Setting>, std::less<>> baselines{};
  std::uint64_t variant = 0;  ///< from 1 for such a baseline, which has the `id` of its network
  std::string failure{};      ///< why such a baseline cannot run

  /// Returns a network with its baselines.
  [[nodiscard]] static std::shared_ptr<const Setting> of_rules(std::uint64_t id, experiment::ExperimentConfig config);
};

/// The network against which the deviations of this group are measured.
[[nodiscard]] std::shared_ptr<const Setting> baseline_of(const std::shared_ptr<const Setting>& setting,
                                                         std::string_view group);

/// Which members of a group deviate. Coalitions consist of the members with the smallest or the largest stakes. A
/// single random member is drawn half of the time in proportion to stake, since large stakes determine most of the
/// gain; its pair then counts less. The last four take a member from some places in the order of the config, of
/// falling stakes, of falling costs, or of another falling property.
enum class Deviators { random, largest, smallest_first, largest_first, listed, by_stake, by_cost, by_property };

struct MemberProperty;

struct Deviation {
  std::shared_ptr<const Setting> setting;
  std::shared_ptr<const experiment::ExperimentConfig> alternative;  ///< has the description that the members get
  StrategyReport strategy;
  std::string group;
  std::vector<std::string> with;  ///< groups that share the profit
  Deviators who = Deviators::random;
  std::uint64_t count = 1;
  std::vector<std::uint64_t> eligible;  ///< members that may deviate, ascending; empty: all
  bool leaves = false;                  ///< the members leave, with a profit of 0
  bool attacks = false;                 ///< shares runs only with other attacks, since it may change the pay of others
  std::uint64_t place = 0, span = 1;    ///< the first of the places from which members are taken, and their number
  const MemberProperty* property = nullptr;  ///< for by_property
  std::string region{};                      ///< for by_property without a property: where these members are

  [[nodiscard]] bool has_place() const { return who >= Deviators::listed; }
};

/// Whether a group has so many members that several of them deviate in the same run.
[[nodiscard]] bool is_large(const experiment::ExperimentConfig& config, std::string_view group);

/// The number of pairs that measure a deviation as well as `pairs` pairs with one member each. In large groups, a few
/// suffice, since each pair contains many members.
[[nodiscard]] std::uint64_t enough_pairs(const Deviation& deviation, std::uint64_t pairs);

/// The result of a pair of runs. Amounts are in units of money.
struct Pair {
  std::uint64_t seed = 0;
  std::uint64_t member = 0, members = 1;  ///< the first one that deviates, and their number
  double weight = 1;  ///< in the gain: the probability of a uniform draw divided by that of the actual one
  double stake = 0;   ///< of all that deviate, in tokens
  double honest = 0, deviating = 0, pay = 0;
  double detections = 0, detection_cost = 0;
  std::optional<double> test_accuracy;     ///< without the deviation
  std::string failure;                     ///< why a run was impossible; empty if both were possible
  double mean_pay = 0, deviating_pay = 0;  ///< see PairRow

  void serialize(Archive& archive);
};

/// Not thread-safe.
class PairedRuns {
 public:
  struct Options {
    std::uint64_t seed = 0;
    unsigned threads = 1;  ///< ≥ 1
    std::stop_token stop;
    study::Journal* journal = nullptr;  ///< stores finished pairs, and returns those of an earlier process; may be null
    std::function<void(std::uint64_t runs)> progress;  ///< called after each pair; may be empty
    std::shared_ptr<tasks::LoadedData> data = std::make_shared<tasks::LoadedData>();
  };
  /// Collective (study/batch/batch.hpp), as are the functions that make runs.
  /// \param config determines how many runs fit into memory side by side. \throws UserError if not even one fits.
  PairedRuns(const experiment::ExperimentConfig& config, Options options);

  /// Runs every deviation under the seeds with the numbers [first, last). \return [deviations][seeds] \throws
  /// Interrupted, UserError
  [[nodiscard]] std::vector<std::vector<Pair>> run(std::span<const Deviation> deviations, std::uint64_t first,
                                                   std::uint64_t last);

  /// Sums over the owners in the order in which they join a coalition: entry k is the share of the group's stake that
  /// the first k have, as a mean over the seeds [first, last). \param order smallest_first or largest_first.
  [[nodiscard]] std::vector<double> joined_shares(const Setting& setting, std::string_view group, Deviators order,
                                                  std::uint64_t first, std::uint64_t last);
  /// Mean test accuracy without a deviation; absent if the task has none.
  [[nodiscard]] std::optional<double> test_accuracy(const Setting& setting, std::uint64_t first, std::uint64_t last);

  /// Mean of a measure without a deviation; absent for the time, and if no run has a value.
  [[nodiscard]] std::optional<double> score(const Setting& setting, experiment::Measure measure, std::uint64_t first,
                                            std::uint64_t last);

  /// Whether the network can run under the seed with this number.
  [[nodiscard]] bool can_run(const Setting& setting, std::uint64_t number) {
    return honest_runs(setting, number, number + 1).front()->failure.empty();
  }
  /// Why the network stops before its last round under the seed with this number; empty if it does not.
  [[nodiscard]] std::string early_end(const Setting& setting, std::uint64_t number) {
    return honest_runs(setting, number, number + 1).front()->early_end;
  }
  /// The judgement of the run without a deviation under the seed with this number. \pre can_run()
  [[nodiscard]] experiment::Judgement judgement(const Setting& setting, std::uint64_t number) {
    return honest_runs(setting, number, number + 1).front()->judgement;
  }
  /// Mean costs without a deviation; absent if the network cannot run or pays nobody.
  [[nodiscard]] std::optional<RuleCosts> costs(const Setting& setting, std::uint64_t first, std::uint64_t last);
  /// [owners] the profits of a group without a deviation, under the seed with this number.
  [[nodiscard]] std::vector<double> profits(const Setting& setting, std::string_view group, std::uint64_t number) {
    return honest_runs(setting, number, number + 1).front()->groups.find(group)->second.profit;
  }
  /// The same for the stakes, in tokens.
  [[nodiscard]] std::vector<double> stakes(const Setting& setting, std::string_view group, std::uint64_t number) {
    return honest_runs(setting, number, number + 1).front()->groups.find(group)->second.stake;
  }
  /// The number of owners of miners with less than this stake in tokens, under the seed with this number.
  [[nodiscard]] std::uint64_t miners_below(const Setting& setting, double stake, std::uint64_t number);
  /// Whether any miner is paid in the honest run with this number.
  [[nodiscard]] bool pays_miners(const Setting& setting, std::uint64_t number);

  [[nodiscard]] std::uint64_t seed_of(std::uint64_t number) const;
  /// Number of runs so far, including those of earlier processes.
  [[nodiscard]] std::uint64_t count() const { return deviating_runs_ - unfinished_runs_ + honest_runs_.size(); }
  [[nodiscard]] std::string digest() const { return digest_.text(); }
  [[nodiscard]] const std::vector<PairRow>& rows() const { return rows_; }

 private:
  struct Columns {
    std::vector<double> pay, profit, stake, updates;  // [owners of the group]

    void serialize(Archive& archive) { archive(pay, profit, stake, updates); }
  };
  /// The run without a deviation.
  struct Honest {
    std::map<std::string, Columns, std::less<>> groups{};
    std::optional<double> test_accuracy{};
    experiment::Judgement judgement{};
    std::optional<RuleCosts> costs{};
    std::string digest{};
    std::string early_end{};
    std::string failure{};  // why the run was impossible; all other members are then empty

    void serialize(Archive& archive);
  };
  struct HonestKey {
    HonestKey(const Setting& setting, std::uint64_t its_seed) : id(setting.id), variant(setting.variant), seed(its_seed) {}
    auto operator<=>(const HonestKey&) const = default;

    std::uint64_t id, variant, seed;
  };
  /// Deviations that share a run, each of other members.
  struct Bundle {
    std::vector<const Deviation*> deviations;
    std::uint64_t members_each = 1;
    std::uint64_t first_trial = 0;
    std::vector<Pair> pairs{};  // [deviations]
    std::string digest{};
  };
  /// Runs of a setting under one seed. They share its data.
  struct Job {
    const Setting* setting = nullptr;
    std::uint64_t seed = 0;
    std::shared_ptr<const Honest> honest{};  // the setting's own run
    std::shared_ptr<const Honest> paying{};  // the run that determines honest pay
    std::vector<Bundle> bundles{};
    std::uint64_t seed_number = 0;
    unsigned threads = 1;  // of each run

    [[nodiscard]] std::uint64_t deviating_runs() const {
      return static_cast<std::uint64_t>(
          std::ranges::count_if(bundles, [](const Bundle& bundle) { return !bundle.deviations.front()->leaves; }));
    }
  };

  /// If the runs without a deviation take much memory, frees those of settings that are not in use. The first one is
  /// always kept.
  void forget_settings_except(std::span<const Deviation> deviations);
  /// Runs without a deviation.
  [[nodiscard]] std::vector<std::shared_ptr<const Honest>> honest_runs(const Setting& setting, std::uint64_t first,
                                                                       std::uint64_t last);
  [[nodiscard]] std::vector<Job> plan(std::span<const Deviation> deviations, std::uint64_t seed);
  /// Restores the pairs of bundles that the journal contains, and removes these bundles from the job.
  void restore(Job& job, std::vector<Bundle>& done) const;
  /// Divides the bundles among more jobs if there are too few for all threads.
  [[nodiscard]] std::vector<Job> widened(std::vector<Job> jobs) const;
  /// Keeps the runs without a deviation, and calls `ended` for each job. \throws Interrupted
  void run_jobs(std::vector<Job>& jobs, const std::function<void(const Job&)>& ended);
  /// Writes the honest runs that the job lacks, and the results of its bundles.
  void run_job(Job job, unsigned threads, Archive& result) const;
  void read_job(Job& job, Archive& result);
  using HonestSource = std::function<std::shared_ptr<const Honest>(const Setting&)>;
  static void complete_honest_runs(Job& job, const HonestSource& source);
  [[nodiscard]] static Honest run_honest(const Setting& setting, experiment::SeedRuns& runs, unsigned threads);
  void run_bundle(const Job& job, experiment::SeedRuns& runs, Bundle& bundle) const;
  /// Runs each deviation of the bundle alone, so that an impossible one does not hide the others.
  void run_separately(const Job& job, experiment::SeedRuns& runs, Bundle& bundle) const;
  void store(const Bundle& bundle);

  Options options_;
  experiment::SimulateOptions simulate_;
  std::uint64_t owners_ = 0;  // of all groups
  std::size_t width_ = 1;     // as study::batch_width()
  double run_bytes_ = 0, memory_limit_bytes_ = 0;
  std::map<HonestKey, std::shared_ptr<const Honest>> honest_;
  std::set<HonestKey> honest_runs_;
  std::vector<study::TrialRecord> stored_;  // ascending by trial
  std::uint64_t trials_ = 0, deviating_runs_ = 0;
  std::uint64_t unfinished_runs_ = 0;  // deviating runs that are planned, but have no result yet
  EventDigest digest_;
  std::vector<PairRow> rows_;
};

}  // namespace stakemine::game
