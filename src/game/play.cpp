// SPDX-License-Identifier: Apache-2.0
#include "game/play.hpp"

#include "stakemine/adversary/behavior.hpp"
#include "stakemine/core/digest.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/learning/config.hpp"

#include "core/interruption.hpp"
#include "experiment/config/changed_in_code.hpp"
#include "experiment/config/fixed_defaults.hpp"
#include "experiment/config/identity_text.hpp"
#include "experiment/run/simulate_as_is.hpp"
#include "game/game_study.hpp"
#include "game/long_run_gain.hpp"
#include "game/run_forecast.hpp"
#include "learning/placement/coordinator_placement.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

namespace stakemine::game {
namespace {

// The journal numbers the runs in the order in which a study asks for them. Raise this number if that order changes.
constexpr int kOrderOfRuns = 9;

Honesty honesty_of(const std::vector<Candidate>& best) {
  if (std::ranges::any_of(best, is_profitable)) return Honesty::exploitable;
  return best.empty() || std::ranges::any_of(best, is_undecided) ? Honesty::undecided : Honesty::best_response;
}

// Whether a miner never works, and uses nobody else's work either.
bool rides_free(const adversary::Behavior& behavior) {
  return behavior.work_share() == 0 && behavior.intermittence() == nullptr &&
         behavior.knowledge() == adversary::Knowledge::own_update;
}

// Returns the share of its pay that a miner keeps if it does no work, if that is all of it and nothing is taken.
std::optional<double> pay_without_work(const Candidate& candidate, const experiment::ExperimentConfig& rules,
                                       const std::vector<PairRow>& pairs) {
  constexpr double kSmallLoss = -0.01, kLargeLoss = -0.1;
  const Deviation& deviation = candidate.deviation;
  const auto group_in = [&](const experiment::ExperimentConfig& network) {
    return std::ranges::find(network.miners, deviation.group, &experiment::MinerGroup::name);
  };
  const auto own = group_in(rules), changed = group_in(*deviation.alternative);
  if (own == rules.miners.end() || !rides_free(*changed->behavior.make()) ||
      changed->identities != own->identities || !deviation.with.empty() ||
      candidate.measured.gain.interval.high < kSmallLoss)
    return std::nullopt;
  std::vector<double> honest, deviating;
  for (const PairRow& pair : pairs) {
    if (pair.group != deviation.group || pair.strategy != deviation.strategy) continue;
    honest.push_back(pair.weight * pair.pay);
    deviating.push_back(pair.weight * pair.deviating_pay);
  }
  if (honest.size() < 2 || std::ranges::max(honest) <= 0) return std::nullopt;
  const statistics::PairedGain change = statistics::paired_gain({honest, deviating, honest});
  if (change.gain < kSmallLoss || change.interval.low < kLargeLoss) return std::nullopt;
  return 1 + change.gain;
}

class Play {
 public:
  Play(const experiment::ExperimentConfig& config, const PlayOptions& options)
      : rules_(played_config(config)),
        options_(options),
        runs_(rules_, {.seed = config.seed,
                       .threads = options.threads,
                       .stop = options.stop,
                       .journal = options.journal,
                       .progress = [this](std::uint64_t runs) { show_progress(runs); },
                       .data = options.data}),
        study_{.rules = rules_,
               .honest = Setting::of_rules(0, rules_),
               .options = options_of(rules_),
               .runs = runs_,
               .play = options},
        forecast_(study_) {
    report_.description = config.description_text;
    report_.seed = config.seed;
    report_.tolerance = config.game.tolerance;
    report_.not_tried = untried_of(study_);
    report_.work_is_free = std::ranges::all_of(config.miners, [](const experiment::MinerGroup& group) {
      return group.work_cost.is_constant() && group.work_cost.constant() == 0;
    });
  }

