// SPDX-License-Identifier: Apache-2.0
// Describes and checks a group of miners.
#include "stakemine/config/description.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/experiment/config.hpp"

#include "adversary/behavior/behaviors.hpp"
#include "config/distributions.hpp"
#include "experiment/config/check_config.hpp"
#include "experiment/config/listed_values.hpp"
#include "experiment/config/node_table.hpp"
#include "experiment/config/rare_quantity_codec.hpp"

#include <utility>

namespace stakemine::experiment {
namespace {

using config::Description;
using config::Dimension;
using config::ReportError;

void check_group(const MinerGroup& group, const ReportError& report_error) {
  const auto* search = group.behavior.options_as<adversary::StrengthSearch>();
  if (search != nullptr && search->against)
    report_error("behavior", "has a rule \"against\"; remove it: a run always attacks its own aggregation rule");
  if (group.share && (!group.stake || group.stake->is_constant() ||
                      group.stake->distribution().options_as<config::CsvColumn::Options>() == nullptr))
    report_error("share", "is a part of the rows of a CSV file with stakes; set \"stake\" to {\"type\": \"csv\", …}");
  check_lengths_of_lists(group, report_error);
}

bool lacks_stake(const void* group) {
  return !static_cast<const MinerGroup*>(group)->has_stake();
}

}  // namespace

std::span<const std::pair<std::string_view, Machines>> enum_names(Machines) {
  static constexpr std::pair<std::string_view, Machines> kNames[] = {{"separate", Machines::separate},
                                                                     {"shared", Machines::shared}};
  return kNames;
}

const config::ObjectDescription& MinerGroup::description() {
  const auto hardware = [](Dimension dimension, const config::Relief& relief) -> config::FieldOptions {
    return {.dimension = dimension, .range = config::above(0), .relief = relief, .may_follow_stake = true};
  };
  static const config::FieldOptions kLink = hardware(Dimension::bandwidth, config::rises("the nodes' links"));
  static const auto described =
      Description<MinerGroup>("miner_group",
                              "A group of miners with a common description. Each miner draws its own values.")
          .field("name", &MinerGroup::name, "Name in tables and charts. Default: \"group<index>\".")
          .field(
              "count", &MinerGroup::count,
              "Number of miners. Default: the number of explicit or CSV values, or 1. Groups may be empty if at least "
              "one miner remains.",
              {.range = config::between(0, static_cast<double>(kMaximumMiners))})
          .field("identities", &MinerGroup::identities,
                 "Number of identities of each owner (Sybils). Each identity is a miner with an equal part of the "
                 "owner's stake and capacity. The owner's training rows are divided equally too. Effect: Any rule that "
                 "favours small miners rewards this split (Douceur 2002, \"The Sybil attack\"). Pairs of runs, with "
                 "and without the split, measure the gain and report it under `splitting`. The other groups are the "
                 "same in both runs. Example: \"miners\": [{\"count\": 9}, {\"count\": 1, \"identities\": 5}]",
                 {.range = config::between(1, 1e6)})
          .field("machines", &MinerGroup::machines,
                 "separate: each identity has a machine and a link of its own. shared: the identities of an owner get "
                 "equal parts of its speed and bandwidth. If one identity is idle, the others cannot use its part.")
          .field("share", &MinerGroup::share,
                 "Share of the rows of the CSV file with the stakes, drawn at random. Groups that read the same column "
                 "divide its rows; one of them may have neither \"share\" nor \"count\" and gets the rest.",
                 {.dimension = Dimension::share, .range = {.minimum = 0, .maximum = 1, .open_minimum = true}})
          .field("shuffle", &MinerGroup::shuffle,
                 "Whether a group with fewer miners than its lists have rows draws its rows by the seed. Default: it "
                 "takes the first ones, except in `scale`.")
          .field("table", &MinerGroup::table, kNodeTableText)
          .field("stake", &MinerGroup::stake,
                 "Stake of each, in tokens. Default: 1. If miners hold the data and a group has this field, updates "
                 "count by stake.",
                 {.range = config::at_least(0), .is_assumed = lacks_stake})
          .field("speed", &MinerGroup::speed,
                 "Computing speed of each core."
                 R"( Example: "miners": [{"speed": "300 Tflop/s" /* no GPU is known by name */}])",
                 hardware(Dimension::speed, config::catches_up("slow miners")))
          .field("cores", &MinerGroup::cores,
                 "Cores of each miner. Each core computes one shard at a time. No effect with the task \"timing\".",
                 {.range = config::between(1, 1e6), .relief = config::catches_up("slow miners")})
          .field("background", &MinerGroup::background, "Share of each core that other programs use.",
                 {.range = config::between(0, 0.999), .relief = config::becomes("0", "slow miners")})
          .field("slowdown", &MinerGroup::slowdown,
                 "Random slowdown factor per round (stragglers)."
                 R"( Example: "miners": [{"slowdown": {"type": "share_of_rounds", "share": 0.1, "factor": 5}}])",
                 {.relief = config::becomes("none", "slow miners")})
          .field("latency", &MinerGroup::latency,
                 "Latency of each miner's link. Default: as the network model defines.",
                 {.dimension = Dimension::duration, .range = config::at_least(0), .relief = config::falls("latency")})
          .field("bandwidth", &MinerGroup::bandwidth,
                 "Bandwidth of each miner's link. Default: as the network model defines.", kLink)
          .field("upload", &MinerGroup::upload,
                 "Bandwidth of each miner's link from the miner. Default: bandwidth, or as the network model defines.",
                 kLink)
          .field("download", &MinerGroup::download,
                 "Bandwidth of each miner's link to the miner. Default: bandwidth, or as the network model defines.",
                 kLink)
          .field("behavior", &MinerGroup::behavior,
                 "How the miners compute and change their updates: honestly, or as an attack."
                 R"( Example: "miners": [{"count": 9}, {"count": 1, "behavior": "free_rider"}])")
          .field("work_cost", &MinerGroup::work_cost,
                 "Cost of working on one shard of the mean length, in units of 10^-9 token, such as electricity. It "
                 "reduces the miner's profit, but does not change its balance.",
                 {.range = config::at_least(0)})
          .field("miner_hour", &MinerGroup::miner_hour,
                 "Price of one of these miners for an hour, in the cost of the run. Default: /prices/miner_hour."
                 R"( Example: "miners": [{"count": 2, "miner_hour": 3}, {"count": 8, "miner_hour": 0.4}])",
                 {.range = config::between(0, 1e15)})
          .field("capacity", &MinerGroup::capacity,
                 "Proven compute of each, in any unit, for the weighting \"collateral\" and the reward \"weight\". An "
                 "owner's identities share it equally. Default: 1.",
                 {.range = config::between(0, 1e18), .may_follow_stake = true})
          .field("confirmed", &MinerGroup::confirmed,
                 "The compute that later checks confirm. The reward \"weight\" withholds the pay for the rest of the "
                 "capacity. Default: the capacity.",
                 {.range = config::between(0, 1e18)})
          .field("whitewash", &MinerGroup::whitewash,
                 "Whether a miner takes a new identity when verification finds its update wrong. It keeps its stake, "
                 "minus the registration cost, and starts with the reputation of a new miner. Its ratings and Yuma "
                 "bonds are reset too, but a jailed miner stays in jail. Effect: Whitewashing is unprofitable if "
                 "newcomers start with a score of 0, or if a new identity costs more than the miner gains by erasing "
                 "its history (Friedman and Resnick 2001).")
          .check(check_group);
  return described;
}

void check_lists(const ExperimentConfig& config) {
  config::Reader reader{config.file, {}};
  const config::Value place;
  for (std::size_t index = 0; index < config.miners.size(); ++index)
    check_group(config.miners[index], [&](std::string_view field, std::string_view message) {
      const auto list = reader.enter("miners");
      const auto item = reader.enter(index);
      reader.error_at(field, place, message);
    });
  check_sections(config, reader);
  reader.throw_if_errors();
}

}  // namespace stakemine::experiment
