// SPDX-License-Identifier: Apache-2.0
// Lists the settings that are time limits. Each may become longer, or be *fitted*: set to a multiple of the time that
// is needed without faults.
#include "stakemine/config/changes.hpp"
#include "stakemine/consensus/consensus_rule.hpp"

#include "config/value_like.hpp"
#include "study/scale/changes/setting_values.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

constexpr std::string_view kLongEnough = "long enough";
// Each further fitted value or bound counts as so many more changes, so that the earlier one wins a tie.
constexpr double kChangesOfNextLimit = 0.25;

struct FittedDeadline {
  const char* name;
  double rounds;
};
constexpr FittedDeadline kUsualDeadline{kUsualFitted, 4};
constexpr std::array kFittedDeadlines{FittedDeadline{kShortestFitted, kMinFittedMultiple}, kUsualDeadline,
                                      FittedDeadline{"longest fitted", 10}};

// Returns the design's deadline as a multiple of a round without faults; absent if its deadline is not fitted.
std::optional<double> rounds_of_deadline(const Draft& draft) {
  for (const FittedDeadline& deadline : kFittedDeadlines)
    if (draft.chosen(Setting::deadline) == deadline.name) return deadline.rounds;
  return std::nullopt;
}

// Returns the change to a fitted time limit. Its target is a multiple of a round, which becomes a time later.
Change time_limit_in_rounds(std::string_view pointer, double rounds) {
  static const config::FieldOptions kLimit{.dimension = config::Dimension::duration,
                                           .relief = config::falls("the wait for lost work")};
  return {{.path = config::pointer_tokens(pointer), .field = &kLimit, .target = rounds}};
}

// Lists longer values for the time limit at this pointer; none unless the config has that limit.
SettingValues longer_values_of(const Draft& draft, std::string_view pointer) {
  const Change& reliefs = draft.size().reliefs;
  const auto limit = std::ranges::find(reliefs, config::pointer_tokens(pointer), &FieldChange::path);
  if (limit == reliefs.end()) return {};
  return time_limit_values(draft, *limit);
}

// Lists two fitted values and then the longer ones, so that a fitted one wins a tie; none unless the config has this
// limit.
SettingValues fitted_and_longer_values(const Draft& draft, std::string_view pointer, const config::FieldOptions& field,
                                       FittedTo fitted_to) {
  const SettingValues longer = longer_values_of(draft, pointer);
  if (longer.empty()) return {};
  SettingValues values;
  double counted_changes = 1;
  for (const double multiple : {kMinFittedMultiple, 4.0}) {
    const FieldChange limit{.path = config::pointer_tokens(pointer), .field = &field, .target = multiple};
    values.push_back({.name = fmt::format("fitted, {} times", multiple),
                      .change = {limit},
                      .counted_changes = counted_changes,
                      .fitted_to = fitted_to});
    counted_changes += kChangesOfNextLimit;
  }
  values.insert(values.end(), longer.begin(), longer.end());
  return values;
}

// Lists the values of a timeout of the validators' votes. Its key is in /consensus/quorum if the consensus rule has
// ratings, and otherwise in /consensus.
SettingValues timeout_values_of_votes(const Draft& draft, const std::string& key, FittedTo fitted_to) {
  static const config::FieldOptions kTimeout{.dimension = config::Dimension::duration,
                                             .relief = config::falls("time limits")};
  const experiment::ExperimentConfig& config = draft.written();
  const bool has_ratings = config.consensus && config.consensus.make()->ratings();
  const char* const votes = has_ratings ? "/consensus/quorum/" : "/consensus/";
  return fitted_and_longer_values(draft, votes + key, kTimeout, fitted_to);
}

