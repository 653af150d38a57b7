// SPDX-License-Identifier: Apache-2.0
/// Finds and locks the folders of a run, and checks their content.
#pragma once

#include "stakemine/core/audience.hpp"
#include "stakemine/core/content_hash.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/report/manifest.hpp"
#include "stakemine/report/run_directory.hpp"
#include "stakemine/report/run_job.hpp"

#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace stakemine::report {

struct RunPlace {
  std::filesystem::path target;             ///< as the user wrote it
  std::unique_ptr<RunDirectory> directory;  ///< locked for this process
  std::filesystem::path checkpoints;
  bool is_complete = false;  ///< whether the run to be resumed is already complete
  /// Whether other Python code has computed the run to be resumed, which has no checkpoints.
  bool has_other_code = false;
};

/// Locks the next free one of runs/NAME-1, runs/NAME-2, …
[[nodiscard]] RunPlace place_numbered_run(const std::string& name, const Audience& audience = {});

/// Publishes the run directory and returns its path. This is not `target` if something else took that name during the
/// run. `notify` receives messages for the user.
std::filesystem::path publish(const RunPlace& place, const std::function<void(const std::string& line)>& notify);

/// Locks the run's folders and checks their content. \param out empty: the next free one of runs/NAME-1, runs/NAME-2,
/// …, or the last one to resume. \throws UserError if `start` does not allow this content, InUseError if another
/// process writes this run. Only those who can read the config's data can read these folders.
[[nodiscard]] RunPlace place_run(const experiment::ExperimentConfig& config, const std::filesystem::path& out,
                                 RunStart start, const std::vector<NamedHash>& inputs,
                                 const std::vector<std::string>& python_code = {});

/// The first free one of `<target>.old-1`, `<target>.old-2`, …, for files that a resumed run cannot continue.
[[nodiscard]] std::filesystem::path place_for_old_run(const std::filesystem::path& target);

/// Identifies everything that the results depend on: the config without its threads, the build, the version of results,
/// and the content of the files that the config names (build.inputs).
[[nodiscard]] std::string run_identity(experiment::ExperimentConfig config, const Manifest& build);

}  // namespace stakemine::report
