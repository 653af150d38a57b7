// SPDX-License-Identifier: Apache-2.0
/// Assertions that are always enabled. A failed assertion is a bug in stakemine: it prints the expression, the place
/// and what the thread was simulating (seed, virtual time, actor), then aborts. Only while a program runs a config that
/// it has made illegal in code, it throws a UserError instead.
#pragma once

namespace stakemine {

/// \param note explains the assertion; may be empty.
[[noreturn]] void assertion_failed(const char* expression, const char* file, int line, const char* note);

}  // namespace stakemine

/// STAKEMINE_ASSERT(condition) or STAKEMINE_ASSERT(condition, "what it means").
#define STAKEMINE_ASSERT(condition, ...)                                             \
  do {                                                                               \
    if (!(condition)) [[unlikely]]                                                   \
      ::stakemine::assertion_failed(#condition, __FILE__, __LINE__, "" __VA_ARGS__); \
  } while (false)
