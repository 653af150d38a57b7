// SPDX-License-Identifier: Apache-2.0
/// Writes the files with the results of a run. They depend on config and seed alone, except for one key of the summary.
#pragma once

#include "stakemine/core/blocks.hpp"
#include "stakemine/experiment/result.hpp"

#include <cstdint>
#include <ostream>
#include <span>
#include <string_view>
#include <variant>
#include <vector>

namespace stakemine::config {
class JsonWriter;
}

namespace stakemine::report {

/// rounds.csv: one row per round. The first columns are `round,virtual_time_s,train_loss,test_accuracy,parameter_norm`.
/// Columns without any value are left out. `updated` is 1 if the round changed the model.
void write_rounds_csv(std::ostream& out, std::span<const experiment::RoundRecord> rounds);
/// \param rounds is called twice.
void write_rounds_csv(std::ostream& out, const experiment::RoundSource& rounds);
/// All rounds of a run. If the task's results are a table of rounds, its columns stand before `digest`.
void write_rounds_csv(std::ostream& out, const experiment::RunResult& result);

/// waits.csv: the critical path of each round.
void write_waits_csv(std::ostream& out, const experiment::RunResult& result);

/// A column of miners.csv: a view of the table's memory.
struct MinerColumn {
  std::string_view name;
  std::variant<std::span<const double>, std::span<const std::uint64_t>> values;  ///< [n]
};
/// The columns of numbers that the table has, in the order of miners.csv. They follow the miner's names, group and
/// behaviour, and precede what is known about the rows that it holds.
[[nodiscard]] std::vector<MinerColumn> miner_columns(const experiment::MinerTable& miners);

/// miners.csv: one row per miner, in the order of their indices. `quota` is the exact share of the work that the
/// weighting gives the miner, `shards` the whole shards that it got, both summed over all rounds. Takes about 0.8 µs
/// per row and some megabytes of memory.
void write_miners_csv(std::ostream& out, const experiment::MinerTable& miners, const BlockRunner& runner = {});

/// validators.csv: one row per validator, in the order of their indices.
void write_validators_csv(std::ostream& out, std::span<const experiment::ValidatorRow> validators);

/// baselines.csv: one row per baseline and round. This run itself is left out, since rounds.csv has its values.
void write_baselines_csv(std::ostream& out, const experiment::AttackReport& attack);

/// results.csv: the table of results that some tasks produce in addition to a model.
void write_results_csv(std::ostream& out, const protocol::ResultTable& results);

/// summary.json. `wall_time_s` is the only value that depends on the machine (under the wall clock, also
/// `virtual_time_s`). Numbers that a run does not have, such as a loss without learning, have no key.
void write_summary_json(std::ostream& out, const experiment::Summary& summary);

/// Writes the summary as an object within another document.
void write_summary(config::JsonWriter& json, const experiment::Summary& summary);

}  // namespace stakemine::report
