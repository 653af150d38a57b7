// SPDX-License-Identifier: Apache-2.0
#include "study/judge/ranking_check.hpp"

#include "experiment/summary/equal_miners.hpp"
#include "study/batch/lack_of_memory.hpp"
#include "study/judge/confirm.hpp"
#include "study/judge/sweep_check.hpp"

#include <algorithm>
#include <cmath>
#include <map>

namespace stakemine::study {
namespace {

using Reason = RankingCheck::Reason;

// Returns for each seed of the rival by what share the best option is better, or NaN if that option lacks the seed.
std::vector<double> leads_under_each_seed(const FigureEstimate& best, const FigureEstimate& rival,
                                          experiment::Better better) {
  const double sign = better == experiment::Better::higher ? 1 : -1;
  std::vector<double> leads;
  for (const auto& [seed, rival_value] : rival.by_seed) {
    const auto entry_of_best = best.by_seed.find(seed);
    if (entry_of_best == best.by_seed.end()) {
      leads.push_back(NAN);
    } else {
      leads.push_back(sign * relative_lead(entry_of_best->second, rival_value));
    }
  }
  return leads;
}

// Holds the tested options under new seeds. If only the best option is tested, `rival` is that option too.
struct RepeatedOptions {
  SweepOption best;
  SweepOption rival;
};

struct LeadTest {
  Ruling ruling = Ruling::untested;
  Reason reason = Reason::none;
  FailedRuns failures{};
};

// Offers the best option to confirm(). Its runs and those of its rival are repeated once, and it has no successor.
class RankingCandidate final : public Candidate {
 public:
  RankingCandidate(const SweepTrials& judged, const SweepRanking& ranking, SearchRuns& runs,
                   std::span<const CellEstimate> estimates)
      : judged_(judged), ranking_(ranking), runs_(runs), estimates_(estimates) {}

  RankingCheck run() && {
    Judge judge;
    check_.doubts = confirm(*this, {.first = judged_.repetitions(), .count = judged_.repetitions()}, judge);
    return std::move(check_);
  }

 private:
  [[nodiscard]] experiment::ExperimentConfig config_of(const SweepOption& option) const {
    return judged_.sweep().config(ranking_.settings.front() + option.cell);
  }

  JudgeRules rules() override {
    const std::vector<config::Override> changes = changes_of_option(judged_.sweep(), ranking_, ranking_.best());
    const bool tests_margin =
        std::ranges::any_of(changes, sets_time_limit) && can_be_slowed(config_of(ranking_.best()));
    return {.tests_margin = tests_margin, .max_seeds = 0, .is_at_boundary = false};
  }
  void record(Ruling ruling) override { ruling_ = ruling; }
  bool fall_back() override { return false; }
  Ruling settle() override { return ruling_; }

  // Repeats each run of the tested options under a new seed. Returns the records by the numbers of the repeated trials,
  // or none if one is missing.
  std::vector<TrialRecord> repeat_runs(Hardware hardware, Speeds speeds) {
    std::vector<RunRequest> requests;
    std::vector<CellEstimate> estimates;
    std::map<std::uint64_t, std::uint64_t> number_by_trial;
    for (const SweepOption* option : tested_) {
      for (const std::uint64_t row : option->rows) {
        const std::uint64_t index = judged_.run(row).trial;
        const Trial trial = judged_.sweep().trial(index);
        const SeedRange new_seed{.first = judged_.repetitions() + trial.repetition};
        requests.push_back(check_request(judged_.sweep(), trial.cell, new_seed, hardware, speeds));
        number_by_trial[index] = requests.back().runs.front().number;
        if (!estimates_.empty()) estimates.push_back(estimates_[trial.cell]);
      }
    }
    std::vector<TrialRecord> records;
    if (!runs_.prepare(requests, std::move(estimates))) return records;
    for (const auto& [index, number] : number_by_trial) records.emplace_back(*runs_.find(number)).trial = index;
    return records;
  }

  std::optional<RepeatedOptions> repeat_options(Hardware hardware, Speeds speeds) {
    const std::vector<TrialRecord> records = repeat_runs(hardware, speeds);
    if (records.empty()) return std::nullopt;
    if (std::ranges::any_of(records, lacks_memory)) {
      check_.reason = Reason::lack_of_memory;
      return std::nullopt;
    }
    const SweepTrials fresh{judged_.sweep(), judged_.metrics(), records};
    // The figure by which trials are judged depends on their results. Only the work counts on slower hardware.
    if (fresh.path() != judged_.path() && hardware == Hardware::as_described) return std::nullopt;
    return RepeatedOptions{candidate_in(fresh, tested_.front()->cell, ranking_.settings),
                           candidate_in(fresh, tested_.back()->cell, ranking_.settings)};
  }

