// SPDX-License-Identifier: Apache-2.0
/// Finds races in what only the first calls of `compute` do, such as filling a lazy cache.
#pragma once

#include "stress/own/round_checks.hpp"

#include <tuple>

namespace stakemine::stress {

/// At most 16 of the parts, with the first, the last and the longest.
[[nodiscard]] std::vector<protocol::MinerShards> few_parts(std::span<const protocol::MinerShards> parts);

/// The started work and the few_parts() of its first round. It calls none of the user's functions but `on_work_start`.
struct FirstRound {
  explicit FirstRound(experiment::ExperimentConfig config);

  std::shared_ptr<const tasks::ShardCode> code;
  std::vector<protocol::MinerShards> parts;
};

/// Indices of parts, each with the bytes of a result, and with a clause on its exception if it has thrown one.
using OverlappedResults = std::vector<std::tuple<std::size_t, std::string, std::string>>;

/// Lets several threads begin their calls together. With signals, they take turns every few microseconds.
/// Sets `notes.overlaps`. \param attempt varies the parts and the turns.
[[nodiscard]] OverlappedResults overlap_first_calls(const DividedRound& round, unsigned attempt, CheckNotes& notes);

/// [parts] the bytes of their results, computed one after another. \throws WorkFault
[[nodiscard]] std::vector<std::string> serial_results(const DividedRound& round, CheckNotes& notes);

/// The sentence on an exception of `compute` that the same call has not thrown alone.
[[nodiscard]] std::string exception_beside_others(const std::string& fault);
[[nodiscard]] std::string wrong_result_at(const std::string& location);

/// A sentence on the first result that differs from the serial one by more than rounding; empty if none does.
[[nodiscard]] std::string first_wrong_result(const DividedRound& round, const OverlappedResults& results,
                                             const std::vector<std::string>& serial, CheckNotes& notes,
                                             decltype(&wrong_result_at) sentence_at = wrong_result_at);

}  // namespace stakemine::stress
