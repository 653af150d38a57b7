// SPDX-License-Identifier: Apache-2.0
#include "report/answer/scale_curve.hpp"

#include "experiment/summary/key_figures.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/long_run_words.hpp"
#include "report/answer/service_scale.hpp"
#include "report/answer/wait_words.hpp"
#include "report/store/result_figures.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/wording.hpp"
#include "study/judge/figure_estimate.hpp"
#include "study/judge/goal.hpp"
#include "study/runs/scale_record.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using ScaleSizes = std::vector<ScaleSize>;

template <class Predicate>
ScaleSizes sizes_where(const ScaleSizes& sizes, const Predicate& holds) {
  ScaleSizes chosen;
  std::ranges::copy_if(sizes, std::back_inserter(chosen), holds);
  return chosen;
}

ScaleSizes all_sizes(const ScaleReport& report) {
  ScaleSizes sizes;
  for (std::size_t index = 0; index < report.network.cells.size(); ++index) sizes.emplace_back(report.network, index);
  return sizes;
}

// Such as "8, 32 and 128 nodes".
std::string nodes_of(const ScaleSizes& sizes) {
  std::vector<std::uint64_t> counts(sizes.size());
  std::ranges::transform(sizes, counts.begin(), &ScaleSize::nodes);
  return listed_sizes(counts);
}

std::vector<RowRuns> runs_of_sizes(const ScaleSizes& sizes) {
  std::vector<RowRuns> rows;
  for (const ScaleSize& size : sizes) rows.push_back(size.row());
  return rows;
}

bool queues_on_link(const ScaleSize& size) {
  return size.mean("wait_shared_link_s") > study::kNotableLinkWait * size.mean(kRoundColumn).value_or(0);
}

bool sometimes_reaches_target(const ScaleSize& size) {
  return size.mean(kTargetColumn) && !size.always_reaches_target();
}

// All sizes get the unit of the highest throughput among them.
Clause throughput_text(const ScaleSize& size, const ScaleSizes& sizes) {
  constexpr std::array kPrefixes{"", "k", "M", "G", "T", "P", "E"};
  constexpr double kStep = 1000;
  if (!size.mean("work_flop")) return {};
  double most = 0, unit = 1;
  for (const ScaleSize& other : sizes) most = std::max(most, other.mean("work_flop") ? other.throughput().value : 0);
  std::size_t prefix = 0;
  for (; prefix + 1 < kPrefixes.size() && most >= kStep * unit; ++prefix) unit *= kStep;
  study::FigureEstimate rate = size.throughput();
  if (rate.interval) rate.interval = {rate.interval->low / unit, rate.interval->high / unit};
  return say("{} {}flop/s", number_cell("useful_flop_rate", rate.value / unit, rate.interval), kPrefixes.at(prefix));
}

bool have_equal_seeds(const ScaleSizes& sizes) {
  return std::ranges::adjacent_find(sizes, std::not_equal_to{}, &ScaleSize::runs) == sizes.end();
}

std::string title_of_curve(const ScaleReport& report, const ScaleSizes& sizes) {
  constexpr std::array kKinds{"weak scaling", "strong scaling", "scaling"};
  std::string title = kKinds.at(static_cast<std::size_t>(report.fits.kind));
  if (report.is_in_real_time) title += " in real time";
  if (sizes.empty()) return title;
  if (have_equal_seeds(sizes)) title += ", " + plural(sizes.front().runs(), "seed");
  if (sizes.front().runs() > 1) title += " (mean ± 95 % CI)";
  return title;
}

// A saturated coordinator sets the pace, even if each miner computes for longer than it waits in the queue.
std::string longest_wait(const ScaleSize& size) {
  constexpr double kSaturated = 0.9;
  if (size.mean("coordinator/utilisation") >= kSaturated) return "busy coordinator";
  const auto path = critical_path([&](const std::string& column) { return size.mean("wait_" + column).value_or(0); });
  return path.empty() ? "" : path.front().name;
}

// The curve has a row for each size. Under the wall clock, each number of threads has its own.
ScaleSizes rows_of_curve(const ScaleReport& report, std::size_t threads) {
  ScaleSizes rows;
  for (std::size_t size = 0; size < report.network.cells.size(); ++size)
    for (std::size_t index = 0; index < threads; ++index)
      rows.emplace_back(threads > 1 ? report.network_by_threads[index] : report.network, size);
  return rows;
}

