// SPDX-License-Identifier: Apache-2.0
#include "report/answer/scale_curve.hpp"

#include "stakemine/report/wording.hpp"

#include "experiment/summary/coordinator_load.hpp"
#include "report/answer/assumed_work.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/long_shard.hpp"
#include "report/answer/scale_advice.hpp"
#include "report/answer/sweep_ranking.hpp"
#include "report/answer/wait_words.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/limit_words.hpp"
#include "study/useful_work.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using ScaleSizes = std::vector<ScaleSize>;

constexpr const char *kRoundColumn = "round_time_s", *kTargetColumn = "time_to_target_s";

template <class Predicate>
ScaleSizes sizes_where(const ScaleSizes& sizes, const Predicate& holds) {
  ScaleSizes chosen;
  std::ranges::copy_if(sizes, std::back_inserter(chosen), holds);
  return chosen;
}

ScaleSizes simulated_sizes(const ScaleReport& report) {
  ScaleSizes sizes;
  for (std::size_t index = 0; index < report.network.cells.size(); ++index)
    if (const ScaleSize size{report.network, index}; size.runs() > 0) sizes.push_back(size);
  return sizes;
}

// "8, 32 and 128 nodes", followed by the verb in the form that fits.
std::string nodes_that(const ScaleSizes& sizes, std::string_view if_one, std::string_view if_many) {
  std::vector<std::string> counts;
  for (const ScaleSize& size : sizes) counts.push_back(format_count(size.nodes()));
  const bool is_one = sizes.size() == 1 && sizes.front().nodes() == 1;
  return fmt::format("{} {} {}", listed_words(counts), is_one ? "node" : "nodes", is_one ? if_one : if_many);
}

std::string nodes_of(const ScaleSize& size) {
  return plural(size.nodes(), "node");
}

bool queues_on_link(const ScaleSize& size) {
  return size.mean("wait_shared_link_s") > study::kNotableLinkWait * size.mean(kRoundColumn).value_or(0);
}

class CurveFindings {
 public:
  explicit CurveFindings(const ScaleReport& report) : report_(report), all_(simulated_sizes(report)) {
    working_ = sizes_where(all_, [&](const ScaleSize& size) { return !has_failed(size); });
  }

  Findings find() && {
    if (all_.empty()) answer("No size has a result.");
    if (!working_.empty()) report_.target ? find_soonest() : find_speed();
    find_failures();
    find_warnings();
    find_basis();
    return std::move(findings_);
  }

 private:
  void answer(Clause clause) { findings_.add("curve", FindingRank::answer, std::move(clause)); }

  [[nodiscard]] experiment::Outcome outcome_of(const ScaleSize& size) const {
    const auto found = std::ranges::find(report_.search.sizes, size.nodes(), &study::SizeLimits::nodes);
    return found != report_.search.sizes.end() && found->outcome ? *found->outcome : experiment::Outcome::completed;
  }
  // A model that learns nothing in a few rounds still shows how long these take.
  [[nodiscard]] bool has_failed(const ScaleSize& size) const {
    using enum experiment::Outcome;
    const experiment::Outcome outcome = outcome_of(size);
    return outcome == no_updates || outcome == diverged || outcome == cut_short;
  }

  [[nodiscard]] static Clause figure(const ScaleSize& size, const std::string& measure, std::string text) {
    const config::Value row =
        config::Value::make_object({{"nodes", std::to_string(size.nodes())}, {"measure", measure}});
    return figure_in_table("summary.csv", "mean", row, size.mean(measure).value_or(0), std::move(text));
  }
  [[nodiscard]] Clause time(const ScaleSize& size, const char* measure) const {
    return figure(size, measure, mean_time_text(report_, size.summary(measure)));
  }
  [[nodiscard]] static std::string loss(const ScaleSize& size) {
    return loss_beside(size.mean("lost_share").value_or(0));
  }
  [[nodiscard]] Clause round(const ScaleSize& size) const { return time(size, kRoundColumn) += loss(size); }
  [[nodiscard]] Clause quality(const ScaleSize& size) const {
    return figure(size, report_.quality, quality_text(report_, size.mean(report_.quality).value_or(0)));
  }
  [[nodiscard]] static Clause efficiency(const ScaleSize& size) {
    return figure(size, "efficiency", efficiency_text(size.mean("efficiency").value_or(0)));
  }

