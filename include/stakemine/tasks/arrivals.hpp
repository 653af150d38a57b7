// SPDX-License-Identifier: Apache-2.0
/// Says when the requests of a service arrive (/task/arrivals). Each shard is one request.
#pragma once

#include "stakemine/config/quantity.hpp"
#include "stakemine/input/input_file.hpp"

#include <memory>
#include <optional>
#include <string>

namespace stakemine::tasks {

struct RequestLog;

/// Exactly one of `rate_per_s`, `gap_s` and `column` is present.
struct Arrivals {
  std::optional<double> rate_per_s{};       ///< of a Poisson process, > 0
  std::optional<config::Quantity> gap_s{};  ///< the time before each request
  std::optional<std::string> column{};      ///< of a log; it has the time of each request
  std::optional<config::InputFile> path{};  ///< of that log; absent: the table of the shards' lengths
  std::optional<std::string> unit{};        ///< of the column's bare numbers
  std::shared_ptr<const RequestLog> log{};  ///< not a field: what was read from the column
  static const config::ObjectDescription& description();
};

}  // namespace stakemine::tasks