ResultTable curve_table(const ScaleReport& report) {
  constexpr const char* kSpeedUpHead = "speed-up over median miner";
  const std::size_t threads = std::max<std::size_t>(1, report.network_by_threads.size());
  const ScaleSizes rows = rows_of_curve(report, threads);
  ResultTable table{.topic = "curve"};
  table.add_column("nodes", rows, [](const ScaleSize& size) { return format_count(size.nodes()); });
  if (threads > 1) table.add_column("threads", report.simulator.cells, [](const auto& cell) { return cell[1]; });
  if (!have_equal_seeds(rows))
    table.add_column("seeds", rows, [](const ScaleSize& size) { return format_count(size.runs()); });
  std::vector<std::string> shown;
  const auto add = [&](const std::string& column, const std::string& head = {}) {
    const std::string path = path_of_scale_column(column);
    const std::size_t before = table.heads.size();
    table.add_column(head.empty() ? with_currency(figure_of(path).label, path, report.currency) : head, rows,
                     [&](const ScaleSize& size) {
                       Clause mean = mean_of_size(size, column);
                       if (threads > 1) mean.figures.clear();  // summary.csv has only the first threads.
                       return mean;
                     });
    if (table.heads.size() > before) shown.push_back(path);
  };
  if (report.target) add(kTargetColumn, "time to " + target_words(report));
  add(kRoundColumn);
  if (report.fits.has_unlike_medians)
    table.add_column("throughput", rows, [&](const ScaleSize& size) { return throughput_text(size, rows); });
  else
    add("speed_up", kSpeedUpHead);
  add("parallel_efficiency");
  if (!report.quality.empty()) add(report.quality, quality_label(report));
  if (std::ranges::any_of(rows, [](const ScaleSize& size) { return size.mean("lost_share") > 0.0; })) add("lost_share");
  for (const std::string& column : report.metrics) {
    const std::string path = path_of_scale_column(column);
    if (std::ranges::count(shown, path) == 0)
      add(column, with_currency(label_of_scale_column(column), path, report.currency));
  }
  const std::size_t asked = table.heads.size();
  const std::vector<RowRuns> runs = runs_of_sizes(rows);
  for (const std::string& path : key_paths(runs))
    if (std::ranges::count(shown, path) == 0) add(path);
  add_key_columns(table, runs, shown, report.currency);  // It adds those that summary.csv lacks, such as infinite ones.
  table.add_words("longest wait", rows, longest_wait);
  add_spare_columns(table, asked, report.currency);
  // Wrong results matter more than the speed-up, which follows from the round time.
  if (std::erase(table.spare, figure_of("verification/error_rate").label) > 0)
    table.spare.insert(table.spare.begin(), kSpeedUpHead);
  return table;
}

std::shared_ptr<const study::LongRun> long_run_of(const ScaleReport& report, const ScaleSize& size) {
  const auto found = std::ranges::find(report.search.sizes, size.nodes(), &study::SizeLimits::nodes);
  return found == report.search.sizes.end() ? nullptr : found->long_run;
}

double rated_share_of(const ScaleSize& size) {
  return 1 - size.mean(experiment::kMissedRatingsPath).value_or(0);
}

// A size may be fast only because it does not wait for its ratings.
ScaleSizes sizes_with_most_ratings(const ScaleSizes& sizes) {
  double most = 0;
  for (const ScaleSize& size : sizes) most = std::max(most, rated_share_of(size));
  return sizes_where(sizes, [&](const ScaleSize& size) {
    return !experiment::is_excessive_loss(study::shortfall_of(rated_share_of(size), most));
  });
}

// Names the best size by the measure that fits the study.
class CurveVerdict {
 public:
  CurveVerdict(const ScaleReport& report, const ScaleSizes& sizes, CurveStage stage)
      : report_(report),
        stage_(stage),
        working_(sizes_where(sizes, [&](const ScaleSize& size) { return !has_failed(size); })),
        rated_(sizes_with_most_ratings(working_)) {}

