// SPDX-License-Identifier: Apache-2.0
/// The state and the steps of the search that sizing_search.hpp describes.
#pragma once

#include "study/judge/design_check.hpp"
#include "study/judge/goal.hpp"
#include "study/plan/design_guide.hpp"
#include "study/plan/design_space.hpp"
#include "study/plan/plan_search.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::study {

class SizingSearch {
 public:
  /// \param task must outlive this.
  explicit SizingSearch(const PlanTask& task)
      : task_(&task),
        sweep_(&task.runs.sweep()),
        goal_(task.goal),
        seeds_(sweep_->sweep_config().repetitions),
        space_(*sweep_),
        guide_(goal_, space_) {}

  SearchResult run() &&;

 private:
  // The points that the guide proposes together.
  struct ProposedBatch {
    std::vector<DesignPoint> points;
    double first_promise = 0;
  };

  // Running designs, and finding the best one (sizing_seeds.cpp).
  [[nodiscard]] std::optional<std::size_t> best(const Goal& goal) const;
  [[nodiscard]] Standing best_standing(const Goal& goal) const;
  [[nodiscard]] bool is_met(const Goal& goal) const;
  [[nodiscard]] bool was_tried(const DesignPoint& point) const;
  void fill(const std::vector<WantedRuns>& wanted);
  void give_all_seeds(Design& design);
  bool try_points(const std::vector<DesignPoint>& points);
  [[nodiscard]] double work_of_first_seed(const Design& design, const WorkMeasure& measure) const;
  void give_seeds_to_most_work(const WorkMeasure& measure);
  void update_best(const Goal& goal);
  void give_seeds_to_challengers(const Goal& goal);
  [[nodiscard]] Design* likeliest_challenger(const Goal& goal);

  // Choosing the designs to try, and checking the answer (sizing_search.cpp).
  bool try_neighbouring_choices();
  void try_first_points();
  [[nodiscard]] ProposedBatch propose_batch();
  void explore();
  void slide(const Goal& goal, std::size_t axis, double direction);
  void slide_along_ranges(const Goal& goal);
  void polish(const Goal& goal);
  void search_briefly(const std::vector<Goal>& goals);
  void search_across_axes();
  void try_nearby_designs(const std::vector<Goal>& goals);
  void try_other_limits();
  std::optional<std::size_t> with_more_slack(Goal& stricter, const DesignCheck& failed);
  std::size_t with_longer_limits(DesignPoint point);
  std::size_t halfway(std::size_t rejected, std::size_t confirmed);
  std::size_t index_after_trying(const DesignPoint& point);
  void check();
  void conclude();

  const PlanTask* task_;
  const Sweep* sweep_;
  Goal goal_;
  std::uint64_t seeds_;
  DesignSpace space_;
  DesignGuide guide_;
  std::vector<DesignPoint> points_;  // [designs]
  std::size_t designs_run_ = 0;
  int rivals_left_ = 6;  // how often give_seeds_to_most_work() may still give all seeds on weak evidence
  SearchResult result_;
};

}  // namespace stakemine::study
