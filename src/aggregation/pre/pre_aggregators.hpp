// SPDX-License-Identifier: Apache-2.0
/// The members of the family PreAggregator. x_i are the rows, w_i their weights, W = Σ w_i, F the hostile weight. With
/// weights 1 these are the published steps for n = W rows of which f = F are hostile.
#pragma once

#include "stakemine/aggregation/pre_aggregator.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::aggregation {

/// Replaces each row by the mean of the weight W − F nearest to it, including itself. Of equally distant rows the
/// lowest come first; the last row may count in part. It makes the following rule more robust if honest rows differ.
/// Refuses F ≥ W and more than 20,000 rows. O(n² d). Allouah, Farhadkhani, Guerraoui, Gupta, Pinot and Stephan 2023,
/// "Fixing by mixing: a recipe for optimal Byzantine ML under heterogeneity".
class NearestNeighborMixing final : public PreAggregator {
 public:
  [[nodiscard]] bool uses_hostile_weight() const override { return true; }
  [[nodiscard]] double bytes_per_pair() const override { return 8; }
  [[nodiscard]] bool mixes_rows() const override { return true; }

 private:
  [[nodiscard]] std::string do_apply(PreparedRows& rows) const override;
};

/// Replaces the rows by means of `size` consecutive rows in `order`; the last bucket may have fewer. A bucket has the
/// mean weight of its rows, so F hostile rows of weight 1 make at most F hostile buckets of weight 1. Without an order,
/// a random one is drawn in every round, or the rows keep their order if there is no random stream. An order must name
/// every update once; excluded updates are skipped. After a step that mixes rows, it must name the rows that this step
/// produced. Karimireddy, He and Jaggi 2022, "Byzantine-robust learning on heterogeneous datasets via bucketing".
class Bucketing final : public PreAggregator {
 public:
  struct Options {
    std::uint64_t size = 2;  ///< ≥ 1
    std::optional<std::vector<std::uint64_t>> order{};
    static const config::ObjectDescription& description();
  };
  explicit Bucketing(const Options& options) : options_(options) {}
  [[nodiscard]] bool mixes_rows() const override { return true; }

 private:
  [[nodiscard]] std::string do_apply(PreparedRows& rows) const override;

  Options options_;
};

/// x_i ← x_i · min(1, radius / ‖x_i‖).
class NormClipping final : public PreAggregator {
 public:
  struct Options {
    double radius = 1;  ///< > 0
    static const config::ObjectDescription& description();
  };
  explicit NormClipping(const Options& options) : options_(options) {}
  [[nodiscard]] bool works_on_one_update() const override { return true; }

 private:
  [[nodiscard]] std::string do_apply(PreparedRows& rows) const override;

  Options options_;
};

/// Clips the rows with the largest norms, of total weight ⌊(2F/W)(W − F)⌋, to the next smaller norm. Refuses F ≥ W. The
/// unit of the weights matters: with weights 1 this counts rows. Allouah, Guerraoui, Gupta, Jellouli, Rizk and Stephan
/// 2024, "Adaptive gradient clipping for robust federated learning" (ARC).
class AdaptiveNormClipping final : public PreAggregator {
 public:
  [[nodiscard]] bool uses_hostile_weight() const override { return true; }

 private:
  [[nodiscard]] std::string do_apply(PreparedRows& rows) const override;
};

/// Keeps the `count` rows whose senders have the largest positive ratings; Updates::tie_seed decides between equal
/// ones. Keeps all rows if nobody has a positive rating, and refuses if only senders without a row have one. A hostile
/// share then applies to the weight that is kept. Lidin et al. 2025, "Incentivizing permissionless distributed learning
/// of LLMs" (Gauntlet).
class BestRated final : public PreAggregator {
 public:
  struct Options {
    std::uint64_t count = 20;  ///< ≥ 1
    static const config::ObjectDescription& description();
  };
  explicit BestRated(const Options& options) : options_(options) {}
  [[nodiscard]] bool uses_ratings() const override { return true; }
  [[nodiscard]] bool works_on_one_update() const override { return true; }

 private:
  [[nodiscard]] std::string do_apply(PreparedRows& rows) const override;

  Options options_;
};

}  // namespace stakemine::aggregation
