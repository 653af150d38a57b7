// SPDX-License-Identifier: Apache-2.0
#include "stakemine/experiment/config.hpp"

#include "stakemine/adversary/behaviors.hpp"
#include "stakemine/config/description.hpp"
#include "stakemine/config/distributions.hpp"
#include "stakemine/config/json.hpp"
#include "stakemine/config/json_writer.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/ids.hpp"

#include "core/text_stream.hpp"
#include "experiment/config/changed_in_code.hpp"
#include "experiment/config/check_allocation.hpp"
#include "experiment/config/check_config.hpp"
#include "experiment/config/check_tree.hpp"
#include "experiment/config/conflict_advice.hpp"
#include "experiment/config/conflicts.hpp"
#include "experiment/config/indexed_edits.hpp"
#include "experiment/config/joined_files.hpp"
#include "experiment/config/listed_values.hpp"
#include "experiment/config/node_table.hpp"
#include "experiment/config/old_formats.hpp"
#include "experiment/config/own_work_reading.hpp"
#include "experiment/config/protocol_defaults.hpp"
#include "experiment/config/rare_quantity_codec.hpp"
#include "experiment/config/reference_speed.hpp"
#include "experiment/config/stop_condition.hpp"
#include "experiment/config/validator_codec.hpp"
#include "experiment/config/weight_source.hpp"
#include "experiment/setup/listed_nodes.hpp"
#include "experiment/summary/input_notes.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <filesystem>
#include <utility>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

using config::Description;
using config::Dimension;
using config::ReportError;

constexpr std::uint64_t kSeedOfDocuments = 1;

// A struct that code has made keeps the seed 0, as in earlier releases.
struct DescriptionOfDocuments : config::ObjectDescription {
  DescriptionOfDocuments(config::ObjectDescription&& of_struct) : ObjectDescription(std::move(of_struct)) {
    auto defaults = std::make_shared<ExperimentConfig>();
    defaults->seed = kSeedOfDocuments;
    defaults_ = std::move(defaults);
  }
};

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

// This is decided once, so that it stays if a run for comparison gives some miners a stake.
std::optional<aggregation::WeightSource> weighting_to_assume(const ExperimentConfig& config) {
  if (config.exchange.is_gossip()) return aggregation::WeightSource::equal;  // Groups average their members' models.
  const bool has_stakes = std::ranges::any_of(config.miners, &MinerGroup::has_stake);
  if (!has_stakes && config.task.make()->miners_hold_data()) return aggregation::WeightSource::samples;
  return std::nullopt;
}

}  // namespace

void complete(ExperimentConfig& config, config::Reader& reader) {
  if (!config.aggregation.weighting) {
    config.aggregation.assumed_weighting = weighting_to_assume(config);
    config.aggregation.weighting = config.aggregation.assumed_weighting;
  }
  for (MinerGroup& group : config.miners) {
    if (group.stake) continue;
    group.stake = 1;
    group.stake_is_assumed = true;
  }
  divide_rows(config, reader);
  std::size_t delegators = 0;
  for (incentive::DelegationConfig& delegation : config.incentives.delegation)
    for (incentive::DelegatorGroup& group : delegation.delegators) {
      if (group.name.empty()) group.name = fmt::format("delegators{}", delegators);
      ++delegators;
    }
  for (std::size_t index = 0; index < config.validators.size(); ++index)
    if (config.validators[index].name.empty()) config.validators[index].name = fmt::format("validators{}", index);
  for (ValidatorGroupConfig& group : config.validators)
    if (group.shuffle.value_or(false)) shuffle_validator_rows(group);
  for (std::size_t index = 0; index < config.miners.size(); ++index) {
    MinerGroup& group = config.miners[index];
    if (group.name.empty()) group.name = fmt::format("group{}", index);
    group.count = count_of(group);
    if (group.shuffle.value_or(false)) shuffle_rows(group);
    if (group.miner_hour && !config.prices) config.prices.emplace();
  }
  if (reader.error_count() == 0) name_miners_in_traces(config);
  fit_servers_to_miners(config);
  std::uint64_t updates = updates_at_once(config).fewest;
  if (reader.error_count() == 0 && weight_source_of(config) == aggregation::WeightSource::equal)
    if (const auto clients = config.task.make()->clients())
      updates = std::min<std::uint64_t>(updates, clients->among(config.miner_count()));
  config.aggregation.assume_hostile_share(updates);
}

