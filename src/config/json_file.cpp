// SPDX-License-Identifier: Apache-2.0
#include "config/json_file.hpp"

#include "stakemine/config/shipped_configs.hpp"
#include "stakemine/core/error.hpp"

#include "config/shipped_hint.hpp"
#include "core/platform/code_file.hpp"

#include <filesystem>

#include <fmt/core.h>
#include <unistd.h>

namespace stakemine::config {

Value parse_json_file(const std::string& path, ElementSink* sink) {
  std::error_code ignored;
  if (std::filesystem::is_directory(path, ignored)) throw UserError(fmt::format("{}: is a folder, not a file", path));
  if (!is_standard_input(path) && ::access(path.c_str(), R_OK) != 0) {
    const bool may_be_shipped = path.find('.') == std::string::npos && !path.starts_with('/');
    throw UserError(fmt::format("{}: no such file, or it can't be read{}", path,
                                may_be_shipped ? shipped_hint(path, shipped_folder(platform::code_file())) : ""));
  }
  return parse_commented_json(path, sink);
}

}  // namespace stakemine::config
