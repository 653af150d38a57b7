// SPDX-License-Identifier: Apache-2.0
/// The simulations that the hub runs: short ones that answer a question, and kept ones that write run directories.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/hub/run_table.hpp"

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <vector>

namespace stakemine::tools::hub {

/// Thread-safe.
class Simulations {
 public:
  /// Receives the state of a kept run as JSON. Must return at once.
  using Tell = std::function<void(const std::string& run, std::string message)>;

  /// \param threads for each simulation; 0: as its config says.
  Simulations(std::filesystem::path root, std::uint32_t threads, Tell tell);
  /// Stops all runs and waits until they are stored.
  ~Simulations();
  Simulations(const Simulations&) = delete;
  Simulations& operator=(const Simulations&) = delete;

  /// Runs a config for at most `within_s` seconds and writes nothing to the disk. \return the response's JSON text.
  /// \throws UserError for an illegal config.
  [[nodiscard]] std::string answer(experiment::ExperimentConfig network, double target, double within_s,
                                   const std::stop_token& stop) const;

  /// Starts a run with a directory of its own. \return its id. \throws UserError for an illegal config.
  [[nodiscard]] std::string start(experiment::ExperimentConfig network);
  /// \return whether this run was running.
  bool stop(const std::string& id);
  [[nodiscard]] OwnRuns own_runs() const;
  /// Stops all runs, and waits until they are stored. \return a line for each interrupted run, which says how to go on.
  [[nodiscard]] std::vector<std::string> finish();

 private:
  class Run;
  std::filesystem::path root_;
  std::uint32_t threads_;
  Tell tell_;
  mutable std::mutex mutex_;
  std::map<std::string, std::unique_ptr<Run>> runs_;
};

}  // namespace stakemine::tools::hub
