// SPDX-License-Identifier: Apache-2.0
/// A data set in memory, split into a training and a test part. Each is a contiguous block of rows, so that a range of
/// training rows can be passed as a view, without copying.
#pragma once

#include "stakemine/core/blocks.hpp"
#include "stakemine/core/matrix.hpp"
#include "stakemine/learning/features.hpp"
#include "stakemine/learning/sparse_rows.hpp"
#include "stakemine/learning/train_test_split.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace stakemine::learning {

/// What a model predicts for a row.
enum class Target {
  classes,  ///< one of C classes; rows have labels
  numbers,  ///< a number; rows have targets
};

/// A view of m rows and the label or target of each. Does not own them.
struct LabelledRows {
  ConstMatrix features;                   ///< [m, d]; without data if `narrow` is set
  std::span<const std::uint32_t> labels;  ///< [m]; empty if numbers are predicted
  std::span<const double> targets{};      ///< [m]; empty if classes are predicted
  const float* narrow = nullptr;          ///< [m, d] the features in single precision; null: in double precision
  /// Set for sparse rows only. `features.data` (or `narrow`) then points to the stored numbers of these and other rows,
  /// and `extents` says which of them belong to each row.
  const RowExtent* extents = nullptr;      ///< [m]
  const std::uint32_t* columns = nullptr;  ///< column of each stored number
  const double* class_weights = nullptr;   ///< [C] the factor of a row's loss, by its label; null: 1

  [[nodiscard]] std::size_t size() const { return features.rows; }
  [[nodiscard]] bool is_sparse() const { return extents != nullptr; }
  /// The sum of the rows' class weights, by which a mean over them divides. Without weights, their number.
  [[nodiscard]] double total_weight() const;
  /// Rows [begin, end).
  [[nodiscard]] LabelledRows range(std::size_t begin, std::size_t end) const;

  /// Calls `visitor` with the features of dense rows in their precision, as a MatrixView<const T>.
  template <class Visitor>
  decltype(auto) visit(Visitor&& visitor) const {
    STAKEMINE_ASSERT(!is_sparse(), "dense rows expected");
    if (narrow != nullptr)
      return std::forward<Visitor>(visitor)(MatrixView<const float>{narrow, features.rows, features.columns});
    return std::forward<Visitor>(visitor)(features);
  }
  /// Calls `visitor` with the features of sparse rows in their precision, as SparseRows<T>.
  template <class Visitor>
  decltype(auto) visit_sparse(Visitor&& visitor) const {
    STAKEMINE_ASSERT(is_sparse(), "sparse rows expected");
    const std::span rows{extents, size()};
    if (narrow != nullptr)
      return std::forward<Visitor>(visitor)(SparseRows<float>{rows, features.columns, columns, narrow});
    return std::forward<Visitor>(visitor)(SparseRows<double>{rows, features.columns, columns, features.data});
  }
};

struct Dataset {
  std::string name;
  Matrix features;                            ///< [n, d], finite: the training rows, then the test rows
  std::vector<std::uint32_t> labels;          ///< [n], each in [0, class_names.size()); empty if numbers are predicted
  std::vector<double> targets;                ///< [n], finite; empty if classes are predicted
  std::vector<std::string> class_names;       ///< sorted, as numbers if all are numbers; empty if numbers are predicted
  std::vector<std::string> feature_names;     ///< [d]; empty if rows are sparse
  std::vector<std::uint32_t> source_rows;     ///< [n]: index of each row in its source, from 0
  std::vector<std::string> placement_values;  ///< [n] of the column that assigns rows to miners; empty: none
  std::size_t train_count = 0;                ///< rows of the training part
  std::vector<float> narrow;                  ///< [n, d] replaces features.data after to_single_precision()
  AppliedPreparation preparation;             ///< how the features were computed
  /// Columns and extents of sparse rows, whose stored numbers are in features.data or narrow. Empty: dense rows.
  SparsePattern pattern;
  /// [n, d] One of these replaces features.data and `narrow` if only some rows are in memory (kept_rows.hpp).
  std::shared_ptr<const double> kept{};
  std::shared_ptr<const float> kept_narrow{};
  std::optional<StoredSplit> split{};  ///< set by DataSource::prepare()
  std::vector<std::uint32_t> groups{};  ///< [n] the patient or other group of each row, from 0; empty: none
  std::uint64_t copied_test_rows = 0;   ///< those that equal a training row, unless chance explains them
  /// Rows on which updates are rated, and which are neither trained on nor tested. Null: the test rows serve for that.
  std::shared_ptr<const Dataset> rating_rows{};
  bool has_earlier_rows = false;  ///< whether the model of "start_from" recognises its training rows here

  [[nodiscard]] bool is_narrow() const { return !narrow.empty() || kept_narrow != nullptr; }
  [[nodiscard]] std::size_t rows() const { return features.rows; }
  [[nodiscard]] bool is_sparse() const { return !pattern.rows.empty(); }
  [[nodiscard]] LabelledRows train() const { return all().range(0, train_count); }
  [[nodiscard]] LabelledRows test() const { return all().range(train_count, rows()); }
  [[nodiscard]] LabelledRows all() const {
    LabelledRows rows{features.view(), labels, targets, narrow.empty() ? kept_narrow.get() : narrow.data()};
    if (kept != nullptr) rows.features.data = kept.get();
    if (is_sparse()) {
      rows.extents = pattern.rows.data();
      rows.columns = pattern.columns.data();
    }
    return rows;
  }

  /// In place: row i becomes the former row order[i]. `order` is a permutation of the first rows; the others stay.
  void reorder(std::span<const std::uint32_t> order);
};

/// Moves the training rows to the front and the test rows behind them, in the split's order, and sets source_rows and
/// train_count. \param data in the source's order.
void apply_split(Dataset& data, const Split& split);

/// Rounds the features to single precision and frees those in double precision.
void to_single_precision(Dataset& data);

/// Divides every feature by `divisor` (finite, > 0). Like the functions below, it processes blocks of rows with the
/// runner. Numbers that sparse rows don't store stay 0.
void divide(Dataset& data, double divisor, const BlockRunner& runner = {});

/// x ← ln(1 + x). \throws UserError if a feature is ≤ −1.
void log1p(Dataset& data, const BlockRunner& runner = {});

struct FeatureScale {
  double mean = 0, deviation = 1;
};

/// x ← (x − mean) / deviation for each feature, with the mean and the population standard deviation of the training
/// part; a feature that is constant there is divided by 1. Dense rows only. \throws UserError if the numbers of a
/// feature are too large to square. \param fixed [d] or empty; replaces the mean and deviation of some features.
void standardize(Dataset& data, const BlockRunner& runner = {},
                 std::span<const std::optional<FeatureScale>> fixed = {});

}  // namespace stakemine::learning
