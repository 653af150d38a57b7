// SPDX-License-Identifier: Apache-2.0
#include "task_session.hpp"

#include "arrays.hpp"

#include <algorithm>
#include <cmath>
#include <string>

#include <fmt/core.h>

namespace stakemine::python {

namespace py = pybind11;

namespace {

const std::string& place_of_train() {
  static const std::string place = "/task, train";
  return place;
}

}  // namespace

TaskSession::TaskSession(const Function& code, std::uint64_t seed, std::size_t miners) : calls_(code.calls) {
  code.call(0, [&] {
    (void)zeros(1, 1);  // The binding's first use of NumPy must not happen on several threads at once.
    py::object begun = code.callable.attr("begin")(seed, miners);
    if (begun.attr("counts_samples").cast<bool>()) counted_.assign(miners, 1);
    if (const py::object flops = begun.attr("flops"); !flops.is_none()) flops_ = flops.cast<double>();
    has_rule_ = begun.attr("has_rule").cast<bool>();
    has_train_columns_ = begun.attr("has_train_columns").cast<bool>();
    if (const py::object workers = code.callable.attr("workers"); !workers.is_none())
      threads_ = calls_->join_workers(workers);
    miners_ = std::move(begun);
  });
}

TaskSession::~TaskSession() {
  const PyGILState_STATE before = PyGILState_Ensure();
  PyObject* const ended = PyObject_CallMethod(miners_.ptr(), "end", nullptr);
  if (ended == nullptr) PyErr_WriteUnraisable(miners_.ptr());
  Py_XDECREF(ended);
  Py_XDECREF(miners_.release().ptr());
  PyGILState_Release(before);
}

void TaskSession::train(Round round, const std::function<py::object()>& argument, const Read& read) const {
  const auto work = [&] { read(miners_.attr("train")(argument())); };
  if (threads_ > 0) {
    calls_->call_on_this_thread(place_of_train(), round, std::cref(work));
  } else {
    calls_->call(place_of_train(), round, std::cref(work));
  }
}

void TaskSession::evaluate(Round changes, std::span<const double> parameters, const Read& read) const {
  const Round round = std::max(begun_, changes);
  calls_->call("/task, evaluate", round, [&] { read(miners_.attr("evaluate")(copy(parameters), round)); });
}

void TaskSession::begin_round(Round round, const protocol::WorkPlan& plan, std::span<const double> parameters) {
  begun_ = round;
  if (counted_.empty()) return;
  calls_->call(place_of_train(), round, [&] {
    const Numbers counts =
        miners_.attr("samples_of")(copy_integers(std::span<const MinerIndex>{plan.miner}), copy(parameters), round);
    const std::span<const double> each{counts.data(), plan.size()};
    for (std::size_t i = 0; i < each.size(); ++i) {
      if (!std::isfinite(each[i]) || each[i] < 0)
        throw py::value_error(fmt::format("the number of samples is {}; expected a finite number >= 0", each[i]));
      counted_[plan.miner[i]] = each[i];
    }
  });
}

std::optional<double> TaskSession::counted_samples(MinerIndex miner) const {
  return counted_.empty() ? std::nullopt : std::optional{counted_[miner]};
}

void TaskSession::accept(std::span<const double> aggregate) const {
  if (has_rule_) calls_->call("/aggregation", begun_, [&] { miners_.attr("accept")(copy(aggregate)); });
}

bool TaskSession::has_leaked() const {
  const py::gil_scoped_acquire locked;
  return miners_.attr("has_leaked").cast<bool>();
}

void TaskSession::compute_together(Round round, const std::function<void()>& computations) const {
  if (threads_ > 0) {
    computations();
    return;
  }
  calls_->call_as_one(place_of_train(), round, [&] {
    const py::object batch = miners_.attr("batch")();
    try {
      computations();
    } catch (...) {
      batch.attr("close")();
      throw;
    }
    batch.attr("close")();
  });
}

void TaskSession::serialize(Archive& archive) {
  std::string content;
  if (!archive.reads()) {
    const py::gil_scoped_acquire locked;
    content = miners_.attr("save")().cast<std::string>();
  }
  archive(content, counted_);
  if (!archive.reads()) return;
  const py::gil_scoped_acquire locked;
  miners_.attr("restore")(py::bytes{content});
}

}  // namespace stakemine::python
