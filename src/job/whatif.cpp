// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/whatif.hpp"

#include "stakemine/config/axis.hpp"
#include "stakemine/config/changes.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/study/journal.hpp"

#include "config/spellings.hpp"
#include "experiment/summary/warning_kinds.hpp"
#include "input/json/json.hpp"
#include "job/study_session.hpp"
#include "report/answer/key_columns.hpp"
#include "report/page_data/shares.hpp"
#include "report/store/csv_writer.hpp"
#include "report/text/judgement_words.hpp"

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <stop_token>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

const config::Value* value_at(const config::Value& document, const std::vector<std::string>& path) {
  const config::Value* found = &document;
  std::string key;
  for (const std::string& token : path) {
    if (found->is_array()) {
      const std::vector<std::size_t> named = config::elements_named(found->array(), key, token);
      found = named.empty() ? nullptr : &found->array()[named.front()];
    } else {
      key = config::key_in(*found, token);
      found = found->find(key);
    }
    if (found == nullptr) return nullptr;
  }
  return found;
}

// The field's value after the config was read, so that "1 Gbit/s" and 1e9 are equal. null if it has none.
config::Value value_when_read(const WhatIfQuestion& question, const config::Value& document,
                              const std::vector<std::string>& path) {
  const auto folder = std::filesystem::path{question.file}.parent_path();
  config::ValueBuilder resolved;
  experiment::write_config(experiment::read_config_value(document, question.file, folder.string()), resolved);
  const config::Value whole = resolved.take();
  const config::Value* const found = value_at(whole, path);
  return found != nullptr ? *found : config::Value{};
}

study::SweepConfig grid_of(const WhatIfQuestion& question) {
  study::SweepConfig grid;
  grid.file = question.file;
  grid.base.path = question.file;
  // Runs for comparison take time and are not shown.
  const auto set = [&](const char* field, config::Value value) {
    grid.set.list.push_back({{"report", field}, std::move(value)});
  };
  set("attack_baselines", false);
  set("fault_baselines", false);
  set("privacy_costs", false);
  set("split_pairs", 0);
  for (const WhatIfControl& control : question.controls) {
    config::AxisConfig axis;
    axis.name = axis.pointer = control.pointer;
    axis.values = control.values;
    grid.axes.push_back(std::move(axis));
  }
  grid.repetitions = question.seeds;
  grid.target = question.target_accuracy;
  return grid;
}

// Splits a list at its commas, but not within JSON objects, arrays and strings.
std::vector<std::string> split_values(std::string_view text) {
  std::vector<std::string> parts(1);
  int depth = 0;
  bool in_string = false, is_escaped = false;
  for (const char c : text) {
    if (c == '"' && !is_escaped) in_string = !in_string;
    is_escaped = in_string && c == '\\' && !is_escaped;
    if (!in_string) depth += c == '{' || c == '[' ? 1 : c == '}' || c == ']' ? -1 : 0;
    if (c == ',' && depth == 0 && !in_string) {
      parts.emplace_back();
    } else if (c != ' ' || !parts.back().empty()) {
      parts.back() += c;
    }
  }
  return parts;
}

}  // namespace

WhatIfControl WhatIfControl::parse(const std::string& text) {
  const std::size_t equals = text.find('=');
  if (equals == std::string::npos || !text.starts_with('/'))
    throw UserError(fmt::format(
        "--vary: \"{}\" is not legal; expected such as \"/network/hub/bandwidth=10 Mbit/s,1 Gbit/s\"", text));
  WhatIfControl control;
  control.pointer = text.substr(0, equals);
  for (const std::string& value : split_values(std::string_view{text}.substr(equals + 1))) {
    if (value.empty())
      throw UserError(fmt::format("--vary: {} has an empty value; expected values between single commas", text));
    control.values.push_back(config::Override::parse(control.pointer + "=" + value).value);
  }
  return control;
}

TargetAnswer answer_target(const experiment::RunResult& result, std::size_t points) {
  const experiment::Summary& summary = result.summary;
  TargetAnswer answer;
  answer.judgement = experiment::judge(summary);
  // The hub interrupts long runs by itself, and its page says so.
  if (!summary.interrupted || answer.judgement.outcome != experiment::Outcome::cut_short)
    answer.problem = problem_sentence(summary, answer.judgement);
  if (summary.interrupted && summary.rounds == 0)
    answer.problem = "No round ended in the time that this preview has. Choose fewer miners, or run and keep it.";
  answer.lost_share = experiment::lost_share(summary);
  answer.useful_shards = summary.useful_shards.value_or(0);
  answer.record = record_of(result);
  for (const auto& [topic, text, kind] : answer.record.notes)
    if (experiment::warning_kind(kind).is_warning() && kind != "unusable_run")
      answer.warning += (answer.warning.empty() ? "" : " ") + capitalised(text) + ".";
  const protocol::MetricId column{column_of(answer.judgement.measure)};
  std::vector<const experiment::RoundRecord*> evaluated;
  for (const experiment::RoundRecord& round : result.rounds)
    if (answer.judgement.measure != experiment::Measure::time && round.metrics[column] &&
        std::isfinite(*round.metrics[column]))
      evaluated.push_back(&round);
  answer.digest = summary.digest;
  answer.miners = summary.miners;
  answer.rounds = summary.rounds;
  answer.interrupted = summary.interrupted;
  answer.virtual_time_s = summary.virtual_time_s;
  answer.test_accuracy = summary.test_accuracy.value_or(0);
  answer.time_to_target_s = summary.time_to_target_s.value_or(std::nullopt);
  for (const std::size_t place : even_steps(evaluated.size(), points)) {
    answer.time_s.push_back(*(*evaluated[place])["virtual_time_s"]);
    answer.accuracy.push_back(*evaluated[place]->metrics[column]);
  }
  return answer;
}

