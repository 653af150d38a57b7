// SPDX-License-Identifier: Apache-2.0
/// Runs the configs that a law compares, and reads their results.
#pragma once

#include "support/program.hpp"
#include "system/random/config_schema.hpp"

#include <cstddef>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace stakemine::test {

/// The cells of a CSV file by the names of their columns.
using Columns = std::map<std::string, std::vector<std::string>>;

struct LawRun {
  Json resolved;  ///< the config with all defaults
  Columns miners, rounds, history;
  Json model;  ///< model.json; null without a model

  /// The sum of a column of miners.csv over the miners of a group.
  [[nodiscard]] double sum_of(const std::string& group, const std::string& column) const;
  /// When a miner of the group got its last assignment; 0 if none got any.
  [[nodiscard]] double last_sent_s(const std::string& group) const;
};

/// Thrown if a law does not apply to a config: it has one of the law's exceptions, or a changed config is refused.
struct LawDoesNotApply {};

/// Thrown with the difference that a law forbids.
struct LawIsBroken {
  std::string how;
};

class LawRunner {
 public:
  /// \param folder gets the configs and results. Their data lie in ../inputs.
  LawRunner(std::filesystem::path folder, std::string program)
      : folder_(std::move(folder)), program_(std::move(program)) {}

  /// Runs a config without its runs for comparison. \param name of its file and its folder.
  [[nodiscard]] Outcome try_run(const std::string& name, Json config) const;
  /// The result of try_run() with the status 0.
  [[nodiscard]] LawRun result(const std::string& name) const;
  /// Does both. \throws LawDoesNotApply if the config is refused or nobody can work. \throws LawIsBroken if it fails.
  [[nodiscard]] LawRun run(const std::string& name, const Json& config) const;

 private:
  std::filesystem::path folder_;
  std::string program_;
};

/// Compares the work and pay of the miners of `expected`, which are the first of `found`, and the times and losses of
/// the rounds. \param time_factor by which the times of `found` must be larger. \throws LawIsBroken
void expect_alike(const LawRun& expected, const LawRun& found, double time_factor = 1);

}  // namespace stakemine::test
