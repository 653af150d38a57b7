// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decide/decision.hpp"

#include "stakemine/network/graph.hpp"
#include "stakemine/network/regions.hpp"
#include "stakemine/network/star.hpp"

#include "study/judge/figure_estimate.hpp"
#include "study/scale/decide/side_effects.hpp"
#include "study/scale/decide/winners.hpp"
#include "study/scale/explain/remedies.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

template <class Model>
bool has_fixed_servers(const experiment::ExperimentConfig& config) {
  const auto* const options = config.network.options_as<typename Model::Options>();
  return options != nullptr && !options->hub.has_server_per_miner;
}

// Whether the traffic of all miners passes one coordinator, which does not grow with them.
bool has_fixed_hub(const experiment::ExperimentConfig& config, const Change& change) {
  const auto changes_exchange = [](const FieldChange& field) { return field.path.front() == "exchange"; };
  if (!config.exchange.is_hub() || std::ranges::any_of(change, changes_exchange)) return false;
  return has_fixed_servers<network::Star>(config) || has_fixed_servers<network::Regions>(config) ||
         has_fixed_servers<network::Graph>(config);
}

double throughput_of(std::span<const Probe> runs) {
  const double round_s = mean_of_runs(runs, &Probe::round_s);
  return round_s > 0 ? mean_of_runs(runs, &Probe::rated_work) / round_s : 0;
}

class DecisionSearch {
 public:
  explicit DecisionSearch(Designs& designs)
      : designs_(designs), evaluator_(designs.evaluator()), study_(evaluator_.study()), scorer_(evaluator_.scorer()) {}

  DecisionWithAdvice run() {
    const Winners winners = choose_winners(designs_);
    const Winner &own = winners.decision, &hardware = winners.hardware, &trade_off = winners.trade_off;
    evaluator_.progress().begin(SearchStage::advice);
    DecisionWithAdvice found;
    Decision& decision = found.decision;
    together({[&] { decision.own = line_of(own); }, [&] { decision.hardware = line_of(hardware); },
              [&] { decision.trade_off = line_of(trade_off); }, [&] { found.remedies = remedies_of(own, hardware); }});
    decision.has_quorum = scorer_.has_quorum();
    decision.has_regions = !study_.base().network.make()->places().empty();
    decision.most_rounds = evaluator_.rounds(Length::whole);
    if (study_.options().target_accuracy) decision.stop_when = base_of_size(study_, evaluator_.largest()).stop_when;
    if (!decision.own) {
      decision.misses_all_ratings = misses_all_ratings();
      return found;
    }
    decision.counts_flop = own.promise.runs.front().useful_flop > 0.0;
    if (!scorer_.has_target()) decision.as_written = curve_as_written();
    decision.undecided = stopped_early(own);
    decision.learns_more = size_that_learns_more(own);
    found.peak = peak_of(own);
    return found;
  }

 private:
  // Runs the winner's settings at any size.
  [[nodiscard]] std::vector<Probe> on_curve(const Winner& winner, std::uint64_t nodes) {
    if (nodes == winner.design.nodes && evaluator_.has_miniature(nodes)) return winner.promise.runs;
    const std::optional<Change> change =
        nodes == winner.design.nodes ? winner.promise.change : designs_.change_of(resized(winner.design, nodes));
    return change ? evaluator_.on_curve(nodes, *change) : std::vector<Probe>{};
  }

  [[nodiscard]] std::optional<CurvePoint> point_of(std::uint64_t nodes, const std::vector<Probe>& runs) const {
    const auto misses_target = [&](const Probe& run) { return scorer_.has_target() && !run.time_to_target_s; };
    if (runs.empty() || std::ranges::any_of(runs, misses_target)) return std::nullopt;
    const double round_s = mean_of_runs(runs, &Probe::round_s);
    const double serial_s =
        mean_of_runs(runs, [](const Probe& run) { return *run.round_s * run.speed_up.value_or(0); });
    return CurvePoint{.nodes = nodes,
                      .time_s = scorer_.time_s(runs),
                      .round_s = round_s,
                      .lost_share = mean_of_runs(runs, &Probe::lost_share),
                      .lost_work = mean_of_runs(runs, &Probe::lost_work),
                      .speed_up = round_s > 0 ? serial_s / round_s : 0,
                      .throughput = throughput_of(runs)};
  }

