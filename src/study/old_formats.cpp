// SPDX-License-Identifier: Apache-2.0
#include "study/old_formats.hpp"

#include "stakemine/core/versions.hpp"
#include "stakemine/study/limit_search.hpp"

#include "study/runs/scale_record.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

// Hides from the judge what the releases before 0.10.0 did not consider.
class OldJournalSource final : public CandidateSource {
 public:
  explicit OldJournalSource(CandidateSource& inner) : inner_(&inner) {}

  [[nodiscard]] bool has_ended() const { return has_ended_; }

  JudgeRules rules() override { return inner_->rules(); }
  void record(Ruling ruling) override { inner_->record(ruling); }

  bool fall_back() override {
    has_ended_ = !inner_->fall_back();
    return !has_ended_;
  }

  // Runs the candidate as an old release did. An empty sample stands in for the runs that it did not make.
  std::optional<Sample> measure(SeedRange seeds, Hardware hardware) override {
    // Old releases gave the last candidate no further seeds, and never tried longer time limits.
    if (has_ended_) return std::nullopt;
    if (hardware == Hardware::slower_with_long_limits) return Sample{};
    std::optional<Sample> sample = inner_->measure(seeds, hardware);
    if (!sample) {
      // They tested a safer time limit only on slower hardware, so its runs on the config's hardware may be missing.
      const bool may_have_been_skipped = hardware == Hardware::as_described && rules().tests_margin;
      if (may_have_been_skipped) return Sample{};
      return std::nullopt;
    }
    for (RunFacts& run : sample->runs) run.unobserved_faults.reset();  // They ignored which faults had struck.
    return sample;
  }

 private:
  CandidateSource* inner_;
  bool has_ended_ = false;  // whether no further candidate is left
};

// The indices of the judge's rules in their record, as values_to_store() writes it.
struct StoredRuleIndex {
  static constexpr std::size_t kIsStochastic = 0;
  static constexpr std::size_t kHasRareFaults = 1;
  static constexpr std::size_t kMaxSeeds = 2;
  static constexpr std::size_t kHasOwnRule = 3;
  static constexpr std::size_t kTestsMargin = 4;
  static constexpr std::size_t kCount = 5;
};

// Whether the releases before 0.12.0 let a figure with this name have the kind `steady`.
bool was_steady_by_name(std::string_view name) {
  constexpr auto kSteady =
      std::to_array<std::string_view>({"round_s", "per_round", "response_s", "latency_mean_s", "latency_median_s",
                                       "overhead", "error_rate", "caught_share", "wrong_share", "reward_share",
                                       "pay_share", "pay_against_honest", "honest_share", "validators_share"});
  return std::ranges::count(kSteady, name) > 0;
}

}  // namespace

bool has_head_checksum(std::uint64_t format) {
  return format != 1;
}

// Kinds are stored since 0.10.0. These are the ones on which an answer or its layout depends.
std::string kind_of_old_note(std::string_view topic, std::string_view text) {
  if (topic == "defaults") return "defaults";
  if (topic == "no effect") return "no_effect";
  if (topic == "step time") return "step_time";
  if (text.starts_with("/identity/")) return "shut_out";
  if (text.starts_with("real rounds may take")) return "packet_loss";
  if (text.ends_with("set /protocol/message_time")) return "untimed_messages";
  return "other";
}

// The trials of 0.1.0 and 0.2.0 stored no values for the search.
bool has_limit_search(std::span<const TrialRecord> records) {
  return std::ranges::any_of(records, has_probe_values);
}

bool decide_as_old_judge(Judge& judge, CandidateSource& source, SeedRange seeds) {
  OldJournalSource old{source};
  const bool has_all_runs = judge.decide(old, seeds);
  // The journal is also complete if it lacks only the further seeds of the last candidate.
  return has_all_runs || old.has_ended();
}

