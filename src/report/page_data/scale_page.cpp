// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/scale_page.hpp"

#include "stakemine/config/json_writer.hpp"
#include "stakemine/report/advice.hpp"
#include "stakemine/report/answer.hpp"
#include "stakemine/report/json_members.hpp"
#include "stakemine/report/wording.hpp"

#include "core/text_stream.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/page_data/page_json.hpp"
#include "report/page_data/page_parts.hpp"
#include "report/text/judgement_words.hpp"

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using config::JsonTextWriter;
using statistics::Estimate;
using study::MeasureSummary;

void write_optional(JsonTextWriter& json, const std::optional<double>& value) {
  value ? json.number(*value) : json.null();
}

// Writes mean, interval and number of repetitions of every measure as columns over the cells first, first + step, ….
void write_measures(JsonTextWriter& json, const StudyResult& study, std::uint64_t first, std::uint64_t step) {
  const auto column = [&](std::string_view name, std::size_t measure, auto value_of) {
    json.key(name);
    json.begin_array();
    for (std::uint64_t cell = first; cell < study.cells.size(); cell += step) value_of(study.summary(cell, measure));
    json.end_array();
  };
  json.begin_object();
  for (std::size_t measure = 0; measure < study.measures.size(); ++measure) {
    json.key(study.measures[measure]);
    json.begin_object();
    column("count", measure, [&](const MeasureSummary& s) { json.unsigned_integer(s.count); });
    column("mean", measure,
           [&](const MeasureSummary& s) { write_optional(json, s.count > 0 ? std::optional{s.mean} : std::nullopt); });
    column("low", measure, [&](const MeasureSummary& s) {
      write_optional(json, s.student ? std::optional{s.student->low} : std::nullopt);
    });
    column("high", measure, [&](const MeasureSummary& s) {
      write_optional(json, s.student ? std::optional{s.student->high} : std::nullopt);
    });
    json.end_object();
  }
  json.end_object();
}

void write_estimate(JsonTextWriter& json, std::string_view name, const Estimate& estimate) {
  JsonMembers members{json};
  json.key(name);
  json.begin_object();
  members.number("value", estimate.value);
  members.number("low", estimate.interval.low);
  members.number("high", estimate.interval.high);
  json.end_object();
}

void write_fits(JsonTextWriter& json, const ScaleReport& report) {
  JsonMembers members{json};
  json.key("fits");
  json.begin_object();
  if (const auto& law = report.fits.universal.law) {
    json.key("universal");
    json.begin_object();
    write_estimate(json, "per_node", law->per_node);
    write_estimate(json, "contention", law->contention);
    write_estimate(json, "coherency", law->coherency);
    if (law->peak_nodes) write_estimate(json, "peak_nodes", *law->peak_nodes);
    json.end_object();
  }
  if (const auto& law = report.fits.amdahl.law) {
    json.key("amdahl");
    json.begin_object();
    write_estimate(json, "per_node", law->per_node);
    write_estimate(json, "serial_share", law->serial_share);
    json.end_object();
  }
  json.key("growth");
  json.begin_array();
  for (std::size_t i = 0; i < report.fits.cost_growth.size(); ++i) {
    json.begin_object();
    members.text("threads", report.simulator.cells[i][1]);
    if (const auto& law = report.fits.cost_growth[i].law) {
      json.key("law");
      json.begin_object();
      write_estimate(json, "exponent", law->exponent);
      json.end_object();
    }
    json.end_object();
  }
  json.end_array();
  json.end_object();
}

void write_limits(JsonTextWriter& json, const ScaleReport& report) {
  JsonMembers members{json};
  json.key("gains");
  json.begin_array();
  for (const study::LimitGain& gain : report.limits) {
    const study::SpeedFactor& factor = gain.factor;
    json.begin_object();
    members.text("without", limit_name(gain));
    members.text("change", set_arguments(gain.set));
    members.flag("is_idle", factor.value < 1.01 || (factor.interval && factor.interval->low <= 1));
    write_estimate(json, "factor",
                   {factor.value, factor.interval.value_or(statistics::Interval{factor.value, factor.value})});
    json.end_object();
  }
  json.end_array();
  json.key("advised");
  json.begin_array();
  for (auto size = report.search.sizes.rbegin(); size != report.search.sizes.rend(); ++size) {
    json.begin_object();
    members.count("nodes", size->nodes);
    members.number("round_s", size->advised_round_s);
    members.number("speed_up", size->advised_speed_up);
    json.end_object();
  }
  json.end_array();
}

void write_sentences(JsonTextWriter& json, const ScaleReport& report) {
  const std::vector<std::string> sentences = describe(report);
  const std::uint64_t failures = failure_count(report.simulator);
  std::vector<std::string> story;
  if (!report.is_complete) story.emplace_back("The study was interrupted. This page shows the finished part.");
  if (failures > 0) story.push_back(fmt::format("{} failed (failures.csv).", plural(failures, "run")));
  for (const std::uint64_t nodes : report.diverged)
    story.push_back(fmt::format("With {} the digest depends on the number of threads, which is {}.",
                                plural(nodes, "node"), report.cause_of_divergence));
  JsonMembers members{json};
  members.flag("notice", !report.is_complete || failures > 0 || !report.diverged.empty());
  members.flag("is_in_real_time", report.is_in_real_time);
  members.texts("story", story);
  members.text("kind_text", sentences.front());
  members.texts("growth_text", std::vector<std::string>(sentences.begin() + 1, sentences.end()));
}

}  // namespace

void render_scale_page(std::ostream& out, const ScaleReport& report, std::string_view resolved_config,
                       const Manifest& manifest) {
  TextStream text;
  JsonTextWriter json{text, config::Layout::compact};
  JsonMembers members{json};
  json.begin_object();
  members.text("title", report.title);
  write_page_findings(json, findings_of(report));
  members.count("rounds", report.rounds);
  members.count("seed", report.seed);
  write_sentences(json, report);
  std::vector<std::string> losses;
  for (std::size_t size = 0; size < report.network.cells.size(); ++size)
    losses.push_back(loss_words(ScaleSize{report.network, size}.mean("lost_share").value_or(0)));
  members.texts("losses", losses);
  if (report.target) members.text("target", target_words(report));
  if (!report.quality.empty()) {
    members.text("quality", report.quality);
    members.text("quality_label", quality_label(report));
  }
  json.key("nodes");
  json.begin_array();
  for (const auto& cell : report.network.cells) json.unsigned_integer(std::stoull(cell[0]));
  json.end_array();
  json.key("network");
  write_measures(json, report.network, 0, 1);
  json.key("simulator");
  json.begin_array();
  const std::uint64_t threads = report.simulator.cells.size() / report.network.cells.size();
  for (std::uint64_t first = 0; first < threads; ++first) {
    json.begin_object();
    members.text("threads", report.simulator.cells[first][1]);
    json.key("measures");
    write_measures(json, report.simulator, first, threads);
    json.end_object();
  }
  json.end_array();
  write_limits(json, report);
  write_fits(json, report);
  write_page_config(json, resolved_config);
  write_page_origin(json, manifest);
  json.end_object();
  assemble_page(out, PageKind::scale, without_markup(std::move(text).str()));
}

}  // namespace stakemine::report
