// SPDX-License-Identifier: Apache-2.0
// Lists the settings against faults and late work: retries, retransmission, pieces, time limits and a quorum.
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

constexpr std::uint64_t kRetries = 8;

const config::FieldOptions& lost_work_field() {
  static const config::FieldOptions kField{.relief = config::becomes("", "lost work")};
  return kField;
}

constexpr std::string_view kLongEnough = "long enough";
constexpr double kUsualRounds = 4;
constexpr std::array kRoundsOfDeadline{kMinFittedMultiple, kUsualRounds, 10.0};

std::string name_of_deadline(double rounds) {
  return fmt::format("{} rounds", rounds);
}

// Returns the multiple of a calm round to which the design has fitted its deadline.
std::optional<double> rounds_of_deadline(const Draft& draft) {
  for (const double rounds : kRoundsOfDeadline)
    if (draft.chosen("deadline") == name_of_deadline(rounds)) return rounds;
  return std::nullopt;
}

Change time_limit_in_rounds(std::string_view pointer, double rounds) {
  static const config::FieldOptions kLimit{.dimension = config::Dimension::duration,
                                           .relief = config::falls("the wait for lost work")};
  return {{.path = config::pointer_tokens(pointer), .field = &kLimit, .target = rounds}};
}

SettingValues values_of_written_limit(const Draft& draft, std::string_view pointer) {
  const Change& reliefs = draft.size().reliefs;
  const auto limit = std::ranges::find(reliefs, config::pointer_tokens(pointer), &FieldChange::path);
  return limit == reliefs.end() ? SettingValues{} : time_limit_values(draft, *limit);
}

const config::FieldOptions& wait_for_validators() {
  static const config::FieldOptions kField{.dimension = config::Dimension::duration,
                                           .relief = config::falls("time limits")};
  return kField;
}

// A rule that rates has the keys of its votes in an object of their own.
std::string pointer_of_votes(const experiment::ExperimentConfig& config) {
  const bool has_ratings = config.consensus && config.consensus.make()->ratings();
  return has_ratings ? "/consensus/quorum" : "/consensus";
}

// Returns no values unless the config has this limit. A fitted value comes first, so that it wins a tie.
SettingValues fitted_and_longer_values(const Draft& draft, std::string_view pointer, const config::FieldOptions& field,
                                       FittedTo fitted_to) {
  const SettingValues longer = values_of_written_limit(draft, pointer);
  if (longer.empty()) return {};
  SettingValues values;
  double steps = 1;
  for (const double multiple : {kMinFittedMultiple, 4.0}) {
    values.push_back({.name = fmt::format("fitted, {} times", multiple),
                      .change = {{.path = config::pointer_tokens(pointer), .field = &field, .target = multiple}},
                      .steps = steps,
                      .fitted_to = fitted_to});
    steps += 0.25;
  }
  values.insert(values.end(), longer.begin(), longer.end());
  return values;
}

NamedValues retries_under_faults(const Draft& draft) {
  return draft.written().faults.can_lose() ? NamedValues{{"retries", "8"}} : NamedValues{};
}

// Retries and heartbeats need a deadline, so they go with it.
SettingValue no_deadline(const Draft& draft) {
  static const config::FieldOptions kNone{.relief = config::becomes("", "time limits")};
  const protocol::ProtocolConfig& protocol = draft.written().protocol;
  SettingValue none{.name = "off", .change = {}, .is_default = true};
  if (!protocol.deadline_s) return none;
  none.change = set_fields(kNone, {{"/protocol/deadline", {}}}) +
                set_field<std::uint64_t>(kNone, "/protocol/reassign", protocol.reassign, 0);
  if (draft.queue())
    none.change = none.change + set_field(kNone, "/protocol/dispatch/heartbeat", protocol.has_heartbeats(), false);
  return none;
}

}  // namespace

SettingValues time_limit_values(const Draft& draft, FieldChange limit) {
  SettingValues values;
  if (limit.current <= 0) return values;
  for (const int steps : {1, 2, 5, 10}) {
    limit.target = round_number(step_at_most(limit.current) + steps);
    values.push_back({.name = fmt::format("{} steps longer", steps),
                      .change = {limit},
                      .steps = 1 + static_cast<double>(values.size()) / 2});
  }
  const Change& lengthened = draft.size().limiting.time_limits;
  if (const auto found = std::ranges::find(lengthened, limit.path, &FieldChange::path); found != lengthened.end())
    values.push_back({std::string{kLongEnough}, {*found}});
  return values;
}

