// SPDX-License-Identifier: Apache-2.0
/// The runs of a plan over a sweep file. They come from its journal, and those that it lacks are run and added.
#pragma once

#include "study/judge/goal.hpp"
#include "study/judge/time_limits.hpp"
#include "study/runs/search_runs.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::study {

/// A design gets the runs of these repetitions.
struct WantedRuns {
  Design* design = nullptr;
  std::uint64_t first = 0;
  std::uint64_t count = 1;
  Hardware hardware = Hardware::as_described;
};

class DesignRuns {
 public:
  using Measure = std::function<std::vector<std::optional<double>>(const experiment::RunResult&,
                                                                   const experiment::ExperimentConfig&)>;

  /// Only looks up these records. \param sweep must outlive this.
  DesignRuns(const Sweep& sweep, std::span<const TrialRecord> records) : sweep_(&sweep), runs_(records) {}
  /// Also runs what the journal lacks, or has as a failure. \param journal must outlive this. \param measure returns
  /// the sweep's metrics; it is called from several threads at once.
  DesignRuns(const Sweep& sweep, Journal& journal, Measure measure, StudyOptions options);

  /// Appends the runs to their designs. Returns false if some are missing; the others are appended all the same.
  [[nodiscard]] bool fill(const RecordLayout& layout, std::span<const WantedRuns> wanted);
  [[nodiscard]] SearchRuns& search_runs() { return runs_; }

 private:
  const Sweep* sweep_;
  SearchRuns runs_;
};

}  // namespace stakemine::study
