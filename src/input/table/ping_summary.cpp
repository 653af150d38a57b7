// SPDX-License-Identifier: Apache-2.0
#include "input/table/ping_summary.hpp"

#include "input/table/column_roles.hpp"
#include "input/table/quantity_cells.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

namespace stakemine::config {
namespace {

constexpr std::string_view kHostWords = "host hostname ip server";
constexpr std::string_view kPacketWords = "sent snt transmitted xmt received recv rcvd rcv replies";
constexpr std::string_view kLossWords = "loss lost packetloss";
constexpr std::string_view kAverageWords = "avg average mean median p50";
constexpr std::string_view kSpreadWords = "min max minimum maximum best worst wrst stdev stddev mdev jitter";

}  // namespace

// Other tables also have an average beside a loss or a maximum, so several clues must agree.
std::optional<std::size_t> column_of_average_pings(const TableReader& table) {
  constexpr std::ptrdiff_t kMinClues = 3;
  const auto has = [&](std::string_view words) {
    return std::ranges::any_of(table.header(), [&](const auto& name) { return has_listed_word(name, words); });
  };
  for (const ColumnMatch& match : columns_for(table.header(), ColumnRole::measurement)) {
    const QuantityCells cells{table, match.column, Dimension::duration};
    if (!has_listed_word(table.header()[match.column], kAverageWords) || cells.sample().empty()) continue;
    const bool has_unit = !cells.sample_lacks_unit();
    const std::array clues{has_unit, has(kHostWords), has(kPacketWords), has(kLossWords), has(kSpreadWords)};
    if (std::ranges::count(clues, true) >= kMinClues) return match.column;
  }
  return std::nullopt;
}

bool has_statistics_as_columns(const TableReader& table) {
  const auto is_statistic = [](const std::string& name) {
    return std::ranges::any_of(std::array{kPacketWords, kLossWords, kAverageWords, kSpreadWords},
                               [&](std::string_view words) { return has_listed_word(name, words); });
  };
  const std::ptrdiff_t statistics = std::ranges::count_if(table.header(), is_statistic);
  return statistics >= 2 && 2 * statistics >= std::ssize(table.header());
}

}  // namespace stakemine::config
