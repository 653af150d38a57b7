// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/listed_values.hpp"

#include "config/distributions.hpp"
#include "experiment/config/check_config.hpp"
#include "experiment/config/node_table.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

namespace stakemine::experiment {
namespace {

// The quantities of a group that may list a value for each miner.
std::array<std::pair<const char*, config::Quantity>, 9> quantities_of(const MinerGroup& group) {
  return {{{"stake", group.stake.value_or(1)},
           {"speed", group.speed},
           {"latency", group.latency.value_or(0)},
           {"bandwidth", group.bandwidth.value_or(0)},
           {"upload", group.upload.value_or(0)},
           {"download", group.download.value_or(0)},
           {"work_cost", group.work_cost},
           {"capacity", group.capacity.get().value_or(1)},
           {"confirmed", group.confirmed.get().value_or(1)}}};
}

std::array<std::pair<const char*, config::Quantity>, 3> quantities_of(const ValidatorGroupConfig& group) {
  return {{{"stake", group.stake}, {"latency", group.latency.value_or(0)}, {"bandwidth", group.bandwidth.value_or(0)}}};
}

void draw_rows_of(auto& group) {
  std::uint64_t rows = group.table != nullptr && !group.table->draw ? group.table->rows : UINT64_MAX;
  for (const auto& [field, quantity] : quantities_of(group)) rows = std::min(rows, quantity.length().value_or(rows));
  if (!group.rows.is_shuffled && group.rows.first_place) return;  // It shares a file, and has drawn rows already.
  group.rows.is_shuffled = rows != UINT64_MAX && rows > group.count;
  group.rows.first_place = group.rows.is_shuffled ? std::optional<std::uint64_t>{0} : std::nullopt;
  if (group.rows.is_shuffled) group.rows.total = rows;
}

}  // namespace

std::uint64_t count_of(const MinerGroup& group) {
  if (group.count) return *group.count;
  for (const auto& [field, quantity] : quantities_of(group))
    if (const auto length = quantity.length())
      return static_cast<std::uint64_t>(std::llround(group.share.value_or(1) * static_cast<double>(*length)));
  return group.table != nullptr ? group.table->rows : 1;
}

void check_lengths_of_lists(const MinerGroup& group, const config::ReportError& report_error) {
  const std::uint64_t count = count_of(group);
  for (const auto& [field, quantity] : quantities_of(group))
    config::check_length(field, quantity, count, "miners", report_error);
}

void shuffle_rows(MinerGroup& group) {
  draw_rows_of(group);
}

void shuffle_validator_rows(ValidatorGroupConfig& group) {
  draw_rows_of(group);
}

}  // namespace stakemine::experiment
