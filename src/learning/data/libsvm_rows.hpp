// SPDX-License-Identifier: Apache-2.0
/// Reads the lines of a LIBSVM file: a quick scan for their extent, and a full read that stores the rows.
#pragma once

#include "stakemine/core/matrix.hpp"
#include "stakemine/learning/dataset.hpp"

#include "input/text/line_blocks.hpp"
#include "learning/data/libsvm_source.hpp"
#include "learning/data/text_classes.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace stakemine::learning {

/// Extent of some lines, found by a quick scan. Correct only if the lines have no errors.
struct LibsvmExtent {
  std::uint64_t lines = 0, rows = 0;
  std::uint64_t numbers = 0;        ///< entries index:value
  std::uint64_t largest_index = 0;  ///< indices ascend, so that a line's last entry has its largest
};
[[nodiscard]] LibsvmExtent operator+(const LibsvmExtent& a, const LibsvmExtent& b);

/// Adds a line to the extent. \return the label as written but without a leading "+"; empty if the line is not a row.
std::string_view scan_line(std::string_view line, LibsvmExtent& extent);
[[nodiscard]] LibsvmExtent scan_lines(config::LineReader lines);

/// Stores rows in a dense matrix that is initially zero.
class DenseSink {
 public:
  explicit DenseSink(MatrixView<double> rows) : rows_(rows) {}
  /// \return false if there is no room for another row.
  bool begin_row() {
    if (is_full()) return false;
    row_ = rows_.row(next_++).data();
    return true;
  }
  /// Stores a number of the current row, columns ascending. \return false if there is no room.
  bool put(std::uint32_t column, double number) {
    row_[column] = number;
    return true;
  }
  [[nodiscard]] bool is_full() const { return next_ == rows_.rows; }

 private:
  MatrixView<double> rows_;
  double* row_ = nullptr;
  std::size_t next_ = 0;
};

/// Stores rows in a section of a sparse matrix; `first` is the index of the section's first number.
class SparseSink {
 public:
  SparseSink(std::span<RowExtent> rows, std::uint64_t first, std::span<std::uint32_t> columns, std::span<double> values)
      : rows_(rows), first_(first), columns_(columns), values_(values) {}
  bool begin_row() {
    if (next_ == rows_.size()) return false;
    rows_[next_++] = {first_ + used_, first_ + used_};
    return true;
  }
  bool put(std::uint32_t column, double number) {
    if (used_ == columns_.size()) return false;
    columns_[used_] = column;
    values_[used_] = number;
    rows_[next_ - 1].end = first_ + ++used_;
    return true;
  }
  [[nodiscard]] bool is_full() const { return next_ == rows_.size() && used_ == columns_.size(); }

 private:
  std::span<RowExtent> rows_;
  std::uint64_t first_;
  std::span<std::uint32_t> columns_;
  std::span<double> values_;
  std::size_t next_ = 0, used_ = 0;
};

/// Labels or targets of the rows of a block.
struct LibsvmLabels {
  LabelPart classes;
  std::vector<double> targets;
};

/// Reads the rows of one file.
class LibsvmReader {
 public:
  LibsvmReader(const LibsvmSource::Options& options, Target target, std::size_t features)
      : options_(options), target_(target), features_(features) {}

  /// Reads lines into a sink, which must be full at the end. \param number of the first line, counted from 1. \throws
  /// UserError for the first faulty line.
  template <class Sink>
  void read(config::LineReader lines, std::uint64_t number, Sink sink, LibsvmLabels& labels) const;

 private:
  [[noreturn]] void fail(std::uint64_t line, std::string_view what) const;
  [[nodiscard]] double number_in(std::string_view text, std::uint64_t line) const;

  const LibsvmSource::Options& options_;
  Target target_;
  std::size_t features_;
};

extern template void LibsvmReader::read(config::LineReader, std::uint64_t, DenseSink, LibsvmLabels&) const;
extern template void LibsvmReader::read(config::LineReader, std::uint64_t, SparseSink, LibsvmLabels&) const;

}  // namespace stakemine::learning
