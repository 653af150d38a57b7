// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/round_times.hpp"

#include "protocol/messages.hpp"

#include <algorithm>
#include <bit>
#include <set>
#include <utility>

namespace stakemine::experiment {
namespace {

constexpr std::uint64_t kMaxMiners = 100'000;
constexpr Round kMaxRounds = 100;
// Maximum number of updates in all sampled rounds; more would slow the run down noticeably.
constexpr std::uint64_t kMaxUpdates = 200'000;
constexpr std::size_t kMaxRows = 40, kMaxArrivals = 200;

// Returns the k-th of `shown` evenly spaced indices in [0, count), which include the first and the last.
std::size_t evenly(std::size_t k, std::size_t shown, std::size_t count) {
  return shown < 2 ? 0 : k * (count - 1) / (shown - 1);
}

}  // namespace

RoundTimes::RoundTimes(const ExperimentConfig& config) : config_(config) {
  const Round rounds = std::clamp<Round>(kMaxUpdates / std::max<std::uint64_t>(1, config.miner_count()), 1, kMaxRounds);
  step_ = (config.rounds + rounds - 1) / rounds;
}

protocol::LaneLog* RoundTimes::record_lanes(const protocol::Population& population) {
  if (config_.runtime.clock == Clock::wall || config_.protocol.is_asynchronous() || config_.miner_count() > kMaxMiners)
    return nullptr;
  return &lanes_.emplace(config_, population).log();
}

void RoundTimes::run_begins(const protocol::RunInfo& run) {
  outages_ = run.availability;
  const auto pauses = [](const network::ChurnConfig& churn) { return churn.effect == network::WhenDown::pause; };
  if (std::ranges::any_of(config_.faults.churn, pauses)) availability_ = run.availability;
  // With clocks of their own, miners also compute before and after the request for their updates.
  sees_miners_ = run.is_synchronous && !config_.exchange.has_own_clocks() && config_.miner_count() <= kMaxMiners;
}

bool RoundTimes::is_sampled(Round round) const {
  // A run with a condition may end long before its first sample.
  const bool is_early_sample = config_.stop_when && round < step_ && std::has_single_bit(round);
  return round % step_ == 0 || round == config_.rounds || is_early_sample;
}

bool RoundTimes::observes(Round) {
  return sees_miners_;
}

void RoundTimes::request_ended(const protocol::EndedRequest& request) {
  if (is_sampled(request.round)) add(request);
  if (request.is_repeated_work) return;
  request_.round = request.round;
  request_.sent = request.sent;
  request_.ended = request.ended;
  request_.actor = request.assignments.actor;
  request_.began = request.assignments.began;
  request_.done = request.assignments.done;
  request_.arrived.assign(request.responses.arrivals.begin(), request.responses.arrivals.end());
}

void RoundTimes::path_divided(std::span<const protocol::WaitShare> shares) {
  path_.assign(shares.begin(), shares.end());
  if (!config_.protocol.is_asynchronous()) return;
  // Nobody waits for a particular asynchronous update. So only faults, and checks that stop others, blame a miner.
  for (protocol::WaitShare& share : path_) {
    const bool is_fault = share.kind == protocol::WaitKind::paused || share.kind == protocol::WaitKind::timeout;
    if (!is_fault && share.purpose != protocol::WorkPurpose::check) share.miner.reset();
  }
}

void RoundTimes::round_finished(const protocol::RoundRecord& record) {
  static const protocol::MetricId kDuration{"duration_s"};
  waits_.add(record.waits, record.metrics[kDuration].value_or(0), path_);
  if (waits_.slowest_round == record.round) {
    timeline_.reset();
    if (request_.round == record.round) make_timeline(record.waits);
    if (lanes_) add_lanes(record);
  }
  if (lanes_) lanes_->log().clear();
}

void RoundTimes::add_lanes(const protocol::RoundRecord& record) {
  auto [lanes, awaited] = lanes_->lanes(record, path_, outages_);
  if (lanes.empty()) return;
  if (!timeline_) {
    timeline_.emplace().round = record.round;
    timeline_->duration_s = waits_.slowest_s;
    timeline_->asked = static_cast<std::uint64_t>(record["participants"].value_or(0));
    timeline_->arrived = static_cast<std::uint64_t>(record["results"].value_or(0));
  }
  timeline_->lanes = std::move(lanes);
  timeline_->awaited = awaited;
}

void RoundTimes::serialize(Archive& archive) {
  archive(miners_, rounds_with_updates_, sums_, timeline_, waits_, assignments_);
}

Duration RoundTimes::paused(engine::ActorId actor, VirtualTime sent, const network::Outage& work) const {
  if (availability_ == nullptr || work.from >= work.until) return {};
  availability_->forget_before(protocol::miner_of(actor), sent);
  return availability_->time_down(protocol::miner_of(actor), network::WhenDown::pause, work);
}

void RoundTimes::add(const protocol::EndedRequest& request) {
  const protocol::Assignments& assignments = request.assignments;
  std::int64_t assignment = 0, compute = 0, pauses = 0, result = 0, waiting = 0,
               lost = 0;  // nanoseconds; integer sums do not depend on the order
  std::vector<VirtualTime> arrivals;
  for (std::size_t i = 0; i < assignments.actor.size(); ++i) {
    const VirtualTime began = assignments.began[i], done = assignments.done[i], arrived = request.responses.arrivals[i];
    if (arrived == kNever) {
      lost += (request.ended - request.sent).count();
      continue;
    }
    assignment += (began - request.sent).count();
    compute += (done - began).count();
    pauses += paused(assignments.actor[i], request.sent, {began, done}).count();
    result += (arrived - done).count();
    waiting += (request.ended - arrived).count();
    arrivals.push_back(arrived);
  }
  miners_ += assignments.actor.size();
  sums_.assignment_s += static_cast<double>(assignment) / 1e9;
  sums_.compute_s += static_cast<double>(compute - pauses) / 1e9;
  sums_.paused_s += static_cast<double>(pauses) / 1e9;
  sums_.result_s += static_cast<double>(result) / 1e9;
  sums_.waiting_s += static_cast<double>(waiting) / 1e9;
  sums_.lost_s += static_cast<double>(lost) / 1e9;
  if (request.is_repeated_work) return;
  ++sums_.rounds;
  if (arrivals.empty()) return;
  ++rounds_with_updates_;
  const auto after = [&](std::size_t tenths) {
    const auto place = arrivals.begin() + static_cast<std::ptrdiff_t>((tenths * arrivals.size() + 9) / 10 - 1);
    std::ranges::nth_element(arrivals, place);
    return seconds(*place - request.sent);
  };
  sums_.first_s += seconds(std::ranges::min(arrivals) - request.sent);
  sums_.half_s += after(5);
  sums_.nine_tenths_s += after(9);
  sums_.last_s += after(10);
}

void RoundTimes::make_timeline(const protocol::RoundWaits& waits) {
  const FirstRequest& request = request_;
  const auto since = [&](VirtualTime time) -> std::optional<double> {
    if (time == kNever || time > request.ended) return std::nullopt;
    return seconds(time - request.sent);
  };
  Timeline& timeline = timeline_.emplace();
  timeline.round = request.round;
  timeline.duration_s = seconds(request.ended - request.sent);
  timeline.asked = request.actor.size();
  for (const VirtualTime arrived : request.arrived)
    if (arrived != kNever) timeline.arrivals_s.push_back(seconds(arrived - request.sent));
  timeline.arrived = timeline.arrivals_s.size();

  std::set<std::size_t> shown;
  const std::size_t rows = std::min(kMaxRows, request.actor.size());
  for (std::size_t k = 0; k < rows; ++k) shown.insert(evenly(k, rows, request.actor.size()));
  const auto show = [&](std::optional<MinerIndex> miner) {
    const auto found = std::ranges::lower_bound(request.actor, miner.value_or(0), {}, protocol::miner_of);
    if (found != request.actor.end() && protocol::miner_of(*found) == miner)
      shown.insert(static_cast<std::size_t>(found - request.actor.begin()));
  };
  show(waits.miner);
  for (const protocol::WaitPart& part : waits.parts) show(part.miner);
  for (const std::size_t i : shown) {
    const Duration pause =
        paused(request.actor[i], request.sent, {request.began[i], std::min(request.done[i], request.ended)});
    timeline.rows.push_back({protocol::miner_of(request.actor[i]), since(request.began[i]), since(request.done[i]),
                             since(request.arrived[i]),
                             pause > Duration{} ? std::optional{seconds(pause)} : std::nullopt});
  }
}

std::optional<Timeline> RoundTimes::take(Summary& summary) {
  if (timeline_) {
    timeline_->is_per_core = lanes_ && lanes_->is_per_core();
    std::vector<double> all = std::exchange(timeline_->arrivals_s, {});
    std::ranges::sort(all);
    const std::size_t shown = std::min(kMaxArrivals, all.size());
    for (std::size_t k = 0; k < shown; ++k) timeline_->arrivals_s.push_back(all[evenly(k, shown, all.size())]);
  }
  if (sums_.rounds == 0) return std::move(timeline_);
  const auto miners = static_cast<double>(std::max<std::uint64_t>(1, miners_));
  for (double* sum :
       {&sums_.assignment_s, &sums_.compute_s, &sums_.paused_s, &sums_.result_s, &sums_.waiting_s, &sums_.lost_s})
    *sum /= miners;
  const auto rounds = static_cast<double>(std::max<std::uint64_t>(1, rounds_with_updates_));
  for (double* sum : {&sums_.first_s, &sums_.half_s, &sums_.nine_tenths_s, &sums_.last_s}) *sum /= rounds;
  summary.round_time = sums_;
  return std::move(timeline_);
}

}  // namespace stakemine::experiment
