// SPDX-License-Identifier: Apache-2.0
/// The steps of an epoch, for either arithmetic: row totals, ratings (consensus, cut, rank), bonds, emission. Within a
/// step, rows and blocks of columns are independent. Their contributions to a rater are stored per block and summed in
/// the order of the blocks.
#pragma once

#include "stakemine/consensus/yuma.hpp"

#include "consensus/votes.hpp"
#include "consensus/yuma/ratings.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::consensus {

/// The interface of Steps without its arithmetic.
class AnySteps {
 public:
  virtual ~AnySteps() = default;
  /// \throws UserError without changing the state.
  virtual YumaOutcome step(const YumaEpoch& epoch, const ForEach& for_each) = 0;
  [[nodiscard]] virtual Matrix bonds() const = 0;
  virtual void restore(ConstMatrix bonds) = 0;
  virtual void serialize(Archive& archive) = 0;
};

template <class Arithmetic>
class Steps final : public AnySteps {
 public:
  Steps(const YumaOptions& options, std::size_t nodes, std::vector<std::uint32_t> raters);

  YumaOutcome step(const YumaEpoch& epoch, const ForEach& for_each) override;
  [[nodiscard]] Matrix bonds() const override;
  void restore(ConstMatrix bonds) override;
  void serialize(Archive& archive) override;

 private:
  using Number = typename Arithmetic::Number;
  using Stored = typename Arithmetic::Stored;

  /// Columns that are read together, so that each visit of a memory page uses several cache lines.
  static constexpr std::size_t kTileColumns = 64;
  static constexpr std::size_t kColumnsPerTask = 1024;  ///< columns of one task
  /// Numbers of one tile: [kTileColumns / kLanes, raters, kLanes].
  using Tile = std::vector<Number>;
  /// Partial sums of a task for each rater, by lane: [raters, kLanes].
  using LaneSums = std::vector<Number>;
  struct Columns {
    std::size_t first, count;
  };
  enum class Rate { one, liquid };

  /// Makes room for the bonds of the first nodes. All numbers of the other nodes are 0, so no step visits them.
  void cover(std::size_t nodes, const ForEach& for_each);
  [[nodiscard]] std::size_t covered() const { return std::min(nodes_, bonds_.size() * kTileColumns); }
  [[nodiscard]] std::size_t place_in_tile(std::size_t rater, std::size_t node) const {
    return (node % kTileColumns / kLanes * raters_.size() + rater) * kLanes + node % kLanes;
  }
  [[nodiscard]] Stored& bond_of(std::size_t rater, std::size_t node) {
    return bonds_[node / kTileColumns][place_in_tile(rater, node)];
  }
  void compute_voting_power(const YumaEpoch& epoch);
  void compute_row_totals(const Ratings& ratings, const ForEach& for_each);
  void rate(const Ratings& ratings, std::size_t task);
  void bond(const Ratings& ratings, std::size_t task);
  YumaOutcome settle(std::uint64_t emission);

  /// Calls body(columns) for each tile of a task.
  template <class Body>
  void for_tiles(std::size_t task, Body&& body) const;
  void read_weights(const Ratings& ratings, Columns columns, Tile& tile) const;
  void read_bonds(Columns columns, Tile& tile) const;
  void write_bonds(Columns columns, const Tile& tile);
  void rate_columns(const Number* weights, std::size_t first, LaneSums& trust);
  void average_bonds(const Number* weights, Number* bonds, std::size_t first) const;
  template <Rate kRate>
  void average_ratings(const Number* weights, Number* bonds, std::size_t first) const;
  void average_shares(const Number* weights, Number* bonds, std::size_t first) const;
  void add_dividends(const Number* bonds, std::size_t first, LaneSums& earned) const;
  void normalize_columns(Number* numbers) const;
  void divide_by_column_maximum(Number* bonds) const;
  void store_parts(const LaneSums& sums, std::size_t task, std::vector<Number>& parts) const;
  [[nodiscard]] std::vector<Number> sum_parts(const std::vector<Number>& parts) const;
  [[nodiscard]] std::size_t tasks() const { return (covered() + kColumnsPerTask - 1) / kColumnsPerTask; }
  static void normalize(std::span<Number> numbers);

  YumaOptions options_;
  Arithmetic arithmetic_;
  std::size_t nodes_;
  std::vector<std::uint32_t> raters_;
  std::vector<std::vector<Stored>> bonds_;  // [covered tiles], each in the order of a Tile

  // Data of the current epoch.
  std::vector<Number> stake_, voting_power_;  // [raters] shares of all stake; shares of the active raters with a permit
  Votes votes_;                               // of the raters with voting power
  std::vector<double> weight_scale_;          // [raters]
  std::vector<Number> row_total_;             // [raters]
  std::vector<Number> consensus_, incentive_;       // [padded nodes]; incentive_ first holds the rank
  std::vector<Number> trust_parts_, earned_parts_;  // [tasks, raters]
  bool liquid_ = false;
};

}  // namespace stakemine::consensus
