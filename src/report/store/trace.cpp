// SPDX-License-Identifier: Apache-2.0
#include "report/store/trace.hpp"

#include "protocol/messages.hpp"
#include "report/store/lane_stack.hpp"
#include "report/store/trace_events.hpp"
#include "report/store/trace_miners.hpp"
#include "report/store/waits_file.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

constexpr std::uint32_t kNetworkProcess = 1, kMinersProcess = 2;
constexpr TraceLane kRounds{kNetworkProcess, 0}, kNetworkFaults{kNetworkProcess, 1}, kWaitsLane{kNetworkProcess, 2};
constexpr std::string_view kTransfer = "transfer", kCompute = "compute", kIdle = "idle", kFault = "fault";
// The largest number of slices that one request, and the sums after it, add to the lane of a group.
constexpr std::uint64_t kMostSlices = 7;
// The end of a round adds its slice, its waits and the counter.
constexpr std::uint64_t kEventsOfRound = protocol::kWaitColumns.size() + 3;

std::uint64_t shards_of(const protocol::EndedRequest& request, std::size_t assignment) {
  std::uint64_t shards = 0;
  const std::size_t end = request.assignments.end_of(assignment);
  for (std::size_t update = request.assignments.first_update_of(assignment); update < end; ++update)
    shards += request.plan.shards[update].count;
  return shards;
}

network::Outage period_of_round(const protocol::RoundRecord& record) {
  const VirtualTime ended{duration_from_seconds(record["virtual_time_s"].value_or(0))};
  return {ended - std::min(ended.time_since_epoch(), duration_from_seconds(record["duration_s"].value_or(0))), ended};
}

}  // namespace

class Trace::Picture {
 public:
  Picture(std::ostream& out, const TraceLimits& limits) : events_(out), limits_(limits) {}

  void begin(const protocol::RunInfo& run);
  [[nodiscard]] bool observes(Round round);
  void draw(const protocol::EndedRequest& request);
  void note(const protocol::EndedWork& work);
  [[nodiscard]] bool wants_assignments() const { return miners_ && !first_left_out_; }
  void take_records(std::span<const protocol::AssignmentRecord> assignments,
                    std::span<const protocol::AssignmentRecord> sums);
  void draw(const protocol::RoundRecord& record);
  std::string finish();

 private:
  /// Times of one kind in a group. kNever, for events that did not happen, is ignored.
  class Times {
   public:
    void clear() { times_.clear(); }
    void add(VirtualTime time) {
      if (time != kNever) times_.push_back(time);
    }
    [[nodiscard]] std::uint64_t count() const { return times_.size(); }
    /// The (lower) median; nullopt if there are no times.
    [[nodiscard]] std::optional<VirtualTime> median() {
      if (times_.empty()) return std::nullopt;
      const auto middle = times_.begin() + static_cast<std::ptrdiff_t>((times_.size() - 1) / 2);
      std::ranges::nth_element(times_, middle);
      return *middle;
    }
    [[nodiscard]] VirtualTime last() const { return *std::ranges::max_element(times_); }

   private:
    std::vector<VirtualTime> times_;
  };

  void draw_round(const protocol::RoundRecord& record);
  void note_miners(const protocol::EndedRequest& request);
  void draw_groups(const protocol::EndedRequest& request);
  void draw_group(const protocol::EndedRequest& request, std::uint32_t group, std::uint64_t asked);
  void draw_sums_of_groups(std::span<const protocol::AssignmentRecord> sums);
  void draw_faults(VirtualTime until);
  /// Each miner has two lanes: one for its work, and one for the times when it is down.
  [[nodiscard]] TraceLane lane_of(std::uint32_t index) const { return {kMinersProcess, 2 * index + 1}; }
  [[nodiscard]] TraceLane down_lane_of(std::uint32_t index) const { return {kMinersProcess, 2 * index + 2}; }

