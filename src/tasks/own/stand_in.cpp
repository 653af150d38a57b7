// SPDX-License-Identifier: Apache-2.0
#include "tasks/own/stand_in.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/input/json_writer.hpp"

#include "core/byte_count.hpp"
#include "tasks/own/users_call.hpp"

#include <algorithm>
#include <limits>

namespace stakemine::tasks {
namespace {

// Its state is the number of rounds that it has applied.
class StandIn final : public ShardCode, public Fingerprints {
 public:
  StandIn(std::shared_ptr<WorkOutline> outline, const ShardCode& work)
      : outline_(std::move(outline)), name_(work.name()), shards_(work.shards()), has_metrics_(work.has_metrics()) {}

  [[nodiscard]] std::string name() const override { return name_; }
  [[nodiscard]] std::shared_ptr<ShardCode> copy() const override { return std::make_shared<StandIn>(*this); }
  [[nodiscard]] std::uint64_t shards() const override { return shards_; }
  [[nodiscard]] ShardResult compute(protocol::ShardRange /*range*/) const override { return nothing_; }
  void merge(const ShardResult& /*all*/, const ShardResult& /*next*/) const override {}
  void apply(const ShardResult& /*all*/, const std::vector<protocol::ShardRange>& /*missing*/) override { ++applied_; }
  [[nodiscard]] std::string result_bytes(const ShardResult& /*result*/) const override { return {}; }
  [[nodiscard]] std::string state_bytes() const override { return std::to_string(applied_); }
  [[nodiscard]] ShardResult read_result(std::string_view /*bytes*/) const override { return nothing_; }
  void load_state(std::string_view saved) override { applied_ = std::stoull(std::string{saved}); }
  double write_result(const ShardResult& /*result*/, config::JsonWriter& json) const override {
    json.null();
    return 0;
  }
  void write_state(config::JsonWriter& json) const override { json.null(); }
  [[nodiscard]] bool has_metrics() const override { return has_metrics_; }
  void set_metrics(WorkRound& round) const override {
    for (const WorkMetric& metric : outline_->round(applied_).metrics) round.set(metric.name, metric.last);
  }

  [[nodiscard]] Fingerprint of_result(const ShardCode& /*code*/, const ShardResult& /*result*/,
                                      protocol::ShardRange range) const override {
    return {hash_as_number(fmt::format("{} {}", range.first, range.count)),
            result_size_at(outline_->round(applied_ + 1).result_sizes, range.count)};
  }
  [[nodiscard]] Fingerprint of_state(std::string_view state) override {
    return {hash_as_number(state), byte_count(outline_->round(applied_).state_bytes)};
  }

 private:
  std::shared_ptr<WorkOutline> outline_;
  std::string name_;
  std::uint64_t shards_;
  bool has_metrics_;
  ShardResult nothing_ = std::make_shared<char>();
  Round applied_ = 0;
};

}  // namespace

WorkOutline::WorkOutline(OwnWorkTask::Options task, std::uint64_t seed, Source source)
    : task_(std::move(task)), seed_(seed), source_(source) {}

const StartedWork& WorkOutline::work(const std::string& file) {
  const std::scoped_lock lock{mutex_};
  if (!work_) work_ = start_work(task_, seed_, file);
  return *work_;
}

WorkOutline::RoundOutline WorkOutline::round(Round number) {
  const std::scoped_lock lock{mutex_};
  STAKEMINE_ASSERT(work_.has_value(), "the work has started");
  if (source_ == Source::computing) {
    while (rounds_.size() <= number) compute_next_round();
    return rounds_[number];
  }
  if (work_->costs == nullptr) return {.result_sizes = {ResultSize{}}};
  const WorkCosts& costs = work_->costs->costs();
  return {.result_sizes = costs.result_sizes,
          .state_bytes = costs.state_bytes[std::min<std::size_t>(number, costs.state_bytes.size() - 1)]};
}

// The ranges double in length, so that one pass shows the sizes for all lengths.
void WorkOutline::compute_next_round() {
  ShardCode& code = *work_->code;
  const Round number = rounds_.size();
  RoundOutline outline;
  if (number > 0) {
    ShardResult all;
    const auto note_size = [&](std::uint64_t shards, const ShardResult& result) {
      if (outline.result_sizes.empty() || shards > outline.result_sizes.back().shards)
        outline.result_sizes.push_back({shards, static_cast<double>(code.result_bytes(result).size())});
    };
    for (protocol::ShardRange range{0, 1}; range.first < code.shards();) {
      interruption_point();
      const ShardResult next = call_users("compute", number, nullptr, [&] { return code.compute(range); });
      note_size(range.count, next);
      if (all != nullptr) call_users("merge", number, nullptr, [&] { code.merge(all, next); });
      if (all == nullptr) all = next;
      range.first += range.count;
      range.count = std::min(range.first, code.shards() - range.first);
    }
    note_size(code.shards(), all);
    call_users("apply", number, nullptr, [&] { code.apply(all, {}); });
    outline.metrics = metrics_of(code, number);
  }
  outline.state_bytes = static_cast<double>(code.state_bytes().size());
  (void)code.save_state();  // Workers get the state that was saved last.
  rounds_.push_back(std::move(outline));
}

StartedWork stand_in_for(const std::shared_ptr<WorkOutline>& outline, const std::string& file) {
  const StartedWork& work = outline->work(file);
  const auto stand_in = std::make_shared<StandIn>(outline, *work.code);
  return {.code = stand_in, .fingerprints = stand_in, .costs = work.costs, .options = work.options};
}

config::Choice<Task> following(const config::Choice<Task>& task, std::shared_ptr<WorkOutline> outline) {
  OwnWorkTask::Options options = *own_work_of(task);
  options.outline = std::move(outline);
  options.most_held_bytes = std::numeric_limits<std::uint64_t>::max();  // Its results take no memory.
  return OwnWorkTask::choose(std::move(options));
}

}  // namespace stakemine::tasks
