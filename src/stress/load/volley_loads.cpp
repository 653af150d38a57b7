// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "stress/load/loads.hpp"
#include "stress/volleys.hpp"

namespace stakemine::stress {
namespace {

using config::Description;
using config::Dimension;

const config::Range kSizes = config::between(1, 1048576);

}  // namespace

const config::ObjectDescription& Burst::Options::description() {
  static const auto described = Description<Options>("burst", "Bursts of messages to a partner.")
                                    .field("size", &Options::size, "Number of messages in a burst.", {.range = kSizes});
  return described;
}

const config::ObjectDescription& SlowConsumer::Options::description() {
  static const auto described =
      Description<Options>("slow_consumer", "Bursts to one receiver that works on each message.")
          .field("size", &Options::size, "Number of messages in a burst.", {.range = kSizes})
          .field("work", &Options::work_s, "Time that the receiver works on each message.",
                 {.dimension = Dimension::duration, .range = config::between(0, 1)});
  return described;
}

std::span<const std::pair<std::string_view, Receiver>> enum_names(Receiver) {
  static constexpr std::pair<std::string_view, Receiver> kNames[] = {{"next", Receiver::next},
                                                                     {"single", Receiver::single}};
  return kNames;
}

const config::ObjectDescription& FullMailbox::Options::description() {
  static const auto described =
      Description<Options>("full_mailbox", "Bursts that do not wait for free space in the mailbox.")
          .field("size", &Options::size, "Number of messages in a burst.", {.range = kSizes})
          .field("gap", &Options::gap_s, "Time between two bursts of an actor.",
                 {.dimension = Dimension::duration, .range = config::between(0, 1)})
          .field("receiver", &Options::receiver,
                 "next: each actor sends to the next one. single: all others send to one consumer, which has its own "
                 "thread and mailbox.")
          .field("work", &Options::work_s, "Time that the receiver works on each message.",
                 {.dimension = Dimension::duration, .range = config::between(0, 1)});
  return described;
}

const config::ObjectDescription& Churn::Options::description() {
  static const auto described =
      Description<Options>("churn", "Bursts between actors that leave and return.")
          .field("size", &Options::size, "Number of messages in a burst.", {.range = kSizes})
          .field("stay", &Options::stay_s, "Mean time for which an actor is present, and for which it is absent.",
                 {.dimension = Dimension::duration, .range = config::between(1e-6, 1)});
  return described;
}

std::unique_ptr<LoadRun> Burst::do_build(const LoadRequest& request) const {
  return make_volleys(request,
                      {.partner = VolleyPlan::Partner::half_away, .size = options_.size, .gap = {}, .stay = {}});
}

std::unique_ptr<LoadRun> ManyToOne::do_build(const LoadRequest& request) const {
  return make_volleys(request, {.partner = VolleyPlan::Partner::first, .size = options_.size, .gap = {}, .stay = {}});
}

std::unique_ptr<LoadRun> SlowConsumer::do_build(const LoadRequest& request) const {
  return make_volleys(request, {.partner = VolleyPlan::Partner::first,
                                .size = options_.size,
                                .work = duration_from_seconds(options_.work_s),
                                .gap = {},
                                .stay = {}});
}

std::unique_ptr<LoadRun> FullMailbox::do_build(const LoadRequest& request) const {
  using enum VolleyPlan::Partner;
  return make_volleys(request, {.partner = options_.receiver == Receiver::single ? first : next,
                                .size = options_.size,
                                .work = duration_from_seconds(options_.work_s),
                                .gap = duration_from_seconds(options_.gap_s),
                                .stay = {}});
}

std::unique_ptr<LoadRun> Churn::do_build(const LoadRequest& request) const {
  return make_volleys(request, {.partner = VolleyPlan::Partner::half_away,
                                .size = options_.size,
                                .gap = {},
                                .stay = duration_from_seconds(options_.stay_s)});
}

}  // namespace stakemine::stress