  // All miners of an asynchronous run begin together, and their last updates are unfinished. That can cost each of
  // them a few turns, and a larger network has fewer turns in the same rounds.
  [[nodiscard]] bool may_be_slower_by_start(const ScaleSize& size, const ScaleSize& other, const char* measure) const {
    const double lost_turns = queues_on_link(size) ? study::kTurnsOnSharedLink / 10 : 3;
    if (!report_.is_asynchronous || report_.target || size.nodes() <= other.nodes()) return false;
    const double turns =
        size.mean("participants").value_or(0) * size.mean("rounds").value_or(0) / static_cast<double>(size.nodes());
    return turns > 0 && size.mean(measure).value_or(0) * turns / (turns + lost_turns) < other.mean(measure).value_or(0);
  }

  // One real time has no spread, so it shows no difference.
  [[nodiscard]] bool takes_longer(const ScaleSize& size, const ScaleSize& other, const char* measure) const {
    if (!report_.is_in_real_time)
      return size.has_clearly_more(measure, other) && !may_be_slower_by_start(size, other, measure);
    const auto own = size.summary(measure).student, others = other.summary(measure).student;
    return own && others && own->low > others->high;
  }

  // The sizes that tie for the shortest time.
  ScaleSizes quickest(const ScaleSizes& sizes, const ScaleSize& best, const char* measure) {
    ScaleSizes tied = sizes_where(sizes, [&](const ScaleSize& size) { return !takes_longer(size, best, measure); });
    has_tie_ = tied.size() > 1;
    return tied;
  }

  // Sizes whose means are far apart do not tie, even if the runs cannot prove the difference. Returns whether that
  // is the answer.
  bool answer_if_undecided(const ScaleSizes& tied, const ScaleSize& best, const char* measure,
                           const std::string& what) {
    const auto time_s = [&](const ScaleSize& size) { return size.mean(measure).value_or(0); };
    const ScaleSize worst = std::ranges::max(tied, {}, time_s);
    if (report_.is_in_real_time || time_s(worst) <= study::kLeastGain * time_s(best)) return false;
    has_tie_ = false;
    answer(say("On average, {} takes {}{} with {}, and {}{} with {}.", what, time(best, measure), loss(best),
               nodes_of(best), time(worst, measure), loss(worst), nodes_of(worst)));
    const std::string sizes = nodes_that(tied, "is", "are");
    if (worst.has_clearly_more(measure, best)) {
      if (!warns_of_start()) answer(say("But {} not clearly different in so short a run; use more `--rounds`.", sizes));
    } else {
      answer(say("But the seeds vary so much that {} not clearly different; use more `--repetitions` than {}.", sizes,
                 format_count(std::min(best.runs(), worst.runs()))));
    }
    return true;
  }

  [[nodiscard]] std::optional<ScaleSize> best_learner() const {
    const ScaleSizes known =
        sizes_where(working_, [&](const ScaleSize& one) { return one.mean(report_.quality).has_value(); });
    if (known.empty()) return std::nullopt;
    const double sign = is_more_better() ? 1 : -1;
    return std::ranges::max(known, {},
                            [&](const ScaleSize& one) { return sign * one.mean(report_.quality).value_or(0); });
  }
  [[nodiscard]] bool is_more_better() const {
    return figure_of("rounds.csv/" + report_.quality).better != Better::lower;
  }
  [[nodiscard]] std::string rounds_of_runs() const { return plural(report_.rounds, "round"); }

