// SPDX-License-Identifier: Apache-2.0
/// The family of data sources. All sources share the preparation of their rows: split, compute the features of text
/// columns and fill missing values, divide, log1p, standardize, in this order.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/core/blocks.hpp"
#include "stakemine/learning/dataset.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::learning {

/// Options that every source has.
struct Preparation {
  double divide_by = 1.0;
  bool log1p = false;
  std::optional<bool> standardize;  ///< absent: as DataRequest::standardizes_by_default
  /// ⌈test_share · n⌉ rows are test rows; kDefaultTestShare if absent; 0: none.
  std::optional<double> test_share;
  bool stratify = false;
  std::optional<std::uint32_t> split_random_state;

  static constexpr double kDefaultTestShare = 0.25;
};

/// Inputs of a load beside the source's own options.
struct DataRequest {
  std::uint64_t seed = 0;  ///< the run's
  /// This column is not a feature: its texts go to Dataset::placement_values. Empty: none.
  std::string placement_column = {};
  Target target = Target::classes;                 ///< what the model predicts
  Storage most = Storage::dense;                   ///< sparse: rows may be sparse or dense, the caller reads both
  BlockRunner runner{};                            ///< runs blocks of a file or of rows; does not affect the result
  std::size_t block_bytes = std::size_t{4} << 20;  ///< size of a file's blocks, ≥ 1; does not affect the result
  std::optional<double> memory_limit_bytes{};      ///< for a pipe, whose size is unknown; absent: the usable memory
  bool without_features = false;                   ///< leaves features.data empty; only if the source can_read_rows()
  /// That of a trained model, which replaces the source's own; may be null. Only prepare() reads it.
  const AppliedPreparation* preparation = nullptr;
  /// The split of the same model, whose training rows must not become test rows; null if it has none.
  const StoredSplit* split = nullptr;
  /// Changes the labels and classes before the rows are split; may be empty. Only prepare() calls it.
  std::function<void(Dataset& data)> relabel{};
  bool standardizes_by_default = false;  ///< applies if the options lack `standardize`. Only prepare() reads it
  bool is_private = false;  ///< the preparation must not show rare values or their counts. Only prepare() reads it
};

/// Estimates of a load: its peak memory in bytes, the option that determines it, and the size of the data. All are 0 if
/// nothing can be known beforehand (a pipe).
struct MemoryEstimate {
  double bytes = 0.0;
  std::string field;
  double rows = 0.0, features = 0.0, classes = 0.0;
  double numbers = 0.0;  ///< stored numbers of sparse rows; 0: rows x features
};

/// A column of a CSV file whose fields are not features yet.
struct RawColumn {
  std::string name;
  FieldKind kind = FieldKind::number;
  std::vector<std::string> texts;  ///< for a column of texts, whose fields are indices into this list
  std::vector<std::string> categories{};  ///< the texts that become features, sorted; empty: those of the training rows
};

/// A source of data. Immutable; load() may be called from any thread. Text is read in independent blocks, several at
/// once if the request's runner can do so. The result is bit-identical for any blocks, and an error is always that of
/// the first faulty line.
class DataSource {
 public:
  virtual ~DataSource() = default;
  [[nodiscard]] static const config::Family<DataSource>& family();

  /// Whether the source has this kind of target.
  [[nodiscard]] virtual bool has_target(Target target) const { return target == Target::classes; }

  /// The storage that the config demands; nullopt: none, the source decides.
  [[nodiscard]] virtual std::optional<Storage> storage() const { return std::nullopt; }

  /// Whether the rows themselves depend on the run's seed, not only their split into training and test rows.
  [[nodiscard]] virtual bool draws_rows() const { return false; }

  /// Output of do_load(): the data set without source_rows and train_count, rows in the source's order, and which rows
  /// are test rows if the source itself defines them.
  struct Raw {
    Dataset data;
    std::optional<std::vector<bool>> is_test;
    /// If set, data.features holds the fields of these columns, from which prepare() computes the features.
    std::vector<RawColumn> columns;
    MissingValues missing = MissingValues::refuse;
    bool may_have_copies = false;  ///< whether prepare() looks for copied rows, to keep them together
    bool has_public_statistics = false;  ///< overrules DataRequest::is_private
  };

  /// Reads or generates the data and prepares it. The result has at least one training row and one feature, and two
  /// classes if classes are predicted. \throws UserError for a bad file, an impossible split or a target that the
  /// source lacks.
  [[nodiscard]] Dataset load(const DataRequest& request) const { return prepare(read(request), request); }
  /// The two steps of load(). Without draws_rows(), the result of read() can be prepared for any seed.
  [[nodiscard]] Raw read(const DataRequest& request) const;
  [[nodiscard]] Dataset prepare(Raw raw, const DataRequest& request) const;

  /// Whether the features of single rows can be read without holding all others in memory.
  [[nodiscard]] virtual bool can_read_rows() const { return false; }
  using TakeRow = std::function<void(std::uint32_t source_row, std::span<const double> features)>;
  /// Passes on the prepared features of some rows. Only if can_read_rows(). \param source_rows ascending.
  virtual void read_rows(std::span<const std::uint32_t> /*source_rows*/, const TakeRow&) const {}

  /// Estimates the size of the data from the options and the file, without storing rows. \throws UserError if the file
  /// can't be read. \param most as in DataRequest.
  [[nodiscard]] MemoryEstimate memory_estimate(Storage most = Storage::dense) const { return do_memory_estimate(most); }

 private:
  [[nodiscard]] virtual Raw do_load(const DataRequest& request) const = 0;
  [[nodiscard]] virtual MemoryEstimate do_memory_estimate(Storage most) const = 0;
  [[nodiscard]] virtual const Preparation& preparation() const = 0;
};

}  // namespace stakemine::learning
