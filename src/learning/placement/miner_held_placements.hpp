// SPDX-License-Identifier: Apache-2.0
/// Members of the family Placement in which every miner keeps its own rows for the whole run, as in federated learning.
/// n rows, N miners, C classes. Random draws are keyed by (seed, Purpose::shard_shuffle). Time: O(n log n + N C).
#pragma once

#include "stakemine/learning/placement.hpp"

#include <cstdint>
#include <string>

namespace stakemine::learning {

/// Base class of these placements.
class MinerHeldPlacement : public Placement {
 public:
  [[nodiscard]] bool is_miner_held() const override { return true; }
};

/// The k-th smallest value of a column goes to the k-th miner that holds data. These are all miners if there are as
/// many values as miners, or the miners that need data if there are as many values as such miners; any other number of
/// values is an error, and so is a training row without a value. Values are ordered as numbers if all are numbers, else
/// as text. Rows keep their order in the file.
class ColumnPlacement final : public MinerHeldPlacement {
 public:
  struct Options {
    std::string column;
    static const config::ObjectDescription& description();
  };
  explicit ColumnPlacement(const Options& options) : options_(options) {}

  [[nodiscard]] std::string column() const override { return options_.column; }

 private:
  [[nodiscard]] Partition do_place(Dataset& data, const PlacementRequest& request) const override;
  Options options_;
};

/// The rows are shuffled and cut into one part per holder; sizes differ by at most one. Fewer rows than holders are an
/// error.
class IidPlacement final : public MinerHeldPlacement {
 public:
  struct Options {
    Holders holders = Holders::all;
    static const config::ObjectDescription& description();
  };
  explicit IidPlacement(const Options& options) : options_(options) {}

 private:
  Options options_;
  [[nodiscard]] Partition do_place(Dataset& data, const PlacementRequest& request) const override;
};

/// Holder i holds the k classes i·k, …, i·k + k − 1 (modulo C). The rows of a class are shuffled and divided equally
/// among its holders. It is an error if N·k < C, k > C, or a class has fewer rows than holders.
class LabelPlacement final : public MinerHeldPlacement {
 public:
  struct Options {
    std::uint64_t classes_per_miner = 2;  ///< k ≥ 1
    Holders holders = Holders::all;
    static const config::ObjectDescription& description();
  };
  explicit LabelPlacement(const Options& options) : options_(options) {}

  [[nodiscard]] bool needs_classes() const override { return true; }

 private:
  [[nodiscard]] Partition do_place(Dataset& data, const PlacementRequest& request) const override;
  Options options_;
};

/// For every class, shares p ~ Dirichlet(α, …, α) over the miners are drawn; miner i gets the shuffled rows of the
/// class from [n_c Σ_{j<i} p_j] to [n_c Σ_{j≤i} p_j], rounded. With a small α each miner has few classes, with a large
/// α the data are nearly iid. A miner may get no rows.
class DirichletPlacement final : public MinerHeldPlacement {
 public:
  struct Options {
    double alpha = 0.5;  ///< in [1e-3, 1e6]
    static const config::ObjectDescription& description();
  };
  explicit DirichletPlacement(const Options& options) : options_(options) {}

  [[nodiscard]] bool needs_classes() const override { return true; }

 private:
  [[nodiscard]] Partition do_place(Dataset& data, const PlacementRequest& request) const override;
  Options options_;
};

/// Every miner gets one of the shuffled rows; the others are divided by shares p ~ Dirichlet(α, …, α). n < N is an
/// error.
class QuantityPlacement final : public MinerHeldPlacement {
 public:
  struct Options {
    double alpha = 0.5;  ///< in [1e-3, 1e6]
    static const config::ObjectDescription& description();
  };
  explicit QuantityPlacement(const Options& options) : options_(options) {}

 private:
  [[nodiscard]] Partition do_place(Dataset& data, const PlacementRequest& request) const override;
  Options options_;
};

}  // namespace stakemine::learning
