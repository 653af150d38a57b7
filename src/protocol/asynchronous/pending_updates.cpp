// SPDX-License-Identifier: Apache-2.0
#include "protocol/asynchronous/pending_updates.hpp"

#include "protocol/as_model_workload.hpp"

#include <algorithm>

namespace stakemine::protocol {

// A null handle is stored as an update without values.
void UpdateHandle::serialize(Archive& archive) {
  const auto serialize_update = [&archive](OrderedUpdate& update) {
    archive(update.values, update.true_values, update.reported_samples);
  };
  if (!archive.reads()) {
    OrderedUpdate without_values;
    serialize_update(get() != nullptr ? *get() : without_values);
    return;
  }

  OrderedUpdate loaded;
  serialize_update(loaded);
  if (loaded.values.empty()) {
    reset();
  } else {
    *this = {std::make_shared<OrderedUpdate>(std::move(loaded))};
  }
}

UpdateHandle PendingUpdates::order(MinerIndex miner, ShardRange shards) {
  const std::size_t size = parts_.workload.update_size();
  if (size == 0) return {};  // Only coordination is simulated.
  UpdateHandle update{std::make_shared<OrderedUpdate>()};
  Order next{.miner = miner, .shards = shards, .update = update};
  if (auto& privacy = parts_.differential_privacy) next.release = privacy->releases().order_update(miner);
  if (parts_.workload.computes_in_order()) {
    compute(next);
    return update;
  }
  orders_.push_back(next);
  return update;
}

Conversation::Computation PendingUpdates::hand_over_last() {
  auto* const model = as_model_workload(parts_.workload);
  if (model == nullptr || parts_.workload.computes_in_order()) return nullptr;
  if (snapshot_ == nullptr) snapshot_ = model->snapshot();
  if (snapshot_ == nullptr) return nullptr;  // The workload offers no snapshots.
  orders_.back().is_with_miner = true;
  const std::size_t size = parts_.workload.update_size();
  // The computation keeps its own order and snapshot, because compute_all() may drop them before it runs.
  return [this, model, size, last = orders_.back(), snapshot = snapshot_](std::vector<double>& values) {
    values.resize(size);
    make_release(last);
    model->compute_on(snapshot.get(), last.miner, last.shards, values);
  };
}

void PendingUpdates::make_release(const Order& order) const {
  if (auto& privacy = parts_.differential_privacy) privacy->releases().make_ordered_update(order.miner, order.release);
}

void PendingUpdates::compute(const Order& order) const {
  Workload& workload = parts_.workload;
  // If the assignment has timed out, nobody wants the update. Compute it anyway, because that may change the state that
  // the miner keeps.
  const std::shared_ptr<OrderedUpdate> wanted = order.update.lock();
  OrderedUpdate unwanted;
  OrderedUpdate& update = wanted != nullptr ? *wanted : unwanted;
  if (!order.is_with_miner) {
    update.values.resize(workload.update_size());
    make_release(order);
    if (local_miners_.contains(order.miner)) workload.compute(order.miner, order.shards, update.values);
    update.reported_samples = workload.reported_samples(order.miner);
  }

  // Verification also needs the true values of an attacker's update.
  if (parts_.setup.verification == nullptr || parts_.population.behavior(order.miner).is_honest()) return;
  if (!workload.can_recompute()) return;
  update.true_values.resize(workload.update_size());
  workload.recompute(order.miner, order.shards, update.true_values);
}

void PendingUpdates::compute_all(const BlockRunner& runner) {
  std::ranges::stable_sort(orders_, {}, &Order::miner);
  // Compute the miners in parallel, but the orders of one miner in sequence. There is a parallel block for each order:
  // the block of a miner's first order computes all of them, and its other blocks do nothing.
  run_blocks(runner, orders_.size(), [this](std::size_t block) {
    const MinerIndex miner = orders_[block].miner;
    const bool is_first_of_miner = block == 0 || orders_[block - 1].miner != miner;
    if (!is_first_of_miner) return;
    for (std::size_t i = block; i < orders_.size() && orders_[i].miner == miner; ++i) compute(orders_[i]);
  });
  orders_.clear();
  snapshot_.reset();
}

}  // namespace stakemine::protocol