  TraceEvents events_;
  TraceLimits limits_;
  std::optional<protocol::RunInfo> run_;
  bool by_group_ = false;
  std::uint32_t lanes_ = 0;
  std::optional<TracedMiners> miners_;  // absent if the lanes are those of groups
  std::optional<LaneStack> cuts_;
  std::vector<LaneStack> outages_;  // [miners], or empty
  VirtualTime faults_drawn_{};
  std::optional<Round> first_left_out_;
  double longest_round_s_ = 0;
  std::optional<protocol::RoundRecord> slowest_left_out_;  // if it is the slowest of all rounds
  std::string lanes_left_out_;
  Times began_, done_, arrived_;
};

void Trace::Picture::begin(const protocol::RunInfo& run) {
  run_.emplace(run);
  const protocol::Population& population = run.population;
  by_group_ = run.is_synchronous && population.size() > limits_.lanes;
  const std::uint64_t wanted = by_group_ ? population.groups.size() : population.size();
  lanes_ = static_cast<std::uint32_t>(std::min(wanted, limits_.lanes));
  if (lanes_ < wanted)
    lanes_left_out_ =
        fmt::format("{} after the first {} of {}", by_group_ ? "groups of miners" : "miners", lanes_, wanted);
  events_.name_process(kNetworkProcess, "network");
  events_.name_lane(kRounds, "rounds");
  events_.name_lane(kWaitsLane, "waits");
  if (run.messages != nullptr) cuts_.emplace(events_, kNetworkFaults, "faults");
  events_.name_process(kMinersProcess, by_group_ ? "groups of miners (times of the median miner)" : "miners");
  std::vector<LaneStack> lanes;
  for (std::uint32_t index = 0; index < lanes_; ++index) {
    const protocol::PopulationGroup& group = population.groups[by_group_ ? index : population.group[index]];
    lanes.emplace_back(events_, lane_of(index),
                       by_group_ ? fmt::format("{} ({} miners)", group.name, group.count)
                                 : fmt::format("miner {} ({})", index, group.name));
    if (run.availability != nullptr && !by_group_)
      outages_.emplace_back(events_, down_lane_of(index), fmt::format("miner {} down", index));
  }
  if (!by_group_) miners_.emplace(events_, run, std::move(lanes));
}

// Returns whether the next request of the round fits the limit of events. From the first one that does not, all rounds
// are left out, except for the waits of the slowest.
bool Trace::Picture::observes(Round round) {
  if (first_left_out_) return false;
  if (events_.count() + kMostSlices * lanes_ + 1 + 2 * kEventsOfRound <= limits_.events) return true;
  first_left_out_ = round;
  return false;
}

void Trace::Picture::draw(const protocol::EndedRequest& request) {
  events_.slice(kRounds,
                {request.is_repeated_work ? "reassignment" : "request", kTransfer, request.sent, request.ended},
                {{"round", request.round},
                 {"requests", request.assignments.actor.size()},
                 {"responses", request.responses.count},
                 {"cancelled", request.responses.cancelled}});
  if (by_group_) {
    draw_groups(request);
  } else {
    note_miners(request);
  }
}

void Trace::Picture::note_miners(const protocol::EndedRequest& request) {
  const protocol::Assignments& assignments = request.assignments;
  for (std::size_t i = 0; i < assignments.actor.size(); ++i)
    note({.miner = protocol::miner_of(assignments.actor[i]),
          .shards = shards_of(request, i),
          .bytes = assignments.bytes[i],
          .sent = request.sent,
          .began = assignments.began[i],
          .done = assignments.done[i],
          .arrived = request.responses.arrivals[i],
          .ended = request.ended});
}

void Trace::Picture::note(const protocol::EndedWork& work) {
  if (!miners_ || miners_->noted() >= limits_.events) return;
  miners_->note({work.miner, {.count = work.shards}, work.sent, work.began, work.done, work.arrived, work.ended},
                work.bytes);
}

void Trace::Picture::take_records(std::span<const protocol::AssignmentRecord> assignments,
                                  std::span<const protocol::AssignmentRecord> sums) {
  if (first_left_out_) return;
  if (by_group_) {
    draw_sums_of_groups(sums);
  } else {
    miners_->take_records(assignments, sums);
  }
}