// Under a long deadline, retries only add further waits. A shorter deadline alone leaves the work lost. The two are the
// default under faults, because a rare crash may be in none of the runs.
SettingValues deadline_values(const Draft& draft) {
  const experiment::ExperimentConfig& config = draft.written();
  const bool has_faults = config.faults.can_lose();
  SettingValues values = values_of_written_limit(draft, "/protocol/deadline");
  // An asynchronous round waits for no miner, so a deadline only decides how soon lost work is noticed.
  if (config.protocol.is_asynchronous() && !(has_faults && config.protocol.deadline_s)) return values;
  if (!values.empty() && values.back().name == kLongEnough) values.back().companions = {{{"retries", "8"}}};
  if (!has_faults) values.push_back(no_deadline(draft));
  // A new deadline without retries drops work, as a quorum does.
  const bool may_drop_work = !config.protocol.deadline_s && !(draft.has_shards() && draft.chosen("retries") == "8");
  const bool is_protection = has_faults && !config.protocol.is_asynchronous();
  double steps = is_protection && !config.protocol.has_heartbeats() ? -1 : 1;
  for (const double rounds : kRoundsOfDeadline) {
    values.push_back({.name = name_of_deadline(rounds),
                      .change = time_limit_in_rounds("/protocol/deadline", rounds),
                      .is_default = is_protection && rounds == kUsualRounds,
                      .role = may_drop_work ? DesignRole::trade_off : DesignRole::setting,
                      .steps = steps,
                      .companions = {{{"retries", "8"}}},
                      .fitted_to = FittedTo::round});
    steps += 0.25;
  }
  return values;
}

SettingValues retry_values(const Draft& draft) {
  const experiment::ExperimentConfig& config = draft.written();
  const bool notices_leave = config.protocol.notice_leave.value_or(draft.queue().has_value());
  const bool has_faults = config.faults.can_lose();
  if (!draft.has_shards() || !(draft.has_deadline() || (notices_leave && has_faults))) return {};
  const std::uint64_t written = config.protocol.reassign;
  // More retries are a protection if the config has none, or loses work with those that it has. Otherwise they add no
  // penalty, because a fitted deadline always comes with them. The winner drops them again if they gain nothing.
  const bool is_protection = has_faults && (written == 0 || draft.size().run.loss > 0);
  const double steps_without_need = has_faults ? 0 : 1;
  return {{.name = "0",
           .change = set_field<std::uint64_t>(lost_work_field(), "/protocol/reassign", written, 0),
           .is_default = !has_faults},
          {.name = "8",
           .change = set_field(lost_work_field(), "/protocol/reassign", written, std::max(written, kRetries)),
           .is_default = has_faults,
           .steps = is_protection ? -0.5 : steps_without_need}};
}

// An asynchronous assignment that is sent again gets twice the time. Without a bound, a miner that returns from a long
// absence thus waits about as long again for work. The bound alone loses more work, so it comes with retries.
SettingValues longest_retry_values(const Draft& draft) {
  static const config::FieldOptions kBound{.dimension = config::Dimension::duration,
                                           .relief = config::shortens("the wait for lost work")};
  constexpr std::string_view kPointer = "/protocol/asynchronous/longest_retry";
  const experiment::ExperimentConfig& config = draft.written();
  SettingValues values = values_of_written_limit(draft, kPointer);
  if (!config.protocol.is_asynchronous() || !config.protocol.deadline_s || !config.faults.can_lose()) return values;
  const config::Value* const changed = draft.changed("/protocol/deadline");
  const double deadline_s = changed != nullptr ? config::number_in_base_unit(*changed) : *config.protocol.deadline_s;
  const std::optional<double> rounds = rounds_of_deadline(draft);
  double steps = 1;
  for (const int deadlines : {4, 1}) {
    const FieldChange bound{.path = config::pointer_tokens(kPointer),
                            .field = &kBound,
                            .current = INFINITY,
                            .target = deadlines * rounds.value_or(deadline_s)};
    values.push_back({.name = fmt::format("{} deadlines", deadlines),
                      .change = {bound},
                      .is_default = deadlines == 4,
                      .steps = steps,
                      .companions = {{{"retries", "8"}}},
                      .fitted_to = rounds ? FittedTo::round : FittedTo::nothing});
    steps += 0.25;
  }
  return values;
}

SettingValues heartbeat_values(const Draft& draft) {
  static const config::FieldOptions kField{.relief = config::becomes("", "the way of handing out work")};
  const std::optional<protocol::DispatchConfig> rules = draft.queue();
  if (!rules || !draft.has_deadline()) return {};
  const auto set = [&](bool value) {
    return set_field(kField, "/protocol/dispatch/heartbeat", rules->heartbeat, value);
  };
  return {{.name = "off", .change = set(false), .is_default = true},
          {.name = "on", .change = set(true), .companions = {retries_under_faults(draft)}, .relieves = {"faults"}}};
}