  void find_soonest() {
    const std::string target = target_words(report_);
    const auto reaching_runs = [](const ScaleSize& size) { return size.summary(kTargetColumn).count; };
    const ScaleSizes always = sizes_where(all_, &ScaleSize::always_reaches_target);
    const ScaleSizes never = sizes_where(all_, [&](const ScaleSize& size) { return reaching_runs(size) == 0; });
    const ScaleSizes sometimes = sizes_where(
        all_, [&](const ScaleSize& size) { return reaching_runs(size) > 0 && !size.always_reaches_target(); });
    if (const std::optional<ScaleSize> best = soonest_size(report_)) {
      const ScaleSizes tied = quickest(always, *best, kTargetColumn);
      if (!answer_if_undecided(tied, *best, kTargetColumn, "reaching " + target))
        answer(say(has_tie_           ? "{} {} soonest and tie, as far as these runs can tell; the shortest time is {}."
                   : all_.size() == 1 ? "{} {} in {}."
                                      : "{} {} soonest, in {}.",
                   nodes_that(tied, "reaches", "reach"), target, time(*best, kTargetColumn)));
      if (!never.empty()) answer(say("{} not reach it in {}.", nodes_that(never, "does", "do"), rounds_of_runs()));
    } else {
      answer(
          say("No size reaches {} in {}{}.", target, rounds_of_runs(), sometimes.empty() ? "" : " under every seed"));
      if (const std::optional<ScaleSize> closest = best_learner(); !closest) {
        answer(say("The runs have no `{}`.", report_.quality));
      } else if (sometimes.empty()) {
        answer(say("{} closest, with {}.", nodes_that({*closest}, "comes", "come"), quality(*closest)));
      }
    }
    if (!sometimes.empty()) answer(say("{} it only under some seeds.", nodes_that(sometimes, "reaches", "reach")));
  }

  void find_speed() {
    const ScaleSize &first = working_.front(), &last = working_.back();
    if (working_.size() == 1) {
      answer(say("A round of {} takes {}.", nodes_of(first), round(first)));
    } else if (report_.fits.kind == study::ScalingKind::strong) {
      find_fastest();
    } else if (first.mean("efficiency") && last.mean("efficiency")) {
      find_efficiency(first, last);
    } else {
      answer(
          say("A round takes {} with {}, and {} with {}.", round(first), nodes_of(first), round(last), nodes_of(last)));
    }
    find_quality();
  }

  // A model may need more of the shorter rounds, so they are not called faster.
  [[nodiscard]] Clause shortest_round(const ScaleSizes& tied, const ScaleSize& best) const {
    if (report_.quality.empty())
      return say(has_tie_ ? "{} fastest and tie: a round takes about {}." : "{} fastest: a round takes {}.",
                 nodes_that(tied, "is", "are"), round(best));
    return say(has_tie_ ? "{} the shortest rounds and tie, at about {}." : "{} the shortest round, {}.",
               nodes_that(tied, "has", "have"), round(best));
  }

  // A round that loses much of the job is short for that reason.
  void find_fastest() {
    const char* const unit = working_.front().mean("useful_flop") > 0.0 ? "useful_flop" : "useful_shards";
    const auto work = [&](const ScaleSize& size) {
      return size.mean(unit).value_or(1) / size.mean("rounds").value_or(1);
    };
    const double most = work(std::ranges::max(working_, {}, work));
    const auto does_job = [&](const ScaleSize& size) {
      return most == 0 || study::shortfall_of(work(size), most) <= study::kToleratedShortfall;
    };
    const auto round_s = [](const ScaleSize& size) { return size.mean(kRoundColumn).value_or(0); };
    const ScaleSizes whole = sizes_where(working_, does_job);
    const ScaleSize best = std::ranges::min(whole, {}, round_s);
    const ScaleSizes tied = quickest(whole, best, kRoundColumn);
    if (!answer_if_undecided(tied, best, kRoundColumn, "a round")) answer(shortest_round(tied, best));
    if (const ScaleSize& last = working_.back();
        last.nodes() > tied.back().nodes() && takes_longer(last, best, kRoundColumn))
      answer(say("More nodes are slower: with {}, a round takes {}.", format_count(last.nodes()), round(last)));
    const ScaleSizes lossy =
        sizes_where(working_, [&](const ScaleSize& size) { return !does_job(size) && round_s(size) <= round_s(best); });
    if (!lossy.empty())
      answer(say("{} no longer for a round, but over a tenth of the useful work is missing.",
                 nodes_that(lossy, "needs", "need")));
  }

