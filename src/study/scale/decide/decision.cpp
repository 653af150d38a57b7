// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decide/decision.hpp"

#include "study/judge/figure_estimate.hpp"
#include "study/scale/decide/winners.hpp"
#include "study/scale/explain/remedies.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stakemine::study {
namespace {

class DecisionSearch {
 public:
  explicit DecisionSearch(Designs& runs) : runs_(runs), study_(runs.study()), scorer_(runs.scorer()) {}

  DecisionWithAdvice run() {
    const Winners winners = choose_winners(runs_);
    const Winner &own = winners.own, &hardware = winners.hardware, &trade_off = winners.trade_off;
    DecisionWithAdvice found;
    Decision& decision = found.decision;
    together({[&] { decision.own = line_of(own); }, [&] { decision.hardware = line_of(hardware); },
              [&] { decision.trade_off = line_of(trade_off); }, [&] { found.remedies = remedies_of(own, hardware); }});
    decision.has_quorum = scorer_.has_quorum();
    decision.has_regions = !study_.base().network.make()->places().empty();
    decision.most_rounds = runs_.whole_rounds();
    if (!decision.own) return found;
    decision.undecided = stopped_early(own);
    decision.learns_more = size_that_learns_more(own);
    found.peak = peak_of(own);
    return found;
  }

 private:
  [[nodiscard]] std::vector<Probe> under_seeds_of_curve(const ScaleDesign& design) {
    return runs_.run(design, {0, study_.repetitions(design.nodes)}, runs_.whole_rounds());
  }

  [[nodiscard]] std::optional<CurvePoint> point_of(std::uint64_t nodes, const std::vector<Probe>& runs) const {
    const auto misses_target = [&](const Probe& run) { return scorer_.has_target() && !run.time_to_target_s; };
    if (runs.empty() || std::ranges::any_of(runs, misses_target)) return std::nullopt;
    const double round_s = mean_of_runs(runs, &Probe::round_s);
    const double serial_s =
        mean_of_runs(runs, [](const Probe& run) { return *run.round_s * run.speed_up.value_or(0); });
    return CurvePoint{.nodes = nodes,
                      .time_s = scorer_.has_target() ? scorer_.cost(runs) : round_s,
                      .round_s = round_s,
                      .lost_share = mean_of_runs(runs, &Probe::lost_share),
                      .lost_work = mean_of_runs(runs, &Probe::lost_work),
                      .speed_up = round_s > 0 ? serial_s / round_s : 0};
  }

  std::vector<CurvePoint> curve_of(const ScaleDesign& design) {
    std::vector<CurvePoint> curve;
    const auto at_size = [&](std::uint64_t nodes) {
      return point_of(nodes, under_seeds_of_curve(runs_.resized(design, nodes)));
    };
    for (const std::optional<CurvePoint>& point : map_together(study_.sizes(), at_size))
      if (point) curve.push_back(*point);
    return curve;
  }

  DecidedDesign design_of(const Winner& winner) {
    const auto& [design, promise, seeds, cost] = winner;
    const Change change = runs_.change_of(design).value_or(Change{});
    return {.nodes = design.nodes,
            .set = overrides_of(change),
            .rounds = runs_.whole_rounds(),
            .time_s = promise.time_s.value,
            .interval = promise.time_s.interval,
            .seeds = promise.runs.size(),
            .is_confirmed = (promise.is_confirmed || !runs_.has_random_draws(design)) && runs_.has_margin(design),
            .lost_share = mean_of_runs(promise.runs, &Probe::lost_share),
            .cautions = cautions_of(change, study_.base()),
            .lost_work_share = mean_of_runs(promise.runs, &Probe::lost_work)};
  }

  // The longer runs have the seeds of the curve, so they count only if they also differ from the promise.
  void add_longer_runs(DecisionLine& line) {
    const DecidedDesign& design = line.design;
    const auto longer = runs_.probes().long_run(design.nodes, study_.repetitions(design.nodes), design.set);
    if (longer == nullptr) return;
    line.long_run_loss = longer->differing_value(longer->path_of_lost_work());
    const double later_s = longer->differing_value("round_s").value_or(design.time_s);
    if (std::abs(later_s - design.time_s) > kNotableDrift * design.time_s &&
        !(design.interval && design.interval->contains(later_s)))
      line.long_run_s = later_s;
  }

  // Another size or other settings may depend on TCP much more than the networks of the curve, whose runs warn of it.
  // The other seeds run only if the first one shows half of a notable change.
  std::optional<CurvePoint> with_tcp(const Winner& winner) {
    constexpr double kNotableChange = 0.1;  // as in the warning of a single run
    const ScaleDesign& design = winner.design;
    const bool is_on_curve = design.moves.empty() && std::ranges::count(study_.sizes(), design.nodes) > 0;
    if (is_on_curve || study_.base().network.make()->tcp() != nullptr) return std::nullopt;
    const config::Override tcp{{"network", "tcp"}, config::Value::make_object()};
    const auto if_changed = [&](SeedRange seeds, double least_change) -> std::optional<CurvePoint> {
      const auto before = point_of(design.nodes, runs_.run(design, seeds, runs_.whole_rounds()));
      const auto after = point_of(design.nodes, runs_.run(design, seeds, runs_.whole_rounds(), {tcp}));
      if (!before || !after) return std::nullopt;
      const bool has_other_time = std::abs(after->time_s - before->time_s) > least_change * before->time_s;
      return has_other_time || after->lost_work > before->lost_work + kLeastDifference ? after : std::nullopt;
    };
    if (!if_changed({winner.seeds.first, 1}, kNotableChange / 2)) return std::nullopt;
    return if_changed(winner.seeds, kNotableChange);
  }