// A miner's sum has several records if it is requested again, or if it goes round a ring.
void Trace::Picture::draw_sums_of_groups(std::span<const protocol::AssignmentRecord> sums) {
  VirtualTime sent = kNever;
  std::map<MinerIndex, VirtualTime> ends;
  for (const protocol::AssignmentRecord& sum : sums) {
    sent = std::min(sent, sum.sent);
    ends[sum.miner] = std::max(ends[sum.miner], sum.ended);
  }
  std::map<std::uint32_t, Times> of_groups;
  for (const auto& [miner, end] : ends) of_groups[run_->population.group[miner]].add(end);
  for (auto& [group, times] : of_groups) {
    const std::optional<VirtualTime> median = times.median();
    if (group >= lanes_ || !median) continue;
    events_.slice(lane_of(group), {"sum", kTransfer, sent, *median}, {{"requests", times.count()}});
    events_.slice(lane_of(group), {"last results", kIdle, *median, times.last()});
  }
}

void Trace::Picture::draw_groups(const protocol::EndedRequest& request) {
  const protocol::Assignments& assignments = request.assignments;
  std::size_t assignment = 0;
  for (std::uint32_t group = 0; group < lanes_; ++group) {
    const protocol::PopulationGroup& members = run_->population.groups[group];
    std::uint64_t asked = 0;
    for (Times* times : {&began_, &done_, &arrived_}) times->clear();
    for (; assignment < assignments.actor.size(); ++assignment, ++asked) {
      if (protocol::miner_of(assignments.actor[assignment]) >= members.first + members.count) break;
      began_.add(assignments.began[assignment]);
      done_.add(assignments.done[assignment]);
      arrived_.add(request.responses.arrivals[assignment]);
    }
    draw_group(request, group, asked);
  }
}

void Trace::Picture::draw_group(const protocol::EndedRequest& request, std::uint32_t group, std::uint64_t asked) {
  const TraceLane lane = lane_of(group);
  const VirtualTime ended = request.ended;
  if (asked == 0) return events_.slice(lane, {"idle", kIdle, request.sent, ended}, {{"round", request.round}});
  const auto clip = [&](std::optional<VirtualTime> time, VirtualTime at_least) {
    return std::clamp(time.value_or(ended), at_least, ended);
  };
  const VirtualTime began = clip(began_.median(), request.sent);
  const VirtualTime done = clip(done_.median(), began);
  const VirtualTime arrived = clip(arrived_.median(), done);
  const VirtualTime last = arrived_.count() > 0 ? clip(arrived_.last(), arrived) : arrived;
  events_.slice(lane, {"assignment", kTransfer, request.sent, began}, {{"round", request.round}, {"requests", asked}});
  events_.slice(lane, {"compute", kCompute, began, done}, {{"began", began_.count()}, {"done", done_.count()}});
  events_.slice(lane, {"result", kTransfer, done, arrived}, {{"arrived", arrived_.count()}});
  events_.slice(lane, {"last results", kIdle, arrived, last});
  if (last < ended) events_.slice(lane, {"waiting", kIdle, last, ended});
}

// Draws the outages that began since the last call, so that each is drawn once.
void Trace::Picture::draw_faults(VirtualTime until) {
  const auto draw = [&](LaneStack& lanes, std::string_view what, const network::Outage& outage) {
    if (outage.from < faults_drawn_ || outage.from >= until) return;
    if (events_.count() + lanes_ + 3 + 2 * kEventsOfRound > limits_.events) return;
    const TraceLane lane = lanes.occupy(outage.from, outage.until);
    if (outage.until == kNever) return events_.instant(lane, fmt::format("{} until the end", what), outage.from);
    events_.slice(lane, {what, kFault, outage.from, outage.until});
  };
  if (run_->messages != nullptr)
    for (const network::CutWindow& cut : run_->messages->cuts(faults_drawn_, until))
      draw(*cuts_, cut.what, cut.outage);
  for (MinerIndex miner = 0; miner < outages_.size(); ++miner) {
    std::vector<network::Outage> outages = run_->availability->outages(miner, faults_drawn_, until);
    std::ranges::stable_sort(outages, {}, &network::Outage::from);
    for (const network::Outage& outage : outages) draw(outages_[miner], "down", outage);
  }
  faults_drawn_ = until;
}

