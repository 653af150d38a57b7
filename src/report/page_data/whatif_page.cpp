// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/json.hpp"
#include "stakemine/report/json_members.hpp"
#include "stakemine/report/result_figures.hpp"
#include "stakemine/report/whatif.hpp"

#include "core/text_stream.hpp"
#include "report/page_data/page_json.hpp"
#include "report/page_data/page_parts.hpp"
#include "report/text/judgement_words.hpp"

#include <cstdlib>
#include <filesystem>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// The curves need no more digits than a screen has pixels.
std::vector<double> with_digits(const std::vector<double>& values, int digits) {
  std::vector<double> shorter;
  shorter.reserve(values.size());
  for (const double value : values)
    shorter.push_back(std::strtod(fmt::format("{:.{}g}", value, digits).c_str(), nullptr));
  return shorter;
}

}  // namespace

void write_answer(config::JsonWriter& json, const TargetAnswer& answer) {
  JsonMembers members{json};
  members.text("digest", answer.digest);
  members.count("miners", answer.miners);
  members.count("rounds", answer.rounds);
  members.flag("interrupted", answer.interrupted);
  members.number("virtual_time_s", answer.virtual_time_s);
  members.number("test_accuracy", answer.test_accuracy);
  json.key("time_to_target_s");
  answer.time_to_target_s ? json.number(*answer.time_to_target_s) : json.null();
  const ResultFigure figure = figure_of(path_of(answer.judgement.measure));
  json.key("measure");
  json.begin_object();
  members.text("path", figure.path);
  members.text("label", figure.label);
  members.text("unit", name_of(figure.unit));
  members.number("value", answer.judgement.value);
  json.end_object();
  if (!answer.problem.empty()) members.text("problem", answer.problem);
  if (!answer.warning.empty()) members.text("warning", answer.warning);
  members.number("lost_share", answer.lost_share);
  if (is_loss_shown(answer.lost_share)) members.text("loss", loss_words(answer.lost_share));
  members.number("useful_shards", answer.useful_shards);
  json.key("curve");
  json.begin_object();
  members.numbers("x", with_digits(answer.time_s, 5));
  members.numbers("y", with_digits(answer.accuracy, 4));
  json.end_object();
}

void WhatIf::write_page(std::ostream& out, const Manifest& manifest) const {
  constexpr std::size_t kMostConfigBytes = 64'000;
  TextStream text;
  config::JsonTextWriter json{text, config::Layout::compact};
  JsonMembers members{json};
  json.begin_object();
  const config::Value* const description = question_.config.find("description");
  const bool is_described = description != nullptr && description->is_string() && !description->string().empty();
  members.text("title", is_described ? description->string() : std::filesystem::path{question_.file}.stem().string());
  members.number("target", question_.target_accuracy);
  members.count("seeds", question_.seeds);
  json.key("config");
  config::to_json(question_.config).size() <= kMostConfigBytes ? json.value(question_.config) : json.null();
  json.key("controls");
  json.begin_array();
  for (const WhatIfControl& control : question_.controls) {
    json.begin_object();
    members.text("pointer", control.pointer);
    members.count("own", control.own);
    json.key("values");
    json.begin_array();
    for (const config::Value& value : control.values) json.value(value);
    json.end_array();
    json.end_object();
  }
  json.end_array();
  json.key("cells");
  json.begin_array();
  for (std::size_t first = 0; first < answers_.size(); first += question_.seeds) {
    json.begin_object();
    write_answer(json, answers_[first]);
    json.key("times");
    json.begin_array();
    for (std::size_t trial = first; trial < first + question_.seeds; ++trial)
      answers_[trial].time_to_target_s ? json.number(*answers_[trial].time_to_target_s) : json.null();
    json.end_array();
    if (answers_[first].judgement.measure != experiment::Measure::accuracy) {
      std::vector<double> values;
      for (std::size_t trial = first; trial < first + question_.seeds; ++trial)
        if (const auto value = answers_[trial].judgement.value) values.push_back(*value);
      members.numbers("values", with_digits(values, 5));
    }
    json.end_object();
  }
  json.end_array();
  write_page_origin(json, manifest);
  json.end_object();
  assemble_page(out, PageKind::whatif, without_markup(std::move(text).str()));
}

}  // namespace stakemine::report
