// SPDX-License-Identifier: Apache-2.0
/// A setting of the C library's allocator.
#pragma once

namespace stakemine::platform {

/// From now on, new threads allocate from the heap of the main thread, and the heap keeps freed memory for a later use.
/// Rounds then reuse the pages of the setup and of earlier rounds, which saves memory and the kernel's time. Threads
/// that work at the same time would wait for each other, so only a program with one working thread should call this.
/// It does nothing without glibc.
void use_single_heap();

}  // namespace stakemine::platform
