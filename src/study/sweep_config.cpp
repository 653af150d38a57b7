// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/sweep_config.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/config/shipped_configs.hpp"
#include "stakemine/core/error.hpp"

#include "config/json_file.hpp"
#include "config/stress_file.hpp"
#include "core/platform/code_file.hpp"
#include "input/json/json.hpp"
#include "study/judge/run_share.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::config {

template <>
struct Codec<study::MetricConfig> : PlainCodec {
  static void read(study::MetricConfig& out, const Value& value, const FieldOptions& options, Reader& reader);
  static void write(const study::MetricConfig& value, const FieldOptions& options, JsonWriter& writer);
  static Value schema(const FieldOptions& options, SchemaBuilder& builder);
  static std::string type_text(const FieldOptions&) { return "text, or object"; }
  static const ObjectDescription* nested() { return &study::MetricConfig::description(); }
};

}  // namespace stakemine::config

namespace stakemine::study {
namespace {

using config::Description;
using config::ReportError;

constexpr double kMostRepetitions = 1e6;

// Stops the parser at the first miner, because only the config of a network has miners.
struct NetworkFound {};

class StopAtMiners final : public config::ElementSink {
 public:
  [[nodiscard]] bool wants(std::string_view root_key) const override { return root_key == "miners"; }
  void element(std::string_view, std::size_t, config::Value&&) override { throw NetworkFound{}; }
};

// As on the command line, a file comes before a shipped config of the same name.
void resolve_shipped_base(config::Value& document, const std::filesystem::path& folder) {
  config::Value* const base = document.is_object() ? document.find("base") : nullptr;
  if (base == nullptr || !base->is_string()) return;
  std::error_code ignored;
  const std::filesystem::path own = folder / base->string();
  if (std::filesystem::exists(own, ignored) && !std::filesystem::is_directory(own, ignored)) return;
  const std::filesystem::path configs = config::shipped_folder(platform::code_file());
  const std::filesystem::path shipped = configs / (base->string() + ".json");
  if (configs.empty() || !std::filesystem::is_regular_file(shipped, ignored)) return;
  const std::uint32_t line = base->line;
  *base = shipped.string();
  base->line = line;
}

}  // namespace

std::span<const std::pair<std::string_view, KeepRuns>> enum_names(KeepRuns) {
  static constexpr std::pair<std::string_view, KeepRuns> kNames[] = {
      {"none", KeepRuns::none}, {"first", KeepRuns::first}, {"all", KeepRuns::all}};
  return kNames;
}

const config::ObjectDescription& MetricConfig::description() {
  static const auto described =
      Description<MetricConfig>("metric", "A metric of each run. A plain string is a field.")
          .field("name", &MetricConfig::name, "Name in tables and charts. Default: the field or the column.")
          .field("field", &MetricConfig::field,
                 "A number of summary.json, such as test_accuracy, or the JSON pointer of a nested one, such as "
                 "/rewards/gini. wall_time_s is not allowed. A pointer can select an element of a list by name, as in "
                 "\"/compare/miners/Hospital A/together\". If the name is a number, such as 7, write name=7, because a "
                 "plain 7 is read as an index.")
          .field("column", &MetricConfig::column,
                 "A column of rounds.csv, instead of a field. For test_loss and test_auc, the name alone is enough as "
                 "a metric. test_auc is recorded before the last round only if there are two classes and one of them "
                 "is rare.")
          .field("round", &MetricConfig::round, "The round in which the column is read. Default: the last round.",
                 {.range = config::at_least(1)})
          .check([](const MetricConfig& metric, const ReportError& report_error) {
            if (metric.field.empty() == metric.column.empty()) report_error("", "expected one of field and column");
            if (metric.round && metric.column.empty()) report_error("round", "needs a column; set \"column\" too");
          });
  return described;
}

const config::ObjectDescription& SweepConfig::description() {
  static const auto described =
      Description<SweepConfig>("sweep", "Runs a grid of configs, each with the same seeds.")
          .field("$schema", &SweepConfig::schema, "Location of the JSON Schema, for editors only.")
          .field("description", &SweepConfig::description_text,
                 "A short description of the question that the sweep answers.")
          .field("base", &SweepConfig::base,
                 "The config that all cells are based on: a file, or the name of a shipped config.", {.required = true})
          .field("set", &SweepConfig::set,
                 "Changes of the base config in all cells. null removes a field. To change the base config from the "
                 "command line, replace this key, as in --set '/set={\"/rounds\": 5}'.")
          .field("axes", &SweepConfig::axes,
                 "The parameters of the sweep. The grid has all combinations of their values.", {.required = true})
          .field("repetitions", &SweepConfig::repetitions,
                 "Number of seeds for each cell. Repetition r has the same seed in every cell, so that cells can be "
                 "compared in pairs.",
                 {.range = config::between(1, kMostRepetitions)})
          .field("seed", &SweepConfig::seed,
                 "Seed of repetition 0; the others follow it. Default: the seed of the base config.")
          .field("metrics", &SweepConfig::metrics,
                 "The metrics to store for each run. The figures of require, least and most are added; without these, "
                 "at least one metric is required.")
          .field("require", &SweepConfig::require,
                 "Conditions that the means of a design must meet, such as \"round_s <= 60 s\". Each has a number of "
                 "summary.json, <= or >=, and a limit. The config's currency may follow a limit on cost, as in "
                 "\"cost/total <= 5 EUR\".")
          .field("in_runs", &SweepConfig::in_runs,
                 "The share of the runs in which all conditions must hold, such as \"95 %\". Default: the conditions "
                 "apply to the means.",
                 {.dimension = config::Dimension::share, .range = kLegalSharesOfRuns})
          .field(
              "least", &SweepConfig::least,
              "A number of summary.json, such as /cost/per_round. The answer is the design that meets the conditions "
              "with the least of it. `stakemine plan` searches it with few runs.")
          .field("most", &SweepConfig::most, "Instead of least: the number of which the answer has the most.")
          .field("target", &SweepConfig::target,
                 "A test accuracy. Adds the metrics time_to_target_s and bytes_to_target: the simulated time and the "
                 "bytes "
                 "until the first round that reaches it.",
                 {.range = config::between(0, 1)})
          .field(
              "baseline", &SweepConfig::baseline,
              "The cell with which all others are compared: a value for each axis, by name. Default: the first value "
              "of each axis.")
          .field("keep_runs", &SweepConfig::keep_runs,
                 "Which run directories to keep in addition to the tables: none, the first repetition of each cell, or "
                 "all. Each takes at least 1.3 MB.")
          .field("new_seeds", &SweepConfig::new_seeds,
                 "Whether `sweep` measures its recommendation again under new seeds, as `plan` always does. Default: "
                 "true.")
          .check([](const SweepConfig& sweep, const ReportError& report_error) {
            constexpr std::size_t kMostConditions = 32;
            if (sweep.least && sweep.most)
              report_error("most", "cannot be combined with least; expected one of the two");
            if (sweep.require && sweep.require->size() > kMostConditions)
              report_error("require", fmt::format("has too many conditions; expected at most {}", kMostConditions));
            if (sweep.in_runs && (!sweep.require || sweep.require->empty()))
              report_error("in_runs", R"(needs a condition; add one, such as "require": ["round_s <= 60 s"])");
            if (sweep.require && !sweep.has_goal()) {
              report_error("require", R"(needs "least" or "most", such as "least": "/cost/per_round")");
            } else if (sweep.metrics.empty() && !sweep.has_goal()) {
              report_error("metrics", R"(is missing or is empty; expected at least one metric, or "least" or "most")");
            }
            if (!sweep.baseline.is_null() && !sweep.baseline.is_object())
              report_error("baseline", "expected an object such as {\"alpha\": 2}");
          });
  return described;
}

SweepConfig read_sweep_config(const std::filesystem::path& file, const std::vector<config::Override>& overrides) {
  SweepConfig sweep;
  sweep.file = file.string();
  config::Reader reader{sweep.file, file.parent_path()};
  config::Value document = config::parse_json_file(file);
  config::refuse_stress_file(document, sweep.file);
  for (const config::Override& change : overrides) config::apply_override(document, change);
  resolve_shipped_base(document, file.parent_path());
  SweepConfig::description().read(&sweep, document, reader);
  reader.throw_if_errors();
  for (const char* field : {"time_to_target_s", "bytes_to_target"})
    if (sweep.target && std::ranges::find(sweep.metrics, field, &MetricConfig::field) == sweep.metrics.end())
      sweep.metrics.emplace_back().field = field;
  return sweep;
}

bool is_sweep_file(const std::filesystem::path& file) {
  if (std::error_code ignored; std::filesystem::is_fifo(file, ignored)) return false;  // A pipe is read only once.
  try {
    StopAtMiners stop;
    return config::parse_json_file(file, &stop).find("base") != nullptr;
  } catch (const NetworkFound&) {
    return false;
  } catch (const UserError&) {
    return false;
  }
}

void write_sweep_config(const SweepConfig& sweep, config::JsonWriter& writer) {
  SweepConfig::description().write(&sweep, writer);
}

}  // namespace stakemine::study

namespace stakemine::config {

void Codec<study::MetricConfig>::read(study::MetricConfig& out, const Value& value, const FieldOptions&,
                                      Reader& reader) {
  out.line = value.line;
  if (value.is_string()) {
    read_string(out.field, value, reader);
  } else {
    read_object(study::MetricConfig::description(), &out, value, reader);
  }
}

void Codec<study::MetricConfig>::write(const study::MetricConfig& value, const FieldOptions&, JsonWriter& writer) {
  writer.begin_object();
  const auto text = [&](std::string_view key, const std::string& words) {
    if (words.empty()) return;
    writer.key(key);
    writer.string(words);
  };
  text("name", value.name);
  text("field", value.field);
  text("column", value.column);
  if (value.round) {
    writer.key("round");
    writer.unsigned_integer(*value.round);
  }
  writer.end_object();
}

Value Codec<study::MetricConfig>::schema(const FieldOptions&, SchemaBuilder& builder) {
  return Value::make_object(
      {{"anyOf",
        Value::make_array({typed_schema("string"), object_schema(study::MetricConfig::description(), builder)})}});
}

}  // namespace stakemine::config
