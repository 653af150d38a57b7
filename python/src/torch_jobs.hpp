// SPDX-License-Identifier: Apache-2.0
/// Lets workers compute for a PyTorch module. A job is a miner's whole round, or the evaluation of some rows. The
/// worker runs the same library code as this process would, so the bits are the same.
#pragma once

#include "stakemine/learning/training.hpp"

#include "calls.hpp"
#include "learning/model/external_model.hpp"

#include <cstdint>
#include <span>
#include <string>

namespace stakemine::python {

/// Thread-safe. Each function waits for its worker.
class TorchJobs {
 public:
  /// Needs the interpreter's lock. \param sender a ModuleInWorkers of `_torch/in_workers.py`. \param rows all rows of
  /// the run, which go to a worker once; must outlive this.
  TorchJobs(pybind11::handle sender, Calls& calls, const learning::LabelledRows& rows,
            const config::Choice<learning::Training>& training);

  /// Does what Training::compute_update() does with a model in this context.
  void compute_update(const learning::LocalTask& task, learning::ModelContext& context, const std::string& place,
                      std::span<double> update) const;
  /// Whether these rows are among those that the workers have.
  [[nodiscard]] bool knows(const learning::LabelledRows& rows) const;
  [[nodiscard]] learning::Evaluation evaluate(const learning::ModelShape& shape, std::span<const double> parameters,
                                              const learning::LabelledRows& rows,
                                              const learning::ModelContext& context) const;
  [[nodiscard]] BlockRunner runner() const { return waiting_threads(threads_); }

 private:
  [[nodiscard]] std::string exchange(const std::string& job, const std::string& place, Round round) const;

  pybind11::handle sender_;
  Calls* calls_;
  learning::LabelledRows rows_;
  std::string training_;  // as JSON
  std::uint64_t rows_key_;
  std::size_t threads_;
};

/// Adds the functions that a worker calls.
void bind_torch_jobs(pybind11::module_& module);

}  // namespace stakemine::python
