// SPDX-License-Identifier: Apache-2.0
/// Settings of the C library's allocator.
#pragma once

namespace stakemine::platform {

/// From now on, new threads allocate from the heap of the main thread, and the heap keeps freed memory for a later use.
/// Rounds then reuse the pages of the setup and of earlier rounds, which saves memory and the kernel's time. Threads
/// that work at the same time would wait for each other, so only a program with one working thread should call this.
/// It does nothing without glibc.
void use_single_heap();

/// The heap of each thread reserves 64 MB of addresses. Under `ulimit -v`, this lets threads share heaps, so that those
/// take at most an eighth of the limit. Call it before threads start.
void fit_heaps_to_address_limit();

}  // namespace stakemine::platform
