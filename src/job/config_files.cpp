// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/config_files.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/learning/config.hpp"
#include "stakemine/report/metrics.hpp"
#include "stakemine/stress/config.hpp"
#include "stakemine/study/sweep.hpp"

#include "config/json_file.hpp"
#include "experiment/config/changed_in_code.hpp"
#include "experiment/config/config_warnings.hpp"
#include "experiment/config/defaults.hpp"
#include "experiment/config/network_defaults.hpp"
#include "experiment/config/old_formats.hpp"
#include "experiment/config/protocol_defaults.hpp"
#include "experiment/run/memory.hpp"
#include "game/play.hpp"
#include "input/json/commented_json.hpp"
#include "job/hidden_mistakes.hpp"
#include "job/work_metric_names.hpp"
#include "learning/data/default_scaling.hpp"
#include "report/answer/goal.hpp"
#include "report/store/implied_defaults.hpp"

#include <memory>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

struct ConfigDocument {
  const config::ObjectDescription& root;
  const char* page_title;
  const char* schema_title;
  const char* schema_file;
};

ConfigDocument document_of(ConfigKind kind) {
  switch (kind) {
    case ConfigKind::sweep:
      return {study::SweepConfig::description(), "Reference of the sweep file", "stakemine sweep",
              "stakemine.sweep.schema.json"};
    case ConfigKind::stress:
      return {stress::StressConfig::description(), "Reference of the stress file", "stakemine stress",
              "stakemine.stress.schema.json"};
    case ConfigKind::network:
      break;
  }
  return {experiment::ExperimentConfig::description(), "Reference of the config", "stakemine network",
          "stakemine.schema.json"};
}

void validate_sweep(const ConfigInput& input, const std::function<void(const std::string&)>& notify) {
  const study::Sweep sweep{with_work_metrics(study::read_sweep_config(input.file, input.overrides))};
  check_goal(sweep);
  (void)Metrics{sweep.sweep_config()};
  std::vector<std::uint64_t> skipped;
  // With a goal, no single cell can make the file invalid, so a sample is enough.
  constexpr std::uint64_t kSample = 1000;
  const bool is_sampled = sweep.sweep_config().has_goal() && sweep.cell_count() > kSample;
  const std::uint64_t checked = is_sampled ? kSample : sweep.cell_count();
  for (std::uint64_t index = 0; index < checked; ++index) {
    const std::uint64_t cell = is_sampled ? sweep.spread_cell(index) : index;
    try {
      (void)sweep.config(cell);
    } catch (const UserError&) {
      if (!sweep.skips(cell)) throw;
      skipped.push_back(cell);
    }
  }
  if (notify && !skipped.empty())
    notify(fmt::format("warning: {} of {} {}cells will be skipped, such as {}: {}", skipped.size(), checked,
                       is_sampled ? "sampled " : "", sweep.name(skipped.front()),
                       sweep.refusal_of(sweep.axis_changes(skipped.front()))));
}

void validate_network(const ConfigInput& input, const std::function<void(const std::string&)>& notify) {
  constexpr std::size_t kMaxBuiltGroups = 250'000;  // Building a network takes about 500 bytes for each group.
  const experiment::ExperimentConfig config = input.read_network();
  game::check_changes(config);
  if (config.miners.size() <= kMaxBuiltGroups) experiment::check_data(config);
  if (notify)
    for (const std::string& warning : experiment::config_warnings(config)) notify("warning: " + warning);
  if (config.miners.size() <= kMaxBuiltGroups) return;
  experiment::refuse_if_too_large(config, *config.task.make());
  if (notify)
    notify(
        fmt::format("has more than {} groups, so its network was not built; only `run` finds mistakes that show then",
                    kMaxBuiltGroups));
}

void validate_whole_network(const ConfigInput& input, const std::function<void(const std::string&)>& notify) try {
  validate_network(input, notify);
} catch (const config::Mistakes& first) {
  const auto check = [](const ConfigInput& corrected) { validate_network(corrected, {}); };
  std::vector<std::string> lines = first.lines();
  for (std::string& line : hidden_mistakes(input, first, check)) lines.push_back(std::move(line));
  throw UserError(std::move(lines));
}

