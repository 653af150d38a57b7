// SPDX-License-Identifier: Apache-2.0
#include "tasks/learning_workload.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/protocol/work_plan.hpp"

#include "learning/data/row_block.hpp"
#include "learning/training/sequential_training.hpp"
#include "privacy/attacks.hpp"
#include "tasks/external_state.hpp"
#include "tasks/known_losses.hpp"
#include "tasks/matched_steps.hpp"
#include "tasks/record_reader.hpp"

#include <algorithm>
#include <functional>
#include <limits>
#include <memory>
#include <utility>

namespace stakemine::tasks {
namespace {

bool clips_records(const std::optional<UpdateProtection>& protection) {
  return protection && protection->unit == privacy::Unit::record;
}

// Whether an update is one sum of clipped gradients. Local steps have their noise and their penalty already.
bool sends_clipped_sum(const LearningWorkload::Parts& parts) {
  return clips_records(parts.protection) && !parts.training->private_steps();
}

learning::ModelShape shape_of_data(const learning::Dataset& data) {
  return {.features = data.features.columns, .classes = std::max<std::size_t>(1, data.class_names.size())};
}

std::uint64_t number_bytes_of(const learning::Dataset& data) {
  return data.is_narrow() ? sizeof(float) : sizeof(double);
}

// Takes the first parameters out of the parts.
UpdateWorkload::Setup update_setup_of(LearningWorkload::Parts& parts, const ModelBuffers& buffers) {
  const auto model = buffers.shared_model();
  const learning::ModelShape shape = shape_of_data(*parts.data);
  const std::size_t count = model->parameter_count(shape);
  std::vector<double> first = std::exchange(parts.first_parameters, {});
  if (first.empty()) {
    first.resize(count);
    KeyedRandom random{parts.seed, Purpose::model_initial};
    model->initialize(shape, random, first);
  }
  STAKEMINE_ASSERT(first.size() == count);
  std::vector<protocol::ShardRange> held;
  for (const learning::RowRange& own : parts.partition.held) held.push_back({own.begin, own.size()});
  const std::uint64_t number_bytes = number_bytes_of(*parts.data);
  return {
      .parameters = std::move(first),
      .training = parts.training,
      .shards_of_miners = std::move(held),
      .wire = {.parameters = count, .number_bytes = number_bytes, .extra_bytes = buffers.buffer_size() * number_bytes},
      .seed = parts.seed,
      .population = parts.population,
      .compressor = parts.compressor,
      .sharing = parts.sharing,
      .gossip = parts.gossip,
      .protection = parts.protection,
      .precision = parts.data->is_narrow() ? learning::Precision::float32 : learning::Precision::float64,
      .evaluation_interval = parts.evaluation.every,
      .download_compressor = parts.download_compressor};
}

}  // namespace

LearningWorkload::~LearningWorkload() = default;

LearningWorkload::LearningWorkload(Parts parts)
    : LearningWorkload(parts, make_buffers(parts.model, shape_of_data(*parts.data), *parts.data, parts.protection)) {}

LearningWorkload::LearningWorkload(Parts& parts, std::unique_ptr<ModelBuffers> buffers)
    : UpdateWorkload(update_setup_of(parts, *buffers)),
      parts_(std::move(parts)),
      buffers_(std::move(buffers)),
      divided_(divide_data(*parts_.ranks, *parts_.data, parts_.partition, parts_.work_weights)),
      shape_(shape_of_data(*parts_.data)),
      poisoning_{{}, {parts_.population, parts_.data->test(), parts_.data->class_names.size()}} {
  parts_.model = buffers_->shared_model();
  buffers_->follow(miner_models());
  if (parts_.population != nullptr)
    poisoning_.copies = poisoned_copies(*parts_.population, parts_.data->train(), parts_.data->class_names.size());
  if (parts_.data->is_sparse()) {
    held_before_.push_back(0);
    for (std::size_t row = 0; row < parts_.data->train_count; ++row)
      held_before_.push_back(held_before_.back() + parts_.data->pattern.rows[row].size());
  }
  // With privacy, updates count by rows: the sum of a miner's class weights would tell how many it has of each class.
  if (!parts_.class_weights.empty() && !parts_.protection) {
    weight_before_.push_back(0);
    for (const std::uint32_t label : parts_.data->train().labels)
      weight_before_.push_back(weight_before_.back() + parts_.class_weights[label]);
  }
  if (const auto most = parts_.training->steps_of_fastest()) steps_.resize(miner_count(), *most);
  if (const auto layer = parts_.model->first_layer(shape_); layer && parts_.measures_leakage)
    record_reader_ = std::make_unique<RecordReader>(*layer, parts_.data->train(), divided_.used_rows);
}

void LearningWorkload::average_in_groups(const network::GossipOptions& options) {
  form_groups(options);
  buffers_->follow(miner_models());
}

learning::RowRange LearningWorkload::rows(protocol::ShardRange shards) const {
  return parts_.partition.rows(shards.first, shards.count);
}

std::uint64_t LearningWorkload::assignment_bytes(protocol::ShardRange shards) const {
  const std::uint64_t model_bytes = UpdateWorkload::assignment_bytes(shards);
  if (!shards_of_miners().empty()) return model_bytes;
  const std::uint64_t number_bytes = number_bytes_of(*parts_.data);
  const std::uint64_t target_bytes = parts_.data->labels.empty()
                                         ? parts_.data->targets.size() / parts_.data->rows() * number_bytes
                                         : sizeof(std::uint32_t);
  const learning::RowRange range = rows(shards);
  if (!parts_.data->is_sparse()) return model_bytes + range.size() * (shape_.features * number_bytes + target_bytes);
  constexpr std::uint64_t kInteger = sizeof(std::uint32_t);  // the column of a value, or the length of a row
  return model_bytes + numbers_in(range) * (number_bytes + kInteger) + range.size() * (kInteger + target_bytes);
}

std::uint64_t LearningWorkload::numbers_in(learning::RowRange range) const {
  return held_before_[range.end] - held_before_[range.begin];
}

std::optional<std::uint64_t> LearningWorkload::steps_of(MinerIndex miner) const {
  return steps_.empty() ? std::nullopt : std::optional{steps_[miner]};
}

void LearningWorkload::begin_round(Round round, const protocol::WorkPlan& plan) {
  buffers_->begin_round(round);
  if (!steps_.empty())
    match_steps(
        *parts_.training->steps_of_fastest(), plan, parts_.population,
        [this](protocol::ShardRange shards) { return flops_of_steps(shards, 1); }, steps_);
  UpdateWorkload::begin_round(round, plan);
}

std::vector<std::uint64_t> LearningWorkload::matched_steps(const protocol::WorkPlan& plan) const {
  const std::uint64_t most = *parts_.training->steps_of_fastest();
  std::vector<std::uint64_t> counts(steps_.size(), most);
  match_steps(
      most, plan, parts_.population, [this](protocol::ShardRange shards) { return flops_of_steps(shards, 1); }, counts);
  return counts;
}

double LearningWorkload::flops(MinerIndex miner, protocol::ShardRange shards) const {
  return flops_of_steps(shards, steps_of(miner));
}

double LearningWorkload::flops_of_steps(protocol::ShardRange shards, std::optional<std::uint64_t> steps) const {
  const learning::RowRange range = rows(shards);
  learning::ModelShape shape = shape_;
  if (parts_.data->is_sparse() && range.size() > 0)
    shape.held = static_cast<double>(numbers_in(range)) / static_cast<double>(range.size());
  return parts_.training->update_flops(*parts_.model, shape, range.size(), steps);
}

double LearningWorkload::samples(protocol::ShardRange shards) const {
  const learning::RowRange range = rows(shards);
  if (weight_before_.empty()) return range.size();
  return weight_before_[range.end] - weight_before_[range.begin];
}

learning::LabelledRows LearningWorkload::weighed(learning::LabelledRows own) const {
  if (!parts_.class_weights.empty()) own.class_weights = parts_.class_weights.data();
  return own;
}

learning::LabelledRows LearningWorkload::rows_of(MinerIndex miner, protocol::ShardRange shards,
                                                 Poisoner& poisoner) const {
  const adversary::Behavior* const behavior = behavior_now(miner);
  if (!poisoning_.copies.rows.empty())
    if (const auto copy = poisoning_.copies.rows.find(behavior); copy != poisoning_.copies.rows.end())
      return copy->second;
  const learning::RowRange range = rows(shards);
  const learning::LabelledRows own = parts_.data->train().range(range.begin, range.end);
  return behavior != nullptr ? poisoner.of(*behavior, own, shape_.classes) : own;
}

bool LearningWorkload::computes_in_order() const {
  const auto* const sequential = dynamic_cast<const learning::SequentialTraining*>(parts_.training.get());
  return (sequential != nullptr && sequential->computes_in_order()) || worker_runner();
}

BlockRunner LearningWorkload::worker_runner() const {
  return buffers_->worker_runner();
}

std::shared_ptr<const protocol::ModelSnapshot> LearningWorkload::snapshot() const {
  if (computes_in_order() || !buffers_->is_built_in()) return nullptr;
  const std::span<const double> shared = shared_parameters(), sent = broadcast();
  return std::make_shared<const protocol::ModelSnapshot>(protocol::ModelSnapshot{
      {shared.begin(), shared.end()}, {sent.begin(), sent.end()}, next_step(), current_round()});
}

bool LearningWorkload::learn(const LocalWork& work, std::span<double> update) {
  thread_local Poisoner poisoner;
  const learning::LabelledRows own = rows_of(work.miner, work.shards, poisoner);
  if (own.size() == 0) return false;
  buffers_->receive(work.miner, work.shards, train_on(own, work, update));
  if (sends_clipped_sum(parts_) && is_honest(work.miner)) {
    const double expected_rows = parts_.training->record_rate().value() * static_cast<double>(own.size());
    add_noise(work.miner, parts_.protection->clip / expected_rows, update);
  }
  return true;
}

void LearningWorkload::recompute(MinerIndex miner, protocol::ShardRange shards, std::span<double> update) const {
  const learning::RowRange range = rows(shards);
  if (range.size() == 0) return std::fill(update.begin(), update.end(), 0.0);
  train_on(parts_.data->train().range(range.begin, range.end), {.miner = miner, .shards = shards}, update);
  compress(update);
}

std::vector<double> LearningWorkload::train_on(const learning::LabelledRows& own, const LocalWork& work,
                                               std::span<double> update) const {
  thread_local learning::ModelScratch scratch;
  const Round step = work.model != nullptr ? work.model->step : next_step();
  const auto train = [&](const learning::Model& trained) {
    learning::LocalTask task{.model = trained,
                             .shape = shape_,
                             .parameters = work.model != nullptr ? work.model->parameters : shared_parameters(),
                             .rows = weighed(own),
                             .miner = work.miner,
                             .round = step,
                             // Node 0 is reserved for the initial distribution of the data.
                             .random = KeyedRandom{parts_.seed, Purpose::shard_shuffle, work.miner + 1U, step},
                             .broadcast = work.model != nullptr ? work.model->broadcast : broadcast(),
                             .memory = work.memory,
                             .steps = steps_of(work.miner),
                             .own = work.own};
    if (clips_records(parts_.protection)) {
      const protocol::ReleaseDraws draws = release_draws(work.miner);
      task.random = draws.batches;
      task.noise = draws.noise;
      task.record_clip = is_honest(work.miner) ? parts_.protection->clip : std::numeric_limits<double>::infinity();
      task.noise_multiplier = is_honest(work.miner) ? parts_.protection->noise_multiplier : 0;
    }
    buffers_->compute_update(*parts_.training, task, scratch, update);
    round_to_precision(update);
  };
  const Round round = work.model != nullptr ? work.model->round : current_round();
  return buffers_->train(parts_.seed, work.miner, round, std::cref(train));
}

// If miners send the clipped gradients of their records, the coordinator adds that of the penalty.
void LearningWorkload::step_model(const learning::ServerStep& step, std::span<double> moved) const {
  if (!sends_clipped_sum(parts_)) return UpdateWorkload::step_model(step, moved);
  std::vector<double> aggregate(step.aggregate.begin(), step.aggregate.end());
  parts_.model->add_penalty_gradient(shape_, moved, aggregate);
  learning::ServerStep with_penalty = step;
  with_penalty.aggregate = aggregate;
  UpdateWorkload::step_model(with_penalty, moved);
}

void LearningWorkload::gather_state() {
  if (!data_hash_) data_hash_ = hash_data(*parts_.data, divided_);
  if (record_reader_ != nullptr) record_reader_->share(*parts_.ranks);
  UpdateWorkload::gather_state();
}

void LearningWorkload::serialize(Archive& archive) {
  if (!data_hash_) data_hash_ = hash_data(*parts_.data, divided_);
  std::uint64_t found = *data_hash_;
  archive(found);
  UpdateWorkload::serialize(archive);
  archive(*buffers_);
  if (matches_speeds()) archive(steps_);  // A miner that takes over lost shards makes as many steps as last time.
  if (record_reader_) archive(*record_reader_);
  if (found != *data_hash_) throw UserError("the task's data has changed since the checkpoint was written");
}

void LearningWorkload::observe(std::span<const protocol::ShardRange> from, std::span<const double> seen) {
  if (record_reader_ == nullptr) return;
  // The coordinator knows the penalty and subtracts its gradient.
  thread_local std::vector<double> penalty, gradient;
  penalty.assign(shared_parameters().size(), 0.0);
  const double penalties = sends_clipped_sum(parts_) ? 0 : parts_.training->penalties_in_update(next_step());
  if (penalties != 0) parts_.model->add_penalty_gradient(shape_, shared_parameters(), penalty);
  gradient.resize(shared_parameters().size());
  for (std::size_t i = 0; i < gradient.size(); ++i) gradient[i] = seen[i] - penalties * penalty[i];
  // Merged updates of an asynchronous miner count the same shards several times.
  for (const protocol::ShardRange range : from)
    record_reader_->read(rows({range.first, std::min(range.count, shards() - range.first)}), gradient);
}

std::optional<protocol::Leakage> LearningWorkload::leakage() const {
  if (!parts_.measures_leakage || !parts_.ranks->is_connected()) return std::nullopt;
  if (record_reader_ != nullptr) record_reader_->share(*parts_.ranks);
  protocol::Leakage leakage{.records = parts_.data->train_count,
                            .records_read = record_reader_ != nullptr ? record_reader_->records_read() : 0,
                            .membership_auc = {}};
  const auto losses = [&](const learning::LabelledRows& rows, const Division& division) {
    return losses_of_rows(*parts_.model, shape_, shared_parameters(), rows, division);
  };
  if (parts_.data->test().size() > 0)
    leakage.membership_auc = privacy::membership_auc(losses(parts_.data->train(), divided_.train),
                                                     losses(parts_.data->test(), divided_.test));
  return leakage;
}

std::span<const double> LearningWorkload::parameters() const {
  return buffers_->with_buffers(shared_parameters());
}

void LearningWorkload::combine_buffers(const protocol::AggregatedUpdates& updates) {
  buffers_->combine(updates);
}

void LearningWorkload::record_metrics(Round round) {
  buffers_->record_metrics(round, shared_parameters());
}

protocol::ResultTable LearningWorkload::results() const {
  return buffers_->metrics();
}

// Copies of the drawn rows, next to each other in memory, so that evaluating them is fast.
class LearningWorkload::DrawnRows final : public protocol::HeldOutRows {
 public:
  // Updates are judged by the loss that honest miners lower, which has the weights of the classes.
  DrawnRows(const LearningWorkload& workload, const learning::LabelledRows& from,
            const std::vector<std::uint32_t>& drawn)
      : workload_(workload), rows_(workload.weighed(block_.gather(from, drawn))) {
    if (workload.parts_.known_losses != nullptr)
      key_ = KnownLosses::key_of(workload.parts_.model_key, workload.shape_.classes, rows_);
  }

