// SPDX-License-Identifier: Apache-2.0
/// Members of the family Aggregator that use the distances between whole rows. x_i are the rows, w_i their weights, W =
/// Σ w_i, F the hostile weight. With weights 1 these are the published rules for n = W rows of which f = F are hostile;
/// integer weights equal replicated rows. All of them compute the distances of all pairs, with O(n² d) time and 8 n²
/// bytes, and refuse more than 20,000 rows with an estimate of the memory.
#pragma once

#include "stakemine/aggregation/aggregator.hpp"

#include <optional>
#include <string_view>
#include <utility>

namespace stakemine::aggregation {

/// Which neighbours of a row determine its score.
enum class KrumForm {
  nearest_weight,  ///< the nearest rows, starting with the row itself, up to weight W − F
  blanchard,       ///< the max(1, n − f − 2) nearest other rows, including its own replicas; weight 1 is one row
};
[[nodiscard]] std::span<const std::pair<std::string_view, KrumForm>> enum_names(KrumForm);

/// Chooses the row with the lowest score Σ (used weight) · ‖x_i − x_j‖² over its neighbours; of equal scores the lowest
/// row. Refuses F ≥ W/2. Blanchard, El Mhamdi, Guerraoui and Stainer 2017, "Machine learning with adversaries:
/// Byzantine tolerant gradient descent" (form `blanchard`). The weighted form follows Farhadkhani, Guerraoui, Gupta,
/// Pinot and Stephan 2022, "Byzantine machine learning made easy by resilient averaging of momentums", with weights
/// instead of numbers of rows.
class Krum final : public Aggregator {
 public:
  struct Options {
    KrumForm form = KrumForm::nearest_weight;
    static const config::ObjectDescription& description();
  };
  explicit Krum(const Options& options) : options_(options) {}

  [[nodiscard]] double hostile_limit() const override { return 0.5; }
  [[nodiscard]] double bytes_per_pair() const override { return 8; }

 private:
  void do_aggregate(const Checked& updates, Memory& memory, Aggregate& out) const override;

  Options options_;
};

/// The mean of the rows with the lowest Krum scores, up to weight `select` (default W − F); the last row may count in
/// part. Refuses F ≥ W/2 and select > W. Blanchard et al. 2017.
class MultiKrum final : public Aggregator {
 public:
  struct Options {
    std::optional<double> select{};  ///< > 0, in the unit of the weights
    KrumForm form = KrumForm::nearest_weight;
    static const config::ObjectDescription& description();
  };
  explicit MultiKrum(const Options& options) : options_(options) {}

  [[nodiscard]] double hostile_limit() const override { return 0.5; }
  [[nodiscard]] double bytes_per_pair() const override { return 8; }

 private:
  void do_aggregate(const Checked& updates, Memory& memory, Aggregate& out) const override;

  Options options_;
};

/// The mean of the rows of weight W − F with the smallest diameter (the largest distance between two of them). Of
/// several such subsets it chooses the first in lexicographic order; the last row may count in part. The result is
/// exact: the smallest diameter is found by bisection over all distances. Each step checks whether removing rows of
/// weight ≤ F can remove all longer pairs, which takes at most 1.62^f branches, where f is the largest number of rows
/// with total weight ≤ F. Refuses F ≥ W/2, and inputs that could take more than 10^10 steps, with an estimate. El
/// Mhamdi, Guerraoui and Rouault 2018, "The hidden vulnerability of distributed learning in Byzantium" (after Rousseeuw
/// 1985).
class MinimumDiameter final : public Aggregator {
 public:
  [[nodiscard]] double hostile_limit() const override { return 0.5; }
  /// The share at which the estimate reaches 10^10 steps.
  [[nodiscard]] double tolerated_share(std::uint64_t updates) const override;
  [[nodiscard]] double bytes_per_pair() const override { return 16; }

 private:
  void do_aggregate(const Checked& updates, Memory& memory, Aggregate& out) const override;
};

/// First selects weight W − 2F, one unit (or the rest of a row) at a time: always the best by `krum` of form
/// `blanchard` among the weight not yet selected. Then takes, per coordinate, the mean of the weight W − 4F nearest to
/// the median of the selected rows. Weight 1 is one row; if (W − 2F) n² exceeds 10^10, the mean weight is.
/// Refuses W < 4⌊F⌋ + 3. O(n) for each selected row, after O(n² (d + log n)). El Mhamdi, Guerraoui and Rouault 2018.
class Bulyan final : public Aggregator {
 public:
  [[nodiscard]] double hostile_limit() const override { return 0.25; }
  /// (n − 3) / 4n for n updates.
  [[nodiscard]] double tolerated_share(std::uint64_t updates) const override;
  [[nodiscard]] double bytes_per_pair() const override { return 12; }

 private:
  void do_aggregate(const Checked& updates, Memory& memory, Aggregate& out) const override;
};

}  // namespace stakemine::aggregation
