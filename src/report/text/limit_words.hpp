// SPDX-License-Identifier: Apache-2.0
/// Words for the limits that `scale` has found, which the terminal and the page share.
#pragma once

#include "stakemine/study/limit_search.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace stakemine::report {

struct ScaleReport;

/// "11", "3.2", "1,200"
[[nodiscard]] std::string factor_text(double factor);

/// "0.0312", "4.5", "1,200"
[[nodiscard]] std::string cost_figure(double cost);

/// A row of the table of advice.
struct AdviceRow {
  std::uint64_t nodes = 0;
  std::string factor, limit, change;
  std::string kind{}, round{}, cost{};  ///< such as "design", "41 s to 2.5 s", "12 to 3.1"; empty if unknown
};
/// A row for each remedy, and one for each size without a remedy; the largest size first.
[[nodiscard]] std::vector<AdviceRow> advice_rows(const ScaleReport& report);

/// Whether the factor is worth showing, and its interval is above 1.
[[nodiscard]] bool is_clear_gain(const study::SpeedFactor& factor);
[[nodiscard]] std::string limit_name(const study::LimitGain& gain);
/// The arguments that remove the limit.
[[nodiscard]] std::string limit_change(const study::LimitGain& gain);

}  // namespace stakemine::report
