// SPDX-License-Identifier: Apache-2.0
#include "study_call.hpp"

#include "report/store/library_command.hpp"
#include "strategies.hpp"

#include <optional>
#include <utility>
#include <vector>

namespace stakemine::python {

namespace py = pybind11;

StudyCall::StudyCall(const py::dict& given) : call_(given["rules"]), line_(given["line"]) {
  const auto start = given["start"].cast<std::string>();
  options_.out = given["out"].cast<std::optional<std::string>>();
  if (start == "resume") options_.start = report::StudyStart::resume;
  if (start == "force") options_.start = report::StudyStart::replace;
  options_.command_line = {report::kPythonCaller};
  options_.python_code = given["code"].cast<std::vector<std::string>>();
  options_.notify = call_.notify();
  options_.progress = [this](const report::StudyProgress& progress) {
    if (progress.tries_designs) calls().fail_only_runs();
    const std::scoped_lock lock{mutex_};
    step_ = printable(progress.what);
  };
  if (line_.is_none()) return;
  options_.found = [this](const std::string& text) {
    const std::scoped_lock lock{mutex_};
    found_ += printable_lines(text);
  };
}

experiment::ExperimentConfig StudyCall::config_of(py::handle request) {
  std::optional<py::gil_scoped_acquire> locked{std::in_place};
  const auto text = request.attr("text").cast<std::string>();
  const auto file = request.attr("file").cast<std::string>();
  const auto changes = request.attr("changes").cast<std::vector<std::string>>();
  const experiment::SectionCheck check = section_check_for(request.attr("functions"));
  locked.reset();
  experiment::ExperimentConfig config = read_request(text, file, changes, check);
  locked.emplace();
  put_functions(config, request.attr("functions"), calls());
  return config;
}

py::dict StudyCall::run(const std::function<report::StudyJobResult()>& job) {
  report::StudyJobResult result;
  const auto work = [&] {
    try {
      result = job();
    } catch (const Interrupted&) {  // A function of the user has raised an exception before the study began.
    }
  };
  const py::dict made;
  made["is_interrupt"] = call_.run_until_stopped(work, [this] { show(); });
  made["directory"] = result.directory.string();
  made["files"] = result.files;
  for (const std::string& line : result.problems) options_.notify(line);
  return call_.with_notes(made);
}

void StudyCall::show() {
  if (line_.is_none()) return;
  std::unique_lock lock{mutex_};
  const std::string found = std::exchange(found_, {});
  const std::string step = step_;
  lock.unlock();
  if (!found.empty()) line_.attr("print")(found);
  if (!step.empty()) line_.attr("show")(step);
}

}  // namespace stakemine::python
