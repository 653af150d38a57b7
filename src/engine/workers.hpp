// SPDX-License-Identifier: Apache-2.0
/// Runs independent jobs, such as whole simulations, on several threads. Each job should cost far more than starting it
/// on a thread.
#pragma once

#include "stakemine/core/blocks.hpp"

#include <cstdint>
#include <functional>
#include <stop_token>

namespace stakemine::engine {

/// Does the work of one job and returns a function that processes its result.
using Job = std::function<std::function<void()>(std::uint64_t index)>;

/// Calls job(0) … job(count − 1), started in this order, on `threads` ≥ 1 threads (1: only the calling thread). The
/// functions that they return are called one at a time, in the order in which jobs end. After a stop request or an
/// exception no further job starts; when all threads have finished, the exception of the job with the lowest index is
/// rethrown. A job may itself start runs. \return whether every job was done.
[[nodiscard]] bool run_jobs(std::uint64_t count, unsigned threads, const std::stop_token& stop, const Job& job);

/// Resolves a thread option: `threads`, or one per core if it is 0.
[[nodiscard]] unsigned worker_count(unsigned threads);

/// Runs blocks on up to `threads` threads (0: one per core), including the caller's, if that is faster than running
/// them on the caller's alone. To be used by one thread at a time. Returns an empty runner for one thread.
[[nodiscard]] BlockRunner block_runner(unsigned threads);

}  // namespace stakemine::engine
