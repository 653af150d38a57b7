// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/scale_comparison.hpp"

#include "stakemine/config/csv.hpp"
#include "stakemine/config/json_writer.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/report/answer.hpp"
#include "stakemine/report/json_members.hpp"
#include "stakemine/report/wording.hpp"

#include "core/text_stream.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/page_data/page_json.hpp"
#include "report/page_data/page_parts.hpp"
#include "report/store/replacing.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <ranges>
#include <set>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

struct CurveFigure {
  const char *measure, *label;
  const char* written_as;  // the path of a figure with its unit
};
constexpr std::array kCurveFigures{
    CurveFigure{"time_to_target_s", "time to the target", "round_s"},
    CurveFigure{"speed_up", "speed-up", "speed_up"},
    CurveFigure{"efficiency", "efficiency", "lost_share"},
    CurveFigure{"round_time_s", "duration of a round", "round_s"},
    CurveFigure{"test_accuracy", "accuracy", "test_accuracy"},
    CurveFigure{"test_auc", "AUC", "scores/auc"},
    CurveFigure{"test_rmse", "RMSE", "test_rmse"},
    CurveFigure{"train_loss", "training loss", "train_loss"},
    CurveFigure{"lost_share", "share of lost shards", "lost_share"},
};

struct StoredMean {
  double runs = 0, mean = 0;
  std::optional<double> low, high;
};
using StoredCurve = std::map<std::uint64_t, StoredMean>;  // by size
using StoredCurves = std::map<std::string, StoredCurve>;  // by measure

StoredCurves read_curves(const std::filesystem::path& folder) {
  if (!holds_scaling_study(folder))
    throw UserError(
        fmt::format("{}: has no finished scaling study; expected only such studies, or only runs", folder.string()));
  config::CsvReader table{(folder / "summary.csv").string()};
  const auto number = [&](std::string_view column) {
    double value = 0;
    return table.parse(table.row()[table.column_index(column)], value) ? std::optional{value} : std::nullopt;
  };
  StoredCurves curves;
  while (table.next()) {
    const double nodes = table.number(table.column_index("nodes"));
    if (const std::optional<double> mean = number("mean"); mean && nodes >= 1 && nodes <= kMaximumMiners)
      curves[std::string{table.row()[table.column_index("measure")]}][static_cast<std::uint64_t>(nodes)] = {
          number("count").value_or(0), *mean, number("student_low"), number("student_high")};
  }
  // The mean of only those runs that reach the target would be too short.
  std::erase_if(curves["time_to_target_s"],
                [&](const auto& size) { return size.second.runs < curves["round_time_s"][size.first].runs; });
  return curves;
}

std::string mean_on_curve(const CurveFigure& figure, const StoredCurve& curve, std::uint64_t nodes) {
  if (!curve.contains(nodes)) return "(absent)";
  const double mean = curve.at(nodes).mean;
  return figure.measure == std::string_view{"efficiency"} ? efficiency_text(mean)
                                                          : format_result(figure.written_as, mean);
}

// The studies may have different jobs, so it ranks none of them.
Answer answer_of_curves(std::vector<StoredCurves>& studies, const std::vector<std::string>& names) {
  for (const CurveFigure& figure : {kCurveFigures[2], kCurveFigures[3]}) {
    for (const auto& size : std::ranges::reverse_view{studies.front()[figure.measure]}) {
      std::vector<std::string> values;
      for (std::size_t i = 0; i < studies.size() && studies[i][figure.measure].contains(size.first); ++i)
        values.push_back(
            fmt::format("{} in `{}`", mean_on_curve(figure, studies[i][figure.measure], size.first), names[i]));
      if (values.size() == studies.size())
        return {fmt::format("With {}, the {} is {}.", plural(size.first, "node"), figure.label, listed_words(values)),
                "This is the largest size that all studies have."};
    }
  }
  return {"These studies have no size in common, so only their curves can be compared.", ""};
}

void write_curve(config::JsonWriter& json, const std::string& name, const StoredCurve& curve) {
  JsonMembers members{json};
  json.begin_object();
  members.text("name", name);
  json.key("points");
  json.begin_array();
  for (const auto& [nodes, point] : curve) {
    json.begin_object();
    members.count("x", nodes);
    members.number("y", point.mean);
    members.number("low", point.low);
    members.number("high", point.high);
    json.end_object();
  }
  json.end_array();
  json.end_object();
}

}  // namespace

bool holds_scaling_study(const std::filesystem::path& folder) {
  std::error_code ignored;  // The slash follows a symbolic link.
  return kind_of_folder(folder / "") == FolderKind::scale && is_regular_file(folder / "summary.csv", ignored);
}

void render_scale_comparison(std::ostream& out, const std::vector<std::string>& folders, const Manifest& manifest) {
  std::vector<StoredCurves> studies;
  std::vector<std::string> names;
  for (const std::string& folder : folders) {
    studies.push_back(read_curves(folder));
    names.push_back((std::filesystem::absolute(folder) / "").lexically_normal().parent_path().filename().string());
  }
  if (std::set(names.begin(), names.end()).size() < names.size()) names = folders;
  TextStream text;
  config::JsonTextWriter json{text, config::Layout::compact};
  JsonMembers members{json};
  json.begin_object();
  write_page_answer(json, answer_of_curves(studies, names));
  json.key("charts");
  json.begin_array();
  for (const CurveFigure& figure : kCurveFigures) {
    json.begin_object();
    members.text("measure", figure.measure);
    members.text("label", figure.label);
    json.key("series");
    json.begin_array();
    for (std::size_t i = 0; i < studies.size(); ++i) write_curve(json, names[i], studies[i][figure.measure]);
    json.end_array();
    json.end_object();
  }
  json.end_array();
  write_page_origin(json, manifest);
  json.end_object();
  assemble_page(out, PageKind::scales, without_markup(std::move(text).str()));
}

std::vector<std::vector<std::string>> curve_differences(const std::filesystem::path& left,
                                                        const std::filesystem::path& right) {
  StoredCurves first = read_curves(left), second = read_curves(right);
  std::set<std::uint64_t> sizes;
  for (StoredCurves* const study : {&first, &second})
    for (const auto& [nodes, round] : (*study)["round_time_s"]) sizes.insert(nodes);
  std::vector<std::vector<std::string>> rows;
  for (const CurveFigure& figure : kCurveFigures) {
    const StoredCurve &before = first[figure.measure], &after = second[figure.measure];
    for (const std::uint64_t nodes : sizes) {
      const bool has_both = before.contains(nodes) && after.contains(nodes);
      if (has_both ? before.at(nodes).mean == after.at(nodes).mean : !before.contains(nodes) && !after.contains(nodes))
        continue;
      const bool has_change = has_both && before.at(nodes).mean != 0;
      rows.push_back(
          {figure.measure, plural(nodes, "node"), mean_on_curve(figure, before, nodes),
           mean_on_curve(figure, after, nodes),
           has_change ? fmt::format("{:+.1f} %", 100 * (after.at(nodes).mean / before.at(nodes).mean - 1)) : ""});
    }
  }
  return rows;
}

}  // namespace stakemine::report