void check_sections(const ExperimentConfig& config, config::Reader& reader) {
  const config::Value place;
  if (reader.error_count() > 0) return;
  std::uint64_t total = 0;
  for (std::size_t index = 0; index < config.miners.size(); ++index) {
    total += config.miners[index].nodes();  // each below 2^52
    if (total > kMaximumMiners) {
      const auto list = reader.enter("miners");
      const auto item = reader.enter(index);
      reader.error_at("count", place,
                      fmt::format("makes {} miners in all; expected at most {}", total, kMaximumMiners));
      return;
    }
  }
  if (total == 0) reader.error_at("miners", place, "the groups have no miners; expected at least one");
  check_allocation(config, reader);
  const std::size_t errors = reader.error_count();
  check_privacy(config, total, reader);
  const bool is_private_as_asked = reader.error_count() == errors;
  // Others would refuse the same fields, and suggest what is illegal here.
  if (!check_all_conflicts(config, reader) || !is_private_as_asked) return;
  check_network(config, reader);
  const std::size_t errors_without_tree = reader.error_count();
  check_tree(config, reader);
  if (reader.error_count() > errors_without_tree) return;  // The same holds here.
  check_exchange(config, reader);
  check_buffer(config, reader);
  check_faults(config, total, reader);
  check_incentives(config, reader);
  check_game(config, reader);
  check_stop_when(config, reader);
  check_validators(config, reader);
}

