// SPDX-License-Identifier: Apache-2.0
/// Runs variants of a network under several seeds, to compare them. All draws are keyed by seed and miner, and the data
/// are placed as in the original config if the variant has the same number of miners. Two runs with the same seed
/// therefore differ only because of the edits, and few seeds are enough for a precise mean of the difference (common
/// random numbers).
#pragma once

#include "stakemine/experiment/simulate.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::experiment {

/// Edits some members of a group. They keep their random draws and their rows in the table of miners.
struct MemberEdit {
  std::string group;                    ///< name of a group of miners or validators; must be unique
  std::vector<std::uint64_t> members;   ///< indices in the group, from 0; ascending
  std::vector<config::Override> edits;  ///< relative to the group, such as /behavior; not /name or /count
};

struct Variant {
  std::string name;                          ///< unique among runs with the same checkpoints
  std::vector<config::Override> edits = {};  ///< as with --set; an edit of the seed has no effect
  std::vector<MemberEdit> members = {};      ///< applied after `edits`
};

/// Returns the config of a variant. \throws UserError if an edit is not legal.
[[nodiscard]] ExperimentConfig vary_config(const ExperimentConfig& config, const Variant& variant);

/// Gives some members of a group the description that the group has in `other`. They keep their random draws and their
/// rows in the table of miners. \param group unique name of a group of miners or validators. \param members ascending.
/// \param other a config in which the group is not divided.
void describe_members(ExperimentConfig& config, const ExperimentConfig& other, std::string_view group,
                      std::span<const std::uint64_t> members);

/// Runs variants of a network with the same seed. Their data are loaded and placed once. Not thread-safe.
class SeedRuns {
 public:
  /// \param config, options must outlive this; the options must not contain a spool. \param loaded the config's task if
  /// it has already loaded its data with this seed, or null.
  SeedRuns(const ExperimentConfig& config, std::uint64_t seed, const SimulateOptions& options,
           std::shared_ptr<tasks::Task> loaded = nullptr)
      : config_(config), seed_(seed), options_(options), task_(std::move(loaded)) {}

  /// Runs a variant of the config. The result is that of simulate(), without baselines. \param varied gets the seed.
  /// \param name identifies the checkpoints. \throws Interrupted, UserError, RunError
  [[nodiscard]] RunResult run(ExperimentConfig& varied, const std::string& name);

 private:
  const ExperimentConfig& config_;
  std::uint64_t seed_;
  const SimulateOptions& options_;
  std::shared_ptr<tasks::Task> task_;
  std::vector<RunNote> data_warnings_{};  // of loading task_
};

/// Receives each result when its run ends. \param variant index of the variant.
using VariantObserver = std::function<void(std::size_t variant, std::uint64_t seed, RunResult&& result)>;

/// Runs every variant with the first seed, then with the second, and so on. The results are those of simulate(),
/// without baselines. Data files are read once. May be called from several threads at once. \param options used for
/// each run; must not contain a spool. \throws Interrupted soon after a stop is requested. \throws UserError, RunError
/// as simulate().
void run_variants(const ExperimentConfig& config, std::span<const Variant> variants,
                  std::span<const std::uint64_t> seeds, const SimulateOptions& options, const VariantObserver& see);

}  // namespace stakemine::experiment
