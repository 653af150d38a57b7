// SPDX-License-Identifier: Apache-2.0
/// After a full disk, the user must learn whether the work is lost, and how to go on.
#pragma once

#include "core/write_error.hpp"

#include <cstddef>
#include <string>

namespace stakemine::report {

/// An error with advice. The advice of a study replaces that of a run inside it.
class FailedWrite final : public WriteError {
 public:
  FailedWrite(const WriteError& error, const std::string& advice)
      : WriteError(cause_of(error) + "; " + advice), cause_size_(cause_of(error).size()) {}

 private:
  static std::string cause_of(const WriteError& error) {
    const auto* const advised = dynamic_cast<const FailedWrite*>(&error);
    return advised != nullptr ? std::string(error.what(), advised->cause_size_) : std::string(error.what());
  }

  std::size_t cause_size_;
};

}  // namespace stakemine::report
