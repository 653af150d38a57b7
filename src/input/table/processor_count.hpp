// SPDX-License-Identifier: Apache-2.0
/// Reads numbers of cores and GPUs as inventories write them.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace stakemine::config {

struct ProcessorCount {
  enum class Form : std::uint8_t {
    number,   ///< "16", "2 vCPUs" or "4 GPUs"
    product,  ///< "2x16" or "2 x 16 cores": sockets times their cores
    model,    ///< "8x A100", "A100 x8", or Slurm's "gpu:a100:8": so many chips of one model
  };
  double count = 0;
  Form form = Form::number;
};

/// Returns nothing for a text that has none of these forms, such as "A100", "3.2 GHz" or "4x A100 + 2x V100".
/// \param text trimmed UTF-8.
[[nodiscard]] std::optional<ProcessorCount> read_processor_count(std::string_view text);

}  // namespace stakemine::config