WhatIf::WhatIf(WhatIfQuestion question) : question_(std::move(question)) {
  std::uint64_t cells = 1;
  for (WhatIfControl& control : question_.controls) {
    complete(control);
    cells *= control.values.size();
    if (cells > kMostCombinations)
      throw UserError(fmt::format("{}: the values have more than {} combinations; expected fewer values",
                                  control.pointer, kMostCombinations));
  }
  sweep_ = std::make_unique<study::Sweep>(grid_of(question_), question_.config);
  answers_.resize(sweep_->trial_count());
  // Long curves get fewer points if there are many, so that the page stays small.
  constexpr std::size_t kPointsOfAllCurves = 24'000, kMostPoints = 400;
  const std::size_t points = std::clamp<std::size_t>(kPointsOfAllCurves / cells, 2, kMostPoints);
  sweep_->measure_by([this, points](const study::Trial& trial, const experiment::ExperimentConfig&,
                                    const experiment::RunResult& result) -> study::Figures {
    TargetAnswer& answer = answers_[trial.cell * question_.seeds + trial.repetition];
    answer = answer_target(result, trial.repetition == 0 ? points : 2);
    return {};
  });
}

void WhatIf::complete(WhatIfControl& control) const {
  const std::vector<std::string> path = config::pointer_tokens(control.pointer);
  if (path.empty())
    throw UserError(
        fmt::format("{}: is not a JSON pointer; expected one such as /network/hub/bandwidth", control.pointer));
  if (path.front() == "seed" || path.front() == "report")
    throw UserError(fmt::format("{}: does not change the network; expected another field", control.pointer));
  std::vector<config::Value> values, read;  // as written, and when read
  const auto add = [&](const config::Value& written, config::Value meaning) {
    const auto same = std::ranges::find(read, config::to_json(meaning), [](const auto& one) { return to_json(one); });
    if (same != read.end()) return static_cast<std::size_t>(same - read.begin());
    values.push_back(written);
    read.push_back(std::move(meaning));
    return values.size() - 1;
  };
  for (const config::Value& value : control.values) {
    config::Value changed = question_.config;
    config::apply_override(changed, {path, value});
    add(value, value_when_read(question_, changed, path));
  }
  const config::Value own = value_when_read(question_, question_.config, path);
  const config::Value* const written = value_at(question_.config, path);
  const std::size_t listed = values.size();
  control.own = add(written != nullptr ? *written : own, own);
  if (values.size() > listed) {  // moves it before the first larger value
    config::AxisConfig listed_and_own;
    listed_and_own.pointer = control.pointer;
    listed_and_own.values = read;
    const config::Axis axis = config::make_axis(listed_and_own, "");
    const auto larger = std::ranges::find_if(axis.points, [&](const config::AxisPoint& point) {
      return !point.number || *point.number > *axis.points.back().number;
    });
    control.own = std::min<std::size_t>(listed, static_cast<std::size_t>(larger - axis.points.begin()));
    std::rotate(values.begin() + static_cast<std::ptrdiff_t>(control.own), values.end() - 1, values.end());
  }
  control.values = std::move(values);
}

bool WhatIf::run(const std::vector<study::CellEstimate>& estimates, study::StudyOptions options) {
  std::stop_source source;
  const std::stop_callback forward{options.stop, [&] { source.request_stop(); }};
  TrialCallback observer{[&source, next = options.observer](const study::TrialRecord& record, double share) {
    if (!record.failure.empty()) source.request_stop();  // The first trial that fails ends the study.
    if (next != nullptr) next->trial_finished(record, share);
  }};
  options.stop = source.get_token();
  options.observer = &observer;
  options.target_accuracy = question_.target_accuracy;
  study::Journal journal = study::Journal::in_memory();
  const bool is_complete = study::run_study(*sweep_, estimates, journal, options);
  for (const study::TrialRecord& record : journal.records())
    if (!record.failure.empty())
      throw UserError(
          fmt::format("{}: {}: {}", question_.file, sweep_->name(sweep_->trial(record.trial).cell), record.failure));
  return is_complete;
}

void WhatIf::write_table(std::ostream& out) const {
  CsvWriter csv{out};
  for (const config::Axis& axis : sweep_->axes()) csv.cell(axis.name);
  csv.header({"repetition", "seed", "digest", "time_to_target_s", "test_accuracy", "virtual_time_s", "lost_share",
              "useful_shards"});
  for (std::uint64_t index = 0; index < answers_.size(); ++index) {
    const TargetAnswer& answer = answers_[index];
    if (answer.digest.empty()) continue;
    const study::Trial trial = sweep_->trial(index);
    const std::vector<std::size_t> points = sweep_->points(trial.cell);
    for (std::size_t i = 0; i < points.size(); ++i) csv.cell(sweep_->axes()[i].points[points[i]].label);
    csv.cell(trial.repetition);
    csv.cell(trial.seed);
    csv.cell(answer.digest);
    csv.cell(answer.time_to_target_s);
    const experiment::Measure measure = answer.judgement.measure;
    const bool has_classes = measure == experiment::Measure::accuracy || measure == experiment::Measure::auc;
    csv.cell(has_classes ? std::optional{answer.test_accuracy} : std::nullopt);
    csv.cell(answer.virtual_time_s);
    csv.cell(answer.lost_share);
    csv.cell(answer.useful_shards);
    csv.end_row();
  }
}

}  // namespace stakemine::report