  void find_efficiency(const ScaleSize& first, const ScaleSize& last) {
    const double before = first.mean("efficiency").value_or(0), after = last.mean("efficiency").value_or(0);
    const bool stays = std::abs(after - before) <= kLeastDifference * std::max(before, after);
    const char* const trend = after < before ? "falls" : "rises";
    answer(say("Efficiency {} from {} with {}{} to {} with {}{}.", stays ? "hardly changes:" : trend, efficiency(first),
               nodes_of(first), loss(first), efficiency(last), nodes_of(last), loss(last)));
    if (!stays && !first.has_clearly_more("efficiency", last) && !last.has_clearly_more("efficiency", first))
      answer("But the seeds differ by more than that; use more `--repetitions`.");
    const ScaleSize peak =
        std::ranges::max(working_, {}, [](const ScaleSize& size) { return size.mean("speed_up").value_or(0); });
    if (peak.has_clearly_more("speed_up", last))
      answer(say("{} more work in a second than {}.", nodes_that({peak}, "does", "do"), format_count(last.nodes())));
  }

  void find_quality() {
    const std::optional<ScaleSize> best = report_.quality.empty() ? std::nullopt : best_learner();
    if (!best) return;
    const std::string label = quality_label(report_);
    if (working_.size() == 1) return answer(say("The {} is {} after {}.", label, quality(*best), rounds_of_runs()));
    const ScaleSizes worse = sizes_where(working_, [&](const ScaleSize& size) {
      return is_more_better() ? best->has_clearly_more(report_.quality, size)
                              : size.has_clearly_more(report_.quality, *best);
    });
    if (worse.empty()) return;
    answer(say("But the sizes do not learn alike: the {} is {} with {}, and {} with {}.", label, quality(*best),
               nodes_of(*best), quality(worse.back()), nodes_of(worse.back())));
    findings_.add("curve", FindingRank::basis, "`--target` or `stop_when` ranks the sizes by the time to learn.");
  }

  void find_failures() {
    const ScaleSizes failed = sizes_where(all_, [&](const ScaleSize& size) { return has_failed(size); });
    if (failed.empty() && (all_.empty() || outcome_of(all_.back()) != experiment::Outcome::not_learned)) return;
    const ScaleSize& named = failed.empty() ? all_.back() : failed.back();
    const bool others_work =
        outcome_of(named) == experiment::Outcome::no_updates && named.runs() > 1 && named.mean("useful_shards") > 0.0;
    findings_.add("outcome", FindingRank::answer,
                  say("With {}, the run {}{}.", nodes_of(named), outcome_words(outcome_of(named)),
                      others_work ? " under the first seed" : ""));
  }

  [[nodiscard]] bool warns_of_start() const {
    return !report_.search.sizes.empty() && report_.search.sizes.front().is_decided_by_start && !report_.target;
  }

  [[nodiscard]] std::string start_warning() const {
    constexpr double kEnoughTurns = 20;
    const double updates = all_.empty() ? 0 : all_.back().mean("participants").value_or(0);
    if (!report_.is_asynchronous || updates <= 0)
      return "This answer describes only the start of the run; set more `/rounds`.";
    const double turns = queues_on_link(all_.back()) ? study::kTurnsOnSharedLink : kEnoughTurns;
    const double rounds = std::ceil(turns * static_cast<double>(all_.back().nodes()) / updates);
    return fmt::format(
        "But with {}, each sends so few updates that the start of the run distorts the speed; use "
        "`--rounds {:.0f}`.",
        nodes_of(all_.back()), std::max(rounds, 2 * static_cast<double>(report_.rounds)));
  }

  void find_warnings() {
    using enum FindingRank;
    const std::vector<study::SizeLimits>& sizes = report_.search.sizes;
    if (!all_.empty() && all_.size() < report_.network.cells.size())
      findings_.add(
          "outcome", warning,
          say("Only {} of {} have a result.", format_count(all_.size()), plural(report_.network.cells.size(), "size")));
    if (warns_of_start()) findings_.add("start", warning, start_warning());
    if (report_.outgrows_trace)
      findings_.add("trace", warning, "But added miners never fail unless the trace of outages lists them.");
    if (std::ranges::any_of(sizes, &study::SizeLimits::has_untimed_messages))
      findings_.add("coordinator", warning, experiment::kUntimedMessages);
  }

  void find_basis() {
    using enum FindingRank;
    const bool has_seeds = std::ranges::any_of(all_, [](const ScaleSize& size) { return size.runs() > 1; });
    if (report_.is_in_real_time) {
      findings_.add("basis", basis,
                    has_seeds ? "These are real times of this machine. Sizes tie if their 95 % intervals overlap."
                              : "These are real times of this machine. Their spread needs more `--repetitions`.");
    } else if (has_tie_) {
      findings_.add(
          "tie", basis,
          say("Sizes tie if they differ by at most 1 %{}{}.", has_seeds ? ", or by less than their seeds do" : "",
              report_.is_asynchronous && !report_.target ? ", or if the start of the run can explain it" : ""));
    }
  }

