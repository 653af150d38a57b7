// SPDX-License-Identifier: Apache-2.0
#include "job/repeated_run.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/versions.hpp"
#include "stakemine/report/difference.hpp"
#include "stakemine/report/manifest.hpp"
#include "stakemine/report/run_directory.hpp"
#include "stakemine/report/stored_run.hpp"

#include <algorithm>
#include <cmath>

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

// The digest covers the events and the model, but not all figures. Only one release may have a figure.
bool have_other_results(const StoredRun& before, const StoredRun& now) {
  if (before.result.summary.interrupted || now.result.summary.interrupted) return false;
  if (before.manifest.digest != now.manifest.digest) return true;
  const auto differs_in_both = [](const MetricDifference& figure) {
    constexpr double kRounding = 1e-12;  // A release may add up a figure in another order.
    return figure.left && figure.right && std::abs(figure.relative().value_or(1)) > kRounding;
  };
  return std::ranges::any_of(metric_differences(before.summary, now.summary), differs_in_both);
}

}  // namespace

std::string describe_failed_repeat(const experiment::ExperimentConfig& config,
                                   const std::filesystem::path& new_folder) try {
  const std::filesystem::path file{config.file};
  const std::filesystem::path folder = file.parent_path() / ".";
  if (file.filename() != "config.json" || config.runtime.clock == experiment::Clock::wall) return {};
  if (!is_run_directory(folder)) return {};
  const Manifest manifest = read_manifest(folder / "manifest.json");
  if (manifest.results_version == results_version() || !equals_its_file(config)) return {};
  if (!have_other_results(read_run_directory(folder), read_run_directory(new_folder))) return {};
  return fmt::format(
      "{}: the run of release {} cannot be repeated, because this release has corrected a rule that it used; "
      "`diff` compares the two runs, and the manual's page on upgrading lists the corrections",
      config.file, manifest.version);
} catch (const UserError&) {  // The new run does not depend on the old folder.
  return {};
}

}  // namespace stakemine::report
