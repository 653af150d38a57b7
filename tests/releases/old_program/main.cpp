// SPDX-License-Identifier: Apache-2.0
// Uses headers and names that only 0.1.0 had. It must compile with that release and with this one.
#include "stakemine/engine/question.hpp"
#include "stakemine/engine/runtime.hpp"
#include "stakemine/experiment/cell_summary.hpp"
#include "stakemine/experiment/journal.hpp"
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/experiment/sweep.hpp"

#include <array>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <optional>
#include <vector>

#pragma GCC diagnostic ignored "-Wdeprecated-declarations"

namespace {

namespace engine = stakemine::engine;
namespace experiment = stakemine::experiment;

class RoundCounter final : public stakemine::protocol::RoundObserver {
 public:
  void round_finished(const stakemine::protocol::RoundRecord& record) override {
    ++rounds_;
    messages_ += record.messages;
  }
  [[nodiscard]] int rounds() const { return rounds_; }
  [[nodiscard]] std::uint64_t messages() const { return messages_; }

 private:
  int rounds_ = 0;
  std::uint64_t messages_ = 0;
};

class Asker final : public engine::ActorGroup {
 public:
  void start(engine::Context& context) override {
    context.ask({.kind = 1, .answer_kind = 2, .tag = 1, .targets = targets_, .bytes = bytes_, .deadline = {}});
  }
  void receive(const engine::Message& /*message*/, engine::Context& /*context*/) override {}
  void answered(const engine::Answers& answers, engine::Context& /*context*/) override {
    std::cout << answers.count << " answers\n";
  }

 private:
  std::array<engine::ActorId, 3> targets_{1, 2, 3};
  std::array<std::uint64_t, 3> bytes_{8, 8, 8};
};

class Answerers final : public engine::ActorGroup {
 public:
  [[nodiscard]] engine::Conduct conduct() const override { return engine::Conduct::answers_only; }
  void receive(const engine::Message& message, engine::Context& context) override {
    context.send(message.source, 2, message.body, 8);
  }
};

void ask_actors() {
  Asker asker;
  Answerers answerers;
  engine::Program program;
  program.add(1, asker, engine::Placement::coordinator_thread);
  program.add(3, answerers, engine::Placement::arena);
  const engine::ConstantDelay network{std::chrono::milliseconds{20}};
  engine::make_virtual_runtime({}, network)->run(program);
}

// The old members must have the figures that `stakemine run` writes to rounds.csv for this config.
void read_rounds() {
  RoundCounter counter;
  experiment::SimulateOptions options;
  options.observer = &counter;
  const std::filesystem::path config = std::filesystem::path{__FILE__}.parent_path() / "../0.1.0/folders/faults.json";
  const experiment::RunResult result = experiment::simulate(experiment::read_config(config), options);
  const stakemine::protocol::RoundRecord& round = result.rounds.back();
  std::cout << "accuracy " << *round.test_accuracy << " after " << round.virtual_time_s << " s, " << round.lost_messages
            << " lost messages, " << round.vain_s << " s in vain\n";
  const stakemine::protocol::RoundTotals& totals = result.totals;
  std::cout << totals.rounds << " rounds, " << totals.without_update << " without update, " << totals.messages << " of "
            << counter.messages() << " messages, " << totals.lost_shards << " lost shards, " << totals.checks.results
            << " results, " << totals.vain_s.value() << " s in vain\n";
}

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
  read_rounds();
  ask_actors();
}