  [[nodiscard]] Clause text() const {
    if (!working_.empty() && rated_.empty()) return say("No size gets a rating in time{}.", scope());
    if (report_.target) {
      const ScaleSizes always = sizes_where(rated_, &ScaleSize::always_reaches_target);
      if (!always.empty()) return best_of(always, kTargetColumn, "Shortest time to " + target_words(report_));
      return say("No size {}reaches {} in {} under every seed{}.",
                 rated_.size() < working_.size() ? "that gets its ratings in time " : "", target_words(report_),
                 plural(report_.rounds, "round"), scope());
    }
    if (working_.empty()) return say("No size has a usable result{}.", scope());
    const ScaleSize& last = working_.back();
    if (working_.size() > 1 && report_.fits.kind == study::ScalingKind::strong) return shortest_round();
    if (working_.size() > 1 && last.mean("speed_up"))
      return best_of(rated_, "speed_up", "Highest throughput" + among(rated_));
    return say("Round time at {}{}: {}.", nodes_of({last}), scope(), mean_of_size(last, kRoundColumn));
  }

 private:
  // An interrupted search prints a design with other settings below this verdict.
  [[nodiscard]] const char* scope() const { return report_.search.best_so_far ? ", as written" : ""; }

  [[nodiscard]] std::string among(const ScaleSizes& compared) const {
    return compared.size() < working_.size() ? " of the sizes with the most useful work" : " of these sizes";
  }

  [[nodiscard]] std::shared_ptr<const study::LongRun> known_long_run(const ScaleSize& size) const {
    return stage_ == CurveStage::tested ? long_run_of(report_, size) : nullptr;
  }

  // A model that learns nothing in a few rounds still shows how long these take.
  [[nodiscard]] bool has_failed(const ScaleSize& size) const {
    const auto found = std::ranges::find(report_.search.sizes, size.nodes(), &study::SizeLimits::nodes);
    return found != report_.search.sizes.end() && found->outcome && !study::has_worked(*found->outcome);
  }

  // Names the size that overtakes the best one in longer runs; empty if none does.
  // \param speed of a size in the study's own runs.
  [[nodiscard]] std::string long_run_winner(const ScaleSizes& sizes, const ScaleSize& best,
                                            const std::function<double(const ScaleSize&)>& speed) const {
    const auto later = [&](const ScaleSize& size) {
      const auto run = known_long_run(size);
      return run != nullptr && !run->lacks_runs && run->failure.empty() ? speed(size) * run->throughput_factor() : 0;
    };
    const ScaleSize winner = std::ranges::max(sizes, {}, later);
    if (later(best) <= 0 || later(winner) <= (1 + study::kNotableDrift) * later(best)) return {};
    return "but in longer runs, the best size is " + nodes_of({winner});
  }

  // A round that loses much of the job is short for that reason.
  [[nodiscard]] Clause shortest_round() const {
    const char* const unit = working_.front().mean("useful_flop") > 0.0 ? "useful_flop" : "useful_shards";
    const auto work = [&](const ScaleSize& size) {
      return size.mean(unit).value_or(1) / size.mean("rounds").value_or(1);
    };
    const double most = work(std::ranges::max(rated_, {}, work));
    const ScaleSizes whole = sizes_where(rated_, [&](const ScaleSize& size) {
      return most == 0 || !experiment::is_excessive_loss(study::shortfall_of(work(size), most));
    });
    // A model may need more of the shorter rounds, so they are not called faster.
    const std::string measure = report_.quality.empty() ? "Fastest" : "Shortest round";
    return best_of(whole, kRoundColumn, measure + among(whole));
  }

  // Whether the warm-up can explain why a size is slower than the best one. Without longer runs, this is an estimate:
  // all miners of an asynchronous run begin together, and their last updates are unfinished. That can cost each of
  // them a few turns, and a larger network has fewer turns in the same rounds.
  [[nodiscard]] bool may_be_slower_by_start(const ScaleSize& size, const ScaleSize& best, double ratio) const {
    if (const auto of_size = known_long_run(size), of_best = known_long_run(best);
        study::has_tested_warm_up(of_size) && study::has_tested_warm_up(of_best)) {
      const double catches_up = of_size->throughput_factor() / of_best->throughput_factor();
      return catches_up > 1 && ratio < (1 + study::kNotableDrift) * catches_up;
    }
    const double lost_turns = queues_on_link(size) ? study::kTurnsOnSharedLink / 10 : 3;
    if (!report_.is_asynchronous || report_.target || size.nodes() <= best.nodes()) return false;
    const double turns =
        size.mean("participants").value_or(0) * size.mean("rounds").value_or(0) / static_cast<double>(size.nodes());
    return turns > 0 && ratio * turns / (turns + lost_turns) < 1;
  }

