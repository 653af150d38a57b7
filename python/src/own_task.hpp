// SPDX-License-Identifier: Apache-2.0
/// A task whose model and data are in Python. Each miner holds its own samples; a shard is a sample.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/tasks/task.hpp"

#include "calls.hpp"

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

namespace stakemine::python {

class OwnTask final : public tasks::Task {
 public:
  struct Options {
    Function train, evaluate;
    std::string name;
    std::span<const double> parameters;  ///< at the beginning; an array that the caller of the run keeps alive
    std::vector<std::uint64_t> samples;  ///< [miners]
    double flops = 0;                    ///< for each sample and round
    std::uint64_t bytes = 0;             ///< of a model or an update in transit
    static const config::ObjectDescription& description();
  };
  explicit OwnTask(const Options& options) : options_(options) {}

  [[nodiscard]] std::unique_ptr<protocol::Workload> build(const tasks::TaskRequest& request) override;
  [[nodiscard]] bool miners_hold_data() const override { return true; }
  [[nodiscard]] tasks::FinalModel final_model(std::span<const double> parameters, const BlockRunner&) const override;
  [[nodiscard]] std::string summary() const override { return options_.name; }
  [[nodiscard]] tasks::TaskNeeds needs() const override;

 private:
  Options options_;
};

/// \param parts the attributes of the user's object, and its functions `train` and `evaluate`. \throws UserError if an
/// attribute does not fit to the config, or if the config needs rows or models, which only the object knows
[[nodiscard]] config::Choice<tasks::Task> make_own_task(const pybind11::dict& parts,
                                                        const experiment::ExperimentConfig& config, Calls& calls);

}  // namespace stakemine::python
