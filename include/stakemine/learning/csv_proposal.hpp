// SPDX-License-Identifier: Apache-2.0
/// Proposes how to learn from an unknown table: what to predict, who holds the rows, and which columns are features.
#pragma once

#include "stakemine/input/table_format.hpp"
#include "stakemine/learning/csv_profile.hpp"
#include "stakemine/learning/csv_source.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::learning {

struct ProposalRequest {
  std::string file;
  std::string label{}, holder{};  ///< names of columns; empty: guessed
  config::TableFormat format{};
  std::vector<std::string> more_files{};  ///< with the same columns; each file is a miner, unless `holder` is given
  std::optional<Target> target{};         ///< whether the label holds classes or amounts; absent: guessed
};

/// How the proposed model did when it was trained on a sample of the rows.
struct ProposalTrial {
  std::uint64_t training_rows = 0, test_rows = 0;
  /// On the test rows: the root of the mean squared error for numbers, the log loss for classes.
  double error = 0;
  double error_of_guess = 0;   ///< of always answering with the mean or the class shares of the training rows
  bool is_gain_clear = false;  ///< the model beats the guess by more than two standard errors

  [[nodiscard]] bool beats_guess() const { return error < error_of_guess; }
};

struct CsvProposal {
  /// The config has this seed.
  static constexpr std::uint64_t kSeed = 1;
  /// A column with 2 to so many different values holds classes.
  static constexpr std::size_t kMostClasses = 20;

  CsvProfile profile;
  std::size_t label = 0;                       ///< in profile.columns
  std::optional<std::size_t> holder;           ///< absent: the rows are divided at random
  std::vector<std::string> reasons_to_ignore;  ///< [columns] such as "names the rows"; empty: the column is used
  std::uint64_t miners = 10;                   ///< one for each holder; without holders, no more than training rows
  bool predicts_number = false;
  bool has_missing = false;                ///< in a column that is used
  std::vector<std::string> doubts;         ///< sentences about columns that are probably not read as they were meant
  std::vector<std::string> file_miners{};  ///< the names of the miners if each file is one; `holder` is then absent
  bool has_rare_outcome = false;           ///< the positive one of two classes has at most 20 % of the rows
  std::optional<std::size_t> split{};      ///< the column that marks the test rows
  /// Texts that are missing values in these columns, but values in others. profile.format does not list them.
  std::vector<MissingInColumn> missing_in_columns{};
  double learning_rate = 0.1;
  std::uint64_t rounds = 100;
  bool compares = false;                     ///< the holders also train alone
  std::optional<ProposalTrial> trial{};      ///< absent: the model is too large to try, or a run would be refused
  bool is_label_by_place = false;            ///< the label is guessed, and its name does not speak for it
  std::optional<std::size_t> group{};        ///< the column that names the patient of several rows
  std::vector<std::string> config_doubts{};  ///< those of `doubts` that a run of the config would not find itself

  [[nodiscard]] bool is_feature(std::size_t column) const {
    return column != label && column != holder && column != split && column != group &&
           reasons_to_ignore[column].empty();
  }
};

/// Reads each file twice, and trains the model on a sample of the rows for a few seconds at most. \throws UserError for
/// a bad file, an unknown column, or if no label can be guessed.
[[nodiscard]] CsvProposal propose_learning(const ProposalRequest& request);

}  // namespace stakemine::learning