// The queue "guided" probes by default.
SettingValues probe_values(const Draft& draft) {
  static const config::FieldOptions kProbe{.relief = config::becomes("", "the loss of every overdue miner")};
  const std::optional<protocol::DispatchConfig> rules = draft.queue();
  if (!rules || !draft.has_deadline() || rules->heartbeat) return {};
  const config::Value* const queue = draft.changed("/protocol/dispatch/queue");
  if (queue != nullptr && queue->string() == "guided") return {};
  return {{"off", set_field(kProbe, "/protocol/dispatch/probe", rules->probe, false)},
          {"on", set_field(kProbe, "/protocol/dispatch/probe", rules->probe, true)}};
}

SettingValues piece_values(const Draft& draft) {
  static const config::FieldOptions kPieces{.relief =
                                                config::becomes("", "extra work that is too large for its miner")},
      kWhole{.relief = config::becomes("", "the messages of small pieces")};
  const protocol::ProtocolConfig& protocol = draft.written().protocol;
  if (!draft.has_shards() || protocol.is_asynchronous()) return {};
  SettingValues values{
      {.name = "off", .change = set_field(kWhole, "/protocol/pieces", protocol.pieces, false), .is_default = true}};
  const bool has_copies = protocol.verification && protocol.verification.make()->maximum_copies() > 1;
  // The default of `checkers` follows the pieces, but a stored config states it, so both changes state it too.
  if (has_copies && protocol.pieces && protocol.verification.make()->checkers() == protocol::Checkers::stake)
    values.front().change =
        values.front().change + set_fields(kWhole, {{"/protocol/verification/checkers", "identity"}});
  if (!has_copies && !draft.has_deadline() && !protocol.notices_leave()) return values;
  Change change = set_field(kPieces, "/protocol/pieces", protocol.pieces, true);
  if (has_copies && protocol.verification.make()->checkers() != protocol::Checkers::stake)
    change = change + set_fields(kPieces, {{"/protocol/verification/checkers", "stake"}});
  values.push_back({.name = "on", .change = change, .companions = {retries_under_faults(draft)}});
  return values;
}

SettingValues retransmission_values(const Draft& draft) {
  const network::FaultsConfig& faults = draft.written().faults;
  if (!faults.can_lose_messages()) return {};
  const auto set = [](config::Value value) {
    return set_fields(lost_work_field(), {{"/faults/loss/retransmit", std::move(value)}});
  };
  return {{"off", faults.loss.retransmit ? set({}) : Change{}},
          {"on", faults.loss.retransmit ? Change{} : set(config::Value::make_object())}};
}

// Without a wait, one lost message holds back all updates of its aggregator until the deadline.
SettingValues wait_values(const Draft& draft) {
  if (!draft.has_tree()) return {};
  SettingValues values = values_of_written_limit(draft, "/exchange/wait");
  if (draft.written().faults.can_lose())
    values.push_back({.name = "fitted",
                      .change = time_limit_in_rounds("/exchange/wait", kMinFittedMultiple),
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
  const std::string pointer = pointer_of_votes(draft.written()) + "/timeout";
  return fitted_and_longer_values(draft, pointer, wait_for_validators(), FittedTo::validators);
}

SettingValues leader_timeout_values(const Draft& draft) {
  const std::string pointer = pointer_of_votes(draft.written()) + "/leader/timeout";
  return fitted_and_longer_values(draft, pointer, wait_for_validators(), FittedTo::silence);
}

// A quorum would drop the longest of unequal shards in every round.
SettingValues quorum_values(const Draft& draft) {
  static const config::FieldOptions kQuorum{
      .relief = config::becomes("", "the last miners",
                                "The work of the slowest miners is lost, with any data that only they hold.")};
  SettingValues values;
  if (draft.size().run.lost_work_share || draft.written().protocol.is_asynchronous()) return values;
  const auto add = [&](const config::FieldOptions& field, double share) {
    values.push_back({.name = fmt::format("{}", share),
                      .change = set_fields(field, {{"/protocol/quorum", share}}),
                      .role = DesignRole::trade_off,
                      .steps = 1 + static_cast<double>(values.size()) / 2});
  };
  for (const double share : {0.99, 0.95, 0.9}) add(kQuorum, share);
  if (draft.written().protocol.quorum && draft.size().has_target) add(lost_work_field(), 1);
  return values;
}

}  // namespace stakemine::study
