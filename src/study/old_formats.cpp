// SPDX-License-Identifier: Apache-2.0
#include "study/old_formats.hpp"

#include "stakemine/core/versions.hpp"
#include "stakemine/study/limit_search.hpp"

#include "study/runs/scale_record.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

// Hides from the judge what the releases before 0.10.0 did not consider. They ignored which faults had struck, never
// tried longer time limits, tested safer limits only on slower hardware, and gave the last candidate no further seeds.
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

  std::optional<Sample> measure(SeedRange seeds, Hardware hardware) override {
    if (has_ended_) return std::nullopt;
    if (hardware == Hardware::slower_with_long_limits) return Sample{};
    std::optional<Sample> sample = inner_->measure(seeds, hardware);
    if (!sample) return hardware == Hardware::as_described && rules().tests_margin ? Sample{} : sample;
    for (RunFacts& run : sample->runs) run.unobserved_faults.reset();
    return sample;
  }

 private:
  CandidateSource* inner_;
  bool has_ended_ = false;
};

}  // namespace

bool has_head_checksum(std::uint64_t format) {
  return format != 1;
}

// Kinds are stored since 0.10.0. These are the ones on which an answer or its layout depends.
std::string kind_of_old_note(std::string_view topic, std::string_view text) {
  if (topic == "defaults") return "defaults";
  if (topic == "no effect") return "no_effect";
  if (topic == "step time") return "step_time";
  if (text.find("copies of training rows") != std::string_view::npos) return "copied_rows";
  if (text.starts_with("/identity/")) return "shut_out";
  if (text.starts_with("real rounds may take")) return "packet_loss";
  if (text.starts_with("with TCP, ")) return "tcp";
  return text.ends_with("set /protocol/message_time") ? "untimed_messages" : "other";
}

// The trials of 0.1.0 and 0.2.0 stored no values for the search.
bool has_limit_search(std::span<const TrialRecord> records) {
  return std::ranges::any_of(records, has_probe_values);
}

bool decide_as_old_judge(Judge& judge, CandidateSource& source, SeedRange seeds) {
  OldJournalSource old{source};
  return judge.decide(old, seeds) || old.has_ended();
}

// A plan has digits since 0.9.0, whose record has only the first three values.
StoredRules stored_rules(const PlanConfig& plan, const TrialRecord* stored) {
  if (stored == nullptr) return {{.is_at_boundary = plan.digits.has_value()}, true};
  std::vector<std::optional<double>> values = stored->values;
  values.resize(5);
  const double seeds = values[2] > 0.0 ? std::min(*values[2], double{kMostPlanSeeds}) : kMostNewSeeds;
  return {{.is_stochastic = values[0] != 0.0,
           .has_rare_faults = values[1] == 1.0,
           .has_own_rule = values[3] == 1.0,
           .tests_margin = values[4] != 0.0 && is_time_limit_field(plan.pointer),
           .most_seeds = static_cast<std::uint64_t>(seeds)},
          !values[4]};
}

std::vector<std::optional<double>> values_to_store(const JudgeRules& rules) {
  return {rules.is_stochastic, rules.has_rare_faults, rules.most_seeds, rules.has_own_rule, rules.tests_margin};
}

// Before 0.10.0, the means of the first new seeds decided.
std::optional<JudgeRules> old_rules_of_designs(std::uint64_t format) {
  if (format >= 10) return std::nullopt;
  return JudgeRules{.most_seeds = 0, .is_at_boundary = false};
}

// 0.1.0 ran only the grid.
bool is_finished_grid(const ScaleStudy& study, std::span<const TrialRecord> records) {
  const auto is_trial = [&](const TrialRecord& record) { return record.trial < study.trial_count(); };
  return !has_limit_search(records) &&
         static_cast<std::uint64_t>(std::ranges::count_if(records, is_trial)) == study.grid_trials();
}

bool predates_table_of_figures(const std::vector<NamedHash>& identity) {
  constexpr std::uint64_t kFirstResultsWithTable = 11;
  return results_version_of(identity) < kFirstResultsWithTable;
}

experiment::FigureTraits traits_by_name(std::string_view path) {
  using enum experiment::LostWork;
  constexpr auto kSteady =
      std::to_array<std::string_view>({"round_s", "per_round", "response_s", "latency_mean_s", "latency_median_s",
                                       "overhead", "error_rate", "caught_share", "wrong_share", "reward_share",
                                       "pay_share", "pay_against_honest", "honest_share", "validators_share"});
  const std::string_view name = path.substr(path.rfind('/') + 1);
  experiment::FigureTraits traits = traits_of(path);
  if ((traits.kind == FigureKind::steady && std::ranges::count(kSteady, name) == 0) || name == "busy_forward" ||
      name == "busy_back")
    traits.kind = FigureKind::plain;
  if (traits.lost_work == unknown)
    traits.lost_work = name.ends_with("_s") || name.find("bytes") != std::string_view::npos ? flatters_run : no_gain;
  if (traits.lost_work == until_target || name.starts_with("test_") || name == "train_loss" || name == "error_rate" ||
      path.starts_with("scores/"))
    traits.lost_work = counted;  // These lifted the rule of useful work, on either side of a limit.
  traits.sizes_job = path == "speed_up" || path == "efficiency" || path == "parallel_efficiency";
  return traits;
}

}  // namespace stakemine::study
