// SPDX-License-Identifier: Apache-2.0
/// Gives one line, instead of one for each key, if a stress file is read as another kind of config.
#pragma once

#include "stakemine/core/error.hpp"
#include "stakemine/input/value.hpp"

#include <string>

namespace stakemine::config {

/// \throws UserError if the document has a load, and no key that marks a network or a sweep.
inline void refuse_stress_file(const Value& document, const std::string& file) {
  if (document.find("load") == nullptr) return;
  for (const char* const key : {"miners", "task", "base"})
    if (document.find(key) != nullptr) return;
  throw UserError(file +
                  ": is a stress file, since it has a \"load\"; run it with the command `stress`, which compares "
                  "several sizes with --nodes and --threads");
}

}  // namespace stakemine::config