  // Names the sizes that the leader may beat only because the study has too few seeds.
  static Clause undecided_by_seeds(const ScaleSize& leader, const ScaleSizes& few_seeds) {
    const auto has_one_seed = [](const ScaleSize& size) { return size.runs() == 1; };
    return say("; {}undecided against {} (use more `--seeds`)",
               has_one_seed(leader) || std::ranges::all_of(few_seeds, has_one_seed) ? kRestsOnOneSeed : "",
               nodes_of(few_seeds));
  }

  // The sizes that the leader does not clearly beat, by the reason for that.
  struct Rivals {
    ScaleSizes tied, few_seeds, few_rounds;
  };

  [[nodiscard]] Rivals rivals_of(const ScaleSize& leader, const ScaleSizes& sizes, const std::string& column,
                                 const auto& mean, const auto& estimate) const {
    const bool is_time = column != "speed_up";
    ScaleSizes tied, few_seeds, few_rounds;
    for (const ScaleSize& size : sizes) {
      const ScaleSize &more = is_time ? size : leader, &less = is_time ? leader : size;
      if (mean(more) - mean(less) <= study::kLeastDifference * mean(more)) {
        tied.push_back(size);
      } else if (may_be_slower_by_start(size, leader, mean(more) / mean(less))) {
        few_rounds.push_back(size);
      } else if (!study::is_clearly_more(estimate(more), estimate(less))) {
        few_seeds.push_back(size);
      }
    }
    // A size that misses the target has lost only if its clock has passed the leader's.
    for (const ScaleSize& size : rated_)
      if (report_.target && !size.always_reaches_target() && size.mean("virtual_time_s") < mean(leader))
        few_rounds.push_back(size);
    return {tied, few_seeds, few_rounds};
  }

  [[nodiscard]] Clause best_of(const ScaleSizes& sizes, const std::string& column, const std::string& measure) const {
    const bool is_time = column != "speed_up";
    const bool is_rate = !is_time && report_.fits.has_unlike_medians;
    const auto estimate = [&](const ScaleSize& size) { return is_rate ? size.throughput() : size.estimate(column); };
    const auto mean = [&](const ScaleSize& size) {
      return is_rate ? estimate(size).value : size.mean(column).value_or(0);
    };
    const ScaleSize leader = is_time ? std::ranges::min(sizes, {}, mean) : std::ranges::max(sizes, {}, mean);
    auto [tied, few_seeds, few_rounds] = rivals_of(leader, sizes, column, mean, estimate);
    const ScaleSize best = tied.empty() ? leader : tied.front();  // Further nodes gain nothing.
    std::erase_if(tied, [&](const ScaleSize& size) { return size.nodes() == best.nodes(); });
    Clause verdict = say("{}{}: {}, {}{}{}", measure, scope(), nodes_of({best}), is_time || is_rate ? "" : "speed-up ",
                         is_rate ? throughput_text(best, sizes) : mean_of_size(best, column),
                         harms_of(best.row(), runs_of_sizes(sizes), "round_s"));
    if (report_.target) verdict += " (the best of these sizes)";
    if (report_.network_by_threads.size() > 1) verdict += say(" (threads: {})", report_.simulator.cells.front()[1]);
    if (!tied.empty()) verdict += "; tied with " + nodes_of(tied);
    if (!few_seeds.empty()) verdict += undecided_by_seeds(leader, few_seeds);
    const std::string overtaken =
        long_run_winner(sizes, best, [&](const ScaleSize& size) { return std::pow(mean(size), is_time ? -1 : 1); });
    if (!few_rounds.empty() && overtaken.empty())
      verdict += say("; undecided against {} (use more `--rounds`)", nodes_of(few_rounds));
    const auto may_hide_fault = [&](const ScaleSize& size) { return size.estimate(column).may_hide_rare_fault; };
    return join_clauses({verdict, overtaken, rare_fault_doubt(nodes_of(sizes_where(sizes, may_hide_fault)))}, "; ") +=
           ".";
  }