  double loss_after(std::span<const double> update) override {
    workload_.try_update(update, state_after_, moved_);
    const Parts& parts = workload_.parts_;
    const auto compute = [&] {
      return parts.model->evaluate(workload_.shape_, moved_, rows_, scratch_).loss_sum / rows_.total_weight();
    };
    return parts.known_losses != nullptr ? parts.known_losses->loss(key_, moved_, compute) : compute();
  }

 private:
  const LearningWorkload& workload_;
  learning::RowBlock block_;
  learning::LabelledRows rows_;
  std::vector<double> moved_, state_after_;
  learning::ModelScratch scratch_;
  std::uint64_t key_ = 0;  // of the model and the rows, if losses are shared
};

namespace {

// Draws the indices of rows with replacement, or takes all of them if there are not more.
std::vector<std::uint32_t> draw_rows(std::uint64_t count, std::uint64_t all, KeyedRandom& random) {
  std::vector<std::uint32_t> drawn(std::min(count, all));
  for (std::size_t i = 0; i < drawn.size(); ++i)
    drawn[i] = static_cast<std::uint32_t>(count < all ? random.below(all) : i);
  return drawn;
}

}  // namespace

std::unique_ptr<protocol::HeldOutRows> LearningWorkload::held_out(std::uint64_t rows, KeyedRandom random) const {
  const learning::Dataset& data = *parts_.data;
  const learning::LabelledRows from = data.rating_rows != nullptr ? data.rating_rows->all() : data.test();
  if (from.size() == 0) return nullptr;
  return std::make_unique<DrawnRows>(*this, from, draw_rows(rows, from.size(), random));
}

std::unique_ptr<protocol::HeldOutRows> LearningWorkload::own_rows(protocol::ShardRange shards, std::uint64_t count,
                                                                  KeyedRandom random) const {
  const learning::RowRange range = rows(shards);
  if (range.size() == 0) return nullptr;
  return std::make_unique<DrawnRows>(*this, parts_.data->train().range(range.begin, range.end),
                                     draw_rows(count, range.size(), random));
}

}  // namespace stakemine::tasks
