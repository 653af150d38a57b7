// SPDX-License-Identifier: Apache-2.0
/// A task whose model and data are in Python. Each miner holds its own samples; a shard is a sample.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/tasks/task.hpp"

#include "calls.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace stakemine::python {

/// Federated averaging, of which a task object uses only the coordinator's side.
struct ObjectTraining {
  config::Choice<learning::Training> method;
  std::vector<std::string> keys;  ///< of the options that have an effect; stored configs have only these
};

class OwnTask final : public tasks::Task {
 public:
  struct Options {
    Function code;  ///< a TaskCode of `_miners.py`
    std::string name;
    std::span<const double> parameters;  ///< at the beginning; an array that the caller of the run keeps alive
    std::vector<std::uint64_t> samples;  ///< [miners]; empty: 1 each
    double flops = 0;                    ///< for each sample and round
    std::optional<std::uint64_t> bytes;  ///< of a model or an update in transit; absent: by the precision
    std::uint64_t miners = 0;
    ObjectTraining training;
    learning::Precision precision = learning::Precision::float64;
    std::optional<learning::EvaluationConfig> evaluation;
    static const config::ObjectDescription& description();
  };
  explicit OwnTask(const Options& options) : options_(options) {}

  [[nodiscard]] std::unique_ptr<protocol::Workload> build(const tasks::TaskRequest& request) override;
  [[nodiscard]] bool miners_hold_data() const override { return true; }
  [[nodiscard]] bool hides_rows() const override { return true; }
  [[nodiscard]] bool sends_model_updates() const override { return true; }
  [[nodiscard]] bool supports_own_models() const override { return true; }
  [[nodiscard]] bool supports_audits() const override { return true; }
  [[nodiscard]] bool protects_updates() const override { return true; }
  [[nodiscard]] const config::Choice<learning::Training>* training() const override {
    return &options_.training.method;
  }
  [[nodiscard]] tasks::FinalModel final_model(std::span<const double> parameters, const BlockRunner&) const override;
  [[nodiscard]] std::string summary() const override { return options_.name; }
  [[nodiscard]] tasks::TaskNeeds needs() const override;

 private:
  Options options_;
};

/// \param parts the attributes of the user's object, and its `code`. \param config has the
/// task "learning", with the options that stand beside the object. \throws UserError if an attribute does not fit to it
[[nodiscard]] config::Choice<tasks::Task> make_own_task(const pybind11::dict& parts,
                                                        const experiment::ExperimentConfig& config, Calls& calls);

}  // namespace stakemine::python