  Report run() {
    try {
      judge_network();
      keep_number_of_shards();
      find_deviations();
      forecast_.begin(RunForecast::Part::coalitions, runs_.count());
      if (rules_.game.coalitions) test_coalitions();
      forecast_.begin(RunForecast::Part::dynamics, runs_.count());
      if (rules_.game.dynamics) {
        study_.begin("following best responses");
        report_.dynamics = follow_best_responses(study_, best_, report_.tried);
        tell();
      }
      forecast_.begin(RunForecast::Part::repairs, runs_.count());
      if (report_.honesty == Honesty::exploitable) find_repairs(study_, best_, report_, [&] { tell(); });
      report_.is_complete = true;
    } catch (const Interrupted&) {
      report_.is_complete = false;
    }
    finish();
    return std::move(report_);
  }

 private:
  void finish() {
    report_.runs = runs_.count();
    report_.digest = runs_.digest();
    if (!report_.are_gains_final)
      report_.tried.insert(report_.tried.end(), report_.deviations.begin(), report_.deviations.end());
    report_.pairs = runs_.rows();
  }
  void tell() {
    report_.runs = runs_.count();
    if (options_.found) options_.found(report_);
  }

  void show_progress(std::uint64_t runs) const {
    if (options_.expects) options_.expects(forecast_.runs_left(runs));
    if (options_.progress) options_.progress(runs);
  }

  void judge_network() {
    report_.honest_run = run_as_configured(rules_, options_);
    study_.measure = experiment::judge(*report_.honest_run).measure;
    if (options_.found_so_far) options_.found_so_far(report_);
  }

  // By default, the rows are cut into four shards for each identity. Work costs money for each shard, so the same rows
  // would cost everybody more as soon as one member splits.
  void keep_number_of_shards() {
    using learning::CoordinatorPlacement;
    const auto* const task = rules_.task.options_as<learning::LearningTaskConfig>();
    const auto* const cut = task == nullptr ? nullptr : task->placement.options_as<CoordinatorPlacement::Options>();
    if (cut == nullptr || cut->shards || cut->shards_per_miner || report_.work_is_free) return;
    const std::uint64_t shards = CoordinatorPlacement::kDefaultShardsPerMiner * rules_.miner_count();
    const auto kept = study_.make_setting(experiment::edit_config(rules_, {{{"task", "placement", "shards"}, shards}}));
    if (!runs_.can_run(*kept, 0)) return;  // There are fewer rows, so each is a shard with any number of identities.
    rules_ = kept->config;
    study_.honest = Setting::of_rules(0, rules_);
  }

  void keep_deviations(const std::vector<Candidate>& best) {
    forecast_.learn(best);
    report_.deviations.clear();
    report_.pay_without_work.clear();
    for (const Candidate& candidate : best) {
      if (!candidate.measured.failure.empty()) continue;
      report_.deviations.push_back(candidate.widened.value_or(row_of(candidate)));
      const std::string& group = candidate.deviation.group;
      if (std::ranges::count(report_.pay_without_work, group, &PayWithoutWork::group) > 0) continue;
      if (const auto share = pay_without_work(candidate, rules_, runs_.rows()))
        report_.pay_without_work.push_back({group, *share, candidate.deviation.strategy});
    }
  }

  // All looks count as comparisons, so a gain that is certain after the first one is a verdict.
  void keep_early_deviations(const std::vector<Candidate>& best) {
    keep_deviations(best);
    report_.are_gains_final = false;
    report_.honesty = honesty_of(best);
    if (report_.honesty != Honesty::exploitable) report_.honesty.reset();
    if (options_.found_so_far) options_.found_so_far(report_);
    study_.begin("measuring the gains more precisely");
  }