  const ScaleReport& report_;
  ScaleSizes all_, working_;  // ascending
  bool has_tie_ = false;
  Findings findings_;
};

}  // namespace

study::MeasureSummary ScaleSize::summary(std::string_view measure) const {
  const auto place = static_cast<std::size_t>(std::ranges::find(sizes_->measures, measure) - sizes_->measures.begin());
  return place < sizes_->measures.size() ? sizes_->summary(index_, place) : study::MeasureSummary{};
}

std::optional<double> ScaleSize::mean(std::string_view measure) const {
  const study::MeasureSummary values = summary(measure);
  return values.count > 0 ? std::optional{values.mean} : std::nullopt;
}

bool ScaleSize::has_clearly_more(std::string_view measure, const ScaleSize& other) const {
  if (!mean(measure) || !other.mean(measure) || mean(measure) <= other.mean(measure)) return false;
  const auto place = static_cast<std::size_t>(std::ranges::find(sizes_->measures, measure) - sizes_->measures.begin());
  const auto by_seed = [&](const ScaleSize& size) {
    Candidate values;
    values.mean = size.mean(measure).value_or(0);
    for (const study::TrialRecord& record : sizes_->records)
      if (const study::Trial& trial = sizes_->trials[record.trial]; trial.cell == size.index_ && record.values[place])
        values.means[trial.seed] = *record.values[place];
    return values;
  };
  const Candidate more = by_seed(*this), less = by_seed(other);
  // The interval of few seeds is so wide that it would hide a difference which every run shows.
  const auto is_above_all = [&](const auto& own) {
    return std::ranges::all_of(less.means,
                               [&](const auto& one) { return own.second > (1 + kLeastDifference) * one.second; });
  };
  return is_clearly_more(more, less) || std::ranges::all_of(more.means, is_above_all);
}

std::optional<ScaleSize> soonest_size(const ScaleReport& report) {
  const ScaleSizes always = sizes_where(simulated_sizes(report), &ScaleSize::always_reaches_target);
  if (always.empty()) return std::nullopt;
  return std::ranges::min(always, {}, [](const ScaleSize& size) { return size.mean(kTargetColumn).value_or(0); });
}

std::string target_words(const ScaleReport& report) {
  constexpr std::array<std::string_view, 4> kSigns{"<", "<=", ">=", ">"};
  const config::Condition target = report.target.value_or(config::Condition{});
  if (target.figure == "test_accuracy" && target.holds(1)) return fmt::format("{:g} %", 100 * target.limit);
  return fmt::format("`{} {} {:g}`", target.figure, kSigns.at(static_cast<std::size_t>(target.comparison)),
                     target.limit);
}

std::string quality_label(const ScaleReport& report) {
  const std::string label = figure_of("rounds.csv/" + report.quality).label;
  return label.substr(0, label.find(" on test rows"));
}

std::string quality_text(const ScaleReport& report, double value) {
  return format_result("rounds.csv/" + report.quality, value);
}

std::string efficiency_text(double share) {
  constexpr double kLeastShown = 1e-5;
  return share > 0 && share < kLeastShown ? "<0.001 %" : cost_figure(100 * share) + " %";
}

std::string mean_time_text(const ScaleReport& report, const study::MeasureSummary& time_s) {
  return report.is_in_real_time ? format_estimate("round_s", time_s.mean, time_s.student)
                                : format_duration(time_s.mean);
}

Findings curve_findings(const ScaleReport& report) {
  Findings findings = CurveFindings{report}.find();
  findings.add("long shard", FindingRank::answer, limit_by_long_shard(report));
  findings.add("waits", FindingRank::basis, waits_of_largest_size(report));
  if (limit_by_long_shard(report).empty()) findings.add("efficiency", FindingRank::basis, why_efficiency_falls(report));
  if (report.assumes_work) findings.qualify_answer(kAssumedWork);
  return findings;
}

}  // namespace stakemine::report