// Returns the value "off" of the deadline. It removes the deadline, and also retries and heartbeats, which need one.
SettingValue no_deadline(const Draft& draft) {
  // Label the change for the advice: it relieves the bottleneck "time limits".
  static const config::FieldOptions kLabel{.relief = config::becomes("", "time limits")};
  const protocol::ProtocolConfig& written = draft.written().protocol;
  // Mark it as a default of the search, for SettingMenu::with_defaults(), whatever the config has.
  SettingValue off{.name = "off", .change = {}, .is_default = true};
  if (!written.deadline_s) return off;  // The config has no deadline, so nothing changes.
  // Remove the deadline with the null value `{}`, and change the retries from their written number to 0.
  off.change = set_fields(kLabel, {{"/protocol/deadline", {}}}) +
               set_field<std::uint64_t>(kLabel, "/protocol/reassign", written.reassign, /*value=*/0);
  // Turn heartbeats off, if the design hands out its work through a queue.
  if (draft.queue())
    off.change = off.change + set_field(kLabel, "/protocol/dispatch/heartbeat", written.has_heartbeats(), false);
  return off;
}

// Lists kFittedDeadlines, each with retries as its companion. The two only gain together: under a long deadline,
// retries add further waits, and a shorter deadline alone leaves the work lost.
SettingValues fitted_deadlines(const Draft& draft) {
  const experiment::ExperimentConfig& config = draft.written();
  const bool has_retries = draft.has_shards() && draft.chosen(Setting::retries) == "8";
  // A new deadline without retries drops work, as a quorum does.
  const bool may_drop_work = !config.protocol.deadline_s && !has_retries;
  // If lost work is noticed only at the deadline, the usual one is the default. An asynchronous round does not wait for
  // it, but its miner gets no other work until then, which only a long run shows.
  const bool waits_for_lost_work = config.faults.can_lose();
  // Without heartbeats, each deadline is then a protection: it need not gain, since a rare crash may be in no run.
  const bool is_protection = waits_for_lost_work && !config.protocol.has_heartbeats();
  SettingValues values;
  double counted_changes = 1;
  for (const FittedDeadline& deadline : kFittedDeadlines) {
    values.push_back({.name = deadline.name,
                      .change = time_limit_in_rounds("/protocol/deadline", deadline.rounds),
                      .is_default = waits_for_lost_work && deadline.rounds == kUsualDeadline.rounds,
                      .role = may_drop_work ? DesignRole::trade_off : DesignRole::setting,
                      .counted_changes = counted_changes,
                      .is_protection = is_protection,
                      .companions = {{{Setting::retries, "8"}}},
                      .fitted_to = FittedTo::round});
    // Make the next, longer deadline lose a tie. Counted changes are a bonus for a protection, so give it fewer. For
    // any other value they are a penalty, so give it more.
    counted_changes += is_protection ? -kChangesOfNextLimit : kChangesOfNextLimit;
  }
  return values;
}

}  // namespace

SettingValues time_limit_values(const Draft& draft, FieldChange limit) {
  SettingValues values;
  if (limit.current <= 0) return values;
  // Go up from the written limit in steps of round_number(). Ten steps make it ten times as long.
  const int written_step = step_at_most(limit.current);
  double counted_changes = 1;
  for (const int steps : {1, 2, 5, 10}) {
    limit.target = round_number(written_step + steps);
    values.push_back(
        {.name = fmt::format("{} steps longer", steps), .change = {limit}, .counted_changes = counted_changes});
    counted_changes += 0.5;
  }
  // If no update arrives within the written limit, add the value under which they do.
  const Change& lengthened = draft.size().limiting.time_limits;
  const auto long_enough = std::ranges::find(lengthened, limit.path, &FieldChange::path);
  if (long_enough != lengthened.end()) values.push_back({.name = std::string{kLongEnough}, .change = {*long_enough}});
  return values;
}

