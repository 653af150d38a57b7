// SPDX-License-Identifier: Apache-2.0
/// Spreads independent runs over threads, and over the ranks of a study if it has several. All studies use it.
#pragma once

#include "stakemine/core/archive.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <stop_token>

namespace stakemine::study {

struct RunNeeds {
  enum class Isolation : std::uint8_t {
    none,
    process,  ///< no other run shares its process
    machine,  ///< nor its machine
  };
  double memory_bytes = 0;
  Isolation isolation = Isolation::none;
  std::size_t priority = 0;  ///< runs with a lower number start first
  std::uint64_t number = 0;  ///< in the journal, if the run belongs to a search
};

/// The permission to start a run.
struct RunGrant {
  std::size_t index = 0;
  unsigned threads = 1;
  bool is_alone = false;  ///< no other run would fit into the process beside it

  void serialize(Archive& archive) { archive(index, threads, is_alone); }
};

struct RunBatch {
  std::size_t count = 0;
  std::function<RunNeeds(std::size_t index)> needs;
  /// Makes a run and writes its result. It is called on one rank, from several threads at once. It throws Interrupted
  /// if the run was stopped.
  std::function<void(const RunGrant& grant, Archive& result)> run;
  /// Reads a result. It is called on every rank, one call at a time, in the order in which the runs have ended.
  std::function<void(std::size_t index, Archive& result)> store;
  /// May add runs, and returns the new count. A single process calls it after each call of `store`, but ranks never do.
  /// All functions except `run` are called on the thread that has called run_batch().
  std::function<std::size_t()> grow{};
};

/// Limits what a batch may use of this process.
struct BatchLimits {
  unsigned threads = 1;  ///< ≥ 1
  double memory_bytes = 0;
  std::stop_token stop;
};

/// Collective. No further run starts after a stop or an exception. \return whether all results were stored. \throws the
/// exception of the run with the lowest index, or the error of another rank. Within with_one_queue(), the runs join
/// that queue, whose limits apply.
[[nodiscard]] bool run_batch(const RunBatch& batch, const BatchLimits& limits);

/// Resolves a thread option: `threads`, or this process's share of the cores if it is 0.
[[nodiscard]] unsigned batch_threads(unsigned threads);
/// Collective: the number of runs that keep all threads of all ranks busy. A search may fill its batches up to this
/// number, but its result must not depend on it. \param threads as for batch_threads().
[[nodiscard]] std::size_t batch_width(unsigned threads);

}  // namespace stakemine::study