  const ScaleReport& report_;
  CurveStage stage_;
  ScaleSizes working_;  // ascending
  ScaleSizes rated_;    // those of them that miss hardly more ratings than any other
};

bool awaits_decision(const ScaleReport& report) {
  return report.seeks_advice && !report.is_in_real_time;
}

std::string start_warning(const ScaleReport& report, const ScaleSize& largest) {
  constexpr double kEnoughTurns = 20;
  if (report.search.sizes.empty() || !report.search.sizes.front().is_decided_by_start || report.target) return {};
  const double updates = largest.mean("participants").value_or(0);
  const std::string fact = "warm-up distorts the round time of " + nodes_of({largest});
  if (!report.is_asynchronous || updates <= 0) return fact + "; use more `--rounds`";
  const double turns = queues_on_link(largest) ? study::kTurnsOnSharedLink : kEnoughTurns;
  const double rounds = std::ceil(turns * static_cast<double>(largest.nodes()) / updates);
  return fmt::format("{}; use `--rounds {:.0f}`", fact, std::max(rounds, 2 * static_cast<double>(report.rounds)));
}

void add_warm_up(const ScaleReport& report, const ScaleSizes& sizes, Findings& findings) {
  std::vector<NamedLongRun> runs;  // the largest size first
  for (const ScaleSize& size : sizes) runs.insert(runs.begin(), {nodes_of({size}), long_run_of(report, size)});
  if (!add_long_runs(findings, runs, kRoundsByFlag, sizes.front().time_unit(kRoundColumn)) &&
      !study::has_tested_warm_up(runs.front().run))
    findings.add_warning("warm_up", start_warning(report, sizes.back()));
  if (const auto& [name, run, decides] = runs.front();
      run != nullptr && run->is_shortened && !run->is_whole && !run->lacks_runs)
    findings.add("start", FindingRank::basis,
                 say("Tested for {} with {}{}; {}, the test is longer.",
                     plural(static_cast<std::uint64_t>(run->long_length.rounds), "round"),
                     run->is_miniature ? "the miniature that stands for " : "", name,
                     report.seeks_advice ? "with a larger `--budget`" : "without `--no-advice`"));
}

}  // namespace

Clause mean_of_size(const ScaleSize& size, const std::string& column) {
  const std::string path = path_of_scale_column(column);
  const study::MeasureSummary values = size.summary(column);
  if (column == kTargetColumn && sometimes_reaches_target(size))
    return say("{} ({} of {} seeds)",
               in_time_unit(number_cell(path, size.time_per_success_s()), size.time_unit(column)),
               format_count(values.count), format_count(size.runs()));
  if (values.count == 0 || values.count < size.runs())
    return mean_text(path, std::vector<study::Observation>(values.count, {values.mean}), size.runs());
  const config::Value row = config::Value::make_object({{"nodes", std::to_string(size.nodes())}, {"measure", column}});
  Clause mean = number_cell(path, values.mean, values.student);
  if (column == kRoundColumn || column == kTargetColumn) mean = in_time_unit(mean, size.time_unit(column));
  mean.figures = {figure_in_table("summary.csv", "estimate", row, values.mean, mean.text)};
  return mean;
}

std::string target_words(const ScaleReport& report) {
  constexpr std::array<std::string_view, 4> kSigns{"<", "<=", ">=", ">"};
  const config::Condition target = report.target.value_or(config::Condition{});
  if (target.figure == "test_accuracy" && target.holds(1)) return fmt::format("{:g} %", 100 * target.limit);
  return fmt::format("`{} {} {:g}`", target.figure, kSigns.at(static_cast<std::size_t>(target.comparison)),
                     target.limit);
}

std::string quality_label(const ScaleReport& report) {
  return label_of_scale_column(report.quality);
}

Clause round_time_cell(const ScaleReport& report, double time_s) {
  return in_time_unit(number_cell("round_s", time_s), ScaleSize{report.network, 0}.time_unit(kRoundColumn));
}

