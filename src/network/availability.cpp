// SPDX-License-Identifier: Apache-2.0
#include "stakemine/network/availability.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/random.hpp"

#include "network/fault_strikes.hpp"
#include "network/renewal.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <span>
#include <utility>

#include <fmt/core.h>

namespace stakemine::network {
namespace {

/// The outages of another process. If it alternates between up and down forever, it starts again after 10,000 mean
/// uptimes and downtimes, as at time 0 but with a new random stream. So the outages at a late time can be found
/// without all earlier ones.
class PeriodicOutages final : public OutageProcess {
 public:
  explicit PeriodicOutages(const config::Choice<OutageProcess>& process) : process_(process.make()) {
    constexpr double kCycles = 10'000;
    const auto take_means = [this](const auto* means) {
      if (means == nullptr) return;
      period_ = duration_from_seconds(kCycles * (means->up_s + means->down_s));
      rate_ = 1 / means->up_s;
    };
    take_means(process.options_as<ExponentialOutages::Options>());
    take_means(process.options_as<WeibullOutages::Options>());
  }

  /// Outages in a second of uptime; 0 if the process states no mean.
  [[nodiscard]] double rate() const { return rate_; }
  [[nodiscard]] const OutageProcess& process() const { return *process_; }
  /// Number of the period that contains `time`.
  [[nodiscard]] std::uint64_t period_at(VirtualTime time) const {
    return period_ == kEndless ? 0 : static_cast<std::uint64_t>(time.time_since_epoch() / period_);
  }
  [[nodiscard]] VirtualTime begin_of(std::uint64_t period) const {
    if (period == 0) return {};
    return period > period_at(kNever) ? kNever : VirtualTime{static_cast<std::int64_t>(period) * period_};
  }

 private:
  // An outage ends with its period. One that would begin later does not exist: it has from = the end of the period.
  [[nodiscard]] Outage do_next(const OutageKey& key, std::uint64_t index, VirtualTime up_since) const override {
    const Outage outage = process_->next(key, index, up_since);
    const VirtualTime end = begin_of((index >> kIndexBits) + 1);
    return outage.from < end ? Outage{outage.from, std::min(outage.until, end)} : Outage{end, kNever};
  }