void Trace::Picture::draw(const protocol::RoundRecord& record) {
  const network::Outage period = period_of_round(record);
  if (run_ && !first_left_out_) draw_faults(period.until);
  const std::uint64_t most_events = limits_.events - std::min(limits_.events, 2 * kEventsOfRound);
  if (wants_assignments() && !miners_->draw(record.round, period, most_events)) first_left_out_ = record.round;
  if (!first_left_out_) draw_round(record);
  const double duration_s = record["duration_s"].value_or(0);
  if (first_left_out_ && duration_s > longest_round_s_) slowest_left_out_ = record;
  longest_round_s_ = std::max(longest_round_s_, duration_s);
}

void Trace::Picture::draw_round(const protocol::RoundRecord& record) {
  const auto [began, ended] = period_of_round(record);
  const auto count = [&](std::string_view metric) { return static_cast<std::uint64_t>(record[metric].value_or(0)); };
  events_.slice(kRounds, {"round", "round", began, ended},
                {{"round", record.round}, {"results", count("results")}, {"lost_shards", count("lost_shards")}});
  const protocol::RoundWaits& waits = record.waits;
  events_.counter(kRounds, "deepest queue", began, {"messages", waits.deepest_queue});
  VirtualTime from = began;
  for (const auto& [kind, label, time_s] : labelled_waits(waits)) {
    const protocol::WaitPart& part = waits[kind];
    if (time_s <= 0) continue;
    std::string name{label};
    if (kind == protocol::WaitKind::shared_link) {
      name += ": " + waits.link;
    } else if (part.miner && time_s == part.time_s) {  // A miner is known only for a whole column.
      name += fmt::format(": miner {}", *part.miner);
    }
    const TraceSlice slice{name, "wait", from, from + std::min(ended - from, duration_from_seconds(time_s))};
    waits.miner ? events_.slice(kWaitsLane, slice, {{"round", record.round}, {"last_miner", *waits.miner}})
                : events_.slice(kWaitsLane, slice, {{"round", record.round}});
    from = slice.until;
  }
}

std::string Trace::Picture::finish() {
  if (miners_) miners_->finish();
  std::string left_out = lanes_left_out_;
  if (first_left_out_)
    left_out += fmt::format("{}all rounds from round {} on (the limit is {} events)", left_out.empty() ? "" : ", ",
                            *first_left_out_, limits_.events);
  if (slowest_left_out_) {
    draw_round(*slowest_left_out_);
    left_out += fmt::format(", except for the waits of the slowest, round {}", slowest_left_out_->round);
  }
  events_.finish(left_out);
  return left_out;
}

Trace::Trace(std::ostream& out, const TraceLimits& limits) : picture_(std::make_unique<Picture>(out, limits)) {}

Trace::~Trace() = default;

void Trace::run_begins(const protocol::RunInfo& run) {
  picture_->begin(run);
}

bool Trace::observes(Round round) {
  return picture_->observes(round);
}

void Trace::request_ended(const protocol::EndedRequest& request) {
  picture_->draw(request);
}

void Trace::work_ended(const protocol::EndedWork& work) {
  picture_->note(work);
}

bool Trace::wants_assignments() const {
  return picture_->wants_assignments();
}

void Trace::round_recorded(std::span<const protocol::AssignmentRecord> assignments,
                           std::span<const protocol::AssignmentRecord> sums) {
  picture_->take_records(assignments, sums);
}

void Trace::round_finished(const protocol::RoundRecord& record) {
  picture_->draw(record);
}

std::string Trace::finish() {
  return picture_->finish();
}

}  // namespace stakemine::report
