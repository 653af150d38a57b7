// SPDX-License-Identifier: Apache-2.0
/// The validator behaviour `recorded`: ratings from a table, such as the weights that a real network has published.
#pragma once

#include "stakemine/consensus/rater.hpp"
#include "stakemine/input/input_file.hpp"
#include "stakemine/input/table_format.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace stakemine::consensus {

/// A row of the table.
struct RecordedWeight {
  std::uint32_t validator = 0;  ///< index in its group
  std::uint32_t miner = 0;
  double weight = 0;
  std::uint64_t line = 0;
};

/// Gives the same ratings in every epoch: those of the table's columns `validator`, `miner` and `weight`. A pair
/// without a row has the rating 0.
class RecordedRater final : public Rater {
 public:
  /// Ascending by validator, then by miner.
  using Weights = std::shared_ptr<const std::vector<RecordedWeight>>;
  struct Options {
    config::InputFile path{};
    /// Number of recorded miners, ≥ 1. Miner i gets the ratings of the recorded miner i mod this number. Absent: the
    /// table names the miners of the network.
    std::optional<std::uint32_t> miners{};
    std::optional<config::TableFormat> format{};
    Weights weights{};  ///< not a field of the document: the result of load(), which reading a config calls
    static const config::ObjectDescription& description();
  };
  /// Does not read the file. Without `weights` in the options, all ratings are 0.
  explicit RecordedRater(const Options& options);
  /// \throws UserError `file:line: …` for an index that is no whole number, a weight outside [0, 1e100], and a pair
  /// that has two rows.
  [[nodiscard]] static Weights load(const Options& options);

  [[nodiscard]] bool rates_all() const override { return true; }
  /// \returns `file:line: …` for the first row that names a validator or miner beyond these numbers; empty if none
  /// does.
  [[nodiscard]] std::string find_unknown(std::uint64_t validators, std::uint64_t miners) const;

 private:
  void do_rate(const RaterView& view, KeyedRandom& random, std::span<double> ratings) const override;
  Options options_;
};

}  // namespace stakemine::consensus
