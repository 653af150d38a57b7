// SPDX-License-Identifier: Apache-2.0
/// Shares data between runs, so that each file is read only once, even if the runs have different seeds.
#pragma once

#include "stakemine/learning/data_source.hpp"

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace stakemine::tasks {

class KnownLosses;

/// Stores the rows of data sources, and copies them for each run. It uses at most a tenth of the free memory; data that
/// do not fit are read again by each run. Thread-safe.
class LoadedData {
 public:
  /// Returns the same as `source.make()->load(request)`.
  [[nodiscard]] learning::Dataset load(const config::Choice<learning::DataSource>& source,
                                       const learning::DataRequest& request);

  /// From now on, runs also share the losses that they compute on held-out rows. That takes up to 32 MiB.
  void share_losses();
  /// Null unless losses are shared.
  [[nodiscard]] KnownLosses* known_losses();

 private:
  struct Rows {
    std::mutex reading;
    std::optional<learning::DataSource::Raw> kept;  ///< never changes after it is set
    std::set<std::pair<std::string, std::string>> warnings;  ///< of reading `kept`, with their files
  };
  [[nodiscard]] bool can_keep(const learning::Dataset& data);

  std::mutex mutex_;                    ///< protects the members below
  std::optional<double> usable_bytes_;  ///< memory for further rows; absent until the first are stored
  std::map<std::string, Rows> rows_;    ///< key: everything on which the rows depend
  bool shares_losses_ = false;
  std::shared_ptr<KnownLosses> losses_;  ///< null until a run needs it
};

/// Loads data through `loaded`, or directly if it is null.
[[nodiscard]] learning::Dataset load_data(const config::Choice<learning::DataSource>& source,
                                          const learning::DataRequest& request, LoadedData* loaded);

}  // namespace stakemine::tasks
