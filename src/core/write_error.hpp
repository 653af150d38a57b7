// SPDX-License-Identifier: Apache-2.0
/// The error of a full disk, after which a command can tell how to go on.
#pragma once

#include "stakemine/core/error.hpp"

#include <filesystem>
#include <string_view>

namespace stakemine {

class WriteError : public RunError {
 public:
  using RunError::RunError;
};

/// Like throw_errno(), but throws a WriteError.
[[noreturn]] void throw_write_error(std::string_view action, const std::filesystem::path& path);

}  // namespace stakemine