  std::optional<DecisionLine> line_of(const Winner& winner) {
    if (std::isinf(winner.cost)) return std::nullopt;
    const ScaleDesign& design = winner.design;
    const std::vector<Probe>& runs = winner.promise.runs;
    DecisionLine line{.design = design_of(winner),
                      .wrong_share = mean_of_runs(runs, wrong_share_of),
                      .reached = winner.promise.reached,
                      .lacks_margin = !runs_.has_margin(design)};
    if (!study_.base().protocol.is_asynchronous())  // Such a round has only a few updates.
      line.idle_share = mean_of_runs(runs, [&](const Probe& run) { return idle_share_of(run, design.nodes); });
    if (runs.front().cost) line.cost = mean_of_runs(runs, &Probe::cost);
    if (runs.front().measure != experiment::Measure::time) line.quality = mean_of_runs(runs, &Probe::quality);
    const auto compare_with_written = [&] {
      if (design.moves.empty()) return;
      const std::vector<Probe> written = runs_.run({design.nodes}, winner.seeds, runs_.whole_rounds());
      line.as_written = point_of(design.nodes, written);
      line.pay_moved = {mean_of_runs(written, &Probe::pay_moved), mean_of_runs(runs, &Probe::pay_moved)};
      line.curve = curve_of(design);
    };
    together({[&] { add_longer_runs(line); }, compare_with_written, [&] { line.with_tcp = with_tcp(winner); },
              [&] { line.remedy = remedy_of_design(runs_, design, Evidence::longer_runs); }});
    return line;
  }

  std::map<std::uint64_t, std::vector<Remedy>> remedies_of(const Winner& own, const Winner& hardware) {
    std::vector<ScaleDesign> designs;
    for (const std::uint64_t nodes : study_.sizes())
      designs.push_back(runs_.resized(own.design.moves.empty() ? hardware.design : own.design, nodes));
    designs.push_back(runs_.resized(hardware.design, runs_.largest()));
    if (const std::optional<ScaleDesign> with_all = best_trade_off(runs_, hardware)) designs.push_back(*with_all);
    const std::vector<std::optional<Remedy>> remedies = map_together(designs, [&](const ScaleDesign& one) {
      const bool is_main = one.nodes == runs_.largest() || one == own.design || one == hardware.design;
      return remedy_of_design(runs_, one, is_main ? Evidence::longer_runs : Evidence::new_seeds);
    });
    std::map<std::uint64_t, std::vector<Remedy>> by_size;
    for (std::size_t place = 0; place < designs.size(); ++place)
      if (remedies[place]) by_size[designs[place].nodes].push_back(*remedies[place]);
    return by_size;
  }

  // As in a real race, a size has lost only when its clock has passed the winner's.
  std::vector<std::uint64_t> stopped_early(const Winner& winner) {
    std::vector<std::uint64_t> sizes;
    const auto is_open = [&](const Probe& run) { return !run.time_to_target_s && run.time_s < winner.cost; };
    for (const std::uint64_t nodes : study_.sizes())
      if (scorer_.has_target() && nodes != winner.design.nodes &&
          std::ranges::any_of(runs_.screen(runs_.resized(winner.design, nodes)).runs, is_open))
        sizes.push_back(nodes);
    return sizes;
  }

  std::optional<std::uint64_t> size_that_learns_more(const Winner& winner) {
    std::optional<std::uint64_t> found;
    if (scorer_.has_target() || winner.promise.runs.front().measure == experiment::Measure::time) return found;
    std::vector<Probe> best = under_seeds_of_curve(winner.design);
    for (const std::uint64_t nodes : study_.sizes())
      if (std::vector<Probe> runs = under_seeds_of_curve({nodes});
          !runs.empty() && !best.empty() && learns_less(paired_runs(runs, best))) {
        found = nodes;
        best = std::move(runs);
      }
    return found;
  }

  std::optional<PeakSize> peak_of(const Winner& winner) {
    const ScaleDesign& design = winner.design;
    if (scorer_.has_target() || std::ranges::count(study_.sizes(), design.nodes) > 0) return std::nullopt;
    const auto throughput = [&](std::uint64_t nodes) {
      const std::vector<Probe> runs = under_seeds_of_curve(runs_.resized(design, nodes));
      return runs.empty() ? 0 : mean_of_runs(runs, &Probe::work) / mean_of_runs(runs, &Probe::round_s);
    };
    const double listed = std::ranges::max(map_together(study_.sizes(), throughput));
    return PeakSize{design.nodes, winner.promise.time_s.value, winner.promise.time_s.interval,
                    listed > 0 ? throughput(design.nodes) / listed : INFINITY};
  }

  Designs& runs_;
  const ScaleStudy& study_;
  const Scorer& scorer_;
};

}  // namespace

DecisionWithAdvice decide(Designs& runs) {
  return DecisionSearch{runs}.run();
}

}  // namespace stakemine::study
