// SPDX-License-Identifier: Apache-2.0
// Uses headers and names that only 0.1.0 had. It must compile with that release and with this one.
#include "stakemine/experiment/cell_summary.hpp"
#include "stakemine/experiment/journal.hpp"
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/experiment/sweep.hpp"

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <optional>
#include <vector>

#pragma GCC diagnostic ignored "-Wdeprecated-declarations"

namespace {

namespace experiment = stakemine::experiment;

class RoundCounter final : public stakemine::protocol::RoundObserver {
 public:
  void round_finished(const stakemine::protocol::RoundRecord& /*record*/) override { ++rounds_; }
  [[nodiscard]] int rounds() const { return rounds_; }

 private:
  int rounds_ = 0;
};

void run_sweep() {
  std::ofstream{"grid.json"} << R"({"base": "base.json", "repetitions": 2, "metrics": ["miners"],
                                    "axes": [{"pointer": "/miners/0/count", "values": [4, 6]}]})";
  experiment::Sweep sweep{experiment::read_sweep_config("grid.json")};
  sweep.measure_by(
      [](const experiment::Trial&, const experiment::ExperimentConfig&, const experiment::RunResult& result) {
        return std::vector<std::optional<double>>{static_cast<double>(result.summary.miners)};
      });
  const std::vector<experiment::CellEstimate> estimates = experiment::check_cells(sweep);
  std::filesystem::remove("trials.journal");
  (void)experiment::Journal::begin("trials.journal", sweep.identity());
  experiment::Journal journal = experiment::Journal::resume("trials.journal", sweep.identity());
  experiment::StudyOptions options;
  options.order = experiment::StudyOptions::Order::beside_each_other;
  if (!experiment::run_study(sweep, estimates, journal, options)) return;
  journal.sync();

  std::vector<experiment::Trial> trials;
  for (std::uint64_t index = 0; index < sweep.trial_count(); ++index) trials.push_back(sweep.trial(index));
  const std::vector<experiment::TrialRecord> stored = experiment::Journal::read("trials.journal");
  const std::vector<experiment::MeasureSummary> cells =
      experiment::summarise_cells(trials, journal.records(), sweep.cell_count(), 1, std::nullopt, 1);
  std::cout << trials.size() << " trials, " << stored.size() << " stored, means " << cells[0].mean << " and "
            << cells[1].mean << '\n';
}

void observe_run() {
  RoundCounter counter;
  experiment::SimulateOptions options;
  options.observer = &counter;
  (void)experiment::simulate(experiment::read_config(std::filesystem::path{"base.json"}), options);
  std::cout << counter.rounds() << " rounds observed, checkpoints " << experiment::Checkpoints::are_in(".") << '\n';
}

}  // namespace

int main() {
  std::ofstream{"base.json"}
      << R"({"seed": 1, "rounds": 3, "task": "synthetic", "miners": [{"count": 5, "stake": 1}]})";
  run_sweep();
  observe_run();
}