Clause decisive_time_cell(const ScaleReport& report, double time_s,
                          const std::optional<statistics::Interval>& interval) {
  const double unit_s = ScaleSize{report.network, 0}.time_unit(report.target ? kTargetColumn : kRoundColumn);
  return in_time_unit(number_cell("round_s", time_s, interval), unit_s);
}

std::string decided_time(const ScaleReport& report, double time_s) {
  return decisive_time_cell(report, time_s).text;
}

Findings curve_findings(const ScaleReport& report, CurveStage stage) {
  using enum FindingRank;
  if (report.is_service) return service_curve_findings(report);
  const ScaleSizes sizes = sizes_where(all_sizes(report), [](const ScaleSize& size) { return size.runs() > 0; });
  Findings findings{title_of_curve(report, sizes)};
  findings.add(curve_table(report));
  if (report.target && std::ranges::any_of(sizes, sometimes_reaches_target))
    findings.add("curve", basis, "If some seeds miss the target, their time is added to that of the others.");
  if (!sizes.empty() && sizes.front().mean("speed_up"))
    findings.add_standing_note("speed-up", "",
                               report.fits.has_unlike_medians
                                   ? "not shown, because the median miner differs between the sizes"
                                   : "relative to the median miner");
  for (std::size_t size = 0; size < report.places.size(); ++size)
    findings.add("regions", line, report.places[size], plural(ScaleSize{report.network, size}.nodes(), "node"));
  if (report.longest_shard_s)
    findings.add("long shard", line,
                 format_duration(*report.longest_shard_s) + " on the fastest core, in the mean of the seeds",
                 "longest shard");
  add_notes(findings, runs_of_sizes(all_sizes(report)));
  if (!sizes.empty() && stage == CurveStage::tested) add_warm_up(report, sizes, findings);
  const ScaleSize largest{report.network, report.network.cells.size() - 1};
  if (const auto shards = largest.mean("shards"); shards && *shards < report.cores && !report.is_asynchronous)
    findings.add_warning(
        "few_shards",
        fmt::format("a round has only {} for {}", plural(static_cast<std::uint64_t>(std::llround(*shards)), "shard"),
                    plural(report.cores, report.cores == largest.nodes() ? "node" : "core")));
  if (sizes.size() < report.network.cells.size())
    findings.add_warning("unfinished_study",
                         fmt::format("only {} of {} sizes have a result", sizes.size(), report.network.cells.size()));
  for (const std::string& column : report.metrics)
    if (!sizes.empty() &&
        std::ranges::none_of(sizes, [&](const ScaleSize& size) { return size.mean(column).has_value(); }))
      findings.add_warning("missing_metric", fmt::format("no run has a finite value of `{}`", column));
  if (report.search.decision != nullptr) {
    findings.add("curve", FindingRank::detail, CurveVerdict{report, sizes, stage}.text(), "as written");
  } else if (stage == CurveStage::tested || !awaits_decision(report)) {
    findings.add("curve", answer, CurveVerdict{report, sizes, stage}.text());
  }
  return findings;
}

Findings long_run_findings(const ScaleReport& report) {
  Findings findings;
  if (report.is_service) return findings;
  const ScaleSizes sizes = sizes_where(all_sizes(report), [](const ScaleSize& size) { return size.runs() > 0; });
  if (!sizes.empty()) add_warm_up(report, sizes, findings);
  if (report.search.decision != nullptr) return findings;
  const Clause verdict = CurveVerdict{report, sizes, CurveStage::tested}.text();
  if (awaits_decision(report)) {
    findings.add("curve", FindingRank::answer, verdict);
  } else if (verdict.text != CurveVerdict{report, sizes, CurveStage::measured}.text().text) {
    findings.add("curve", FindingRank::answer, say("After longer runs: {}", verdict));
  }
  return findings;
}

std::string listed_sizes(const std::vector<std::uint64_t>& sizes) {
  std::vector<std::string> counts;
  counts.reserve(sizes.size());
  for (const std::uint64_t& nodes : sizes)
    counts.push_back(&nodes == &sizes.back() ? plural(nodes, "node") : format_count(nodes));
  return listed_words(counts);
}

}  // namespace stakemine::report