StoredRules stored_rules(const PlanConfig& plan, const TrialRecord* stored) {
  using Index = StoredRuleIndex;
  StoredRules rules;
  if (stored == nullptr) {
    // Version 0.9.0 added both `digits` and the rules for a candidate at a boundary.
    rules.is_at_boundary = plan.digits.has_value();
    rules.has_old_judge = true;
    return rules;
  }

  // Pad the record with absent values, because that of 0.9.0 has only the first three.
  std::vector<std::optional<double>> values = stored->values;
  values.resize(Index::kCount);
  rules.has_old_judge = !values[Index::kTestsMargin].has_value();  // Later judges store this value.
  // An absent value differs from both 0 and 1, so `!= 0.0` defaults to true, and `== 1.0` to false.
  rules.is_stochastic = values[Index::kIsStochastic] != 0.0;
  rules.has_rare_faults = values[Index::kHasRareFaults] == 1.0;
  rules.has_own_rule = values[Index::kHasOwnRule] == 1.0;
  rules.tests_margin = values[Index::kTestsMargin] != 0.0 && is_time_limit_field(plan.pointer);
  const double seeds = values[Index::kMaxSeeds].value_or(0);
  if (seeds > 0) rules.max_seeds = static_cast<std::uint64_t>(std::min(seeds, double{kMostPlanSeeds}));
  return rules;
}

std::vector<std::optional<double>> values_to_store(const JudgeRules& rules) {
  return {rules.is_stochastic, rules.has_rare_faults, rules.max_seeds, rules.has_own_rule, rules.tests_margin};
}

// Before 0.10.0, the means of the first new seeds decided, so these rules allow no further seeds.
std::optional<JudgeRules> old_rules_of_designs(std::uint64_t format) {
  constexpr std::uint64_t kFirstFormatWithJudge = 10;
  if (format >= kFirstFormatWithJudge) return std::nullopt;
  return JudgeRules{.max_seeds = 0, .is_at_boundary = false};
}

// Whether the records are those of a finished study of 0.1.0, which ran only the trials of the grid.
bool is_finished_grid(const ScaleStudy& study, std::span<const TrialRecord> records) {
  if (has_limit_search(records)) return false;
  const auto is_trial = [&](const TrialRecord& record) { return record.trial < study.trial_count(); };
  const auto recorded_trials = static_cast<std::uint64_t>(std::ranges::count_if(records, is_trial));
  return recorded_trials == study.grid_trials();
}

bool predates_table_of_figures(const std::vector<NamedHash>& identity) {
  constexpr std::uint64_t kFirstResultsWithTable = 11;
  return results_version_of(identity) < kFirstResultsWithTable;
}

experiment::FigureTraits traits_by_name(std::string_view path) {
  using enum experiment::LostWork;
  const std::string_view name = path.substr(path.rfind('/') + 1);
  experiment::FigureTraits traits = traits_of(path);

  // Turn today's traits into the old ones. First make the figures `plain` that had no steady state then.
  const bool is_newly_steady = traits.kind == FigureKind::steady && !was_steady_by_name(name);
  if (is_newly_steady || name == "busy_forward" || name == "busy_back") traits.kind = FigureKind::plain;

  // For a figure of the user's, guess the effect of lost work: it makes a time or a number of bytes look better.
  if (traits.lost_work == unknown) {
    const bool is_time_or_bytes = name.ends_with("_s") || name.find("bytes") != std::string_view::npos;
    traits.lost_work = is_time_or_bytes ? flatters_run : no_gain;
  }
  // In old releases, a quality or a total until a target switched off the implied condition on the useful work, whether
  // the goal wanted it high or low. Today only the trait `counted` has that effect.
  const bool is_quality =
      name.starts_with("test_") || name == "train_loss" || name == "error_rate" || path.starts_with("scores/");
  if (is_quality || traits.lost_work == until_target) traits.lost_work = counted;

  // A demand for a high value of one of these figures let the size of the job vary.
  traits.sizes_job = path == "speed_up" || path == "efficiency" || path == "parallel_efficiency";
  return traits;
}

}  // namespace stakemine::study
