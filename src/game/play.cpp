// SPDX-License-Identifier: Apache-2.0
#include "stakemine/game/play.hpp"

#include "stakemine/core/digest.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/interruption.hpp"

#include "game/game_study.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

namespace stakemine::game {
namespace {

using statistics::Verdict;

// The network without comparisons that only a single run needs.
experiment::ExperimentConfig plain(experiment::ExperimentConfig config) {
  config.report = {.attack_baselines = false, .fault_baselines = false, .split_pairs = 0};
  config.runtime.clock = experiment::Clock::simulated;
  return config;
}

Honesty honesty_of(const std::vector<Candidate>& best) {
  const auto any = [&](Verdict verdict) {
    return std::ranges::any_of(best, [&](const Candidate& one) { return one.measured.gain.verdict == verdict; });
  };
  if (any(Verdict::profitable)) return Honesty::exploitable;
  return best.empty() || any(Verdict::undecided) ? Honesty::undecided : Honesty::best_response;
}

class Play {
 public:
  Play(const experiment::ExperimentConfig& config, const PlayOptions& options)
      : rules_(plain(config)),
        options_(options),
        runs_(rules_, {.seed = config.seed,
                       .threads = options.threads,
                       .stop = options.stop,
                       .journal = options.journal,
                       .progress = options.progress,
                       .data = options.data}),
        study_{.rules = rules_,
               .honest = std::make_shared<const Setting>(Setting{.id = 0, .config = rules_, .honest = nullptr}),
               .options = options_of(rules_),
               .runs = runs_} {
    report_.description = config.description_text;
    report_.seed = config.seed;
    report_.tolerance = config.game.tolerance;
    report_.work_is_free = std::ranges::all_of(config.miners, [](const experiment::MinerGroup& group) {
      return group.work_cost.is_constant() && group.work_cost.constant() == 0;
    });
  }

  Report run() {
    try {
      find_deviations();
      if (rules_.game.coalitions) find_coalitions();
      if (rules_.game.dynamics) {
        report_.dynamics = follow_best_responses(study_, best_, report_.tried);
        tell();
      }
      if (report_.honesty == Honesty::exploitable) find_repairs();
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
    report_.pairs = runs_.rows();
  }
  void tell() {
    report_.runs = runs_.count();
    if (options_.found) options_.found(report_);
  }

  void find_deviations() {
    best_ = find_best_strategies({.rules = &rules_,
                                  .setting = study_.honest,
                                  .options = study_.options,
                                  .tolerance = rules_.game.tolerance,
                                  .most_pairs = rules_.game.pairs},
                                 runs_, report_.tried);
    for (const Candidate& candidate : best_) report_.deviations.push_back(row_of(candidate));
    report_.honesty = honesty_of(best_);
    report_.test_accuracy =
        runs_.test_accuracy(*study_.honest, kFirstCertifyingSeed, kFirstCertifyingSeed + kSeedsOfMeans);
    tell();
  }

  void find_coalitions() {
    for (const Candidate& candidate : best_) {
      // Members that keep their behaviour have nothing to agree on.
      if (std::ranges::none_of(candidate.changes, [](const auto& one) { return one.path.front() == "behavior"; }))
        continue;
      for (const Deviators order : {Deviators::smallest_first, Deviators::largest_first}) {
        report_.coalitions.push_back(find_coalition(study_, candidate, order));
        tell();
      }
    }
  }

  void find_repairs() {
    double stake = 0;
    for (const experiment::MinerGroup& group : rules_.miners)
      if (*group.count > 0)
        stake = std::max(stake, runs_.median_stake(*study_.honest, group.name, kFirstCertifyingSeed));
    for (const config::AxisConfig& rule : repairs_of(rules_, stake)) {
      report_.repairs.push_back(find_repair(study_, rule, best_, report_.tried));
      tell();
    }
  }

  experiment::ExperimentConfig rules_;
  const PlayOptions& options_;
  PairedRuns runs_;
  Study study_;
  std::vector<Candidate> best_;
  Report report_;
};

}  // namespace

void check_pay(const experiment::ExperimentConfig& config, const PlayOptions& options) {
  const Setting honest{.id = 0, .config = plain(config), .honest = nullptr};
  PairedRuns runs{
      honest.config,
      {.seed = config.seed, .threads = options.threads, .stop = options.stop, .progress = {}, .data = options.data}};
  if (const std::string reason = runs.early_end(honest, 0); !reason.empty())
    throw UserError(fmt::format("{}: /rounds: the network stops before its last round: {}", config.file, reason));
  if (!runs.costs(honest, 0, 1))
    throw UserError(
        fmt::format("{}: /incentives: nobody is paid in this network, and gains are shares of honest pay; "
                    "expected an \"emission_per_epoch\" above 0 and accepted work, which \"stakemine run\" shows",
                    config.file));
}

Report play(const experiment::ExperimentConfig& config, const PlayOptions& options) {
  return Play{config, options}.run();
}

std::vector<NamedHash> identity_of(const experiment::ExperimentConfig& config) {
  experiment::ExperimentConfig same = plain(config);
  same.runtime = {};
  return {{"config", fmt::format("{:016x}", hash_text(experiment::resolved_text(same)))}};
}

}  // namespace stakemine::game
