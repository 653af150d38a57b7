// SPDX-License-Identifier: Apache-2.0
/// Reports what is wrong at a place of a config that has been read.
#pragma once

#include "stakemine/config/reader.hpp"

#include <string_view>

namespace stakemine::experiment {

/// \param pointer such as "/protocol/quorum", from the reader's current place.
inline void refuse(config::Reader& reader, std::string_view pointer, std::string_view message) {
  const std::size_t next = pointer.find('/', 1);
  const auto step = reader.enter(pointer.substr(1, next - 1));
  if (next == std::string_view::npos) {
    reader.error(config::Value{}, message);
  } else {
    refuse(reader, pointer.substr(next), message);
  }
}

}  // namespace stakemine::experiment
