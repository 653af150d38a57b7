// SPDX-License-Identifier: Apache-2.0
/// Reads numbers of cores and GPUs as inventories write them.
#pragma once

#include "input/table/column_roles.hpp"

#include <cstdint>
#include <optional>
#include <string_view>

namespace stakemine::config {

struct ProcessorCount {
  enum class Form : std::uint8_t {
    number,   ///< "16", "2 vCPUs" or "4 GPUs"
    product,  ///< "2x16" or "2 x 16 cores": sockets times their cores
    model,    ///< "8x A100", "A100 x8", or Slurm's "gpu:a100:8": so many chips. Several models add up.
  };
  double count = 0;
  Form form = Form::number;
};

/// Returns nothing for a text that has none of these forms, such as "A100" or "3.2 GHz".
/// \param text trimmed UTF-8.
[[nodiscard]] std::optional<ProcessorCount> read_processor_count(std::string_view text);

/// Returns nothing also if the count may be of something else: "2x Xeon" counts sockets and no cores, and "2x16" may be
/// two GPUs with 16 GB. \param role `cores` or `gpus`.
[[nodiscard]] std::optional<double> processors_in_cell(std::string_view cell, ColumnRole role);

}  // namespace stakemine::config
