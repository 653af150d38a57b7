// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/scale_page.hpp"

#include "stakemine/input/json_writer.hpp"

#include "report/answer/decision_effects.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/answer/scale_decision.hpp"
#include "report/page_data/page_json.hpp"
#include "report/store/advice.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/wording.hpp"
#include "study/judge/decision.hpp"

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using statistics::Estimate;
using study::MeasureSummary;

// Writes mean, interval and number of repetitions of every measure as columns over the cells first, first + step, ….
void write_measures(PageMembers& members, const StudyResult& study, std::uint64_t first, std::uint64_t step) {
  for (std::size_t measure = 0; measure < study.measures.size(); ++measure) {
    std::vector<MeasureSummary> cells;
    for (std::uint64_t cell = first; cell < study.cells.size(); cell += step)
      cells.push_back(study.estimate(cell, measure));
    members.object(study.measures[measure], [&] {
      members.column("count", cells, [](const auto& s) { return s.count; });
      members.column("mean", cells, [](const auto& s) { return s.count > 0 ? std::optional{s.mean} : std::nullopt; });
      members.column("low", cells,
                     [](const auto& s) { return s.student ? std::optional{s.student->low} : std::nullopt; });
      members.column("high", cells,
                     [](const auto& s) { return s.student ? std::optional{s.student->high} : std::nullopt; });
    });
  }
}

void write_estimate(PageMembers& members, std::string_view name, const Estimate& estimate) {
  members.object(name, [&] {
    members.number("value", estimate.value);
    members.number("low", estimate.interval.low);
    members.number("high", estimate.interval.high);
  });
}

void write_fits(PageMembers& members, const ScaleReport& report) {
  members.object("fits", [&] {
    if (const auto& law = report.fits.universal.law) {
      members.object("universal", [&] {
        write_estimate(members, "per_node", law->per_node);
        write_estimate(members, "contention", law->contention);
        write_estimate(members, "coherency", law->coherency);
        if (law->peak_nodes) write_estimate(members, "peak_nodes", *law->peak_nodes);
      });
    }
    if (const auto& law = report.fits.amdahl.law) {
      members.object("amdahl", [&] {
        write_estimate(members, "per_node", law->per_node);
        write_estimate(members, "serial_share", law->serial_share);
      });
    }
    members.objects("growth", indices_below(report.fits.cost_growth.size()), [&](std::size_t i) {
      members.text("threads", report.simulator.cells[i][1]);
      if (const auto& law = report.fits.cost_growth[i].law) {
        members.object("law", [&] { write_estimate(members, "exponent", law->exponent); });
      }
    });
  });
}

void write_limits(PageMembers& members, const ScaleReport& report) {
  members.objects("gains", report.limits, [&](const study::LimitGain& gain) {
    const study::SpeedFactor& factor = gain.factor;
    members.text("without", limit_name(gain));
    members.text("measured", measured_on(gain));
    members.text("change", set_arguments(gain.set));
    members.flag("is_idle", factor.value < 1.01 || (factor.interval && factor.interval->low <= 1));
    write_estimate(members, "factor",
                   {factor.value, factor.interval.value_or(statistics::Interval{factor.value, factor.value})});
  });
  members.objects("advised", std::views::reverse(report.search.sizes), [&](const auto& size) {
    members.count("nodes", size.nodes);
    members.number("round_s", size.advised_round_s);
    members.number("speed_up", size.advised_speed_up);
  });
}

void write_decided_line(PageMembers& members, std::string_view name, const std::optional<study::DecisionLine>& line) {
  if (!line) return;
  members.object(name, [&] {
    const study::DecidedDesign& design = line->design;
    members.count("nodes", design.nodes);
    members.flag("is_as_written", design.set.empty());
    write_estimate(members, "time_s",
                   {design.time_s, design.interval.value_or(statistics::Interval{design.time_s, design.time_s})});
    members.number("throughput", line->throughput);
    members.objects("curve", line->curve, [&](const study::CurvePoint& point) {
      members.count("nodes", point.nodes);
      members.number("time_s", point.time_s);
      members.number("speed_up", point.speed_up);
      members.number("throughput", point.throughput);
      members.text("loss", loss_words(point.lost_share, point.lost_work));
    });
  });
}