  std::vector<CurvePoint> curve_of(const Winner& winner) {
    std::vector<CurvePoint> curve;
    const auto at_size = [&](std::uint64_t nodes) { return point_of(nodes, on_curve(winner, nodes)); };
    for (const std::optional<CurvePoint>& point : map_together(study_.sizes(), at_size))
      if (point) curve.push_back(*point);
    return curve;
  }

  std::vector<CurvePoint> curve_as_written() {
    std::vector<CurvePoint> curve;
    for (const std::uint64_t nodes : study_.sizes())
      if (const std::optional<CurvePoint> point = point_of(nodes, evaluator_.on_curve(nodes, {})))
        curve.push_back(*point);
    return curve;
  }

  bool misses_all_ratings() {
    std::vector<Probe> working;
    for (const std::uint64_t nodes : study_.sizes())
      for (const Probe& run : designs_.screen({nodes}).runs)
        if (run.work > 0) working.push_back(run);
    return !working.empty() && mean_of_runs(working, &Probe::rated_share) == 0;
  }

  [[nodiscard]] DecidedDesign design_of(const Promise& promise) const {
    DecidedDesign design = design_of_runs(evaluator_, promise.nodes, promise.change, promise.runs);
    design.time_s = promise.time_s.value;
    design.interval = promise.time_s.interval;
    design.is_confirmed = promise.ruling == Ruling::confirmed;
    design.cautions = cautions_of(promise.change, study_.base());
    if (const std::optional<std::string>& written = study_.base().stop_when;
        written && study_.options().target_accuracy)
      design.cautions.push_back(fmt::format("The target replaces your `stop_when`, which was `{}`.", *written));
    return design;
  }

  // Another size or other settings may depend on TCP much more than the networks of the curve, whose runs warn of it.
  // The other seeds run only if the first one shows half of a notable change.
  std::optional<CurvePoint> with_tcp(const Promise& promise) {
    constexpr double kNotableChange = 0.1;  // as in the warning of a single run
    const bool is_on_curve = promise.change.empty() && std::ranges::count(study_.sizes(), promise.nodes) > 0;
    if (is_on_curve || study_.base().network.make()->tcp() != nullptr) return std::nullopt;
    const Change change = promise.change + change_of_overrides({{{"network", "tcp"}, config::Value::make_object()}});
    const auto if_changed = [&](std::uint64_t seeds, double least_change) -> std::optional<CurvePoint> {
      const auto before = point_of(promise.nodes, evaluator_.beside(promise, promise.change, seeds));
      const auto after = point_of(promise.nodes, evaluator_.beside(promise, change, seeds));
      if (!before || !after) return std::nullopt;
      const bool has_other_time = std::abs(after->time_s - before->time_s) > least_change * before->time_s;
      return has_other_time || after->lost_work > before->lost_work + kLeastDifference ? after : std::nullopt;
    };
    if (!if_changed(1, kNotableChange / 2)) return std::nullopt;
    return if_changed(promise.extent.seeds.count, kNotableChange);
  }

  std::optional<DecisionLine> line_of(const Winner& winner) {
    if (!winner.exists()) return std::nullopt;
    const Promise& promise = winner.promise;
    const std::vector<Probe>& runs = promise.runs;
    DecisionLine line{.design = design_of(promise),
                      .wrong_share = mean_of_runs(runs, wrong_share_of),
                      .reached = promise.reached,
                      .ruling = promise.ruling,
                      .long_run_s = promise.long_run_s,
                      .long_run_loss = promise.long_run_loss,
                      .longer = promise.longer};
    if (!study_.base().protocol.is_asynchronous())  // Such a round has only a few updates.
      line.idle_share = mean_of_runs(runs, [&](const Probe& run) { return idle_share_of(run, promise.nodes); });
    if (const std::optional<double> group = runs.front().idle_group;
        group && std::ranges::count(runs, group, &Probe::idle_group) == std::ssize(runs))
      line.idle_group = study_.base().miners.at(static_cast<std::size_t>(*group)).name;
    line.error_rate = mean_of_runs(
        runs, [](const Probe& run) { return named_value(run.key_figures, "verification/error_rate").value_or(0); });
    for (const Probe& run : runs) line.run_s = std::max(line.run_s, run.time_s);
    line.missed_fault = fault_event_after(study_.base().faults, line.run_s);
    if (runs.front().cost) line.cost = mean_of_runs(runs, &Probe::cost);
    if (runs.front().measure != experiment::Measure::time) line.quality = mean_of_runs(runs, &Probe::quality);
    line.lacks_seeds = promise.lacks_seeds;
    line.throughput = throughput_of(runs);
    line.missed_ratings = mean_of_runs(runs, &Probe::missed_ratings);
    if (has_fixed_hub(study_.base(), promise.change))
      line.hub_utilisation = mean_of_runs(runs, &Probe::hub_utilisation);
    const auto compare_with_written = [&] {
      if (promise.change.empty()) {
        line.side_effects = side_effects_of(designs_, promise, {});
        return;
      }
      const std::vector<Probe> written = evaluator_.beside(promise, {}, promise.extent.seeds.count);
      line.as_written = point_of(promise.nodes, written);
      line.pay_moved = {mean_of_runs(written, &Probe::pay_moved), mean_of_runs(runs, &Probe::pay_moved)};
      line.side_effects = side_effects_of(designs_, promise, written);
      line.curve = curve_of(winner);
    };
    together(
        {compare_with_written, [&] { line.with_tcp = with_tcp(promise); },
         [&] { line.remedy = remedy_of_design(designs_, winner.design, Evidence::longer_runs, &promise.change); }});
    return line;
  }

