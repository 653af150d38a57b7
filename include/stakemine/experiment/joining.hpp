// SPDX-License-Identifier: Apache-2.0
/// The results of /task/compare: whether miners do better in the network than on their own. Each miner's test rows are
/// predicted by three models: its own (alone), the run's (together), and one trained on all rows in one place (pooled).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::experiment {

/// By how much one model is better than another on the same rows. A lower error counts as a positive value.
struct ModelGain {
  std::optional<double> value{};
  std::optional<double> low{}, high{};  ///< the paired 95 % interval; absent if the rows are too few for one

  [[nodiscard]] bool is_clear() const { return low && high && (*low > 0 || *high < 0); }
};

/// The three models on some test rows, by JoiningReport::measure. A figure is absent if the rows do not define it,
/// or if the model diverged.
struct JoiningFigures {
  std::string name{};
  std::uint64_t rows = 0, test_rows = 0;
  std::optional<double> events{};  ///< with two classes: test rows of the positive class
  std::optional<double> alone{}, together{}, pooled{};
  ModelGain joining{};  ///< of together over alone
  ModelGain pooling{};  ///< of pooled over together
};

/// A model on the test rows of one miner, as in learning::HolderScores.
struct TestScores {
  std::optional<double> accuracy{}, rmse{}, loss{}, auc{};
};

struct MinerJoining {
  TestScores alone{}, pooled{};
  JoiningFigures figures{};
};

struct JoiningReport {
  static constexpr std::size_t kMostMiners = 50;

  std::string measure{};                                ///< "auc", "accuracy" or "rmse"
  std::string column{};                                 ///< of the data, which names the miners; empty: none
  std::uint64_t compared = 0;                           ///< miners for which the gain from joining has a value
  std::uint64_t better = 0, worse = 0;                  ///< those whose gain is above and below 0
  std::uint64_t clearly_better = 0, clearly_worse = 0;  ///< those whose whole interval is
  JoiningFigures all{};                                 ///< the test rows of all miners
  /// The miners with rows, by falling gain, the clear gains first. Of more than kMostMiners, those at both ends.
  std::vector<JoiningFigures> miners{};
  /// The number of miners whose own model diverged, and which are therefore not compared; absent if there are none.
  std::optional<double> diverged{};
};

}  // namespace stakemine::experiment
