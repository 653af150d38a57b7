// SPDX-License-Identifier: Apache-2.0
/// Lets the independent parts of a search share one queue of runs, while each part stays a plain procedure:
///
///     with_one_queue(limits, [&] {
///       together({[&] { tree = best_tree(); }, [&] { quorum = best_quorum(); }});
///       combine(tree, quorum);
///     });
///
/// The parts are fibers on the caller's thread, with small stacks. Only one is awake at a time, so a search needs
/// no locks. A part that calls run_batch() puts its runs into the queue, and sleeps until these have ended. Parts thus
/// wake in an order that depends on the machine: each must write its own result, and read none of another part.
///
/// With several ranks, all must ask for the same runs. The parts then wake only when the queue is empty, in a fixed
/// order. Outside with_one_queue(), they simply follow each other. The report of a study follows its journal in that
/// way, so the order of waking cannot change an answer.
#pragma once

#include "study/batch/batch.hpp"

#include <functional>
#include <vector>

namespace stakemine::study {

/// A benchmark replaces run_batch() by a simulation of more cores.
using BatchRunner = std::function<bool(const RunBatch&, const BatchLimits&)>;

/// Collective. After a stop or an exception, every further run_batch() of the search returns false. Within another
/// call of this function, it only calls the search. \throws the first exception of a part or a run.
void with_one_queue(const BatchLimits& limits, const std::function<void()>& search,
                    const BatchRunner& runner = run_batch);

/// Calls the parts, and returns when all have ended. Of the outermost parts, the earlier ones get their runs first.
void together(const std::vector<std::function<void()>>& parts);

/// Makes a part of each element.
void for_each_together(auto&& elements, const auto& part) {
  std::vector<std::function<void()>> parts;
  parts.reserve(std::size(elements));
  for (auto& element : elements) parts.emplace_back([&] { part(element); });
  together(parts);
}

/// The same for the elements of a vector or an array. Returns the results in their order.
[[nodiscard]] auto map_together(auto&& elements, const auto& part) {
  using Result = decltype(part(*std::data(elements)));
  std::vector<Result> results(std::size(elements));
  for_each_together(elements, [&](auto& element) {
    const auto index = static_cast<std::size_t>(&element - std::data(elements));
    results[index] = part(element);
  });
  return results;
}

/// Sleeps until other parts or their runs have made the condition true. Returns false if the queue stops before that.
bool wait_for_other_parts(const std::function<bool()>& condition);

/// Whether the caller is a part within with_one_queue().
[[nodiscard]] bool has_shared_queue();
/// Does the work of run_batch() for such a part.
[[nodiscard]] bool join_shared_queue(const RunBatch& batch);

}  // namespace stakemine::study
