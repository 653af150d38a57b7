// SPDX-License-Identifier: Apache-2.0
#include "protocol/asynchronous/pending_updates.hpp"

#include "protocol/as_model_workload.hpp"

#include <algorithm>

namespace stakemine::protocol {

void UpdateHandle::serialize(Archive& archive) {
  OrderedUpdate none;
  OrderedUpdate& update = *this && !archive.reads() ? **this : none;
  archive(update.values, update.true_values, update.reported_samples);
  if (archive.reads()) *this = {none.values.empty() ? nullptr : std::make_shared<OrderedUpdate>(std::move(none))};
}

UpdateHandle PendingUpdates::order(MinerIndex miner, ShardRange shards) {
  const std::size_t size = parts_.workload.update_size();
  if (size == 0) return {};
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
  if (snapshot_ == nullptr) return nullptr;
  orders_.back().is_with_miner = true;
  return [this, model, size = parts_.workload.update_size(), next = orders_.back(),
          sent = snapshot_](std::vector<double>& values) {
    values.resize(size);
    make_release(next);
    model->compute_on(sent.get(), next.miner, next.shards, values);
  };
}

void PendingUpdates::make_release(const Order& order) const {
  if (auto& privacy = parts_.differential_privacy) privacy->releases().make_ordered_update(order.miner, order.release);
}

void PendingUpdates::compute(const Order& order) const {
  Workload& workload = parts_.workload;
  const std::shared_ptr<OrderedUpdate> wanted = order.update.lock();
  OrderedUpdate unwanted;  // It may still change the miner's memory.
  OrderedUpdate& update = wanted != nullptr ? *wanted : unwanted;
  if (!order.is_with_miner) {
    update.values.resize(workload.update_size());
    make_release(order);
    if (own_.contains(order.miner)) workload.compute(order.miner, order.shards, update.values);
    update.reported_samples = workload.reported_samples(order.miner);
  }
  if (parts_.setup.verification == nullptr || parts_.population.behavior(order.miner).is_honest()) return;
  if (!workload.can_recompute()) return;
  update.true_values.resize(workload.update_size());
  workload.recompute(order.miner, order.shards, update.true_values);
}

// The first order of a miner stands for all of its orders, which must follow one another.
void PendingUpdates::compute_all(const BlockRunner& runner) {
  std::ranges::stable_sort(orders_, {}, &Order::miner);
  run_blocks(runner, orders_.size(), [this](std::size_t first) {
    const MinerIndex miner = orders_[first].miner;
    if (first > 0 && orders_[first - 1].miner == miner) return;
    for (std::size_t i = first; i < orders_.size() && orders_[i].miner == miner; ++i) compute(orders_[i]);
  });
  orders_.clear();
  snapshot_.reset();
}

}  // namespace stakemine::protocol