// Writes the speed of audits and the link of aggregators into the config, if it needs them and leaves them out.
void state_assumed_hardware(experiment::ExperimentConfig& config) {
  const auto* const written_tree = config.exchange.pattern.options_as<network::TreeOptions>();
  const bool lacks_link = written_tree != nullptr && !(written_tree->bandwidth_bps && written_tree->latency_s);
  const bool lacks_speed = !config.protocol.coordinator_speed_flops && experiment::has_timed_audits(config);
  if (!lacks_link && !lacks_speed) return;
  const experiment::AssumedHardware assumed = experiment::assumed_hardware(config);
  if (lacks_speed) config.protocol.coordinator_speed_flops = assumed.audit_speed_flops;
  if (!lacks_link) return;
  auto tree = std::make_shared<network::TreeOptions>(*written_tree);
  tree->bandwidth_bps = experiment::aggregator_bandwidth_bps(config);
  if (!tree->latency_s) tree->latency_s = assumed.aggregator_latency_s;
  config.exchange.pattern = config.exchange.pattern.with_options(std::move(tree));
}

// The values of a network, including the defaults that follow other keys. A stored config leaves those out.
config::Value values_as_run(experiment::ExperimentConfig network) {
  state_assumed_hardware(network);
  if (experiment::miners_can_leave(network)) network.protocol.notice_leave = experiment::notices_leave(network);
  network.protocol = experiment::protocol_with_defaults(network);
  network.aggregation.share_is_assumed = false;
  experiment::state_network_defaults(network);
  config::ValueBuilder builder;
  experiment::write_config(network, builder);
  config::Value values = builder.take();

  const auto state = [&](const char* pointer, config::Value value) {
    config::apply_override(values, {config::pointer_tokens(pointer), std::move(value)});
  };
  const auto* const task = network.task.options_as<learning::LearningTaskConfig>();
  // The model of "start_from" brings its own scaling.
  if (task != nullptr && !task->start_from && learning::is_standardized_by_default(task->data))
    state("/task/data/standardize", true);
  const protocol::ProtocolConfig& rules = network.protocol;
  if (const auto rule = rules.verification ? rules.verification.make() : nullptr; rule && rule->has_default_checkers())
    state("/protocol/verification/checkers",
          rules.checkers_of(*rule) == protocol::Checkers::stake ? "stake" : "identity");
  return with_implied_defaults(std::move(values));
}

// The values of a config, including defaults.
config::Value resolved_values(const ConfigInput& input, ConfigKind kind) {
  config::ValueBuilder builder;
  if (kind == ConfigKind::sweep) {
    const study::Sweep sweep{with_work_metrics(study::read_sweep_config(input.file, input.overrides))};
    check_goal(sweep);
    (void)Metrics{sweep.sweep_config()};
    study::write_sweep_config(sweep.sweep_config(), builder);
  } else if (kind == ConfigKind::stress) {
    stress::write_stress_config(stress::read_stress_config(input.file, input.overrides), builder);
  } else {
    return values_as_run(input.read_network());
  }
  return builder.take();
}

}  // namespace

ConfigKind ConfigInput::kind() const {
  if (!text.empty() || network != nullptr) return ConfigKind::network;
  if (study::is_sweep_file(file)) return ConfigKind::sweep;
  return stress::is_stress_file(file) ? ConfigKind::stress : ConfigKind::network;
}

experiment::ExperimentConfig ConfigInput::read_network() const {
  if (network != nullptr) return experiment::edit_config(experiment::completed(*network), overrides);
  return text.empty() ? experiment::read_config(file, overrides)
                      : experiment::read_config_text(text, file, folder, overrides);
}

void validate(const ConfigInput& input, const std::function<void(const std::string&)>& notify) {
  const ConfigKind kind = input.kind();
  if (kind == ConfigKind::sweep) {
    validate_sweep(input, notify);
  } else if (kind == ConfigKind::stress) {
    (void)stress::read_stress_config(input.file, input.overrides);
  } else {
    validate_whole_network(input, notify);
  }
}

std::vector<config::Explanation> explain(const ConfigInput& input) {
  const ConfigKind kind = input.kind();
  const config::Value resolved = resolved_values(input, kind);
  config::Value given =
      input.text.empty() ? config::parse_json_file(input.file) : config::parse_commented_text(input.text, input.file);
  if (kind == ConfigKind::network && experiment::has_old_defaults(input.file))
    given = experiment::with_old_defaults(std::move(given), input.file);
  for (const config::Override& change : input.overrides) config::apply_override(given, change);
  return config::explain(document_of(kind).root, resolved, given);
}

std::string schema_text(ConfigKind kind) {
  const ConfigDocument document = document_of(kind);
  const config::Value schema = config::json_schema(document.root, document.schema_title, document.schema_file);
  return config::to_json(schema, config::Layout::indented) + "\n";
}

std::string reference_text(ConfigKind kind) {
  const ConfigDocument document = document_of(kind);
  return config::reference_page(document.root, document.page_title);
}

}  // namespace stakemine::report
