// SPDX-License-Identifier: Apache-2.0
/// Settings of the C library's allocator.
#pragma once

#include <cstddef>

namespace stakemine::platform {

/// From now on, new threads allocate from the heap of the main thread, so rounds reuse the pages of the setup. Threads
/// that allocate at the same time wait for each other, so this only pays for very few threads. Like the next two
/// functions, it does nothing without glibc.
void use_single_heap();

/// From now on, heaps keep freed memory for later rounds, which saves the kernel's time.
void keep_freed_memory();

/// From now on, heaps grow in large steps and use huge pages, which saves most page faults. It does nothing under
/// `ulimit -v` or `ulimit -d`.
void expect_large_arrays();

/// Returns the freed memory of all heaps to the system. It does nothing without glibc.
void release_freed_memory();

/// From now on, a heap keeps at most so many freed bytes at its end. In the heaps of further threads,
/// release_freed_memory() cannot reach these. It does nothing if glibc's own bound is lower.
void limit_kept_memory(double bytes);

inline constexpr std::size_t kLargeArrayBytes = std::size_t{512} << 10;
/// Asks for huge pages if they pay for this new array. \param bytes at least kLargeArrayBytes.
void note_large_array(void* memory, std::size_t bytes) noexcept;

/// The heap of each thread reserves 64 MB of addresses. Under `ulimit -v`, this lets threads share heaps, so that those
/// take at most an eighth of the limit. Call it before threads start.
void fit_heaps_to_address_limit();

}  // namespace stakemine::platform
