// SPDX-License-Identifier: Apache-2.0
/// Computes the updates of an asynchronous run, each on the model that its assignment has carried. They wait until that
/// model is about to change, so that many can be computed at once. On real threads, a miner gets a snapshot instead.
#pragma once

#include "stakemine/protocol/model_workload.hpp"

#include "protocol/run_parts.hpp"
#include "protocol/transport/post.hpp"

#include <memory>
#include <optional>
#include <vector>

namespace stakemine::protocol {

struct OrderedUpdate {
  std::vector<double> values;
  std::vector<double> true_values;  ///< empty unless the miner is an attacker and updates are verified
  std::optional<double> reported_samples;
};

/// Null if there is no update, or if the workload's updates have no values because only coordination is simulated.
struct UpdateHandle : std::shared_ptr<OrderedUpdate> {
  void serialize(Archive& archive);
};

class PendingUpdates {
 public:
  /// \param parts must outlive this.
  explicit PendingUpdates(RunParts& parts) : parts_(parts), local_miners_(parts.workload.miners_of_ranks().own()) {}

  /// Orders an update on the present model. It gets its values in compute_all(), or at once if the workload must
  /// compute in order.
  [[nodiscard]] UpdateHandle order(MinerIndex miner, ShardRange shards);
  /// Leaves the last order to its miner's real thread, and returns the function that computes it there. Returns null if
  /// the workload does not allow that.
  [[nodiscard]] Conversation::Computation hand_over_last();

  /// Computes all that were ordered. The model may change afterwards.
  void compute_all(const BlockRunner& runner);
  /// Drops all orders without computing them.
  void forget() { orders_.clear(); }

 private:
  struct Order {
    MinerIndex miner = 0;
    ShardRange shards;
    Round release = 0;                    // under differential privacy: its number among the miner's updates
    bool is_with_miner = false;           // The miner's real thread computes it.
    std::weak_ptr<OrderedUpdate> update;  // expires if the assignment times out
  };
  /// Under differential privacy, registers the update. Call it before the update is computed.
  void make_release(const Order& order) const;
  void compute(const Order& order) const;

  RunParts& parts_;
  IndexRange local_miners_;  // each rank computes the updates of its own miners
  std::vector<Order> orders_;
  std::shared_ptr<const ModelSnapshot> snapshot_;  // of the present model; null until a real thread needs it
};

}  // namespace stakemine::protocol
