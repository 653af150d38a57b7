// SPDX-License-Identifier: Apache-2.0
#include "stakemine/network/faults_config.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/network/outage.hpp"

#include <algorithm>

namespace stakemine::network {
namespace {

using config::Description;
using config::Dimension;
using config::ReportError;

constexpr const char* kWindowsText = "Periods in which it is more frequent; each adds its own rate.";

void refuse_trace(const config::Choice<OutageProcess>& process, const ReportError& report_error) {
  if (process.is<TraceOutages>()) report_error("type", "\"trace\" lists miners; expected another process");
}

}  // namespace

std::span<const std::pair<std::string_view, WhenDown>> enum_names(WhenDown) {
  static constexpr std::pair<std::string_view, WhenDown> kNames[] = {
      {"crash", WhenDown::crash}, {"pause", WhenDown::pause}, {"leave", WhenDown::leave}};
  return kNames;
}

const config::ObjectDescription& FaultWindow::description() {
  static const auto described =
      Description<FaultWindow>("fault_window", "A period in which a fault is more frequent than usual.")
          .field("from", &FaultWindow::from_s, "Start, as time since the start of the run.",
                 {.dimension = Dimension::duration, .range = config::at_least(0)})
          .field("until", &FaultWindow::until_s, "End, as time since the start of the run; never if absent.",
                 {.dimension = Dimension::duration, .range = config::above(0)})
          .field("rate", &FaultWindow::rate, "Probability for each message, in addition to the usual one. A loss of 1 also breaks the transfers that "
                 "are under way.",
                 {.dimension = Dimension::share, .range = config::between(0, 1)})
          .field("groups", &FaultWindow::groups,
                 "Names of the groups of miners whose messages are affected; all if empty.")
          .check([](const FaultWindow& window, const ReportError& report_error) {
            if (window.until_s && *window.until_s <= window.from_s)
              report_error("until", "must be later than \"from\"");
          });
  return described;
}

const config::ObjectDescription& RetransmitConfig::description() {
  static const auto described =
      Description<RetransmitConfig>("retransmit",
                                    "Sends a lost message again after a timeout that grows with each attempt. Each "
                                    "attempt uses the links.")
          .field("timeout", &RetransmitConfig::timeout_s, "Time until the second attempt.",
                 {.dimension = Dimension::duration,
                  .range = config::at_least(1e-6),
                  .relief = config::shortens("time limits")})
          .field("backoff", &RetransmitConfig::backoff, "Factor between consecutive timeouts.",
                 {.range = config::between(1, 10)})
          .field("attempts", &RetransmitConfig::attempts,
                 "Maximum number of attempts; after that, the message is lost.", {.range = config::between(2, 64)});
  return described;
}

const config::ObjectDescription& LossConfig::description() {
  static const auto described =
      Description<LossConfig>("loss", "Messages that are lost.")
          .field(
              "rate", &LossConfig::rate, "Probability for each message, in each direction.",
              {.dimension = Dimension::share, .range = config::between(0, 1), .relief = config::becomes("0", "faults")})
          .field("windows", &LossConfig::windows, kWindowsText, {.relief = config::loses_element("faults")})
          .field("retransmit", &LossConfig::retransmit,
                 "Sends lost messages again, including those that a partition or an outage of the hub has broken; if "
                 "absent, they stay lost.");
  return described;
}

const config::ObjectDescription& DuplicatesConfig::description() {
  static const auto described =
      Description<DuplicatesConfig>(
          "duplicates", "Messages that are sent twice: both copies use the links, and the receiver ignores one.")
          .field(
              "rate", &DuplicatesConfig::rate, "Probability for each message.",
              {.dimension = Dimension::share, .range = config::between(0, 1), .relief = config::becomes("0", "faults")})
          .field("windows", &DuplicatesConfig::windows, kWindowsText, {.relief = config::loses_element("faults")});
  return described;
}

const config::ObjectDescription& ReorderingConfig::description() {
  static const auto described =
      Description<ReorderingConfig>("reordering", "Messages that are delayed, so that later ones may overtake them.")
          .field(
              "rate", &ReorderingConfig::rate, "Probability for each message.",
              {.dimension = Dimension::share, .range = config::between(0, 1), .relief = config::becomes("0", "faults")})
          .field("delay", &ReorderingConfig::delay_s, "Mean of the exponentially distributed extra delay.",
                 {.dimension = Dimension::duration, .range = config::above(0), .relief = config::kNoRelief})
          .field("windows", &ReorderingConfig::windows, kWindowsText, {.relief = config::loses_element("faults")});
  return described;
}

const config::ObjectDescription& ChurnConfig::description() {
  static const auto described =
      Description<ChurnConfig>("churn", "Miners, validators or aggregators that are temporarily down.")
          .choice(&ChurnConfig::process)
          .field(
              "effect", &ChurnConfig::effect,
              "What happens to a miner's work. crash: the miner receives nothing, and its current work is lost. pause: "
              "it continues when it is up again. leave: like crash, but the coordinator knows and gives it no work. A "
              "validator that has left has no turn and no vote. A dead machine is a crash, a frozen process is a pause, "
              "and a killed process leaves, because its connections are closed.")
          .field("share", &ChurnConfig::share, "Share of these miners that is affected.",
                 {.dimension = Dimension::share, .range = {.minimum = 0, .maximum = 1, .open_minimum = true}})
          .field("groups", &ChurnConfig::groups, "Names of groups of miners or validators; all miners if empty.")
          .field("aggregators", &ChurnConfig::aggregators,
                 "Numbers of aggregators of the exchange \"tree\", from 0, beginning at the lowest level and then by "
                 "region. They are down instead of miners.")
          .check([](const ChurnConfig& churn, const ReportError& report_error) {
            if (!churn.aggregators) return;
            if (churn.aggregators->empty()) report_error("aggregators", "is empty; expected at least one number");
            if (!churn.groups.empty()) report_error("aggregators", "give either groups or aggregators, not both");
          });
  return described;
}

const config::ObjectDescription& PartitionConfig::description() {
  static const auto described =
      Description<PartitionConfig>("partition",
                                   "Groups and places that are temporarily disconnected from the rest of the network.")
          .choice(&PartitionConfig::process)
          .field("groups", &PartitionConfig::groups, "Names of groups of miners or validators.")
          .field("regions", &PartitionConfig::regions,
                 "Names of places in the network: regions of \"regions\", or nodes of \"graph\". The hub is inside if its place is named.")
          .check([](const PartitionConfig& partition, const ReportError& report_error) {
            refuse_trace(partition.process, report_error);
            if (partition.groups.empty() && partition.regions.empty())
              report_error("groups", "is empty; expected at least one group or region");
          });
  return described;
}

const config::ObjectDescription& HubOutageConfig::description() {
  static const auto described =
      Description<HubOutageConfig>("hub_outage", "Periods in which the hub neither receives nor sends anything.")
          .choice(&HubOutageConfig::process)
          .check([](const HubOutageConfig& outage, const ReportError& report_error) {
            refuse_trace(outage.process, report_error);
          });
  return described;
}

const config::ObjectDescription& FaultsConfig::description() {
  static const auto described =
      Description<FaultsConfig>("faults", "Faults of the network and of miners.")
          .field("loss", &FaultsConfig::loss,
                 "Whole messages that are lost. For packet loss, lower /network/tcp/max_window instead."
                 R"( Example: "faults": {"loss": {"rate": 0.01 /* of whole messages; for packets, see /network/tcp/max_window */,)"
                 R"( "retransmit": {} /* as TCP does; without it, work is lost */}},)"
                 R"( "protocol": {"deadline": "120 s"})")
          .field("duplicates", &FaultsConfig::duplicates, "Messages that are sent twice.")
          .field("reordering", &FaultsConfig::reordering,
                 "Messages that are delayed, so that later ones may overtake them.")
          .field("churn", &FaultsConfig::churn, "Miners that are temporarily down; a list of independent processes."
                 R"( Example: "faults": {"churn": [{"type": "exponential", "up": "1 h", "down": "30 s"}]},)"
                 R"( "protocol": {"deadline": "120 s"})",
                 {.relief = config::loses_element("faults")})
          .field("partitions", &FaultsConfig::partitions, "Parts of the network that are temporarily cut off."
                 R"( Example: "faults": {"partitions": [{"from": "5 s", "until": "8 s", "groups": ["far"]}]}, )"
                 R"("protocol": {"deadline": "120 s"}, "miners": [{"name": "near"}, {"name": "far"}])",
                 {.relief = config::loses_element("faults")})
          .field("hub_outage", &FaultsConfig::hub_outage,
                 "Periods in which the hub neither receives nor sends anything.",
                 {.relief = config::loses_element("faults")});
  return described;
}

bool FaultsConfig::concern_messages() const {
  return loss.rate > 0 || !loss.windows.empty() || duplicates.rate > 0 || !duplicates.windows.empty() ||
         reordering.rate > 0 || !reordering.windows.empty() || !partitions.empty() || !hub_outage.empty();
}

bool FaultsConfig::can_lose_messages() const {
  return loss.rate > 0 || !loss.windows.empty() || !partitions.empty() || !hub_outage.empty();
}

bool ChurnConfig::can_lose() const {
  if (effect == WhenDown::crash || (aggregators && effect == WhenDown::leave)) return true;
  const auto loses = [&](const Outage& outage) {
    return effect == WhenDown::pause ? outage.until == kNever : outage.from > VirtualTime{};
  };
  if (process.options_as<WindowOutage::Options>() != nullptr) return loses(process.make()->next({}, 0, {}));
  if (const auto* const trace = process.options_as<TraceOutages::Options>())
    return std::ranges::any_of(TraceOutages{*trace}.outages(), loses);
  const bool always_ends = process.options_as<ExponentialOutages::Options>() != nullptr ||
                           process.options_as<WeibullOutages::Options>() != nullptr;
  return effect == WhenDown::leave || !always_ends;
}

bool FaultsConfig::can_lose() const {
  return can_lose_messages() || std::ranges::any_of(churn, &ChurnConfig::can_lose);
}

}  // namespace stakemine::network
