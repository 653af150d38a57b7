// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/schedule.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/assert.hpp"

#include "config/member_calls.hpp"

#include <algorithm>
#include <cmath>
#include <numbers>

namespace stakemine::config {
namespace {

template <class Options>
config::Description<Options>&& with_warm_up(config::Description<Options>&& description) {
  return std::move(description)
      .template field<std::uint64_t>(
          "warm_up", &Options::warm_up,
          "Number of rounds in which the rate first grows linearly from nearly 0; 0: none.");
}

const config::FieldOptions kDecay{.range = {.minimum = 0, .maximum = 1, .open_minimum = true}};

}  // namespace

const config::Family<Schedule>& Schedule::family() {
  static const config::Family<Schedule> all{
      "schedule",
      "Factor of the learning rate in each round. As a factor of the emission, it counts epochs instead of rounds.",
      {config::member<ConstantSchedule, Schedule>("constant", "The same in all rounds.", "Goyal et al. 2017 (warm-up)"),
       config::member<StepSchedule, Schedule>("step", "Is multiplied by a factor after every given number of rounds.",
                                              "Goyal et al. 2017 (warm-up)"),
       config::member<ExponentialSchedule, Schedule>("exponential", "Is multiplied by a factor in each round.",
                                                     "McMahan et al. 2017, arXiv:1602.05629"),
       config::member<CosineSchedule, Schedule>("cosine", "Decreases along half a period of a cosine.",
                                                "Loshchilov and Hutter 2017, arXiv:1608.03983"),
       config::member<InverseSchedule, Schedule>("inverse", "Decreases as 1 / (1 + decay · rounds).",
                                                 "Robbins and Monro 1951, A stochastic approximation method")}};
  return all;
}

double Schedule::factor(Round round) const {
  STAKEMINE_ASSERT(round >= 1);
  const double warm_up_factor = round < warm_up_ ? static_cast<double>(round) / static_cast<double>(warm_up_) : 1.0;
  const double own = call_member(*this, [&] { return do_factor(round); });
  if (!(own >= 0)) refuse_result(*this, "gave the factor {} for step {}; expected a number ≥ 0", own, round);
  return warm_up_factor * own;
}

const config::ObjectDescription& ConstantSchedule::Options::description() {
  static const auto described =
      with_warm_up(config::Description<Options>("constant_schedule", "The same rate in all rounds."));
  return described;
}

const config::ObjectDescription& StepSchedule::Options::description() {
  static const auto described = with_warm_up(
      config::Description<Options>("step_schedule", "A rate that decreases in steps.")
          .field("every", &Options::every, "Number of rounds between two steps.", {.range = config::at_least(1)})
          .field("decay", &Options::decay, "Factor of the rate at each step.", kDecay));
  return described;
}

double StepSchedule::do_factor(Round round) const {
  return std::pow(options_.decay, std::floor(static_cast<double>(round - 1) / static_cast<double>(options_.every)));
}

const config::ObjectDescription& ExponentialSchedule::Options::description() {
  static const auto described =
      with_warm_up(config::Description<Options>("exponential_schedule", "A rate that decreases in each round.")
                       .field("decay", &Options::decay, "Factor of the rate in each round.", kDecay));
  return described;
}

double ExponentialSchedule::do_factor(Round round) const {
  return std::pow(options_.decay, static_cast<double>(round - 1));
}

const config::ObjectDescription& CosineSchedule::Options::description() {
  static const auto described = with_warm_up(
      config::Description<Options>("cosine_schedule", "A rate that decreases along half a period of a cosine.")
          .field("rounds", &Options::rounds, "Number of rounds until the rate reaches its final value.",
                 {.range = config::at_least(1)})
          .field("final", &Options::final_share, "The final rate as a share of the initial one.",
                 {.dimension = config::Dimension::share, .range = config::between(0, 1)}));
  return described;
}

double CosineSchedule::do_factor(Round round) const {
  const double progress = std::min(1.0, static_cast<double>(round - 1) / static_cast<double>(options_.rounds));
  return options_.final_share + (1 - options_.final_share) * 0.5 * (1 + std::cos(std::numbers::pi * progress));
}

const config::ObjectDescription& InverseSchedule::Options::description() {
  static const auto described = with_warm_up(
      config::Description<Options>("inverse_schedule", "A rate that decreases as 1 / (1 + decay · rounds).")
          .field("decay", &Options::decay, "Coefficient of the number of past rounds in the denominator.",
                 {.range = config::above(0)}));
  return described;
}

double InverseSchedule::do_factor(Round round) const {
  return 1 / (1 + options_.decay * static_cast<double>(round - 1));
}

}  // namespace stakemine::config