  std::map<std::uint64_t, std::vector<Remedy>> remedies_of(const Winner& own, const Winner& hardware) {
    std::vector<ScaleDesign> all;
    for (const std::uint64_t nodes : study_.sizes())
      all.push_back(resized(own.promise.change.empty() ? hardware.design : own.design, nodes));
    all.push_back(resized(hardware.design, evaluator_.largest()));
    if (is_large(study_)) {
      std::erase_if(all, [&](const ScaleDesign& one) { return one != own.design && one != hardware.design; });
    } else if (const std::optional<ScaleDesign> with_all = best_trade_off(designs_, hardware)) {
      all.push_back(*with_all);
    }
    const std::vector<std::optional<Remedy>> remedies = map_together(all, [&](const ScaleDesign& one) {
      for (const Winner* const winner : {&own, &hardware})
        if (one == winner->design)
          return remedy_of_design(designs_, one, Evidence::longer_runs, &winner->promise.change);
      return remedy_of_design(designs_, one,
                              one.nodes == evaluator_.largest() ? Evidence::longer_runs : Evidence::new_seeds);
    });
    std::map<std::uint64_t, std::vector<Remedy>> by_size;
    for (std::size_t place = 0; place < all.size(); ++place)
      if (remedies[place]) by_size[all[place].nodes].push_back(*remedies[place]);
    return by_size;
  }

  // As in a real race, a size has lost only when its clock has passed the winner's.
  std::vector<std::uint64_t> stopped_early(const Winner& winner) {
    std::vector<std::uint64_t> sizes;
    const auto is_open = [&](const Probe& run) {
      return !run.time_to_target_s && run.time_s < winner.promise.time_s.value;
    };
    for (const std::uint64_t nodes : study_.sizes())
      if (scorer_.has_target() && nodes != winner.design.nodes &&
          std::ranges::any_of(designs_.screen(resized(winner.design, nodes)).runs, is_open))
        sizes.push_back(nodes);
    return sizes;
  }

  std::optional<std::uint64_t> size_that_learns_more(const Winner& winner) {
    std::optional<std::uint64_t> found;
    if (scorer_.has_target() || winner.promise.runs.front().measure == experiment::Measure::time) return found;
    std::vector<Probe> best = on_curve(winner, winner.design.nodes);
    for (const std::uint64_t nodes : study_.sizes())
      if (std::vector<Probe> runs = evaluator_.on_curve(nodes, {});
          !runs.empty() && !best.empty() && learns_less(paired_runs(runs, best))) {
        found = nodes;
        best = std::move(runs);
      }
    return found;
  }

  std::optional<PeakSize> peak_of(const Winner& winner) {
    const ScaleDesign& design = winner.design;
    if (scorer_.has_target() || std::ranges::count(study_.sizes(), design.nodes) > 0) return std::nullopt;
    const auto throughput = [&](std::uint64_t nodes) { return throughput_of(on_curve(winner, nodes)); };
    const double listed = std::ranges::max(map_together(study_.sizes(), throughput));
    return PeakSize{design.nodes, winner.promise.time_s.value, winner.promise.time_s.interval,
                    listed > 0 ? throughput(design.nodes) / listed : INFINITY};
  }

  Designs& designs_;
  Evaluator& evaluator_;
  const ScaleStudy& study_;
  const Scorer& scorer_;
};

}  // namespace

DecisionWithAdvice decide(Designs& designs) {
  return DecisionSearch{designs}.run();
}

}  // namespace stakemine::study
