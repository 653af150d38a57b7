// SPDX-License-Identifier: Apache-2.0
#include "study/judge/cell_check.hpp"

#include "study/judge/next_best_designs.hpp"
#include "study/judge/sweep_check.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::study {
namespace {

// Runs the cells of a sweep with one kind of speeds.
class CellCheck {
 public:
  CellCheck(const Sweep& sweep, Goal goal, SearchRuns& runs, Speeds speeds)
      : sweep_(sweep), goal_(std::move(goal)), runs_(runs), speeds_(speeds) {}

  // Returns false if a run is missing.
  bool conclude(SearchResult& result, PlanSteps steps) const {
    const bool is_met = result.chosen && standing_of(goal_, result.chosen_design()).meets();
    result.outcome = is_met ? PlanOutcome::found : PlanOutcome::out_of_reach;
    if (!is_met || steps == PlanSteps::search) return true;
    const DesignTools tools{
        .config = [this](std::size_t cell) { return with_speeds(sweep_.config(cell), speeds_); },
        .fill = std::bind_front(&CellCheck::fill, this),
        .repeat_with_noise = [&](PlanSteps noisy_steps) { return repeat_with_noise(result, noisy_steps); },
        .long_runs = varies_rounds(sweep_.axes()) ? nullptr : &runs_,
        .speeds = speeds_,
        .seeds = sweep_.sweep_config().repetitions};
    NextBestDesigns successors{goal_, tools, result};
    return check_designs(goal_, tools, successors, result);
  }

 private:
  bool fill(std::size_t cell, Design& design, SeedRange seeds, Hardware hardware) const {
    const RunRequest request = check_request(sweep_, cell, seeds, hardware, speeds_);
    if (!runs_.prepare({&request, 1})) return false;
    for (const auto& [number, trial] : request.runs)
      design.runs.push_back(goal_.metrics.view(*runs_.find(number), trial.seed));
    return true;
  }

  // Lists the cells with a result whose objectives are nearest to that of the best one, on both sides of it.
  [[nodiscard]] std::vector<std::size_t> cells_near_best(const SearchResult& exact) const {
    constexpr std::size_t kMaxCells = 64;
    const double best = criteria_of(goal_, exact.boundary()).value().front();
    std::vector<std::pair<double, std::size_t>> by_distance;
    for (std::size_t cell = 0; cell < exact.designs.size(); ++cell)
      if (const std::optional<Criteria> criteria = criteria_of(goal_, exact.designs[cell]))
        by_distance.emplace_back(std::abs(criteria->front() - best), cell);
    std::ranges::sort(by_distance);
    by_distance.resize(std::min(by_distance.size(), kMaxCells));
    std::vector<std::size_t> cells;
    for (const auto& [distance, cell] : by_distance) cells.push_back(cell);
    return cells;
  }

  [[nodiscard]] SearchResult repeat_with_noise(const SearchResult& exact, PlanSteps steps) const {
    const CellCheck noisy{sweep_, goal_.for_new_search(), runs_, Speeds::noisy};
    SearchResult result;
    for (const Design& design : exact.designs) result.designs.push_back({design.labels, design.changes});
    for (const std::size_t cell : cells_near_best(exact)) {
      Design& design = result.designs[cell];
      const SeedRange seeds{.first = 0, .count = sweep_.sweep_config().repetitions};
      design.has_all_seeds = noisy.fill(cell, design, seeds, Hardware::as_described);
      if (!design.has_all_seeds) return {};
    }
    choose_cell(noisy.goal_, result);
    const bool has_all_runs = noisy.conclude(result, steps);
    return has_all_runs ? result : SearchResult{};
  }

  const Sweep& sweep_;
  Goal goal_;
  SearchRuns& runs_;
  Speeds speeds_;
};

}  // namespace

void choose_cell(const Goal& goal, SearchResult& result) {
  find_most_work(goal, result.designs);
  result.chosen = best_design(goal, result.designs);
}

void check_cells_of_goal(const Sweep& sweep, const Goal& goal, SearchRuns& runs, SearchResult& result) {
  (void)CellCheck{sweep, goal, runs, Speeds::as_described}.conclude(result, PlanSteps::search_and_check);
}

}  // namespace stakemine::study
