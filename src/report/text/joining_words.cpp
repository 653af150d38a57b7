// SPDX-License-Identifier: Apache-2.0
#include "report/text/joining_words.hpp"

#include "stakemine/config/cell_text.hpp"
#include "stakemine/report/wording.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using experiment::JoiningFigures;
using experiment::JoiningReport;
using experiment::ModelGain;

// Writes the figures of one measure.
class JoiningWriter {
 public:
  explicit JoiningWriter(const JoiningReport& report) : measure_(report.measure) {}

  [[nodiscard]] std::string label() const {
    if (measure_ == "auc") return "AUC";
    return measure_ == "rmse" ? "error" : measure_;
  }

  [[nodiscard]] std::string figure(std::optional<double> value) const { return joining_figure(measure_, value); }

  /// Such as "+0.130 (-0.020 to +0.280: unclear)".
  [[nodiscard]] std::string gain(const ModelGain& gain) const {
    if (!gain.value) return "unknown";
    if (gain.low == 0.0 && gain.high == 0.0) return "nothing";
    const std::string value = difference(*gain.value) + (measure_ == "accuracy" ? " points" : "");
    if (!gain.low || !gain.high) return value + " (no interval: unclear)";
    return fmt::format("{} ({} to {}{})", value, difference(*gain.low), difference(*gain.high),
                       gain.is_clear() ? "" : ": unclear");
  }

  /// Such as "AUC 0.710 to 0.840, +0.130 (+0.020 to +0.240) with 12 events".
  [[nodiscard]] std::string change(const JoiningFigures& figures) const {
    return fmt::format("{} {} to {}, gain {} with {}", label(), figure(figures.alone), figure(figures.together),
                       gain(figures.joining), evidence(figures));
  }

  [[nodiscard]] std::string line(std::string_view name, const JoiningFigures& figures) const {
    return fmt::format("{}: {}, {}, {}; {}; {}", name, figure(figures.alone), figure(figures.together),
                       figure(figures.pooled), gain(figures.joining), evidence(figures));
  }

 private:
  [[nodiscard]] std::string difference(double value) const {
    std::string size = measure_ == "accuracy" ? fmt::format("{:.1f}", 100 * std::abs(value)) : figure(std::abs(value));
    if (size.find_first_not_of("0.") == std::string::npos) return size;
    return (value < 0 ? "-" : "+") + size;
  }

  [[nodiscard]] static std::string evidence(const JoiningFigures& figures) {
    const bool has_events = figures.events >= 0.0 && figures.events <= static_cast<double>(figures.test_rows);
    return has_events ? plural(static_cast<std::uint64_t>(figures.events.value_or(0)), "event")
                      : plural(figures.test_rows, "test row");
  }

  std::string measure_;
};

std::string who_gains(const JoiningReport& report, const JoiningWriter& writer) {
  const std::string all = plural(report.compared, holder_noun(report));
  if (report.better == 0) return fmt::format("Of {}, none does better together than alone.", all);
  const std::string count = fmt::format("{} of {} {} better together than alone", format_count(report.better), all,
                                        report.better == 1 ? "does" : "do");
  // The largest of unclear gains is mostly the luck of a miner with few rows.
  if (report.clearly_better == 0) return count + ", but no gain is clear.";
  const bool are_all_clear = report.clearly_better >= report.better, are_several = report.clearly_better > 1;
  const JoiningFigures& first = report.miners.front();
  return fmt::format("{}{}; {}{}{}: {}.", count,
                     are_all_clear ? "" : fmt::format(", {} of them clearly", format_count(report.clearly_better)),
                     !are_all_clear && are_several ? "of these, " : "", first.name, are_several ? " most" : "",
                     writer.change(first));
}

