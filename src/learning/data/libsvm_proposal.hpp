// SPDX-License-Identifier: Apache-2.0
/// Proposes how to learn from an unknown LIBSVM file.
#pragma once

#include "stakemine/learning/csv_proposal.hpp"

#include "learning/data/libsvm_source.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace stakemine::learning {

struct LibsvmProposal {
  LibsvmSource::Options data;
  CsvProposal training;  ///< without columns
  std::uint64_t rows = 0, features = 0;
};

/// Nothing if the regular file has another format. Reads all rows. \throws UserError for a faulty line.
/// \param target absent: guessed.
[[nodiscard]] std::optional<LibsvmProposal> propose_for_libsvm(const std::string& file,
                                                               const config::TableFormat& format,
                                                               std::optional<Target> target = {});

}  // namespace stakemine::learning
