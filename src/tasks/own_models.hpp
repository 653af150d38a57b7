// SPDX-License-Identifier: Apache-2.0
/// The parameters that miners keep between rounds, and the results of exchanges that they have yet to take over.
#pragma once

#include "tasks/miner_models.hpp"

#include <cstdint>
#include <map>
#include <span>
#include <vector>

namespace stakemine::tasks {

/// Memory: a model for each miner, and a fragment for each result that may still be needed. Different threads may ask
/// for different miners at the same time.
class OwnModels final : public MinerModels {
 public:
  /// \param workload gives the miners' numbers of steps; must outlive this.
  OwnModels(const learning::ModelSharing& sharing, std::size_t miners, const protocol::Workload& workload)
      : workload_(workload), sharing_(sharing), parameters_(miners), last_round_(miners) {}

  [[nodiscard]] bool are_kept() const override { return true; }
  void begin_round(Round round, const protocol::WorkPlan& plan, std::span<const double> shared) override;
  void train(const Turn& turn, const Train& train_model) override;

  void serialize(Archive& archive) override { archive(parameters_, last_round_, results_, round_); }
  void serialize_miner(MinerIndex miner, Archive& archive) override { archive(parameters_[miner], last_round_[miner]); }

 private:
  /// The model with which a miner begins the current round. A miner that missed the round before begins with the shared
  /// one.
  [[nodiscard]] learning::OwnModel of(MinerIndex miner, std::uint64_t steps, std::span<const double> shared);

  const protocol::Workload& workload_;
  learning::ModelSharing sharing_;
  std::vector<std::vector<double>> parameters_;   // [miners] each from its first round on
  std::vector<Round> last_round_;                 // [miners] the last round in which the miner computed
  std::map<Round, std::vector<double>> results_;  // by round: the shared fragment that it exchanged, after that round
  Round round_ = 0;
};

}  // namespace stakemine::tasks
