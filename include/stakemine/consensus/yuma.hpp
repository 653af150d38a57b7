// SPDX-License-Identifier: Apache-2.0
/// Yuma consensus: validators rate miners, and ratings above the stake-weighted median are cut. The remaining ratings
/// pay the miners (incentive); bonds, a moving average of ratings, pay the validators (dividends). It follows the epoch
/// of Bittensor's chain (Opentensor Foundation, "Yuma consensus", 2022, and pallets/subtensor/src/epoch, 2025).
/// docs/internals/yuma.md has the formulas, and docs/stake/blockchains.md the differences to the chain.
#pragma once

#include "stakemine/config/forward.hpp"
#include "stakemine/core/matrix.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace stakemine {
class Archive;
}  // namespace stakemine

namespace stakemine::consensus {

/// How bonds are stored and paid: `yuma2` shares each column among its raters, `yuma3` averages each rating separately.
enum class YumaVariant { yuma2, yuma3 };
[[nodiscard]] std::span<const std::pair<std::string_view, YumaVariant>> enum_names(YumaVariant);

/// `floating` ("float" in a config): double precision. `fixed`: integers with 32 fraction bits, exactly as on the
/// chain.
enum class YumaArithmetic { floating, fixed };
[[nodiscard]] std::span<const std::pair<std::string_view, YumaArithmetic>> enum_names(YumaArithmetic);

/// An individual rate for each bond, between low and high: low + (high − low) / (1 + exp(−steepness (δ − ½))). δ,
/// clamped to [0, 1], is the distance of the bond weight w from the consensus C when buying (w ≥ bond), or from the
/// bond when selling.
struct LiquidAlpha {
  double low = 0.7;       ///< in [0, high]
  double high = 0.9;      ///< in [low, 1]
  double steepness = 10;  ///< ≥ 0; `fixed` keeps hundredths, at most 327.67
  static const config::ObjectDescription& description();
};

struct YumaOptions {
  YumaVariant variant = YumaVariant::yuma3;
  double kappa = 0.5;                                      ///< share of the stake that must support a rating, in [0, 1]
  double bonds_penalty = 1;                                ///< how much of the ratings' cut applies to bonds, in [0, 1]
  double bonds_moving_average = 0.9;                       ///< weight of the old bond, in [0, 1]
  std::optional<LiquidAlpha> liquid_alpha = std::nullopt;  ///< for yuma3
  YumaArithmetic arithmetic = YumaArithmetic::floating;
  static const config::ObjectDescription& description();
};

/// A matrix of which only some entries are given; the others are 0. Row i has the entries [row_begin[i], row_begin[i +
/// 1]), with strictly ascending columns. Does not own its data.
struct SparseRows {
  std::span<const std::uint64_t> row_begin;  ///< [rows + 1]
  std::span<const std::uint32_t> column;
  std::span<const double> weight;
};

/// Input of one epoch. Does not own its data; an empty mask has no effect.
struct YumaEpoch {
  std::span<const double> stake;                         ///< [raters], finite, ≥ 0; relative
  std::variant<ConstMatrix, SparseRows> weights;         ///< [raters, nodes], finite, ≥ 0; each row relative
  std::span<const std::uint8_t> active = {};             ///< [raters]: 0: no voting power
  std::span<const std::uint8_t> permits = {};            ///< [raters]: 0: no voting power, and ratings are ignored
  MatrixView<const std::uint8_t> registered_after = {};  ///< [raters, nodes]: 1: the rating is older than its node
  std::span<const std::uint32_t> reset_bonds = {};       ///< nodes whose bonds are cleared before the update
  std::uint64_t emission = 0;                            ///< in units
  /// Whether raters without a permit lose their bonds before the update, as on the chain.
  bool clears_bonds_without_permit = false;
};

/// Result of one epoch. Incentive and dividends are shares: each adds up to 1 (in `fixed` slightly less), or all are 0.
struct YumaOutcome {
  std::vector<double> consensus;        ///< [nodes]: the limit to which ratings are cut
  std::vector<double> incentive;        ///< [nodes]
  std::vector<double> dividends;        ///< [raters]
  std::vector<double> validator_trust;  ///< [raters]: the sum of the rater's ratings after the cut
  std::vector<std::uint64_t> emission;  ///< [nodes], floors; their sum is at most the epoch's emission
};

/// Runs task(0) … task(count − 1) in any order, possibly in parallel, and returns when all have finished.
using ForEach = std::function<void(std::size_t count, const std::function<void(std::size_t index)>& task)>;
/// Runs the tasks one after another.
void run_sequentially(std::size_t count, const std::function<void(std::size_t index)>& task);

class AnySteps;

/// The state between epochs (the bonds) and the computation of an epoch. Results do not depend on how a `ForEach`
/// schedules the tasks. Not thread-safe; movable. Memory: raters × nodes × 8 bytes (`fixed`: 2), initially zero.
/// With sparse weights, the nodes behind the last one that was ever rated need neither bonds nor time for each rater.
class Yuma {
 public:
  /// \param nodes number of rated nodes. \param raters the node of each row of the inputs, at least one, distinct; a
  /// node does not rate itself. \throws UserError naming the illegal option.
  Yuma(const YumaOptions& options, std::size_t nodes, std::vector<std::uint32_t> raters);
  /// The same if every node is a rater.
  Yuma(const YumaOptions& options, std::size_t nodes);
  Yuma(Yuma&&) noexcept;
  Yuma& operator=(Yuma&&) noexcept;
  ~Yuma();

  /// Computes one epoch. O(raters × nodes × log raters), also for sparse weights. \throws UserError naming the input,
  /// without changing the state.
  YumaOutcome step(const YumaEpoch& epoch, const ForEach& for_each = run_sequentially);

  /// The stored bonds [raters, nodes]: for `yuma2` each column divided by its largest, for `yuma3` the averages.
  [[nodiscard]] Matrix bonds() const;
  /// Restores bonds that bonds() returned, exactly. \throws UserError if the shape is wrong or a value is not in [0,
  /// 1].
  void restore(ConstMatrix bonds);
  /// Saves or restores the bonds, without a copy of them.
  void serialize(Archive& archive);

 private:
  std::size_t nodes_, raters_;
  std::unique_ptr<AnySteps> steps_;
};

}  // namespace stakemine::consensus
