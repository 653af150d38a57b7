// SPDX-License-Identifier: Apache-2.0
/// The Python side of a task object in one run or baseline: a `Miners` of `_miners.py`, which keeps the state of the
/// miners and calls them, here or in workers.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/protocol/work_plan.hpp"

#include "calls.hpp"

#include <functional>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::python {

class TaskSession {
 public:
  /// Reads what a function has returned, with the interpreter's lock.
  using Read = std::function<void(const pybind11::object& answer)>;

  /// \param code a TaskCode, which must outlive this.
  TaskSession(const Function& code, std::uint64_t seed, std::size_t miners);
  TaskSession(const TaskSession&) = delete;
  ~TaskSession();

  /// Thread-safe. \param argument makes the object that `train` receives, with the interpreter's lock.
  void train(Round round, const std::function<pybind11::object()>& argument, const Read& read) const;
  /// \param changes how often the model has changed, which is the number of the round in an asynchronous run.
  void evaluate(Round changes, std::span<const double> parameters, const Read& read) const;
  /// Asks for the counts of the round's miners, if the task takes them from replies.
  void begin_round(Round round, const protocol::WorkPlan& plan, std::span<const double> parameters);
  /// The miner's number of samples for its work in this round; absent if the task has given it in advance.
  [[nodiscard]] std::optional<double> counted_samples(MinerIndex miner) const;
  /// The work for a sample, if the task has counted it.
  [[nodiscard]] std::optional<double> counted_flops() const { return flops_; }
  /// Whether a measure whose name begins with "train_" keeps that name as its column.
  [[nodiscard]] bool has_train_columns() const { return has_train_columns_; }
  /// Tells a task with a rule of its own which of that rule's results changes the model.
  void accept(std::span<const double> aggregate) const;
  /// As protocol::SideChannel. Also works after a call has failed.
  [[nodiscard]] bool has_leaked() const;

  /// These two are those of protocol::ModelWorkload.
  void compute_together(Round round, const std::function<void()>& computations) const;
  [[nodiscard]] BlockRunner worker_runner() const { return threads_ > 0 ? waiting_threads(threads_) : BlockRunner{}; }

  /// Also works after a call has failed, so that the run can write its checkpoint and go back to it.
  void serialize(Archive& archive);

 private:
  Calls* calls_;
  pybind11::object miners_;
  Round begun_ = 0;
  std::optional<double> flops_;
  bool has_rule_ = false, has_train_columns_ = false;
  std::size_t threads_ = 0;      // that wait for workers; 0 without workers
  std::vector<double> counted_;  // [miners]; empty if the task has given the samples
};

}  // namespace stakemine::python
