// SPDX-License-Identifier: Apache-2.0
/// Proposes a network of regions for a matrix of latencies or bandwidths.
#pragma once

#include "stakemine/config/table_reader.hpp"
#include "stakemine/config/value.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace stakemine::report {

struct MatrixProposal {
  std::string description;  ///< lines about the file and the guesses
  std::string network;      ///< this section of the config, as JSON
  std::uint64_t regions = 0;
};

/// Nothing unless rows and columns have the same names, or have none and form a square whose diagonal is mostly 0.
/// \param section names the file in the config. \throws UserError
[[nodiscard]] std::optional<MatrixProposal> propose_matrix(const config::TableReader& table,
                                                           const config::TableFormat& format, config::Value section);

}  // namespace stakemine::report
