// SPDX-License-Identifier: Apache-2.0
/// Runs the job of a study (report/study_job.hpp) for Python. `stakemine/_study.py` is the other half.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/report/study_job.hpp"

#include "library_call.hpp"

#include <functional>
#include <mutex>
#include <stop_token>
#include <string>

namespace stakemine::python {

class StudyCall {
 public:
  /// \param given has "out", "start", "rules", and "line", which shows the progress and may be None.
  explicit StudyCall(const pybind11::dict& given);

  [[nodiscard]] const report::StudyJobOptions& options() const { return options_; }
  [[nodiscard]] std::stop_token stop() const { return call_.stop(); }
  [[nodiscard]] Calls& calls() { return call_.calls(); }

  /// Reads a config and puts its Python functions into it. Call it within run(), on any thread. \param request a
  /// stakemine._config.Request, which must outlive the config.
  [[nodiscard]] experiment::ExperimentConfig config_of(pybind11::handle request);

  /// Calls `job` on another thread and without the interpreter's lock. Meanwhile this thread calls the user's
  /// functions, shows the progress and waits for Ctrl-C. \return "directory", "files", "notes" and "is_interrupt".
  [[nodiscard]] pybind11::dict run(const std::function<report::StudyJobResult()>& job);

 private:
  void show();

  LibraryCall call_;
  report::StudyJobOptions options_;
  pybind11::object line_;
  std::mutex mutex_;  // guards the texts below, which are yet to be shown
  std::string step_, found_;
};

/// The parts of a stakemine.Run. Needs the interpreter's lock.
[[nodiscard]] pybind11::dict parts_of_run(const experiment::RunResult& result,
                                          const experiment::ExperimentConfig& config);

/// Adds sweep, scale, incentives and whatif.
void bind_studies(pybind11::module_& module);

}  // namespace stakemine::python
