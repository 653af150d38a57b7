// SPDX-License-Identifier: Apache-2.0
#include "stakemine/experiment/config.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/input/json_writer.hpp"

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
#include "experiment/config/reference_speed.hpp"
#include "experiment/config/stop_condition.hpp"
#include "experiment/config/validator_codec.hpp"
#include "experiment/config/weight_source.hpp"
#include "experiment/setup/listed_nodes.hpp"
#include "experiment/summary/input_notes.hpp"
#include "input/json/json.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <filesystem>
#include <utility>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

using config::Description;

// This is decided once, so that it stays if a run for comparison gives some miners a stake.
std::optional<aggregation::WeightSource> weighting_to_assume(const ExperimentConfig& config) {
  if (config.exchange.is_gossip()) return aggregation::WeightSource::equal;  // Groups average their members' models.
  const bool has_stakes = std::ranges::any_of(config.miners, &MinerGroup::has_stake);
  if (!has_stakes && config.task.make()->miners_hold_data()) return aggregation::WeightSource::samples;
  return std::nullopt;
}

std::uint64_t fewest_compared_updates(const ExperimentConfig& config) {
  const std::uint64_t updates = updates_at_once(config).fewest;
  if (weight_source_of(config) != aggregation::WeightSource::equal) return updates;
  const auto clients = config.task.make()->clients();
  if (!clients) return updates;
  return std::min<std::uint64_t>(updates, clients->among(config.miner_count()));
}

// A program may change an assumed value, or the keys that it follows. The next two functions tell whether reading the
// config would then assume another value.
bool has_outdated_weighting(const ExperimentConfig& config) {
  const auto& assumed = config.aggregation.assumed_weighting;
  return assumed && assumed != weighting_to_assume(config);
}

bool has_outdated_share(const ExperimentConfig& config) {
  if (!config.aggregation.share_is_assumed || config.aggregation.byzantine_weight) return false;
  aggregation::AggregationConfig as_read = config.aggregation;
  as_read.byzantine_share.reset();
  as_read.assume_hostile_share(fewest_compared_updates(config));
  return as_read.byzantine_share != config.aggregation.byzantine_share;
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
  assume_routing(config);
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
  const bool is_legal = reader.error_count() == 0;
  config.aggregation.assume_hostile_share(is_legal ? fewest_compared_updates(config) : updates_at_once(config).fewest);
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

bool changes_a_type(const std::vector<config::Override>& overrides) {
  return std::ranges::any_of(overrides, [](const config::Override& change) { return change.path.back() == "type"; });
}

ExperimentConfig read_stored_config(const std::string& file, const std::vector<config::Override>& overrides,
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
  static const auto described =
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
                 "How updates travel, and how they are compressed. Default: uncompressed, to the coordinator."
                 R"( Example: "exchange": {"type": "tree", "aggregators": 5 /* gateways that add up results */})")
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
  if (has_old_defaults(file) || (changes_a_type(overrides) && is_stored_file(file)))
    return read_stored_config(file, overrides, check);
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

void write_config(const ExperimentConfig& config, config::JsonWriter& writer) {
  const bool states_weighting = has_outdated_weighting(config);
  const bool states_share = has_outdated_share(config);
  if (!states_weighting && !states_share) {
    ExperimentConfig::description().write(&config, writer);
    return;
  }
  ExperimentConfig stated = config;
  if (states_weighting) stated.aggregation.assumed_weighting.reset();
  if (states_share) stated.aggregation.share_is_assumed = false;
  ExperimentConfig::description().write(&stated, writer);
}

std::string resolved_text(const ExperimentConfig& config) {
  TextStream text;
  config::JsonTextWriter writer{text, config::Layout::indented};
  write_config(config, writer);
  text << '\n';
  return std::move(text).str();
}

}  // namespace stakemine::experiment
