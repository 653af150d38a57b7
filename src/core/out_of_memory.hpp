// SPDX-License-Identifier: Apache-2.0
/// The error for every lack of memory. It depends on the machine, so it says nothing about a config or a user's code.
#pragma once

#include <exception>
#include <new>

namespace stakemine {

/// The common base of all kinds of OutOfMemory.
class LackOfMemory {};

/// \tparam Error decides the exit status. It is UserError for a refusal by estimate, and a RunError during the work.
template <class Error>
class OutOfMemory : public Error, public LackOfMemory {
 public:
  using Error::Error;
};

/// Whether the error is an OutOfMemory, or an allocation that the system has refused.
[[nodiscard]] inline bool is_lack_of_memory(const std::exception& error) {
  return dynamic_cast<const LackOfMemory*>(&error) != nullptr || dynamic_cast<const std::bad_alloc*>(&error) != nullptr;
}

}  // namespace stakemine
