// SPDX-License-Identifier: Apache-2.0
/// The data of every page pass through this file, so that the page can be shared. It removes the user's folders
/// (page_paths.hpp), and the cells of learning data that stored messages quote (core/quoted_cells.hpp).
#pragma once

#include "report/page_data/page_paths.hpp"
#include "report/store/implied_defaults.hpp"

#include <string>
#include <vector>

namespace stakemine::report {

/// Stored data may have any form, so their tables are not laid out again.
enum class PageSource { computed, stored };

/// Returns network_differences(), without the cells of learning data that configs list.
[[nodiscard]] std::vector<ConfigDifference> shareable_differences(const std::vector<const config::Value*>& configs);

/// Returns the data as they may stand in a page, without '<'.
/// \param paths those that the member "config" of the data does not name.
[[nodiscard]] std::string shareable_data(config::Value data, PageSource source, PagePaths paths);

}  // namespace stakemine::report
