// SPDX-License-Identifier: Apache-2.0
#include "system/random/laws/laws.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <vector>

#include <fmt/format.h>

namespace stakemine::test {
namespace {

constexpr const char* kDistantDeadline = "1e6 s";

Json at(const Json& config, const char* pointer) {
  const Json::json_pointer place{pointer};
  return config.contains(place) ? config.at(place) : Json{};
}

void require(bool applies) {
  if (!applies) throw LawDoesNotApply{};
}

void expect_nothing(const LawRun& run, const std::string& group, const std::string& column) {
  if (const double sum = run.sum_of(group, column); sum != 0)
    throw LawIsBroken{fmt::format("the group \"{}\" has {} in the column {}", group, sum, column)};
}

bool is_asynchronous(const Json& config) {
  return at(config, "/protocol/mode") == "asynchronous";
}

// Writes the assumed link, which a resolved config leaves out.
Json with_written_link(Json config) {
  Json& link = config["network"]["link"];
  link.emplace("latency", "20 ms");
  link.emplace("bandwidth", "100 Mbit/s");
  return config;
}

bool has_tree(const Json& config) {
  return at(config, "/exchange/type") == "tree";
}

bool mentions(const Json& section, const std::string& text) {
  return section.dump().find(text) != std::string::npos;
}

// The new group is at the first place of the network.
Json with_group(Json config, const Json& group) {
  config["miners"].push_back(group);
  for (const char* list : {"regions", "nodes"}) {
    if (!config["network"].contains(list)) continue;
    Json& place = config["network"][list][0];
    if (place.contains("count")) {
      place["count"] = place["count"].get<std::uint64_t>() + 1;
    } else if (!place.contains("share")) {
      place["groups"].push_back(group.at("name"));
    }
  }
  return config;
}

// A miner that is absent for the whole run.
Json ready_for_absence(Json config) {
  if (!config["protocol"].contains("deadline")) config["protocol"]["deadline"] = kDistantDeadline;
  return config;
}

// Some defaults follow the median, the number or the written latencies of all miners, also of absent ones.
Json with_written_defaults(Json config) {
  if (Json& tcp = config["network"]["tcp"]; tcp.is_object()) tcp.emplace("max_window", "3 MB");
  if (has_tree(config)) config["exchange"].emplace("latency", "20 ms");
  const Json check = at(config, "/protocol/verification/type");
  if (check == "audit" || check == "credibility") config["protocol"].emplace("coordinator_speed", "1 Gflop/s");
  if (is_asynchronous(config)) config["protocol"]["asynchronous"].emplace("buffer", 3);
  return config;
}

Json with_absent(const Json& config, Json group) {
  group["name"] = "absent";
  Json changed = with_group(config, group);
  changed["faults"]["churn"].push_back({{"effect", "leave"}, {"groups", {"absent"}}});
  return changed;
}

bool pays_without_work(const Json& config) {
  return at(config, "/incentives/reward/type") == "stake" || at(config, "/incentives/reward/type") == "weight";
}

// Exceptions: its stake stays locked. It earns the rewards "stake" and "weight", it is part of the total or the largest
// stake by which weightings and penalties are scaled, and the noise of differential privacy must be able to hide its
// update. The control variate of "scaffold" is a weighted mean over all miners.
bool stake_of_absent_counts(const Json& config) {
  const Json weighting = at(config, "/allocation/weighting/type");
  return pays_without_work(config) || weighting == "capped" || weighting == "power" || weighting == "collateral" ||
         weighting == "capped_share" || at(config, "/task/training/type") == "scaffold" || config.contains("privacy") ||
         at(config, "/incentives/slashing/correlated/correlation") > 0;
}

void absent_miner_may_be_anybody(const LawCase& law_case) {
  const Json config = with_written_defaults(ready_for_absence(law_case.base.resolved));
  const LawRun usual = law_case.runner.run("usual", with_absent(config, {{"stake", 3}}));
  expect_nothing(usual, "absent", "shards");
  expect_nothing(usual, "absent", "results");
  if (!pays_without_work(config)) expect_nothing(usual, "absent", "reward");
  const Json unusual{{"stake", stake_of_absent_counts(config) ? 3 : 70},
                     {"speed", law_case.number % 2 == 0 ? "1 kflop/s" : "1 Tflop/s"},
                     {"latency", "9 s"},
                     {"bandwidth", "1 kbit/s"}};
  const LawRun other = law_case.runner.run("unusual", with_absent(config, unusual));
  expect_alike(usual, other);
}

// Exceptions: one more miner changes how data and shards are divided, the random order of an allocation, the places in
// regions, grids and trees, and the numbers of the validators, by which their random values are drawn.
// Asynchronous miners share no round in which they could divide a global batch anew.
void absent_miner_changes_nothing(const LawCase& law_case) {
  Json config = with_written_defaults(ready_for_absence(law_case.base.resolved));
  const Json network = at(config, "/network/type");
  require(!stake_of_absent_counts(config) && config["validators"].empty() && network != "regions" &&
          network != "graph" && at(config, "/exchange/formation") != "grid" && !has_tree(config) &&
          (at(config, "/task/scaling") != "strong" || !is_asynchronous(config)));
  if (at(config, "/task/type") != "timing" || config["task"].contains("shards")) {
    Json& task = config["task"];
    require(task["type"] == "synthetic" || task["type"] == "timing" ||
            at(config, "/task/placement/type") == "coordinator");
    Json& divided = task.contains("placement") ? task["placement"] : task;
    divided.erase("shards_per_miner");
    divided["shards"] = 23;
    config["allocation"] = {{"type", "largest_remainder"}};
  }
  expect_alike(law_case.runner.run("without", config),
               law_case.runner.run("with", with_absent(config, {{"stake", 3}})));
}

// Features at their neutral settings. Each is a merge patch, and applies if the config has nothing at `place`.
struct NeutralSetting {
  const char* place;
  const char* patch;
};

constexpr std::array kNeutralSettings{
    NeutralSetting{"/protocol/deadline", R"({"protocol": {"deadline": "1e7 s"}})"},
    NeutralSetting{"/protocol/quorum", R"({"protocol": {"quorum": 1}})"},
    NeutralSetting{"/faults/churn/0", R"({"faults": {"churn": [{"from": "1e8 s", "effect": "leave"}]}})"},
    NeutralSetting{"/faults/churn/0", R"({"faults": {"churn": [{"from": "1e8 s", "effect": "pause"}]}})"},
    NeutralSetting{"/faults/loss/windows/0", R"({"faults": {"loss": {"windows": [{"from": "1e8 s", "rate": 1}]}}})"},
    NeutralSetting{"/task/training/clients_per_round", R"({"task": {"training": {"clients_per_round": 1000}}})"},
    NeutralSetting{"/incentives/fee", R"({"incentives": {"fee": {"share": 0}}})"},
    NeutralSetting{"/consensus/rating_deadline", R"({"consensus": {"rating_deadline": "1e7 s"}})"},
    NeutralSetting{"/consensus/permits", R"({"consensus": {"permits": 1000}})"},
    NeutralSetting{"/network/link/jitter", R"({"network": {"link": {"jitter": 0}}})"},
};

// Each exchange among miners may form rings, which enter a region once. So the regions take the miners in their order.
Json regions_without_distance(const LawRun& base) {
  Json regions = Json::parse(R"([{"name": "a", "share": 0.5}, {"name": "b", "share": 0.5}])");
  if (at(base.resolved, "/exchange/type") != "hub") {
    const std::size_t miners = base.miners.at("group").size();
    regions = Json::array({{{"name", "a"}, {"count", miners / 2}}, {{"name", "b"}, {"count", miners - miners / 2}}});
    for (const Json& group : base.resolved.at("validators"))
      regions.push_back({{"name", fmt::format("c{}", regions.size())}, {"groups", Json::array({group.at("name")})}});
  }
  return {{"type", "regions"}, {"latency", 0}, {"regions", regions}};
}

// Regions state a latency, which changes the defaults of the link and the window. So this writes those of the star.
Json as_regions_without_distance(const LawRun& base) {
  Json config = with_written_link(base.resolved);
  Json& network = config["network"];
  const auto has_latency = [](const Json& group) { return mentions(group, "latency"); };
  const bool states_latency = has_latency(base.resolved.at("network")) || has_latency(base.resolved.at("miners"));
  if (network["tcp"].is_object() && !states_latency) network["tcp"].emplace("max_window", 1e15);
  network.merge_patch(regions_without_distance(base));
  return config;
}

// These need more than a patch.
std::vector<Json> other_neutral_configs(const LawRun& base) {
  const Json& config = base.resolved;
  std::vector<Json> configs;
  if (at(config, "/consensus/type") == "yuma" && !mentions(config["validators"], "sample")) {
    for (Json& group : configs.emplace_back(config)["validators"]) group["sample"] = 1000;
  }
  // Exception: in a tree, each region has its own aggregators.
  if (at(config, "/network/type") == "star" && !has_tree(config)) configs.push_back(as_regions_without_distance(base));
  // Exception: with "reassign", work that has missed the "wait" of a tree is repeated.
  if (!config["protocol"].contains("deadline") && !config["exchange"].contains("wait"))
    configs.emplace_back(config)["protocol"].merge_patch({{"deadline", "1e7 s"}, {"reassign", 2}});
  // Exception: random partitions then get other random numbers, with the same distribution.
  const auto is_fixed = [](const Json& partition) { return partition.at("type") == "window"; };
  if (std::ranges::all_of(config["faults"]["partitions"], is_fixed) && config["protocol"].contains("deadline"))
    configs.emplace_back(config)["faults"]["hub_outage"].push_back({{"from", "1e8 s"}});
  const bool all_are_honest =
      std::ranges::all_of(config["miners"], [](const Json& group) { return at(group, "/behavior/type") == "honest"; });
  // Exceptions: audits make a tree relay its updates, and they take time unless the coordinator is very fast.
  if (all_are_honest && !has_tree(config) && !config["protocol"].contains("verification") &&
      !config["protocol"].contains("reputation") && !config["protocol"].contains("coordinator_speed"))
    configs.emplace_back(config)["protocol"].merge_patch(
        {{"verification", {{"type", "audit"}, {"probability", 0.5}}}, {"coordinator_speed", 1e30}});
  return configs;
}

void neutral_setting_changes_nothing(const LawCase& law_case) {
  const Json& config = law_case.base.resolved;
  std::vector<Json> configs = other_neutral_configs(law_case.base);
  for (const NeutralSetting& setting : kNeutralSettings) {
    const Json patch = Json::parse(setting.patch);
    if (!at(config, setting.place).is_null() || (patch.contains("consensus") && !config.contains("consensus")))
      continue;
    Json& changed = configs.emplace_back(config);
    changed.merge_patch(patch);
    if (patch.contains("faults") && !config["protocol"].contains("deadline")) changed["protocol"]["deadline"] = "1e7 s";
  }
  bool applies = false;
  for (std::size_t index = law_case.number % 3; index < configs.size(); index += 3) {
    try {
      expect_alike(law_case.base, law_case.runner.run("neutral", configs[index]));
      applies = true;
    } catch (const LawDoesNotApply&) {
      continue;  // This setting does not go with the config.
    }
  }
  require(applies);
}

// The resolved config writes times and rates with their units, unless they are parameters of a distribution.
std::optional<std::string> slowed(const std::string& text, double factor) {
  const std::size_t space = text.find(' ');
  if (space == std::string::npos || text.find_first_not_of("0123456789.e+-") != space) return std::nullopt;
  const std::string unit = text.substr(space + 1);
  constexpr std::array kDurations{"ns", "us", "ms", "s", "min", "h", "d"};
  if (unit.ends_with("/s")) return fmt::format("{} {}", std::stod(text) / factor, unit);
  if (std::ranges::find(kDurations, unit) == kDurations.end()) return std::nullopt;
  return fmt::format("{} {}", std::stod(text) * factor, unit);
}

// Scales the parameters of a distribution that have the unit of its values.
// A list may write a value with its unit. \param scale multiplies the plain numbers.
void scale_distribution(Json& distribution, double factor, double scale) {
  for (const auto& [name, value] : distribution.items()) {
    if (name == "alpha" || name == "exponent" || (name == "sigma" && distribution["type"] == "lognormal")) continue;
    if (value.is_string()) continue;
    for (Json& entry : value) {  // A single number is a range of one.
      if (entry.is_string()) {
        entry = slowed(entry.get<std::string>(), factor).value();
      } else {
        entry = entry.get<double>() * scale;
      }
    }
  }
}

// The latency models of a full mesh have a type too, and "by_stake" writes its units.
bool has_plain_parameters(const Json& value) {
  const Json type = value.is_object() ? value.value("type", Json{}) : Json{};
  return !type.is_null() && type != "by_stake" && type != "drawn" && type != "coordinates";
}

void slow_down(Json& section, double factor) {
  for (const auto& [name, value] : section.items()) {
    const bool is_time = name == "latency" || name == "jitter";
    const bool is_rate = name == "speed" || name == "bandwidth" || name == "upload" || name == "download";
    if (name == "step_time" || name == "shard_time" || name == "reference_speed") continue;
    if (value.is_string()) {
      value = slowed(value.get<std::string>(), factor).value_or(value.get<std::string>());
    } else if ((is_time || is_rate) && has_plain_parameters(value)) {
      scale_distribution(value, factor, is_time ? factor : 1 / factor);
    } else if (value.is_structured()) {
      slow_down(value, factor);
    }
  }
}

// Exceptions: times in files, and the timeout of TCP, are not changed. A "step_time" or "shard_time" is an amount of
// work, which slower miners stretch. Measured speeds come from whole nanoseconds, whose rounding can decide a tie.
void slower_world_takes_longer(const LawCase& law_case) {
  constexpr double kFactor = 4;
  Json config = with_written_link(law_case.base.resolved);
  config["network"]["tcp"] = false;
  require(!mentions(config, "nodes.csv") && !mentions(config, "outages.csv"));
  require(at(config, "/allocation/speed") != "measured");
  const LawRun usual = law_case.runner.run("fluids", config);
  slow_down(config, kFactor);
  expect_alike(usual, law_case.runner.run("slower", config), kFactor);
}

Json with_minimum_stake(Json config) {
  Json& minimum = config["identity"]["minimum_stake"];
  minimum = std::max(minimum.get<double>(), 0.01);
  return config;
}

void miner_below_the_minimum_gets_nothing(const LawCase& law_case) {
  const LawRun run = law_case.runner.run(
      "poor", with_group(with_minimum_stake(law_case.base.resolved), {{"name", "poor"}, {"stake", 0.001}}));
  for (const char* column : {"shards", "results", "reward"}) expect_nothing(run, "poor", column);
}

// A miner that is out after half of the rounds has no more work and pay after all of them.
//
// Exceptions: the epoch in which it drops out pays for its earlier work, so each round is an epoch here. With a budget
// of privacy, the number of rounds changes the noise.
void miner_that_is_out_gets_no_more(const LawCase& law_case) {
  constexpr double kStake = 40;
  constexpr std::uint64_t kRounds = 12;
  Json config = with_minimum_stake(law_case.base.resolved);
  require(at(config, "/privacy/budget").is_null());
  Json& incentives = config["incentives"];
  incentives.erase("rounds_per_epoch");
  incentives["compound"] = false;
  if (at(config, "/consensus/type") == "yuma") config["consensus"]["rounds_per_epoch"] = 1;
  Json group{{"name", "out"}, {"stake", kStake}};
  if (law_case.number % 2 == 0) {
    config["incentives"]["withdrawals"].push_back({{"group", "out"}, {"round", 1}});
  } else {
    group["behavior"] = "infinite";
    config["incentives"]["slashing"].merge_patch({{"invalid_result", 0.5}, {"jail_rounds", 1000}});
  }
  config = with_group(config, group);
  config["rounds"] = kRounds / 2;
  const LawRun half = law_case.runner.run("half", config);
  require(half.miners.contains("stake_at_end") && half.sum_of("out", "stake_at_end") < half.sum_of("out", "stake"));
  config["rounds"] = kRounds;
  const LawRun whole = law_case.runner.run("whole", config);
  if (const double sent_s = whole.last_sent_s("out"); sent_s > std::stod(half.rounds.at("virtual_time_s").back()))
    throw LawIsBroken{fmt::format("a miner that is out gets an assignment at {} s", sent_s)};
  // An asynchronous update that arrived in time can wait for its copies during many rounds, and counts only then.
  const Json check = at(config, "/protocol/verification/type");
  if (is_asynchronous(config) && (check == "majority" || check == "adaptive" || check == "credibility")) return;
  // An asynchronous miner may finish the assignment that it has, but its update does not count.
  // Its pay for earlier work depends on all work of the window, which the shorter run cuts off.
  for (const char* column :
       is_asynchronous(config) ? std::vector{"shards"} : std::vector{"shards", "reward", "results"})
    if (whole.sum_of("out", column) != half.sum_of("out", column))
      throw LawIsBroken{fmt::format("{} of a miner that is out grow from {} to {}", column, half.sum_of("out", column),
                                    whole.sum_of("out", column))};
}

// Exceptions: a partition of all miners leaves them their rings and the upper hops of a tree, and validators are
// outside. TCP waits for the end of a partition or of an outage of the hub, but a window loses whole messages.
void all_cuts_are_alike(const LawCase& law_case) {
  Json config = ready_for_absence(law_case.base.resolved);
  require(at(config, "/exchange/type") == "hub" && config["validators"].empty() &&
          config["faults"]["partitions"].empty() && config["faults"]["hub_outage"].empty());
  const double end_s = std::stod(law_case.base.rounds.at("virtual_time_s").back());
  Json period{{"from", 0.31 * end_s}, {"until", 0.43 * end_s}};
  Json with_window = config;
  with_window["faults"]["loss"]["windows"].push_back(period);
  Json with_outage = config;
  with_outage["faults"]["hub_outage"].push_back(period);
  for (const Json& group : config["miners"]) period["groups"].push_back(group.at("name"));
  config["faults"]["partitions"].push_back(period);
  // Only a partition is held against the miners.
  if (at(config, "/incentives/slashing").is_null() && !pays_without_work(config))
    expect_alike(law_case.runner.run("partition", config), law_case.runner.run("outage", with_outage));
  config["network"]["tcp"] = false;
  with_window["network"]["tcp"] = false;
  expect_alike(law_case.runner.run("fluids", config), law_case.runner.run("window", with_window));
}

}  // namespace

std::span<const Law> laws() {
  static constexpr std::array kLaws{
      Law{"an absent miner may be anybody", absent_miner_may_be_anybody},
      Law{"an absent miner changes nothing", absent_miner_changes_nothing},
      Law{"a neutral setting changes nothing", neutral_setting_changes_nothing},
      Law{"a slower world takes longer", slower_world_takes_longer},
      Law{"a miner below the minimum stake gets nothing", miner_below_the_minimum_gets_nothing},
      Law{"a miner that is out gets no more", miner_that_is_out_gets_no_more},
      Law{"a partition is like an outage of the hub, or a window that loses all messages", all_cuts_are_alike},
      Law{"chunks without stealing change only times and messages", chunks_change_only_times},
      Law{"splitting a stake changes neither its pay nor its weight", splitting_a_stake_changes_nothing},
      Law{"a config that is called exact has one time under twelve seeds", exact_config_has_one_time},
      Law{"rounds that are called alike have one time", alike_rounds_have_one_time},
  };
  return kLaws;
}

}  // namespace stakemine::test