namespace {

template <class Read>
ExperimentConfig read_with(const std::string& name, const std::string& directory, const Read& read,
                           SectionCheck check = SectionCheck::by_reader,
                           std::span<const config::Override> overrides = {},
                           const std::shared_ptr<const tasks::ShardCode>& work = tasks::WorkScope::current()) {
  ExperimentConfig config;
  config.file = name;
  config.seed = kSeedOfDocuments;
  const InputWarnings warnings;
  config::Reader reader{name, directory};
  read_with_work(work, config, reader, read);
  if (reader.error_count() == 0 && check != SectionCheck::by_reader)
    check_conflicts(ConflictStep::reading, config, reader);
  if (reader.error_count() == 0) {
    complete(config, reader);
    if (reader.error_count() == 0 && resizes_only_groups(overrides)) fit_counts_of_places(config);
    if (check == SectionCheck::by_reader) check_sections(config, reader);
  }
  reader.throw_if_errors();
  config.files = std::move(reader.files);
  config.written = std::move(reader.written);
  config.input_warnings = with_input_warnings({}, warnings, config);
  if (check == SectionCheck::by_reader) mark_as_checked(config);
  return config;
}

ExperimentConfig read_old_config(const std::string& file, const std::vector<config::Override>& overrides,
                                 SectionCheck check) {
  const std::string text = config::to_json(parse_config_file(file), config::Layout::indented);
  try {
    return read_config_text(text, file, std::filesystem::path{file}.parent_path(), overrides, check);
  } catch (const UserError& error) {
    if (!overrides.empty()) throw;  // They may be the cause.
    std::vector<std::string> lines = error.lines();
    lines.back() += " (an earlier release has stored this config, and its run cannot be repeated as it is)";
    throw UserError(std::move(lines));
  }
}

bool are_regular(const std::vector<config::NamedFile>& files) {
  return std::ranges::all_of(files, [](const config::NamedFile& file) { return file.stamp.is_regular; });
}

// Whether the document states a time that suits its own miners. Overrides then only try other machines, as the
// commands that a study prints do.
bool has_fitting_time(const ReadDocument& read) {
  try {
    bool can_repeat = false;
    const ExperimentConfig unchanged = read({}, can_repeat);
    return states_work_as_time(unchanged) && !lacks_reference_speed(unchanged);
  } catch (const UserError&) {
    return false;
  }
}

ExperimentConfig read_users_config(const ReadDocument& read, const std::vector<config::Override>& overrides) {
  bool is_repeatable = false;
  const auto read_and_note = [&](const std::vector<config::Override>& changes, bool& can_repeat) {
    ExperimentConfig config = read(changes, can_repeat);
    is_repeatable = can_repeat;
    return config;
  };
  ExperimentConfig config = read_or_advise(read_and_note, overrides);
  if (!lacks_reference_speed(config)) return config;
  if (overrides.empty() || !is_repeatable || !has_fitting_time(read)) check_reference_speed(config);
  return config;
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

const config::ObjectDescription& ReportConfig::description() {
  static const auto described =
      Description<ReportConfig>("report", "Additional runs for comparison.")
          .field(
              "attack_baselines", &ReportConfig::attack_baselines,
              "If there are attackers: also run the network with only honest miners, and with the attack under `mean` "
              "and `trimmed_mean`, to show the cost of the attack.")
          .field("fault_baselines", &ReportConfig::fault_baselines,
                 "If there are faults: also run the network without any, and without each kind of them, to show their "
                 "cost in time and accuracy.")
          .field(
              "privacy_costs", &ReportConfig::privacy_costs,
              "If there is a section \"privacy\": also run the network without it, to show what protection costs and "
              "prevents.")
          .field("split_pairs", &ReportConfig::split_pairs,
                 "If miners have several identities: number of pairs of runs with and without them, each pair with its "
                 "own seed, to show the gain from splitting.",
                 {.range = config::between(0, 1000)});
  return described;
}

const config::ObjectDescription& ExperimentConfig::description() {
  static const DescriptionOfDocuments described =
      Description<ExperimentConfig>("experiment", "A network, its task and how long it runs.")
          .field("$schema", &ExperimentConfig::schema, "Location of the JSON Schema, for editors only.")
          .field("description", &ExperimentConfig::description_text, "A short description of the network.")
          .field("not_modelled", &ExperimentConfig::not_modelled,
                 "What this config leaves out of the system that it describes, as short phrases. The summary and the "
                 "page list them under \"not modelled\".")
          .field(WarningsField{})
          .field("seed", &ExperimentConfig::seed, "Seed of all random numbers.")
          .field("rounds", &ExperimentConfig::rounds, "Number of rounds.",
                 {.range = config::between(1, 1e12), .required = true})
          .field("stop_when", &ExperimentConfig::stop_when,
                 "A condition on a column of rounds.csv, such as \"test_accuracy >= 0.95\". The run ends after the "
                 "first round that meets it, or after all rounds. The operators are <, <=, >= and >, and the value may "
                 "have a unit. Baselines run for as many rounds as the main run did. Sweeps count the runs that never "
                 "meet the condition. The commands `incentives` and `stress` ignore it.")
          .field("task", &ExperimentConfig::task, "The task on which the miners work.", {.required = true})
          .field(
              "miners", &ExperimentConfig::miners,
              "Groups of miners, numbered from 0 in the order of the file; a miner's index is its row in miners.csv.",
              {.required = true})
          .field("identity", &ExperimentConfig::identity, "Cost and minimum stake of an identity.")
          .field("validators", &ExperimentConfig::validators,
                 "Groups of validators, which rate the miners' updates and vote on aggregates. They are numbered after "
                 "the miners.")
          .field("consensus", &ExperimentConfig::consensus,
                 "How validators' ratings determine rewards, and how they vote. Default: no consensus."
                 R"( Example: "validators": [{"count": 4}], "consensus": "quorum")")
          .field("network", &ExperimentConfig::network, "The network model, which determines how long messages take.")
          .field("faults", &ExperimentConfig::faults,
                 "Faults of the network and the miners. Default: none."
                 R"( Example: "faults": {"churn": [{"type": "exponential", "up": "1 h", "down": "30 s"}]}, )"
                 R"("protocol": {"deadline": "120 s"})")
          .field("protocol", &ExperimentConfig::protocol,
                 "How long the coordinator waits for updates, and how it handles missing and wrong ones. Default: it "
                 "waits for all of them.")
          .field("exchange", &ExperimentConfig::exchange,
                 "How updates travel, and how they are compressed. Default: uncompressed, to the coordinator.")
          .field(
              "allocation", &ExperimentConfig::allocation,
              "How shards are allocated to miners. Default: by stake, with systematic sampling. Not allowed if "
              "miners hold the data."
              R"( Example: "allocation": {/* by stake, but */ "weighting": {"type": "capped_share", )"
              R"("maximum_share": 0.1}})")
          .field("aggregation", &ExperimentConfig::aggregation,
                 "How updates are combined."
                 R"( Example: "aggregation": {"type": "trimmed_mean", "byzantine_share": 0.2})")
          .field("privacy", &ExperimentConfig::privacy,
                 "Limits what the coordinator or a reader of the model learns about the miners' data. Default: nothing "
                 "is protected."
                 R"( Example: "privacy": {"unit": "record", "clip": 1, "budget": 3 /* epsilon */})")
          .field("incentives", &ExperimentConfig::incentives, "Rewards, fees and slashing.")
          .field("prices", &ExperimentConfig::prices,
                 "Prices of machines and links, from which the summary gets the cost of the run. Default: no cost."
                 R"( Example: "prices": {"miner_hour": 1.5})")
          .field("game", &ExperimentConfig::game,
                 "How `stakemine incentives` searches for strategies that earn more than honest work.")
          .field("runtime", &ExperimentConfig::runtime, "How the simulator itself runs.")
          .field("report", &ExperimentConfig::report, "Additional runs for comparison.");
  return described;
}

std::uint64_t ExperimentConfig::miner_count() const {
  std::uint64_t total = 0;
  for (const MinerGroup& group : miners) total += group.nodes();
  return total;
}

std::uint64_t ExperimentConfig::validator_count() const {
  std::uint64_t total = 0;
  for (const ValidatorGroupConfig& group : validators) total += group.count;
  return total;
}

std::uint64_t ExperimentConfig::members_of(std::string_view group) const {
  std::uint64_t total = 0;
  for (const MinerGroup& one : miners)
    if (one.name == group) total += one.nodes();
  for (const ValidatorGroupConfig& one : validators)
    if (one.name == group) total += one.count;
  return total;
}

ExperimentConfig read_config(const std::string& file, const std::vector<config::Override>& overrides,
                             SectionCheck check) {
  if (has_old_defaults(file)) return read_old_config(file, overrides, check);
  const auto read_changed = [&](const std::vector<config::Override>& changes, bool& can_repeat) {
    const auto read = [&](ExperimentConfig& config, config::Reader& reader) {
      config::read_document_file(file, changes, ExperimentConfig::description(), &config, reader);
      can_repeat = are_regular(reader.files) && std::filesystem::is_regular_file(file);
    };
    return read_with(file, std::filesystem::path{file}.parent_path(), read, check, changes);
  };
  return read_users_config(read_changed, overrides);
}

ExperimentConfig read_config_text(std::string_view text, const std::string& name, const std::string& directory,
                                  const std::vector<config::Override>& overrides, SectionCheck check) {
  const auto read_changed = [&](const std::vector<config::Override>& changes, bool& can_repeat) {
    const auto read = [&](ExperimentConfig& config, config::Reader& reader) {
      config::read_document_text(text, changes, ExperimentConfig::description(), &config, reader);
      can_repeat = are_regular(reader.files);
    };
    return read_with(name, directory, read, check, changes);
  };
  return read_users_config(read_changed, overrides);
}

ExperimentConfig read_config_value(const config::Value& document, const std::string& name,
                                   const std::string& directory) {
  return read_with(name, directory, [&](ExperimentConfig& config, config::Reader& reader) {
    ExperimentConfig::description().read(&config, document, reader);
  });
}

ExperimentConfig edit_config(const ExperimentConfig& config, const std::vector<config::Override>& edits) {
  if (edits.empty()) return config;
  if (const auto indexed = indexed_edits(config, edits)) return edit_config(config, *indexed);
  ExperimentConfig rest = config;
  if (std::exchange(rest.aggregation.share_is_assumed, false)) rest.aggregation.byzantine_share.reset();
  const std::optional<aggregation::WeightSource> assumed = std::exchange(rest.aggregation.assumed_weighting, {});
  if (assumed == rest.aggregation.weighting) rest.aggregation.weighting.reset();
  const auto read = [&](ExperimentConfig& edited, config::Reader& reader) {
    for (const auto& section : ExperimentConfig::description().fields()) {
      const auto changes_it = [&](const config::Override& edit) { return edit.path.front() == section->name(); };
      if (std::ranges::none_of(edits, changes_it) && section->swap_values(&rest, &edited))
        reader.already_read.push_back(section->name());
    }
    config::read_document_again(&rest, edits, ExperimentConfig::description(), &edited, reader);
    if (reader.error_count() > 0 || edited.aggregation.weighting) return;
    // Miners that counted by rows still do so if an edit gives some of them a stake.
    if (assumed == aggregation::WeightSource::samples && !weighting_to_assume(edited) &&
        edited.task.make()->miners_hold_data())
      edited.aggregation.weighting = assumed;
  };
  ExperimentConfig edited = read_with(config.file, std::filesystem::path{config.file}.parent_path(), read,
                                      SectionCheck::by_reader, {}, work_of_config(config));
  edited.files = joined_files(config.files, std::move(edited.files));
  // The reader has seen the resolved config, which names every field.
  edited.written = config.written;
  edited.input_warnings = input_warnings_after(edits, config, edited);
  edited.checked_hash = 0;  // The sections that were not read again may have been changed in code.
  edited.begin_run = config.begin_run;
  edited.fixed = config.fixed;
  for (const config::Override& edit : edits) {
    const std::string& pointer = edited.written.emplace_back(config::pointer_of(edit.path));
    std::erase_if(edited.fixed, [&](const std::string& key) { return (key + "/").starts_with(pointer + "/"); });
  }
  return edited;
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

void write_config(const ExperimentConfig& config, config::JsonWriter& writer) {
  ExperimentConfig::description().write(&config, writer);
}

std::string resolved_text(const ExperimentConfig& config) {
  TextStream text;
  config::JsonTextWriter writer{text, config::Layout::indented};
  write_config(config, writer);
  text << '\n';
  return std::move(text).str();
}

}  // namespace stakemine::experiment
