// SPDX-License-Identifier: Apache-2.0
#include "stakemine/tasks/update_workload.hpp"

#include "stakemine/protocol/work_plan.hpp"

#include "core/tree_sum.hpp"
#include "learning/training/clipping.hpp"
#include "learning/training/scaffold.hpp"
#include "tasks/group_models.hpp"
#include "tasks/model_broadcast.hpp"
#include "tasks/own_models.hpp"

#include <cmath>
#include <functional>
#include <utility>

namespace stakemine::tasks {
namespace {

// The share of the miners with data that take part in a round.
double participation_of(const UpdateWorkload::Setup& setup) {
  const auto holders = static_cast<std::uint64_t>(std::ranges::count_if(
      setup.shards_of_miners, [](const protocol::ShardRange& shards) { return shards.count > 0; }));
  const auto wanted = setup.training->clients();
  if (!wanted || holders == 0) return 1;
  return std::min(1.0, static_cast<double>(wanted->among(holders)) / static_cast<double>(holders));
}

}  // namespace

UpdateWorkload::~UpdateWorkload() = default;

UpdateWorkload::UpdateWorkload(Setup setup)
    : setup_(std::move(setup)),
      parameters_(std::exchange(setup_.parameters, {})),
      state_(setup_.training->state_size(parameters_.size())),
      miner_models_(std::make_unique<MinerModels>()),
      // A run replaces this source by one that also keeps the account.
      release_source_(
          [this](MinerIndex miner) { return protocol::ReleaseDraws::of(setup_.seed, miner, current_round()); }),
      participation_(participation_of(setup_)) {
  round_to_precision(parameters_);
  if (training_memory() > 0 || setup_.compressor.has_residual()) memory_.resize(miner_count());
  if (dynamic_cast<const learning::Scaffold*>(setup_.training.get()) != nullptr)
    earlier_variates_.resize(miner_count());
  if (setup_.sharing.has_own_models())
    miner_models_ = std::make_unique<OwnModels>(setup_.sharing, miner_count(), *this);
  if (setup_.gossip) form_groups(*setup_.gossip);
  if (setup_.download_compressor.compresses())
    model_broadcast_ = std::make_unique<ModelBroadcast>(setup_.download_compressor, parameters_.size());
}

void UpdateWorkload::form_groups(const network::GossipOptions& options) {
  GroupModels::Setup groups{
      .options = options, .seed = setup_.seed, .holders = {}, .miners = setup_.shards_of_miners.size()};
  for (MinerIndex miner = 0; miner < groups.miners; ++miner) {
    if (setup_.shards_of_miners[miner].count > 0) groups.holders.push_back(miner);
    if (!is_honest(miner)) groups.attackers.push_back(miner);
  }
  // The model that the run reports is that of the honest miners, if there are any.
  if (std::ranges::any_of(groups.holders, [this](MinerIndex miner) { return is_honest(miner); }))
    std::erase_if(groups.holders, [this](MinerIndex miner) { return !is_honest(miner); });
  miner_models_ = std::make_unique<GroupModels>(std::move(groups), parameters_);
}

protocol::GossipModels* UpdateWorkload::gossip_models() {
  return dynamic_cast<protocol::GossipModels*>(miner_models_.get());
}

std::size_t UpdateWorkload::miner_count() const {
  return setup_.population != nullptr ? setup_.population->size() : setup_.shards_of_miners.size();
}

const adversary::Behavior* UpdateWorkload::behavior_now(MinerIndex miner) const {
  const bool is_paused = !paused_attackers_.empty() && paused_attackers_[miner] != 0;
  return is_paused || setup_.population == nullptr ? nullptr : &setup_.population->behavior(miner);
}

std::span<const double> UpdateWorkload::broadcast() const {
  return std::span{state_}.first(setup_.training->broadcast_size(parameters_.size()));
}

double UpdateWorkload::parameter_norm() const {
  return std::sqrt(tree_sum_of(parameters_.size(), [this](std::size_t i) { return parameters_[i] * parameters_[i]; }));
}

std::uint64_t UpdateWorkload::assignment_bytes(protocol::ShardRange) const {
  const std::uint64_t changed = setup_.sharing.news_after(begun_, setup_.wire.parameters).size();
  return (changed + broadcast().size()) * setup_.wire.number_bytes + setup_.wire.extra_bytes;
}

std::optional<std::uint64_t> UpdateWorkload::model_change_bytes() const {
  if (model_broadcast_ == nullptr) return std::nullopt;
  const Wire& wire = setup_.wire;
  return setup_.download_compressor.message_bytes(wire.parameters, wire.number_bytes) +
         broadcast().size() * wire.number_bytes + wire.extra_bytes;
}

std::uint64_t UpdateWorkload::sent_numbers() const {
  return sent_part(setup_.training->update_size(setup_.wire.parameters)).size();
}

std::uint64_t UpdateWorkload::update_message_bytes() const {
  return setup_.compressor.message_bytes(sent_numbers(), setup_.wire.number_bytes) + setup_.wire.extra_bytes;
}

std::uint64_t UpdateWorkload::uncompressed_update_bytes() const {
  return sent_numbers() * setup_.wire.number_bytes + setup_.wire.extra_bytes;
}

void UpdateWorkload::begin_round(Round round, const protocol::WorkPlan& plan) {
  begun_ = round;
  miner_models_->begin_round(round, plan, parameters_);
}

bool UpdateWorkload::training_remembers() const {
  return training_memory() > 0 || miner_models_->are_kept();
}

bool UpdateWorkload::compute_has_effects() const {
  return !memory_.empty() || miner_models_->are_kept();
}

// If a whole miner is protected, the training method's state is part of what each update clips and hides anew.
bool UpdateWorkload::remembers_releases() const {
  const bool protects_records = setup_.protection && setup_.protection->unit == privacy::Unit::record;
  return setup_.compressor.has_residual() || (protects_records && training_memory() > 0);
}

std::span<double> UpdateWorkload::memory_of(MinerIndex miner) {
  if (memory_.empty()) return {};
  std::vector<double>& memory = memory_[miner];
  if (memory.empty()) memory.resize(training_memory() + (setup_.compressor.has_residual() ? update_size() : 0));
  return memory;
}

void UpdateWorkload::compute(MinerIndex miner, protocol::ShardRange shards, std::span<double> update) {
  compute_on(nullptr, miner, shards, update);
}

void UpdateWorkload::compute_on(const protocol::ModelSnapshot* model, MinerIndex miner, protocol::ShardRange shards,
                                std::span<double> update) {
  const std::span<double> memory = memory_of(miner);
  const std::size_t of_training = memory.empty() ? 0 : training_memory();
  if (has_control_variates()) earlier_variates_[miner].assign(memory.data(), memory.data() + of_training);
  bool has_learned = false;
  const auto train = [&](const learning::OwnModel* own_model) {
    has_learned =
        learn({.miner = miner, .shards = shards, .memory = memory.first(of_training), .own = own_model, .model = model},
              update);
    if (!has_learned) std::ranges::fill(update, 0.0);
  };
  miner_models_->train({.miner = miner, .shards = shards, .shared = parameters_, .update = update}, std::cref(train));
  if (!has_learned) return;
  if (!is_honest(miner)) {
    transmit(update, {});
    return;
  }
  if (setup_.protection && setup_.protection->unit == privacy::Unit::miner) {
    learning::clip(update, setup_.protection->clip);
    add_noise(miner, setup_.protection->clip, update);
  }
  transmit(update, memory.subspan(of_training));
}

void UpdateWorkload::add_noise(MinerIndex miner, double sensitivity, std::span<double> update) const {
  const double multiplier = setup_.protection->noise_multiplier;
  if (multiplier == 0) return;
  KeyedRandom noise = release_draws(miner).noise;
  for (double& number : update) number += multiplier * sensitivity * noise.normal();
  round_to_precision(update);
}

void UpdateWorkload::transmit(std::span<double> update, std::span<double> residual) const {
  const learning::ParameterRange part = sent_part(update.size());
  std::ranges::fill(update.first(part.begin), 0.0);
  std::ranges::fill(update.subspan(part.end), 0.0);
  if (!setup_.compressor.compresses()) return;
  const auto sent = update.subspan(part.begin, part.size());
  setup_.compressor.compress(sent, residual.empty() ? residual : residual.subspan(part.begin, part.size()));
  round_to_precision(sent);
}

void UpdateWorkload::round_to_precision(std::span<double> numbers) const {
  if (setup_.precision == learning::Precision::float64) return;
  for (double& number : numbers) number = static_cast<double>(static_cast<float>(number));
}

void UpdateWorkload::forge_own_model(MinerIndex miner, std::span<const double> update) {
  miner_models_->forge(miner, update);
}

void UpdateWorkload::accept(const protocol::WorkPlan& plan) {
  miner_models_->meet(begun_, plan.miner);
}

void UpdateWorkload::confirm_control_variates(std::span<const MinerIndex> miners) {
  for (const MinerIndex miner : miners) earlier_variates_[miner].clear();
  for (std::size_t miner = 0; miner < earlier_variates_.size(); ++miner)
    // On real threads, a late miner's first computation is undone, and leaves it without memory.
    if (const auto earlier = std::exchange(earlier_variates_[miner], {}); !memory_[miner].empty())
      std::ranges::copy(earlier, memory_[miner].begin());
}

void UpdateWorkload::step_model(const learning::ServerStep& step, std::span<double> moved) const {
  learning::step_fragment(*setup_.training, sent_part(moved.size()), step, moved);
}

void UpdateWorkload::try_update(std::span<const double> update, std::vector<double>& state,
                                std::vector<double>& moved) const {
  moved = parameters_;
  if (update.empty()) return;
  state = state_;
  step_model({.round = next_step(), .aggregate = update, .state = state}, moved);
}

void UpdateWorkload::apply(std::span<const double> aggregate) {
  ++steps_made_;
  const auto server_step = [&] {
    step_model({.round = steps_made_, .aggregate = aggregate, .state = state_, .participation = participation_},
               parameters_);
  };
  if (model_broadcast_ != nullptr) {
    model_broadcast_->change(parameters_, server_step);
  } else {
    miner_models_->change_shared(miners_of_ranks(), parameters_, server_step);
  }
  round_to_precision(parameters_);
}

bool UpdateWorkload::serialize_miner(MinerIndex miner, Archive& archive) {
  if (!memory_.empty()) archive(memory_[miner]);
  miner_models_->serialize_miner(miner, archive);
  return true;
}

void UpdateWorkload::gather_state() {
  miners_of_ranks().share(
      [&](std::size_t miner, Archive& archive) { serialize_miner(static_cast<MinerIndex>(miner), archive); },
      ShareWith::first_rank);
}

void UpdateWorkload::serialize(Archive& archive) {
  archive(parameters_, state_, memory_, steps_made_, begun_, *miner_models_);
  if (model_broadcast_ != nullptr) archive(*model_broadcast_);
}

}  // namespace stakemine::tasks