SettingValues deadline_values(const Draft& draft) {
  const experiment::ExperimentConfig& config = draft.written();
  const bool has_faults = config.faults.can_lose();
  SettingValues values = longer_values_of(draft, "/protocol/deadline");
  // Asynchronous rounds wait for no miner. So offer them only longer values, unless the deadline notices lost work.
  const bool notices_lost_work = has_faults && config.protocol.deadline_s;
  if (config.protocol.is_asynchronous() && !notices_lost_work) return values;

  // The last value may be "long enough", which lets updates arrive where none did. Give it retries as its companion.
  if (!values.empty() && values.back().name == kLongEnough) values.back().companions = {{{Setting::retries, "8"}}};
  if (!has_faults) values.push_back(no_deadline(draft));
  const SettingValues fitted = fitted_deadlines(draft);
  values.insert(values.end(), fitted.begin(), fitted.end());
  return values;
}

// Lists bounds for the time limit of an asynchronous assignment, which doubles whenever that is sent again. Without a
// bound, a miner whose messages are lost several times in a row waits long for work.
SettingValues longest_retry_values(const Draft& draft) {
  static const config::FieldOptions kBound{.dimension = config::Dimension::duration,
                                           .relief = config::shortens("the wait for lost work")};
  constexpr std::string_view kPointer = "/protocol/asynchronous/longest_retry";
  const experiment::ExperimentConfig& config = draft.written();
  SettingValues values = longer_values_of(draft, kPointer);
  if (!config.protocol.is_asynchronous() || !config.protocol.deadline_s || !config.faults.can_lose()) return values;

  // Find the design's deadline: in rounds if it is fitted, and otherwise in seconds. The bound gets the same unit.
  double deadline_s = *config.protocol.deadline_s;
  if (const config::Value* const changed = draft.changed("/protocol/deadline"))
    deadline_s = config::number_in_base_unit(*changed);
  const std::optional<double> deadline_rounds = rounds_of_deadline(draft);
  const double deadline = deadline_rounds.value_or(deadline_s);

  // Add bounds of four deadlines and of one. A bound makes assignments expire sooner, so retries are its companion.
  double counted_changes = 1;
  for (const int deadlines : {4, 1}) {
    const FieldChange bound{.path = config::pointer_tokens(kPointer),
                            .field = &kBound,
                            .current = INFINITY,
                            .target = deadlines * deadline};
    values.push_back({.name = fmt::format("{} deadlines", deadlines),
                      .change = {bound},
                      .is_default = deadlines == 4,
                      .counted_changes = counted_changes,
                      .companions = {{{Setting::retries, "8"}}},
                      .fitted_to = deadline_rounds ? FittedTo::round : FittedTo::nothing});
    counted_changes += kChangesOfNextLimit;
  }
  return values;
}

// Lists how long the aggregators of a tree wait for updates: longer, or under faults a fitted time. Without a limit, a
// lost message holds back all updates of its aggregator until shortly before the deadline.
SettingValues wait_values(const Draft& draft) {
  if (!draft.has_tree()) return {};
  SettingValues values = longer_values_of(draft, "/exchange/wait");
  if (!draft.written().faults.can_lose()) return values;
  const Change fitted = time_limit_in_rounds("/exchange/wait", kMinFittedMultiple);
  values.push_back({.name = kShortestFitted,
                    .change = fitted,
                    .companions = {{{Setting::retries, "8"}}},
                    .fitted_to = FittedTo::round});
  return values;
}

// Each epoch waits for a silent validator until this deadline.
SettingValues rating_deadline_values(const Draft& draft) {
  static const config::FieldOptions kLimit{.dimension = config::Dimension::duration,
                                           .relief = config::falls(kRatingDeadlineLimit)};
  return fitted_and_longer_values(draft, "/consensus/rating_deadline", kLimit, FittedTo::validators);
}

SettingValues vote_timeout_values(const Draft& draft) {
  return timeout_values_of_votes(draft, "timeout", FittedTo::validators);
}

SettingValues leader_timeout_values(const Draft& draft) {
  return timeout_values_of_votes(draft, "leader/timeout", FittedTo::silence);
}

}  // namespace stakemine::study