  void find_deviations() {
    study_.begin("searching for deviations");
    std::vector<Untried> impossible;
    best_ = find_best_strategies({.rules = &rules_,
                                  .setting = study_.honest,
                                  .options = study_.options,
                                  .tolerance = rules_.game.tolerance,
                                  .most_pairs = rules_.game.pairs,
                                  .found_so_far = [&](const auto& best) { keep_early_deviations(best); },
                                  .impossible = &impossible},
                                 runs_, report_.tried);
    report_.not_tried.insert(report_.not_tried.begin(), impossible.begin(), impossible.end());
    keep_deviations(best_);
    report_.are_gains_final = true;
    report_.honesty = honesty_of(best_);
    // A gain is a share of honest pay, so the deviations of unpaid miners could not be tested.
    if (report_.honesty == Honesty::best_response && !impossible.empty() &&
        !runs_.pays_miners(*study_.honest, kFirstCertifyingSeed))
      report_.honesty = Honesty::undecided;
    if (report_.honesty == Honesty::best_response) {
      std::vector<Candidate> nearest = best_;
      sort_by_gain(nearest);
      report_.long_run = gain_in_long_run(study_, rules_, *report_.honest_run, nearest);
    }
    const std::uint64_t last = kFirstCertifyingSeed + kSeedsOfMeans;
    report_.test_accuracy = runs_.test_accuracy(*study_.honest, kFirstCertifyingSeed, last);
    report_.score = runs_.score(*study_.honest, study_.measure, kFirstCertifyingSeed, last);
    tell();
  }

  void test_coalitions() {
    for (const Candidate& candidate : best_) {
      if (!changes_behavior(candidate)) continue;  // Such members have nothing to agree on.
      if (candidate.deviation.has_place() && is_profitable(candidate)) continue;  // The table names who gains alone.
      study_.begin("testing coalitions that play " + candidate.deviation.strategy.text());
      find_coalitions(study_, candidate, [&](CoalitionReport coalition) {
        report_.coalitions.push_back(std::move(coalition));
        tell();
      });
    }
  }

  experiment::ExperimentConfig rules_;
  const PlayOptions& options_;
  PairedRuns runs_;
  Study study_;
  RunForecast forecast_;
  std::vector<Candidate> best_;
  Report report_;
};

}  // namespace

experiment::ExperimentConfig played_config(experiment::ExperimentConfig config) {
  config.report = {.attack_baselines = false, .fault_baselines = false, .split_pairs = 0};
  config.runtime.clock = experiment::Clock::simulated;
  config.stop_when.reset();  // Profits can be compared only over equal numbers of rounds.
  return config;
}

experiment::Summary run_as_configured(const experiment::ExperimentConfig& config, const PlayOptions& options) {
  experiment::ExperimentConfig threaded = config;
  threaded.runtime.threads = options.threads;
  experiment::Summary summary =
      experiment::simulate_as_is(threaded, {.stop = options.stop, .data = options.data.get()}).summary;
  if (summary.interrupted) throw Interrupted{};
  return summary;
}

void check_pay(const experiment::ExperimentConfig& config, const PlayOptions& options) {
  const auto network = Setting::of_rules(0, played_config(config));
  const Setting& honest = *network;
  PairedRuns runs{
      honest.config,
      {.seed = config.seed, .threads = options.threads, .stop = options.stop, .progress = {}, .data = options.data}};
  if (const std::string reason = runs.early_end(honest, 0); !reason.empty())
    throw UserError(fmt::format("{}: /rounds: the network stops before its last round: {}", config.file, reason));
  if (runs.costs(honest, 0, 1)) return;
  if (const experiment::Judgement judgement = runs.judgement(honest, 0); !judgement.cause.empty())
    throw UserError(
        fmt::format("{}: the network fails: {}. So nobody is paid, and gains are shares of honest pay; change the "
                    "config until \"stakemine run\" shows accepted work",
                    config.file, judgement.cause));
  throw UserError(
      fmt::format("{}: /incentives: nobody is paid in this network, and gains are shares of honest pay; "
                  "expected an \"emission_per_epoch\" above 0 and accepted work, which \"stakemine run\" shows",
                  config.file));
}

Report play(const experiment::ExperimentConfig& config, const PlayOptions& options) {
  const experiment::ExperimentConfig whole = experiment::with_fixed_defaults(experiment::completed(config));
  return Play{whole, options}.run();
}

std::vector<NamedHash> identity_of(const experiment::ExperimentConfig& config) {
  experiment::ExperimentConfig same = played_config(config);
  same.runtime = {};
  // If this part and the build differ, a journal's runs are set aside and computed again.
  const std::string text = fmt::format("{}order {}", experiment::identity_text(same), kOrderOfRuns);
  return {{"config", fmt::format("{:016x}", hash_text(text))}};
}

}  // namespace stakemine::game
