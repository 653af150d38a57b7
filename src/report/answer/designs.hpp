// SPDX-License-Identifier: Apache-2.0
/// The designs of a plan or of a sweep with a goal, and their words.
#pragma once

#include "stakemine/report/sweep_report.hpp"

#include "report/answer/finding.hpp"
#include "study/judge/design_check.hpp"
#include "study/judge/field_plan.hpp"
#include "study/judge/goal.hpp"
#include "study/judge/trade_offs.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::report {

inline constexpr std::string_view kTooClose = "too close";
inline constexpr std::string_view kOnlyInSearch = "meets in the search";

struct DesignStudy {
  const study::Sweep* sweep = nullptr;  ///< must outlive this
  study::Goal goal{};
  std::vector<std::string> metrics{};  ///< the names of their columns
  /// A sweep has a design for each cell.
  study::SearchResult result{};
  bool is_plan = false;
  const study::FieldPlan* field = nullptr;  ///< of a plan of one field; must outlive this
  /// Present if the designs only list the runs of a journal, and none is chosen. Empty if the plan has not ended.
  std::optional<std::string> stored_answer{};
  study::Design other_runs{};  ///< has the runs of that journal whose designs and seeds are not known

  // complete_study() derives these.
  std::optional<study::Criteria> chosen{};    ///< the figures of the chosen design
  std::vector<study::TradeOff> trade_offs{};  ///< [requirements] if that meets the goal of a sweep file; else empty
  std::string currency{};
  std::uint64_t servers = 0, miners = 0;  ///< of the chosen design
  std::string caveat{};                   ///< why its figures may mislead

  [[nodiscard]] const study::Design& chosen_design() const { return result.chosen_design(); }
  [[nodiscard]] bool is_chosen(const study::Design& design) const {
    return result.chosen && &design == &chosen_design();
  }
  [[nodiscard]] bool has_ended() const { return result.outcome != study::PlanOutcome::unfinished; }
  [[nodiscard]] bool is_met() const { return !result.is_share_refuted() && study::standing_of(goal, chosen).meets(); }
  [[nodiscard]] std::uint64_t run_count() const;
  [[nodiscard]] std::uint64_t skipped_count() const;
  /// All designs, the best first.
  [[nodiscard]] std::vector<const study::Design*> ranked() const;
  /// The figures of the objective, and of the conditions that the user has written.
  [[nodiscard]] std::vector<std::string> asked_paths() const;
  /// Of the chosen design.
  [[nodiscard]] std::uint64_t aggregators() const;
  /// The place of a figure of summary.json among the metrics, if it is one.
  [[nodiscard]] std::optional<std::size_t> metric_of(std::string_view path) const;
  /// The changes that turn the base config into that of a design.
  [[nodiscard]] std::vector<config::Override> changes_of(const study::Design& design) const;

  /// Such as "aggregators = 79, link = 10 Gbit/s", or only the value of one field.
  [[nodiscard]] std::string name_of(const study::Design& design) const;
  /// Why a design does not meet the goal, such as "misses round_s <= 60 s"; empty if it does.
  [[nodiscard]] std::string fault_of(const study::Design& design) const;
  /// The same with the figure of each condition. \param peer if given, the conditions that it misses too are left out.
  [[nodiscard]] std::string fault_with_figures(const study::Design& design, const study::Design* peer = nullptr) const;
  /// The requirements that tables and charts show: the first, and all others except those on work that no design lacks.
  [[nodiscard]] std::vector<std::size_t> telling_requirements() const;
  /// A word or a few for a table, such as "chosen".
  [[nodiscard]] std::string_view verdict_on(const study::Design& design) const;
};

/// The runs of a design in one step of a plan, as plan.csv lists them.
struct PlanStep {
  const study::Design* design = nullptr;
  std::string_view name;
};
inline constexpr std::string_view kSearchStep = "search";
[[nodiscard]] std::vector<PlanStep> steps_of_plan(const DesignStudy& designs);

void complete_study(DesignStudy& designs);
/// Requires a sweep with a goal. \param runs if given, it simulates what the check lacks.
[[nodiscard]] DesignStudy designs_of_sweep(const SweepReport& report, study::SearchRuns* runs = nullptr);

[[nodiscard]] Findings findings_of(const DesignStudy& designs);
/// Requires DesignStudy::field.
[[nodiscard]] Findings findings_of_field(const DesignStudy& designs);

}  // namespace stakemine::report
