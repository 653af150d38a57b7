// SPDX-License-Identifier: Apache-2.0
/// Finds a number of summary.json by its path.
#pragma once

#include "stakemine/input/value.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace stakemine::experiment {
struct Summary;
}  // namespace stakemine::experiment

namespace stakemine::report {

/// The content of summary.json.
[[nodiscard]] config::Value summary_document(const experiment::Summary& summary);

struct FoundNumber {
  std::optional<double> value;  ///< absent if there is no number at the path
  std::string subject;          ///< the names of those elements of lists that the path chose by their index
};

/// Flags count as 0 and 1, and "inf", "-inf" and "nan" as these numbers.
[[nodiscard]] std::optional<double> number_in_summary(const config::Value& value);

/// \param path such as "rewards/gini". An element of a list is chosen by its index or its name. "name=7" chooses the
/// element with the name "7".
[[nodiscard]] FoundNumber find_number(const config::Value& summary, std::string_view path);

}  // namespace stakemine::report