void write_throughputs(PageMembers& members, const study::Decision& decision) {
  members.object("throughput", [&] {
    members.flag("counts_flop", decision.counts_flop);
    members.objects("as_written", decision.as_written, [&](const study::CurvePoint& point) {
      members.count("nodes", point.nodes);
      members.number("throughput", point.throughput);
      members.text("loss", loss_words(point.lost_share, point.lost_work));
    });
  });
}

void write_sentences(PageMembers& members, const ScaleReport& report) {
  const std::vector<std::string> sentences = describe(report);
  const std::uint64_t failures = failure_count(report.simulator);
  std::vector<std::string> story;
  if (!report.is_complete) story.emplace_back("The study was interrupted. This page shows the finished part.");
  if (failures > 0) story.push_back(fmt::format("{} failed (failures.csv).", plural(failures, "run")));
  for (const std::uint64_t nodes : report.diverged)
    story.push_back(fmt::format("With {} the digest depends on the number of threads, which is {}.",
                                plural(nodes, "node"), report.cause_of_divergence));
  members.flag("notice", !report.is_complete || failures > 0 || !report.diverged.empty());
  members.flag("is_in_real_time", report.is_in_real_time);
  members.flag("has_unlike_medians", report.fits.has_unlike_medians);
  members.texts("story", story);
  members.text("kind_text", sentences.front());
  members.texts("growth_text", std::vector<std::string>(sentences.begin() + 1, sentences.end()));
}

}  // namespace

void render_scale_page(std::ostream& out, const ScaleReport& report, std::string_view resolved_config,
                       const Manifest& manifest) {
  write_whole_page(out, PageKind::scale, manifest, [&](config::JsonWriter& json, PageMembers& members) {
    members.text("title", report.title);
    write_page_findings(json, findings_of(report));
    members.count("rounds", report.rounds);
    members.count("seed", report.seed);
    if (report.is_service) members.flag("is_service", true);
    members.object("time_units", [&] {
      for (const char* measure : {"round_time_s", "time_to_target_s"})
        members.number(measure, ScaleSize{report.network, 0}.time_unit(measure));
    });
    write_sentences(members, report);
    members.column("losses", indices_below(report.network.cells.size()), [&](std::size_t size) {
      const ScaleSize own{report.network, size};
      const double shards = own.mean("lost_share").value_or(0);
      return loss_words(shards, own.mean("lost_work_share").value_or(shards));
    });
    if (report.target) members.text("target", target_words(report));
    if (!report.quality.empty()) {
      members.text("quality", report.quality);
      members.text("quality_label", quality_label(report));
    }
    members.objects("metrics", report.metrics, [&](const std::string& column) {
      members.text("measure", column);
      members.text("label", label_of_scale_column(column));
    });
    members.list("nodes", report.network.cells, [&](const auto& cell) { json.unsigned_integer(std::stoull(cell[0])); });
    members.object("network", [&] { write_measures(members, report.network, 0, 1); });
    const std::uint64_t threads = report.simulator.cells.size() / report.network.cells.size();
    members.objects("simulator", indices_below(threads), [&](std::size_t first) {
      members.text("threads", report.simulator.cells[first][1]);
      members.object("measures", [&] { write_measures(members, report.simulator, first, threads); });
    });
    write_limits(members, report);
    if (report.search.decision != nullptr) {
      write_decided_line(members, "decision", report.search.decision->own);
      write_decided_line(members, "hardware", report.search.decision->hardware);
      if (report.search.decision->own && is_ranked_by_throughput(report))
        write_throughputs(members, *report.search.decision);
      if (report.search.decision->own)
        members.objects("cards", cards_of_decision(report), [&](const DecisionCard& card) {
          members.text("name", card.name);
          members.text("value", card.value);
          members.text("note", card.note);
        });
    }
    write_fits(members, report);
    write_page_config(json, resolved_config);
  });
}

}  // namespace stakemine::report
