// SPDX-License-Identifier: Apache-2.0
// The files in which `scale` stores the limits that it has found: limits.csv, advice.json and the base configs.
#include "stakemine/config/changes.hpp"
#include "stakemine/report/advice.hpp"
#include "stakemine/report/csv_writer.hpp"
#include "stakemine/report/scale_report.hpp"

#include "report/answer/finding.hpp"
#include "study/probes.hpp"

#include <algorithm>

namespace stakemine::report {
namespace {

void write_limit_rows(std::ostream& out, const std::vector<study::LimitGain>& rows) {
  CsvWriter csv{out};
  csv.header({"without", "times_as_fast", "low", "high"});
  for (const auto& [limit, factor, set] : rows) {
    csv.cell(limit);
    csv.cell(factor.value);
    factor.interval ? csv.cell(factor.interval->low) : csv.cell("");
    factor.interval ? csv.cell(factor.interval->high) : csv.cell("");
    csv.end_row();
  }
}

// The pointers of the first few fields.
std::string fields_text(const study::Remedy& remedy) {
  constexpr std::size_t kMostFields = 12;
  std::string text;
  for (std::size_t index = 0; index < std::min(remedy.set.size(), kMostFields); ++index)
    text += (index == 0 ? "" : " ") + config::pointer_of(remedy.set[index].path);
  return remedy.set.size() > kMostFields ? text + " and more" : text;
}

Advice advice_for(const study::SizeLimits& size, const study::Remedy& remedy) {
  Advice advice{advice_base_name(size.nodes), remedy.set, remedy.metric, remedy.before, remedy.after};
  advice.details.push_back({"nodes", size.nodes});
  advice.details.push_back({"limit", listed_words(remedy.limits)});
  if (remedy.kind) {
    advice.details.push_back({"kind", study::name_of(*remedy.kind)});
    advice.details.push_back({"lost_share", remedy.lost_share});
  }
  const auto add_figure = [&](const std::string& name, const std::optional<study::BeforeAndAfter>& figure) {
    if (!figure) return;
    advice.details.push_back({name + "_before", figure->before});
    advice.details.push_back({name + "_after", figure->after});
  };
  add_figure("round_s", remedy.round_s);
  add_figure("cost", remedy.cost);
  if (!remedy.factor) return advice;
  advice.details.push_back({"times_as_fast", remedy.factor->value});
  if (const auto& interval = remedy.factor->interval) {
    advice.details.push_back({"low", interval->low});
    advice.details.push_back({"high", interval->high});
  }
  return advice;
}

}  // namespace

std::vector<study::LimitGain> named_gains(const std::vector<study::Gain>& gains) {
  std::vector<study::LimitGain> named;
  for (const study::Gain& gain : gains)
    named.push_back({std::string{study::name_of(gain.limit)}, {gain.factor, gain.interval}});
  return named;
}

void write_gains_csv(std::ostream& out, const std::vector<study::Gain>& gains) {
  write_limit_rows(out, named_gains(gains));
}

void write_limits_csv(std::ostream& out, const ScaleReport& report) {
  std::vector<study::LimitGain> rows = report.limits;
  if (!report.search.sizes.empty())
    for (const study::Remedy& remedy : report.search.sizes.front().remedies)
      if (remedy.factor) rows.push_back({fields_text(remedy), *remedy.factor});
  write_limit_rows(out, rows);
}

std::vector<NamedHash> write_scale_advice(const StudyDirectory& directory, const study::ScaleStudy& study,
                                          const study::LimitSearch& search) {
  std::vector<NamedHash> files;
  std::vector<Advice> advice;
  for (const study::SizeLimits& size : search.sizes) {
    for (const study::Remedy& remedy : size.remedies) advice.push_back(advice_for(size, remedy));
    if (size.remedies.empty()) {
      directory.remove(advice_base_name(size.nodes));
      continue;
    }
    files.push_back(directory.write(advice_base_name(size.nodes), [&](std::ostream& out) {
      out << experiment::resolved_text(study::base_of_size(study, size.nodes));
    }));
  }
  // With a target, all sizes compete for the same time.
  if (study::target_of(study))
    std::ranges::stable_sort(advice, {}, [](const Advice& one) {
      return std::pair{one.metric != "virtual_time_s", one.after};
    });
  files.push_back(directory.write(kAdviceName, [&](std::ostream& out) { write_advice_json(out, advice); }));
  return files;
}

}  // namespace stakemine::report
