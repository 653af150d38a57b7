// SPDX-License-Identifier: Apache-2.0
/// The runs of a plan. They come from its journal, and those that it lacks are run and added.
#pragma once

#include "study/judge/design_check.hpp"
#include "study/runs/search_runs.hpp"

#include <cstdint>
#include <span>

namespace stakemine::study {

/// A design gets the runs of these repetitions.
struct WantedRuns {
  Design* design = nullptr;
  SeedRange seeds{};
  Hardware hardware = Hardware::as_described;
  bool is_ahead = false;  ///< as in RunRequest; the design then gets no runs
};

class DesignRuns {
 public:
  /// \param sweep, runs must outlive this.
  DesignRuns(const Sweep& sweep, SearchRuns& runs, Speeds speeds = Speeds::as_described)
      : sweep_(&sweep), runs_(&runs), speeds_(speeds) {}

  [[nodiscard]] const Sweep& sweep() const { return *sweep_; }
  [[nodiscard]] SearchRuns& search_runs() const { return *runs_; }
  [[nodiscard]] Speeds speeds() const { return speeds_; }
  [[nodiscard]] experiment::ExperimentConfig config_of(const Design& design) const;
  /// \param wanted its design must outlive the request.
  [[nodiscard]] RunRequest request_for(const WantedRuns& wanted) const;
  /// Appends the runs to their designs. Returns false if some are missing; the others are appended all the same.
  [[nodiscard]] bool fill(const StudyMetrics& metrics, std::span<const WantedRuns> wanted) const;

 private:
  const Sweep* sweep_;
  SearchRuns* runs_;
  Speeds speeds_;
};

/// The number of a run in the journal of a plan. \param mark names its hardware and its speeds.
[[nodiscard]] std::uint64_t number_of_design_run(const Design& design, std::uint64_t repetition,
                                                 const std::string& mark = {});

}  // namespace stakemine::study
