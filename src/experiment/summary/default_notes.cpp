// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/default_notes.hpp"

#include "stakemine/input/units.hpp"
#include "stakemine/tasks/task.hpp"

#include "config/distributions.hpp"
#include "experiment/run/network_run.hpp"
#include "experiment/summary/assumed_hardware.hpp"
#include "experiment/summary/assumed_values.hpp"
#include "experiment/summary/hub_place.hpp"
#include "experiment/summary/message_times.hpp"
#include "experiment/summary/window_time.hpp"
#include "tasks/timing_task.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

void append_input(std::string& list, const std::string& item) {
  list += (list.empty() ? "" : ", ") + item;
}

// A task that states its work as a time does not depend on the default speed.
bool uses_default_speed(const ExperimentConfig& config) {
  for (const char* time : {"/task/step_time", "/task/shard_time", "/task/costs"})
    if (is_written(config, time)) return false;
  for (std::size_t index = 0; index < std::min(config.miners.size(), kWrittenElements); ++index)
    if (const MinerGroup& group = config.miners[index]; group.nodes() > 0 && group.speed.is_constant() &&
                                                        group.speed.constant() == MinerGroup{}.speed.constant() &&
                                                        !is_written(config, fmt::format("/miners/{}/speed", index)))
      return true;
  return false;
}

bool has_link_times(const ExperimentConfig& config) {
  return config.runtime.clock != Clock::wall || config.runtime.delay_scale > 0;
}

std::vector<UsedDefault> defaults_of_time(const ExperimentConfig& config) {
  using config::Dimension;
  using enum UsedDefault::Effect;
  if (!has_link_times(config)) return {};
  std::vector<UsedDefault> all = defaults_of_network(config);
  if (const double speed = MinerGroup{}.speed.constant(); uses_default_speed(config))
    all.push_back({"speed " + config::format_quantity(speed, Dimension::speed), speed, computing});
  using Synthetic = tasks::SyntheticTask::Options;
  const auto* const task = config.task.options_as<Synthetic>();
  const auto add = [&](const std::string& key, double Synthetic::*member, Dimension unit, UsedDefault::Effect effect) {
    if (task != nullptr && task->*member == Synthetic{}.*member && !is_written(config, "/task/" + key))
      all.push_back({key + " " + config::format_quantity(task->*member, unit), task->*member, effect});
  };
  if (!is_written(config, "/task/shard_time"))
    add("shard_work", &Synthetic::shard_work_flop, Dimension::work, computing);
  add("result_size", &Synthetic::result_size_bytes, Dimension::size, result_size);
  return all;
}

// Estimates the time on the critical path that follows from a default. The path does not divide the time of messages
// into latency and transfer, so these parts are those of a message of mean size.
double time_of_default_s(const UsedDefault& used, const Network& network, const RunResult& result) {
  const Summary& summary = result.summary;
  if (!summary.waits || summary.messages == 0) return 0;
  const auto waited_s = [&](protocol::WaitKind wait) {
    return summary.waits->times_s.at(static_cast<std::size_t>(wait));
  };
  const double messages_s = waited_s(protocol::WaitKind::download) + waited_s(protocol::WaitKind::upload);
  const double shared_s = waited_s(protocol::WaitKind::shared_link);
  const double bytes = std::max(1.0, static_cast<double>(summary.bytes));
  const auto messages = static_cast<double>(summary.messages);
  const double trips =
      std::max(messages / static_cast<double>(summary.miners),
               network.config.protocol.is_asynchronous() ? 0 : 2 * static_cast<double>(summary.rounds));
  const auto transfer_s = [&](double rate_bps) {
    return std::min(messages_s, trips * 8 * bytes / messages / rate_bps);
  };
  switch (used.effect) {
    using enum UsedDefault::Effect;
    case computing:
      return waited_s(protocol::WaitKind::compute);
    case latency:
      return std::min(messages_s, trips * used.value);
    case own_link:
      return transfer_s(used.value);
    case hub_link:
      return summary.waits->hub_s;
    case graph_link:
      return summary.assumed.busiest_link.empty() ? 0 : shared_s - summary.waits->hub_s + transfer_s(used.value);
    case window:
      return time_of_window_s(network, summary);
    case result_size:
      return time_of_results_s(network, result, used.value);
  }
  return 0;
}

std::string remedy_of_default(const UsedDefault& used) {
  if (used.effect != UsedDefault::Effect::window) return {};
  return " (if your hosts allow a larger one, write it in /network/tcp/max_window)";
}

