// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/whatif.hpp"

#include "input/json/json.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/key_columns.hpp"
#include "report/page_data/page_json.hpp"
#include "report/store/result_figures.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/result_text.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// The curves need no more digits than a screen has pixels.
double with_digits(double value, int digits) {
  return std::strtod(fmt::format("{:.{}g}", value, digits).c_str(), nullptr);
}

RowRuns runs_of_answers(std::string name, std::span<const TargetAnswer> seeds) {
  RowRuns row{std::move(name)};
  for (const TargetAnswer& seed : seeds) row.runs.push_back(&seed.record);
  return row;
}

// Writes each key figure under its label. One seed has its text and its number. Several seeds have the texts of the
// first seed and of their range.
void write_key_figures(config::JsonWriter& json, std::span<const TargetAnswer> seeds) {
  const RowRuns row = runs_of_answers("", seeds);
  config::Value figures = config::Value::make_object();
  const auto add = [&](const std::string& path, const std::vector<double>& values) {
    const std::string low = format_result(path, std::ranges::min(values)), high = format_result(path, std::ranges::max(values));
    const config::Value range = low == high ? low : low + " to " + high;
    figures.set(figure_of(path).label,
                config::Value::make_array({format_result(path, values.front()), seeds.size() > 1 ? range : values.front()}));
  };
  for (const std::string& path : key_paths({&row, 1})) add(path, key_values(row, path));
  // A round may be shorter only because it does less.
  std::vector<double> rates;
  for (const TargetAnswer& seed : seeds)
    if (seed.judgement.measure == experiment::Measure::time && seed.virtual_time_s > 0)
      rates.push_back(seed.useful_shards / seed.virtual_time_s);
  if (!rates.empty()) add("useful_rate", rates);
  json.key("key_figures");
  json.value(figures);
}

void write_first_seed(config::JsonWriter& json, const TargetAnswer& answer) {
  PageMembers members{json};
  members.text("digest", answer.digest);
  members.count("miners", answer.miners);
  members.count("rounds", answer.rounds);
  members.flag("interrupted", answer.interrupted);
  members.number("virtual_time_s", answer.virtual_time_s);
  members.number("test_accuracy", answer.test_accuracy);
  members.nullable("time_to_target_s", answer.time_to_target_s);
  const ResultFigure figure = figure_of(path_of(answer.judgement.measure));
  members.object("measure", [&] {
    members.text("path", figure.path);
    members.text("label", figure.label);
    members.text("unit", name_of(figure.unit));
    members.number("value", answer.judgement.value);
  });
  if (!answer.problem.empty()) members.text("problem", answer.problem);
  if (!answer.warning.empty()) members.text("warning", answer.warning);
  members.number("lost_share", answer.lost_share);
  if (is_loss_shown(answer.lost_share)) members.text("loss", loss_words(answer.lost_share));
  members.number("useful_shards", answer.useful_shards);
  members.object("curve", [&] {
    members.column("x", answer.time_s, [](double x) { return with_digits(x, 5); });
    members.column("y", answer.accuracy, [](double y) { return with_digits(y, 4); });
  });
}

Findings findings_of_combinations(const study::Sweep& sweep, std::span<const TargetAnswer> answers) {
  constexpr std::size_t kMostRows = 20;
  const std::size_t seeds = answers.size() / sweep.cell_count();
  std::vector<RowRuns> rows;
  for (std::size_t cell = 0; cell < sweep.cell_count(); ++cell)
    rows.push_back(runs_of_answers(sweep.name(cell), answers.subspan(cell * seeds, seeds)));
  const std::span shown = std::span{rows}.first(std::min(kMostRows, rows.size()));
  Findings findings{fmt::format("{}, {}{}", plural(rows.size(), "combination"), plural(seeds, "seed"), seeds > 1 ? " (mean ± 95 % CI)" : "")};
  ResultTable table{.topic = "cells"};
  if (shown.size() < rows.size()) table.caption = fmt::format("the first {}; the sliders reach all", shown.size());
  table.add_words("values", shown, [](const RowRuns& row) { return row.name; });
  const auto prices = sweep.config(0).prices;
  add_key_columns(table, shown, {}, prices ? prices->currency : "");
  findings.add(std::move(table));
  add_notes(findings, rows);
  return findings;
}

}  // namespace

void write_answer(config::JsonWriter& json, const TargetAnswer& answer) {
  write_first_seed(json, answer);
  write_key_figures(json, {&answer, 1});
}

std::string WhatIf::text() const {
  return result_text(findings_of_combinations(*sweep_, answers_));
}

void WhatIf::write_page(std::ostream& out, const Manifest& manifest) const {
  constexpr std::size_t kMostBytesOfConfig = 64'000;
  PagePaths paths;
  paths.add_config(config::to_json(question_.config));
  for (const WhatIfControl& control : question_.controls)
    paths.add_config(config::to_json(config::Value::make_object({{control.pointer, control.values}})));
  write_whole_page(out, PageKind::whatif, manifest, [&](config::JsonWriter& json, PageMembers& members) {
    const config::Value* const description = question_.config.find("description");
    const bool is_described = description != nullptr && description->is_string() && !description->string().empty();
    members.text("title", is_described ? description->string() : std::filesystem::path{question_.file}.stem().string());
    members.number("target", question_.target_accuracy);
    members.count("seeds", question_.seeds);
    json.key("result");
    findings_of_combinations(*sweep_, answers_).write_parts(json);
    members.value("config", config::to_json(question_.config).size() <= kMostBytesOfConfig ? question_.config : nullptr);
    members.objects("controls", question_.controls, [&](const WhatIfControl& control) {
      members.text("pointer", control.pointer);
      members.count("own", control.own);
      members.value("values", control.values);
    });
    members.objects("cells", indices_below(answers_.size() / question_.seeds), [&](std::size_t cell) {
      const auto seeds = std::span{answers_}.subspan(cell * question_.seeds, question_.seeds);
      write_first_seed(json, seeds.front());
      write_key_figures(json, seeds);
      members.column("times", seeds, [](const TargetAnswer& seed) { return seed.time_to_target_s; });
    });
  }, paths);
}

}  // namespace stakemine::report