  static constexpr Duration kEndless = Duration::max();
  std::unique_ptr<OutageProcess> process_;
  Duration period_ = kEndless;
  double rate_ = 0;
};

bool is_in_share(const ChurnConfig& config, const OutageKey& key) {
  return config.share >= 1 ||
         KeyedRandom{key.seed, Purpose::outage_share, key.node, key.stream}.uniform() < config.share;
}

// Whether the cursor has the outage at this time, or the next one after it.
bool is_cursor_at(const auto& cursor, VirtualTime time) {
  return cursor.begun && cursor.since <= time && time < cursor.outage.until;
}

}  // namespace

Availability::Availability(const std::vector<ChurnConfig>& churn, const FaultyNodes& nodes) : strikes_(nodes.strikes) {
  for (const ChurnConfig& config : churn) {
    const auto stream = static_cast<std::uint64_t>(&config - churn.data());
    if (config.aggregators) continue;
    const auto outages = std::make_shared<const PeriodicOutages>(config.process);
    Part part{outages, config.effect, nodes.seed, stream, {}, {}};
    const auto* const trace = dynamic_cast<const TraceOutages*>(&outages->process());
    const std::size_t miners = nodes.group.size() - nodes.validators;
    if (trace != nullptr && trace->node_count() > miners)
      throw UserError(fmt::format("{}: contains miner {}; expected indices below {}",
                                  config.process.options_as<TraceOutages::Options>()->path.path,
                                  trace->node_count() - 1, miners));
    const std::vector<bool> groups = groups_named(config.groups, nodes.names);
    part.concerns.resize(nodes.group.size());
    for (std::uint32_t node = 0; node < (config.groups.empty() ? miners : nodes.group.size()); ++node)
      part.concerns[node] = groups[nodes.group[node]] && is_in_share(config, {nodes.seed, stream, node});
    part.cursors.resize(nodes.group.size());
    parts_.push_back(std::move(part));
  }
}

Availability Availability::of_aggregators(const std::vector<ChurnConfig>& churn, std::uint32_t count,
                                          std::uint64_t seed) {
  Availability availability;
  for (std::uint64_t stream = 0; stream < churn.size(); ++stream) {
    const ChurnConfig& config = churn[stream];
    if (!config.aggregators) continue;
    Part part{std::make_shared<const PeriodicOutages>(config.process), config.effect, seed, stream, {}, {}};
    part.concerns.resize(count);
    for (const std::uint32_t node : *config.aggregators)
      if (node < count) part.concerns[node] = is_in_share(config, {seed, stream, node});
    part.cursors.resize(count);
    availability.parts_.push_back(std::move(part));
  }
  return availability;
}

void Availability::Part::step(std::uint32_t node, Cursor& cursor) const {
  const auto& periodic = static_cast<const PeriodicOutages&>(*process);
  std::uint64_t period = cursor.index >> kIndexBits;
  VirtualTime up_since = cursor.begun ? cursor.outage.until : periodic.begin_of(period);
  if (cursor.begun) ++cursor.index;
  cursor.begun = true;
  cursor.since = up_since;
  while (true) {
    cursor.outage = periodic.next({.seed = seed, .stream = stream, .node = node}, cursor.index, up_since);
    const VirtualTime end = periodic.begin_of(++period);
    if (cursor.outage.from < end || end == kNever) return;
    cursor.index = period << kIndexBits;
    up_since = end;
  }
}

[[gnu::noinline]] Availability::Cursor Availability::Part::find(std::uint32_t node, VirtualTime time) const {
  return find_from(cursors[node], node, time);
}

Availability::Cursor Availability::Part::find_from(Cursor cursor, std::uint32_t node, VirtualTime time) const {
  if (!concerns[node] || is_cursor_at(cursor, time)) return cursor;
  const std::uint64_t period = static_cast<const PeriodicOutages&>(*process).period_at(time);
  if (period > cursor.index >> kIndexBits || time < cursor.since)
    cursor = {.outage = {}, .index = period << kIndexBits};
  while (!cursor.begun || (cursor.outage.from != kNever && cursor.outage.until <= time)) step(node, cursor);
  return cursor;
}

const Outage& Availability::Part::at(std::uint32_t node, VirtualTime time) {
  return (cursors[node] = find(node, time)).outage;
}

template <class Visit>
void Availability::walk(std::uint32_t node, WhenDown effect, VirtualTime from, Visit visit) const {
  std::vector<std::pair<const Part*, Cursor>> ahead;
  for (const Part& part : parts_)
    if (part.effect == effect && part.concerns[node]) ahead.emplace_back(&part, part.find(node, from));
  while (!ahead.empty() && from != kNever) {
    auto& [part, cursor] = *std::ranges::min_element(ahead, {}, [](const auto& one) { return one.second.outage.from; });
    const Outage next{std::max(from, cursor.outage.from), cursor.outage.until};
    if (next.from == kNever || (next.from < next.until && !visit(next))) return;
    from = std::max(from, next.until);
    if (from != kNever) part->step(node, cursor);
  }
}

void Availability::forget_before(std::uint32_t node, VirtualTime time) {
  for (Part& part : parts_)
    if (!is_cursor_at(part.cursors[node], time)) part.at(node, time);
}

VirtualTime Availability::down_at(std::uint32_t node, WhenDown effect, VirtualTime from) const {
  VirtualTime first = kNever;
  for (const Part& part : parts_) {
    if (part.effect != effect || from == kNever) continue;
    const Cursor& cursor = part.cursors[node];
    first = std::min(first, is_cursor_at(cursor, from) ? cursor.outage.from : part.find(node, from).outage.from);
  }
  return std::max(first, from);
}

[[gnu::flatten]] VirtualTime Availability::fails_at(std::uint32_t node, VirtualTime from) const {
  return std::min(down_at(node, WhenDown::crash, from), down_at(node, WhenDown::leave, from));
}

double Availability::failure_rate(std::uint32_t node) const {
  double rate = 0;
  for (const Part& part : parts_)
    if (part.effect != WhenDown::pause && part.concerns[node])
      rate += static_cast<const PeriodicOutages&>(*part.process).rate();
  return rate;
}

VirtualTime Availability::after_pauses(std::uint32_t node, VirtualTime begins, Duration takes) const {
  if (down_at(node, WhenDown::pause, begins) > later(begins, takes)) return later(begins, takes);
  walk(node, WhenDown::pause, begins, [&](const Outage& pause) {
    if (pause.from > begins && pause.from >= later(begins, takes)) return false;
    takes -= pause.from - begins;
    begins = pause.until;
    return true;
  });
  return later(begins, takes);
}

Outage Availability::first_pause(std::uint32_t node, VirtualTime from, Duration least) const {
  Outage first;
  for (const Part& part : parts_) {
    if (part.effect != WhenDown::pause) continue;
    Cursor cursor = part.find(node, from);
    for (int seen = 0; seen < kOutagesAhead && cursor.outage.from < first.from; ++seen) {
      if (const Outage rest = cursor.outage.rest_from(from); rest.lasts(least)) {
        first = rest;
        break;
      }
      part.step(node, cursor);
    }
  }
  return first;
}

Duration Availability::time_down(std::uint32_t node, WhenDown effect, const Outage& period) const {
  Duration total{};
  walk(node, effect, period.from, [&](const Outage& outage) {
    if (outage.from < period.until) total += std::min(outage.until, period.until) - outage.from;
    return outage.until < period.until;
  });
  return total;
}

VirtualTime Availability::down_until(std::uint32_t node, VirtualTime time) const {
  VirtualTime until = time;
  for (const Part& part : parts_) {
    const Cursor& cursor = part.cursors[node];
    const Outage outage = is_cursor_at(cursor, time) ? cursor.outage : part.find(node, time).outage;
    if (outage.from <= time) until = std::max(until, outage.until);
  }
  return until;
}

VirtualTime Availability::next_up(std::uint32_t node, VirtualTime time) const {
  constexpr int kMostOutagesInARow = 10'000;
  if (time == kNever) return kNever;
  std::vector<Cursor> ahead;
  for (const Part& part : parts_) ahead.push_back(part.find(node, time));
  for (int outage = 0; outage < kMostOutagesInARow && time != kNever; ++outage) {
    VirtualTime until = time;
    for (std::size_t index = 0; index < parts_.size(); ++index) {
      ahead[index] = parts_[index].find_from(ahead[index], node, time);
      if (ahead[index].outage.from <= time) until = std::max(until, ahead[index].outage.until);
    }
    if (until == std::exchange(time, until)) return until;
  }
  return kNever;
}

void Availability::note_strikes(std::uint32_t node, WhenDown effect, const Outage& period) const {
  if (strikes_ == nullptr) return;
  for (const Part& part : parts_) {
    StickyFlag& flag = strikes_->churn[part.stream];
    if (part.effect == effect && !flag.is_set() && part.find(node, period.from).outage.from < period.until) flag.set();
  }
}

VirtualTime Availability::done(std::uint32_t node, VirtualTime begins, Duration takes) {
  forget_before(node, begins);
  const VirtualTime fails = fails_at(node, begins), ends = after_pauses(node, begins, takes);
  return fails < ends || fails == begins ? kNever : ends;
}

bool Availability::has_left(std::uint32_t node, VirtualTime time) {
  return std::ranges::any_of(
      parts_, [&](Part& part) { return part.effect == WhenDown::leave && part.at(node, time).from <= time; });
}

VirtualTime Availability::next_return(std::uint32_t node, VirtualTime time) {
  VirtualTime end_of_current = time, end_of_next = kNever;
  for (Part& part : parts_) {
    if (part.effect != WhenDown::leave) continue;
    const Outage& outage = part.at(node, time);
    if (outage.from <= time) end_of_current = std::max(end_of_current, outage.until);
    end_of_next = std::min(end_of_next, outage.until);
  }
  return end_of_current > time ? end_of_current : end_of_next;
}

VirtualTime Availability::next_down(std::uint32_t node, VirtualTime now, VirtualTime from) {
  VirtualTime first = kNever;
  for (Part& part : parts_) {
    part.at(node, now);
    Cursor ahead = part.cursors[node];
    while (ahead.outage.from != kNever && ahead.outage.until <= from) part.step(node, ahead);
    first = std::min(first, std::max(from, ahead.outage.from));
  }
  return first;
}

std::vector<Outage> Availability::outages(std::uint32_t node, VirtualTime begins, VirtualTime ends) {
  std::vector<Outage> found;
  for (Part& part : parts_) {
    part.at(node, begins);
    Cursor ahead = part.cursors[node];
    while (ahead.begun && ahead.outage.from < ends) {
      found.push_back(ahead.outage);
      part.step(node, ahead);
    }
  }
  return found;
}

}  // namespace stakemine::network
