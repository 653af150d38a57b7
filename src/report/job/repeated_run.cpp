// SPDX-License-Identifier: Apache-2.0
#include "report/job/repeated_run.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/versions.hpp"
#include "stakemine/report/manifest.hpp"
#include "stakemine/report/run_directory.hpp"
#include "stakemine/report/stored_run.hpp"

#include <filesystem>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// The threads and the memory limit change no result.
bool equals_its_file(const experiment::ExperimentConfig& config) {
  experiment::ExperimentConfig stored = experiment::read_config(config.file);
  stored.runtime.threads = config.runtime.threads;
  stored.runtime.memory_limit_bytes = config.runtime.memory_limit_bytes;
  return experiment::resolved_text(stored) == experiment::resolved_text(config);
}

}  // namespace

std::string describe_failed_repeat(const experiment::ExperimentConfig& config, const experiment::Summary& summary) try {
  const std::filesystem::path file{config.file};
  if (file.filename() != "config.json" || summary.interrupted || config.runtime.clock == experiment::Clock::wall)
    return {};
  const std::filesystem::path folder = file.parent_path() / ".";
  if (!is_run_directory(folder)) return {};
  const Manifest manifest = read_manifest(folder / "manifest.json");
  if (manifest.results_version == results_version() || manifest.digest == summary.digest) return {};
  if (read_run_directory(folder).result.summary.interrupted || !equals_its_file(config)) return {};
  return fmt::format(
      "{}: the run of release {} cannot be repeated, because this release has corrected a rule that it used; "
      "`diff` compares the two runs, and the manual's page on upgrading lists the corrections",
      config.file, manifest.version);
} catch (const UserError&) {  // The new run does not depend on the old folder.
  return {};
}

}  // namespace stakemine::report
