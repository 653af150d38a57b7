// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"
#include "stakemine/study/study.hpp"

#include "core/input_notes.hpp"
#include "core/out_of_memory.hpp"
#include "core/platform/free_memory.hpp"
#include "engine/workers.hpp"
#include "experiment/config/data_audience.hpp"
#include "experiment/resources/feature_memory.hpp"
#include "study/batch/together.hpp"
#include "study/runs/search_trials.hpp"
#include "tasks/own/started_work.hpp"

#include <algorithm>
#include <functional>
#include <limits>
#include <map>
#include <string>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

constexpr std::size_t kMostRefusalsShown = 10;

std::string gigabytes(double bytes) {
  return fmt::format("{:.3g} GB", bytes / 1e9);
}

void refuse_memory(const experiment::ExperimentConfig& config, const CellEstimate& cell, double usable_bytes) {
  const double limit = config.runtime.memory_limit_bytes.value_or(usable_bytes);
  if (cell.memory_bytes <= limit) return;
  const double usual_bytes = experiment::total_bytes(experiment::usual_memory_needs(config, config.task.make()->needs()));
  if (usual_bytes <= limit) return;  // The run is stopped if it takes more.
  throw OutOfMemory<UserError>(
      fmt::format("{}: {} miners and {} round{} would need about {} of memory; {} may be used ({})",
                  config.file, config.miner_count(), config.rounds, config.rounds == 1 ? "" : "s",
                  gigabytes(usual_bytes), gigabytes(limit),
                  config.runtime.memory_limit_bytes ? "/runtime/memory_limit" : "80 % of the free memory"));
}

// A study keeps its config as JSON, and reads it again for each cell. The estimate of a run does not count that.
void warn_of_listed_miners(const experiment::ExperimentConfig& config) {
  constexpr std::size_t kManyGroups = 100'000;
  if (config.miners.size() >= kManyGroups)
    warn_of_input(config.file, fmt::format(R"(/miners has {} entries, and a study needs kilobytes of memory for each; )"
                                           R"(list the miners in a "table" instead)",
                                           config.miners.size()));
}

}  // namespace

std::vector<CellEstimate> check_cells(const Study& study, config::InputFiles* inputs, const Part& part) {
  const double usable_bytes = usable_memory_bytes();
  std::vector<CellEstimate> cells(study.cell_count());
  std::map<std::uint64_t, std::vector<std::string>> wrong;
  const unsigned threads = has_shared_queue() ? 1 : engine::worker_count(0);  // Runs are using the other threads.
  (void)engine::run_jobs(cells.size(), threads, {}, [&](std::uint64_t cell) -> std::function<void()> {
    if (cells.size() >= part.of && !part.contains(cell)) return [] {};
    try {
      const experiment::ExperimentConfig config = study.config(cell);
      warn_of_listed_miners(config);
      tasks::check_work_options(config.task, config.seed, config.file);
      cells[cell] = estimate(config);
      refuse_memory(config, cells[cell], usable_bytes);
      if (inputs != nullptr)
        return [inputs, files = config.files, audience = experiment::audience_of_data(config)] {
          inputs->add(files);
          inputs->narrow_audience(audience);
        };
    } catch (const UserError& error) {
      if (study.skips(cell)) return [] {};
      return [&wrong, cell, lines = error.lines()] { wrong[cell] = lines; };
    }
    return [] {};
  });
  if (wrong.empty()) return cells;
  std::vector<std::string> lines;
  for (const auto& [cell, messages] : wrong) {
    if (lines.size() >= kMostRefusalsShown) {
      lines.push_back(fmt::format("… and more: {} of {} cells are invalid", wrong.size(), cells.size()));
      break;
    }
    for (const std::string& message : messages)
      if (std::ranges::count(lines, message) == 0) lines.push_back(message);
  }
  throw UserError(std::move(lines));
}

std::vector<CellEstimate> estimate_cells(const Study& study) {
  try {
    return check_cells(study);
  } catch (const UserError&) {
    return std::vector<CellEstimate>(study.cell_count(), {.memory_bytes = std::numeric_limits<double>::infinity()});
  }
}

}  // namespace stakemine::study