// The user's members that no round calls.
void add_idle_members(const ExperimentConfig& config, std::string& list) {
  const auto add = [&]<class Base>(const config::Choice<Base>& choice, const char* reason) {
    if (!choice || choice.info().is_built_in) return;
    const std::string item =
        fmt::format(R"(the code of your {} "{}" ({}))", Base::family().name(), choice.name(), reason);
    if (list.find(item) == std::string::npos) append_input(list, item);
  };
  if (config.rounds < config.incentives.rounds_per_epoch.value_or(1)) add(config.incentives.reward, "no epoch ends");
  if (!config.task.is<tasks::SyntheticTask>() && !config.task.is<tasks::TimingTask>()) return;
  constexpr const char* kNoUpdates = "this task's updates have no numbers";
  add(config.aggregation.rule, kNoUpdates);
  for (const auto& step : config.aggregation.pre) add(step, kNoUpdates);
  for (const MinerGroup& group : config.miners) add(group.behavior, kNoUpdates);
}

std::string speed_text(double flops) {
  constexpr std::array kPrefixes{"", "k", "M", "G", "T", "P", "E"};
  constexpr double kStep = 1000;
  double scaled = flops;
  for (const char* const prefix : kPrefixes) {
    if (std::round(scaled) < kStep) return fmt::format("{:.3g} {}flop/s", scaled, prefix);
    scaled /= kStep;
  }
  return fmt::format("{:.2g} flop/s", flops);
}

// Lists of real stakes count in tiny units, so speeds that follow them can be far from what the config seems to say.
std::string speeds_by_stake(const ExperimentConfig& config, const MinerTable& miners) {
  const auto follows = [](const MinerGroup& group) { return config::ByStake::options_of(group.speed) != nullptr; };
  if (miners.speed_flops.empty() || std::ranges::none_of(config.miners, follows)) return {};
  const auto [least, most] = std::ranges::minmax(miners.speed_flops);
  return fmt::format("{} to {}", speed_text(least), speed_text(most));
}

}  // namespace

std::string inputs_without_effect(const ExperimentConfig& config, Clock clock) {
  std::string list;
  for (const char* size : {"shard_size", "result_size", "parameters", "number_size"})
    if (clock == Clock::wall && config.runtime.delay_scale == 0 && is_written(config, fmt::format("/task/{}", size)))
      append_input(list, size);
  if (!list.empty()) list += " (real messages carry no bytes; sizes only set the delays of a delay_scale)";
  const auto has_cores = [](const MinerGroup& group) { return group.cores > 1; };
  if (config.task.is<tasks::TimingTask>() && std::ranges::any_of(config.miners, has_cores))
    append_input(list, "cores (under `timing`, a miner is one server)");
  const protocol::ProtocolConfig& rules = config.protocol;
  if (rules.pieces && !rules.verification) append_input(list, "pieces (it needs verification)");
  if (rules.whole_retries && (rules.reassign == 0 || rules.dispatch || rules.is_asynchronous()))
    append_input(list, "whole_retries (it needs reassign in synchronous rounds without dispatch)");
  add_idle_members(config, list);
  return list;
}

std::vector<RunNote> input_notes_of(const Network& network, const RunResult& result) {
  constexpr double kDecidingShare = 1.0 / 3;
  const ExperimentConfig& config = network.config;
  Warnings notes;
  std::string defaults;
  for (const UsedDefault& used : defaults_of_time(config)) {
    append_input(defaults, used.text);
    if (time_of_default_s(used, network, result) > kDecidingShare * result.summary.virtual_time_s)
      add_warning(notes, "default_of_time", used.text + remedy_of_default(used));
  }
  if (const auto place = default_hub_place(network, result); place && has_link_times(config)) {
    append_input(defaults, place->text);
    const UsedDefault distance{place->text, place->latency_s, UsedDefault::Effect::latency};
    const double time_s = place->shared_link_s + time_of_default_s(distance, network, result);
    if (time_s > kDecidingShare * result.summary.virtual_time_s) add_warning(notes, "default_of_time", place->text);
  }
  for (const AssumedPart& part : assumed_parts(network, result)) {
    append_input(defaults, part.text);
    if (part.time_s > kDecidingShare * result.summary.virtual_time_s) add_warning(notes, "default_of_time", part.text);
  }
  for (const std::string& text : fixed_values(config)) add_warning(notes, "fixed_defaults", text);
  if (const auto share = config.aggregation.byzantine_share; share && config.aggregation.share_is_assumed) {
    const std::string text = fmt::format("byzantine_share {:.3g}", *share);
    append_input(defaults, text);
    if (result.totals["attacker_weight_share"].mean() > 0.0) add_warning(notes, "default_of_defence", text);
  }
  add_warning(notes, "speeds", speeds_by_stake(config, result.miners));
  add_warning(notes, "defaults", defaults);
  add_warning(notes, "no_effect", inputs_without_effect(config, config.runtime.clock));
  return notes;
}

}  // namespace stakemine::experiment
