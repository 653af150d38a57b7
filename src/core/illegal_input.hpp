// SPDX-License-Identifier: Apache-2.0
/// Lets a config run although its checks have failed. Assertions rely on these checks, so a failed one is then the
/// user's mistake, and must not end the user's program.
#pragma once

#include "stakemine/core/error.hpp"

namespace stakemine {

class FailedAssertion final : public UserError {
 public:
  using UserError::UserError;
};

/// While one lives, a failed assertion throws FailedAssertion. This holds on all threads, because runs share a pool.
class IllegalInput {
 public:
  IllegalInput();
  ~IllegalInput();
  IllegalInput(const IllegalInput&) = delete;
  IllegalInput& operator=(const IllegalInput&) = delete;
};

}  // namespace stakemine