  [[nodiscard]] LeadTest test_lead(const RepeatedOptions& repeated) const {
    // Judge by the failures first.
    const auto& [best, rival] = repeated;
    const bool fails_more_than_in_sweep = best.failures.failed > ranking_.best().failures.failed;
    if (fails_more_than_in_sweep) return {Ruling::refuted, Reason::own_failures, best.failures};
    if (best.estimate.rests_on_one_seed()) return {Ruling::by_chance, Reason::one_seed};
    const bool has_rival = tested_.size() > 1;
    if (!has_rival) {
      const Ruling ruling = best.failures.failed > 0 ? Ruling::by_chance : Ruling::confirmed;
      return {ruling, Reason::own_failures, best.failures};
    }
    if (rival.failures.failed > best.failures.failed)
      return {Ruling::confirmed, Reason::rival_failures, rival.failures};

    // Then judge by the lead over the rival. Equal values are no lead.
    if (best.estimate.value == rival.estimate.value) return {Ruling::refuted, Reason::lead};
    return {ruling_on(leads_under_each_seed(best.estimate, rival.estimate, judged_.traits().better)), Reason::lead};
  }

  // Returns two constraints: the best option keeps its lead, and its time limits keep its work on this hardware.
  std::optional<Sample> measure(SeedRange /*seeds*/, Hardware hardware) override {
    const std::optional<RepeatedOptions> repeated = repeat_options(hardware, Speeds::as_described);
    if (!repeated) return std::nullopt;
    const FailedRuns& of_best = repeated->best.failures;
    if (hardware == Hardware::as_described) {
      lead_ = test_lead(*repeated);
      check_.reason = lead_.reason;
      check_.failures = lead_.failures;
      lost_share_ = of_best.lost_share();
    }
    if (hardware == Hardware::slower) check_.slower = of_best;

    const Constraint leads{.holds = lead_.ruling != Ruling::refuted,
                           .is_inconclusive = lead_.ruling == Ruling::by_chance};
    const double added_loss = of_best.lost_share() - lost_share_;
    const Constraint keeps_work{.holds = !experiment::is_excessive_loss(added_loss), .slack = -added_loss};
    // One run stands for those of the sweep, on which the ranking rests.
    RunFacts of_sweep;
    if (std::ranges::any_of(ranking_.ranked, may_owe_place_to_rare_fault)) of_sweep.unobserved_faults = 1;
    return Sample{.constraints = {leads, keeps_work}, .runs = {of_sweep}};
  }

  LongerRuns repeat_for_longer() override {
    check_.longer = repeat_cells(judged_, &ranking_, runs_);
    LongerRuns longer{.changes_answer = check_.longer.is_overtaken};
    for (const NamedLongRun& cell : std::span{check_.longer.cells}.first(check_.longer.cells_of_best))
      longer.of_answer.push_back(cell.run);
    return longer;
  }

  NoisyRuns repeat_with_noise() override {
    const auto may_be_in_step = [this](const SweepOption* option) {
      const auto shares_link = [this](std::uint64_t row) {
        return has_flag(judged_.run(row), common_figure::kSharesLink);
      };
      return std::ranges::any_of(option->rows, shares_link) && experiment::may_stay_in_step(config_of(*option));
    };
    if (ruling_ < Ruling::by_chance || std::ranges::none_of(tested_, may_be_in_step)) return {};
    const std::optional<RepeatedOptions> noisy = repeat_options(Hardware::as_described, Speeds::noisy);
    if (!noisy) return {.are_missing = true};
    return {.changes_answer = test_lead(*noisy).ruling == Ruling::refuted};
  }

  const SweepTrials& judged_;
  const SweepRanking& ranking_;
  SearchRuns& runs_;
  std::span<const CellEstimate> estimates_;
  std::vector<const SweepOption*> tested_ = ranking_.to_confirm();
  LeadTest lead_;          // under the new seeds, on the described hardware
  double lost_share_ = 0;  // of the best option in these runs
  Ruling ruling_ = Ruling::untested;
  RankingCheck check_;
};

}  // namespace

RankingCheck check_ranking(const SweepTrials& judged, const SweepRanking& ranking, SearchRuns& runs,
                           std::span<const CellEstimate> estimates) {
  return RankingCandidate{judged, ranking, runs, estimates}.run();
}

}  // namespace stakemine::study
