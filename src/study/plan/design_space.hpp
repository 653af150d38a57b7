// SPDX-License-Identifier: Apache-2.0
/// The designs among which a plan chooses: a range of the sweep file is continuous, and any other axis has choices.
#pragma once

#include "stakemine/study/sweep.hpp"

#include "study/judge/goal.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::study {

/// [axes] the number on a range in base units, or the index of a choice.
using DesignPoint = std::vector<double>;

class SearchAxis {
 public:
  /// \param sweep must outlive this.
  SearchAxis(const Sweep& sweep, std::size_t index);

  [[nodiscard]] bool is_range() const { return range_ != nullptr; }
  /// Whether it has choices that are no numbers, so that none lies between two others.
  [[nodiscard]] bool is_unordered() const { return !is_range() && rank_.empty(); }
  [[nodiscard]] std::size_t choices() const { return axis_->points.size(); }
  [[nodiscard]] bool is_at_end(double value) const { return is_range() && (value == low_ || value == high_); }

  /// The value of one of the sweep's points.
  [[nodiscard]] double value_of(std::size_t point) const;
  /// Maps a value to [0, 1]. A wide range has a logarithmic scale.
  [[nodiscard]] double position(double value) const;
  /// The value near a position. On a range, positions outside [0, 1] give its ends.
  [[nodiscard]] double value_at(double position) const;
  /// The value of a range that lies so many of its finest steps further, or its end. A step is at most 1 %, or the
  /// next whole number.
  [[nodiscard]] double moved(double value, double steps) const;
  /// The choices beside this one: all others if they are unordered. Empty for a range.
  [[nodiscard]] std::vector<double> neighbours(double value) const;
  /// If the axis is a time limit: the next choice, or on a range a value that is long enough for slower hardware.
  /// At its end, and on any other axis, it is the value itself.
  [[nodiscard]] double with_margin(double value) const;
  /// Appends the label and the changes of a value.
  void describe(double value, Design& design) const;

 private:
  /// The smallest move on a range: 1 % of the value or of the width, whichever is less, but at least 1 if the range
  /// has only whole numbers.
  [[nodiscard]] double finest_step(double value) const;
  /// A value within the range that has no more digits than its finest step needs, so that it is easy to read and to
  /// type again.
  [[nodiscard]] double rounded(double value) const;

  const config::Axis* axis_;
  const config::RangeConfig* range_ = nullptr;
  std::vector<std::size_t> rank_;  // [choices] the rank of each, in ascending order; empty unless they are numbers
  double low_ = 0;
  double high_ = 0;
  bool is_whole_ = false;
  bool is_logarithmic_ = false;
};

class DesignSpace {
 public:
  /// \param sweep must outlive this.
  explicit DesignSpace(const Sweep& sweep);

  [[nodiscard]] const std::vector<SearchAxis>& axes() const { return axes_; }
  [[nodiscard]] std::vector<double> positions(const DesignPoint& point) const;
  /// A design without runs.
  [[nodiscard]] Design design_at(const DesignPoint& point) const;

  /// The next point of a sequence that fills the space evenly.
  [[nodiscard]] DesignPoint next_point();
  /// A point that differs from this one on some axes; on a range, by a little or by much.
  [[nodiscard]] DesignPoint next_variation(DesignPoint point);

 private:
  /// An element of one of the Weyl sequences, each of which fills [0, 1) evenly.
  [[nodiscard]] double evenly(std::uint64_t index, std::size_t sequence) const;

  std::vector<SearchAxis> axes_;
  std::vector<double> strides_;   // [2 · axes + 1] of the sequences
  std::uint64_t points_ = 0;      // counts the calls of next_point()
  std::uint64_t variations_ = 0;  // counts those of next_variation()
};

}  // namespace stakemine::study
