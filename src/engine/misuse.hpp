// SPDX-License-Identifier: Apache-2.0
/// Checks what actors and their options ask of the engine. A user may have written them, so a mistake is no assertion.
#pragma once

#include "stakemine/core/error.hpp"

namespace stakemine::engine {

[[noreturn, gnu::cold, gnu::noinline]] inline void refuse_misuse(const char* mistake) {
  throw UserError(mistake);
}

/// \throws UserError with `mistake` unless the use is legal.
inline void check_use(bool is_legal, const char* mistake) {
  if (!is_legal) [[unlikely]]
    refuse_misuse(mistake);
}

}  // namespace stakemine::engine
