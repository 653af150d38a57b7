// SPDX-License-Identifier: Apache-2.0
/// A stream that builds a text in memory.
#pragma once

#include <sstream>

namespace stakemine {

/// Passes std::bad_alloc on. A plain std::ostringstream would swallow it, and its text would end early.
class TextStream final : public std::ostringstream {
 public:
  TextStream() { exceptions(std::ios::badbit); }
};

}  // namespace stakemine