std::string who_loses(const JoiningReport& report, const JoiningWriter& writer) {
  if (report.clearly_worse == 0) return {};
  const JoiningFigures& last = report.miners.back();
  if (report.clearly_worse == 1)
    return fmt::format("{} does clearly better alone: {}.", last.name, writer.change(last));
  return fmt::format("{} do clearly better alone; {} most: {}.", plural(report.clearly_worse, holder_noun(report)),
                     last.name, writer.change(last));
}

std::string who_diverged(const JoiningReport& report) {
  // Stored summaries may hold any number.
  const bool is_count = report.diverged >= 1.0 && report.diverged <= static_cast<double>(UINT32_MAX);
  if (!is_count) return {};
  const auto count = static_cast<std::uint64_t>(report.diverged.value_or(0));
  return fmt::format("Training alone diverged for {}, which {} not compared; try a lower learning rate.",
                     plural(count, holder_noun(report)), count == 1 ? "is" : "are");
}

std::string gain_of_all(const JoiningReport& report, const JoiningWriter& writer) {
  const ModelGain& pooling = report.all.pooling;
  if (!report.all.joining.value) return {};
  const std::string joining = fmt::format("On {} test rows, joining gains {}", report.diverged ? "the others'" : "all",
                                          writer.gain(report.all.joining));
  if (!pooling.value) return joining + ".";
  if (pooling.is_clear() && *pooling.value < 0)
    return fmt::format("{}. One model of the pooled data does worse with these settings, {}, and may need others.",
                       joining, writer.gain(pooling));
  return fmt::format("{}, and pooling the data would add {}.", joining, writer.gain(pooling));
}

// An interval of 95 % lies on the wrong side of the truth in one of 40 cases.
std::string chance_of_many(const JoiningReport& report) {
  constexpr std::uint64_t kOneIn = 40;
  const std::uint64_t by_chance = (report.compared + kOneIn / 2) / kOneIn;
  if (by_chance == 0 || report.clearly_better + report.clearly_worse == 0) return {};
  return fmt::format("Among so many {}s, chance can give about {}, and as many clear losses.", holder_noun(report),
                     plural(by_chance, "clear gain"));
}

}  // namespace

std::string joining_figure(const std::string& measure, std::optional<double> value) {
  if (!value) return "unknown";
  if (measure == "auc") return fmt::format("{:.3f}", *value);
  return measure == "accuracy" ? format_percent(*value) : format_significant(*value);
}

std::string holder_noun(const JoiningReport& report) {
  constexpr std::array<std::string_view, 10> kNouns{"hospital", "clinic", "site",     "center",      "centre",
                                                    "ward",     "bank",   "practice", "institution", "client"};
  for (const std::string& word : config::words_of_name(report.column))
    if (std::string key = config::spelling_key(word); std::ranges::find(kNouns, key) != kNouns.end()) return key;
  return "miner";
}

std::vector<std::string> joining_sentences(const JoiningReport& report) {
  const JoiningWriter writer{report};
  std::vector<std::string> sentences;
  if (report.compared == 0 || report.miners.empty()) {
    sentences = {fmt::format("No {} has a known {} both alone and together.", holder_noun(report), writer.label())};
  } else {
    sentences = {who_gains(report, writer), who_loses(report, writer)};
    if (report.clearly_worse > report.clearly_better) std::ranges::reverse(sentences);
  }
  sentences.push_back(who_diverged(report));
  sentences.push_back(gain_of_all(report, writer));
  sentences.push_back(chance_of_many(report));
  std::erase(sentences, "");
  return sentences;
}

std::vector<std::string> joining_lines(const JoiningReport& report) {
  constexpr std::size_t kMostLines = 10;
  const JoiningWriter writer{report};
  std::vector<std::string> lines{
      fmt::format("{} alone, together and pooled; the gain from joining (95 % interval)", writer.label())};
  if (report.miners.size() <= kMostLines)
    for (const JoiningFigures& miner : report.miners) lines.push_back(writer.line(miner.name, miner));
  lines.push_back(writer.line("all test rows", report.all));
  return lines;
}

}  // namespace stakemine::report
