// SPDX-License-Identifier: Apache-2.0
/// Tracks how much of the model each miner must download. A miner that has the previous round's model needs only the
/// change. A miner whose download was cut off needs the rest of it, and the change. All others need the whole model.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/protocol/work_plan.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::protocol {

class ModelHolders {
 public:
  explicit ModelHolders(std::size_t miners) : lacks_model_(miners), needed_bytes_(miners), left_bytes_(miners, kAll) {}

  /// Computes what each miner needs of the new round's model, from what it has received of the previous one.
  void begin_round(const Workload& workload);
  /// [miners] 1 for each miner that did not receive the model of the round before.
  [[nodiscard]] std::span<const std::uint8_t> lacks_model() const { return lacks_model_; }
  /// Replaces the size of the whole model in the assignments by what each miner needs.
  void send_changes(const Workload& workload, const WorkPlan& plan, Assignments& assignments) const;
  /// Records that `bytes` of an assignment have reached the miner. The model is the first part of an assignment.
  void receive(MinerIndex miner, std::uint64_t bytes);
  /// The miner has failed, and lost what it had received.
  void forget(MinerIndex miner) { left_bytes_[miner] = kAll; }
  [[nodiscard]] std::uint64_t needed_bytes(MinerIndex miner) const { return needed_bytes_[miner]; }

  void serialize(Archive& archive) { archive(left_bytes_); }

 private:
  static constexpr std::uint64_t kAll = ~std::uint64_t{0};

  std::vector<std::uint8_t> lacks_model_;
  std::vector<std::uint64_t> needed_bytes_;  // [miners] for the model of this round
  std::vector<std::uint64_t> left_bytes_;    // [miners] the needed bytes that have not arrived; kAll if nothing has
};

}  // namespace stakemine::protocol
