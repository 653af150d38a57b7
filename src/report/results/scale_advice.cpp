// SPDX-License-Identifier: Apache-2.0
// The files in which `scale` stores the limits that it has found: limits.csv and advice.json.
#include "stakemine/config/changes.hpp"
#include "stakemine/report/scale_report.hpp"

#include "report/answer/finding.hpp"
#include "report/results/design_files.hpp"
#include "report/store/advice.hpp"
#include "report/store/csv_writer.hpp"

#include <algorithm>

namespace stakemine::report {
namespace {

void write_limit_rows(std::ostream& out, const std::vector<study::LimitGain>& rows) {
  CsvWriter csv{out};
  csv.header({"without", "times_as_fast", "low", "high", "miniature"});
  for (const auto& [limit, factor, set, miniature] : rows) {
    csv.cell(limit);
    csv.cell(factor.value);
    if (factor.interval) {
      csv.cell(factor.interval->low);
      csv.cell(factor.interval->high);
    } else {
      csv.cell("");
      csv.cell("");
    }
    csv.cell(miniature > 0 ? std::to_string(miniature) : "");
    csv.end_row();
  }
}

// The pointers of the first few fields.
std::string fields_text(const study::Remedy& remedy) {
  constexpr std::size_t kMaxFields = 12;
  std::string text;
  for (std::size_t index = 0; index < std::min(remedy.set.size(), kMaxFields); ++index)
    text += (index == 0 ? "" : " ") + config::pointer_of(remedy.set[index].path);
  return remedy.set.size() > kMaxFields ? text + " and more" : text;
}

Advice advice_for(std::uint64_t nodes, const study::Remedy& remedy) {
  Advice advice{advice_base_name(nodes), remedy.set, remedy.metric, remedy.before, remedy.after};
  advice.details.push_back({"nodes", nodes});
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
  if (const auto& check = remedy.check) {
    advice.details.push_back({"adds_hardware", remedy.adds_hardware});
    advice.details.push_back({"aim", study::name_of(check->aim)});
    advice.details.push_back({"new_seeds", check->new_seeds});
    advice.details.push_back({"confirmed", check->is_confirmed});
    if (check->long_run_gain) advice.details.push_back({"long_run_gain", *check->long_run_gain});
    if (check->long_run_loss) advice.details.push_back({"long_run_lost_share", *check->long_run_loss});
    if (check->long_run_round_s) advice.details.push_back({"long_run_round_s", *check->long_run_round_s});
    if (check->lacks_price) advice.details.push_back({"lacks_price", true});
    add_figure("mean_round_s", check->round_s);
    add_figure("mean_lost_share", check->lost_share);
    add_figure("mean_lost_work_share", check->lost_work_share);
    advice.details.push_back({"worst_lost_share", check->worst_lost_share});
    add_figure("pay_moved", check->pay_moved);
    add_figure("idle_share", check->idle_share);
    if (check->reached > 0) advice.details.push_back({"reached", check->reached});
    if (check->time_to_target_s) advice.details.push_back({"time_to_target_s", *check->time_to_target_s});
    config::Value harms = config::Value::make_object();
    for (const auto& [figure, mean] : check->harms)
      harms.set(figure, config::Value::make_object({{"before", mean.before}, {"after", mean.after}}));
    advice.details.push_back({"harms", harms});
  }
  if (!remedy.factor) return advice;
  advice.details.push_back({"times_as_fast", remedy.factor->value});
  if (const auto& interval = remedy.factor->interval) {
    advice.details.push_back({"low", interval->low});
    advice.details.push_back({"high", interval->high});
  }
  return advice;
}

}  // namespace

void write_limits_csv(std::ostream& out, const ScaleReport& report) {
  std::vector<study::LimitGain> rows = report.limits;
  if (!report.search.sizes.empty())
    for (const study::Remedy& remedy : report.search.sizes.front().remedies)
      if (remedy.factor) rows.push_back({fields_text(remedy), *remedy.factor});
  write_limit_rows(out, rows);
}

std::vector<NamedHash> write_scale_advice(const StudyDirectory& directory, const study::ScaleStudy& study,
                                          const study::LimitSearch& search) {
  std::vector<NamedHash> files = write_design_files(directory, study, search);
  std::vector<Advice> advice;
  for (const auto& [nodes, remedy] : study::ranked_remedies(search)) advice.push_back(advice_for(nodes, *remedy));
  files.push_back(directory.write(kAdviceName, [&](std::ostream& out) { write_advice_json(out, advice); }));
  return files;
}

}  // namespace stakemine::report
