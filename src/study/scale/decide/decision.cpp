// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decide/decision.hpp"

#include "stakemine/core/assert.hpp"

#include "network/graph.hpp"
#include "network/regions.hpp"
#include "network/star.hpp"
#include "study/judge/figure_estimate.hpp"
#include "study/judge/run_length.hpp"
#include "study/runs/random_draws.hpp"
#include "study/scale/decide/side_effects.hpp"
#include "study/scale/decide/winners.hpp"
#include "study/scale/explain/remedies.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

// Whether the network has this model, and its coordinator's servers do not grow with the miners.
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

// Returns the rated useful work in a second; 0 without runs.
double throughput_of(std::span<const Probe> runs) {
  const double round_s = mean_of_runs(runs, &Probe::round_s);
  return round_s > 0 ? mean_of_runs(runs, &Probe::rated_work) / round_s : 0;
}

// Returns the mean time of the work on one machine, divided by the mean time of a round; 0 if it is unknown.
double mean_speed_up_of(std::span<const Probe> runs) {
  const auto serial_time_s = [](const Probe& run) { return *run.round_s * run.speed_up.value_or(0); };
  const double round_s = mean_of_runs(runs, &Probe::round_s);
  return round_s > 0 ? mean_of_runs(runs, serial_time_s) / round_s : 0;
}

// Returns the name of the largest group that gets no work, if it is the same in all runs; otherwise an empty name.
std::string idle_group_in_all(std::span<const Probe> runs, const experiment::ExperimentConfig& config) {
  const std::optional<double> group = runs.front().idle_group;  // an index into the groups of miners
  if (!group) return {};
  const bool is_idle_in_all = std::ranges::count(runs, group, &Probe::idle_group) == std::ssize(runs);
  if (!is_idle_in_all) return {};
  return config.miners.at(static_cast<std::size_t>(*group)).name;
}

// Gives a line the figures that follow from the runs of its promise alone.
void add_figures_of_promise(const Promise& promise, const experiment::ExperimentConfig& config, DecisionLine& line) {
  const std::vector<Probe>& runs = promise.runs;
  STAKEMINE_ASSERT(!runs.empty(), "a winner has runs");
  const auto idle_share = [&](const Probe& run) { return idle_share_of(run, promise.nodes); };
  const auto error_rate = [](const Probe& run) {
    return named_value(run.key_figures, "verification/error_rate").value_or(0);
  };
  line.wrong_share = mean_of_runs(runs, wrong_share_of);
  line.error_rate = mean_of_runs(runs, error_rate);
  line.throughput = throughput_of(runs);
  line.missed_ratings = mean_of_runs(runs, &Probe::missed_ratings);
  line.idle_group = idle_group_in_all(runs, config);

  // Find the longest run, and a scheduled fault that even this run has not reached.
  for (const Probe& run : runs) line.run_s = std::max(line.run_s, run.time_s);
  line.missed_fault = fault_event_after(config.faults, line.run_s);

  // A config with code of the user's gets no longer runs, which would show the steady state of its outages.
  const double settling_s = settling_time_s(config.faults);
  if (settling_s > line.run_s && has_users_code(config) && !config.stop_when) line.untested_horizon_s = settling_s;

  // Leave out the share of idle miners if the run is asynchronous, because its rounds have only a few updates.
  if (!config.protocol.is_asynchronous()) line.idle_share = mean_of_runs(runs, idle_share);

  // Add the figures that only some configs have.
  if (runs.front().cost) line.cost = mean_of_runs(runs, &Probe::cost);
  const bool trains_model = runs.front().measure != experiment::Measure::time;
  if (trains_model) line.quality = mean_of_runs(runs, &Probe::quality);
  if (has_fixed_hub(config, promise.change)) line.hub_utilisation = mean_of_runs(runs, &Probe::hub_utilisation);
}

class DecisionSearch {
 public:
  explicit DecisionSearch(Designs& designs)
      : designs_(designs), evaluator_(designs.evaluator()), study_(evaluator_.study()), scorer_(evaluator_.scorer()) {}

  DecisionWithAdvice run() {
    const Winners winners = choose_winners(designs_);
    const Winner& decided = winners.decision;
    evaluator_.progress().begin(SearchStage::advice);

    // Describe the three winners, and confirm their settings as advice. `decision.own` is the main line of the answer,
    // which keeps the user's own machines and job.
    DecisionWithAdvice found;
    Decision& decision = found.decision;
    together({
        [&] { decision.own = line_of(decided); },
        [&] { decision.hardware = line_of(winners.hardware); },
        [&] { decision.trade_off = line_of(winners.trade_off); },
        [&] { found.remedies = remedies_of(decided, winners.hardware); },
    });

    // Add the facts of the study.
    decision.has_unfinished_climb = designs_.has_unfinished_climb();
    decision.has_quorum = scorer_.has_quorum();
    decision.has_regions = !study_.base().network.make()->places().empty();
    decision.max_rounds = evaluator_.rounds(Length::whole);
    // Note the `stop_when` that a target accuracy puts in place of the written one.
    if (study_.options().target_accuracy) decision.stop_when = base_of_size(study_, evaluator_.largest()).stop_when;
    if (!decision.own) {
      // No design has won. Note whether late ratings explain that.
      decision.misses_all_ratings = misses_all_ratings();
      return found;
    }

    // Compare the decision with the listed sizes.
    decision.counts_flop = decided.promise.runs.front().useful_flop > 0.0;
    if (!scorer_.has_target()) decision.as_written = curve_as_written();
    decision.best_curve = best_curve(decided);
    decision.fastest_nodes = decided.fastest.nodes;
    decision.undecided = stopped_early(decided);
    decision.learns_more = size_that_learns_more(decided);
    found.peak = peak_of(decided);
    return found;
  }

 private:
  // Runs the winner's settings at any size, under the seeds of the curve. Returns no runs if they cannot run there.
  [[nodiscard]] std::vector<Probe> on_curve(const Winner& winner, std::uint64_t nodes) {
    if (nodes == winner.design.nodes) {
      // A network with a miniature is slow to simulate, so reuse the runs of its promise.
      if (evaluator_.has_miniature(nodes)) return winner.promise.runs;
      return evaluator_.on_curve(nodes, winner.promise.change);
    }
    return on_curve(resized(winner.design, nodes));
  }

  [[nodiscard]] std::vector<Probe> on_curve(const ScaleDesign& design) {
    const std::optional<Change> change = designs_.change_of(design);
    if (!change) return {};
    return evaluator_.on_curve(design.nodes, *change);
  }

  // Compares a size as written with the settings of the decision, and with those of its fastest design.
  std::optional<BestPoint> best_point(const Winner& winner, std::uint64_t nodes) {
    using enum BestPoint::Settings;
    std::vector<std::pair<BestPoint::Settings, std::vector<Probe>>> tried{{as_written, evaluator_.on_curve(nodes, {})}};
    if (!winner.promise.change.empty()) tried.emplace_back(of_decision, on_curve(winner, nodes));
    if (winner.fastest.values != winner.design.values)
      tried.emplace_back(of_fastest, on_curve(resized(winner.fastest, nodes)));
    std::optional<BestPoint> best;
    double best_time = INFINITY;
    for (const auto& [settings, runs] : tried) {
      const std::optional<CurvePoint> point = point_of(nodes, runs);
      const double time = scorer_.effective_time(runs);
      // The earlier settings win a tie.
      if (!point || (1 + kLeastDifference) * time >= best_time) continue;
      best = {settings, *point};
      best_time = time;
    }
    const std::optional<CurvePoint> written = point_of(nodes, tried.front().second);
    if (best && written) best->written_s = written->time_s;
    return best;
  }

  std::vector<BestPoint> best_curve(const Winner& winner) {
    std::vector<BestPoint> curve;
    const auto at_size = [&](std::uint64_t nodes) { return best_point(winner, nodes); };
    for (const std::optional<BestPoint>& best : map_together(study_.sizes(), at_size))
      if (best) curve.push_back(*best);
    return curve;
  }

  std::optional<FasterDesign> faster_than(const Winner& winner) {
    constexpr double kMinGain = 1.001;  // It is printed with one decimal.
    const std::optional<Change> change = designs_.change_of(winner.fastest);
    if (winner.slowdown < kMinGain || !change) return std::nullopt;
    const bool has_same_settings = winner.fastest.values == winner.design.values;
    return FasterDesign{winner.fastest.nodes, overrides_of(*change), winner.slowdown, has_same_settings};
  }

  // Returns the means of some runs; nothing without runs, or if one of them misses the target.
  [[nodiscard]] std::optional<CurvePoint> point_of(std::uint64_t nodes, const std::vector<Probe>& runs) const {
    const auto misses_target = [&](const Probe& run) { return scorer_.has_target() && !run.time_to_target_s; };
    if (runs.empty() || std::ranges::any_of(runs, misses_target)) return std::nullopt;
    const double round_s = mean_of_runs(runs, &Probe::round_s);
    return CurvePoint{.nodes = nodes,
                      .time_s = scorer_.time_s(runs),
                      .round_s = round_s,
                      .lost_share = mean_of_runs(runs, &Probe::lost_share),
                      .lost_work = mean_of_runs(runs, &Probe::lost_work),
                      .speed_up = mean_speed_up_of(runs),
                      .throughput = throughput_of(runs),
                      .missed_ratings = mean_of_runs(runs, &Probe::missed_ratings),
                      .wrong_share = mean_of_runs(runs, wrong_share_of)};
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
    for (const std::uint64_t nodes : study_.sizes()) {
      const std::optional<CurvePoint> point = point_of(nodes, evaluator_.on_curve(nodes, {}));
      if (point) curve.push_back(*point);
    }
    return curve;
  }

  // Whether the listed sizes as written do some work, but none of its ratings arrives in time.
  bool misses_all_ratings() {
    std::vector<Probe> runs_with_work;
    for (const std::uint64_t nodes : study_.sizes()) {
      const Screened written = designs_.screen({nodes});
      for (const Probe& run : written.runs)
        if (run.work > 0) runs_with_work.push_back(run);
    }
    return !runs_with_work.empty() && mean_of_runs(runs_with_work, &Probe::rated_share) == 0;
  }

  [[nodiscard]] DecidedDesign design_of(const Promise& promise) const {
    DecidedDesign design = design_of_runs(evaluator_, promise.nodes, promise.change, promise.runs);
    design.time_s = promise.time_s.value;
    design.interval = promise.time_s.interval;
    design.is_confirmed = promise.doubts.is_confirmed();
    design.cautions = cautions_of(promise.change, study_.base());
    // Finer shards have smaller results, and a caution of their own.
    const bool keeps_shards =
        std::ranges::none_of(promise.change, [](const FieldChange& field) { return field.path.front() == "task"; });
    if (keeps_shards && !promise.change.empty() && designs_.drops_results(promise.nodes, promise.runs))
      design.cautions.emplace_back("The coordinator no longer gets a result for each shard.");
    const std::optional<std::string>& stop_when = study_.base().stop_when;
    if (stop_when && study_.options().target_accuracy)
      design.cautions.push_back(fmt::format("The target replaces your `stop_when`, which was `{}`.", *stop_when));
    return design;
  }

  // Gives a line the figures that compare it with the config as written, and its curve.
  void compare_with_written(const Winner& winner, DecisionLine& line) {
    const Promise& promise = winner.promise;
    if (promise.change.empty()) {
      // The winner is the config as written, so only the other sizes are left to compare it with.
      line.side_effects = side_effects_of(designs_, promise, {});
      return;
    }
    const std::vector<Probe> written = evaluator_.beside(promise, {}, promise.extent.seeds.count);
    line.as_written = point_of(promise.nodes, written);
    line.pay_moved.before = mean_of_runs(written, &Probe::pay_moved);
    line.pay_moved.after = mean_of_runs(promise.runs, &Probe::pay_moved);
    line.side_effects = side_effects_of(designs_, promise, written);
    line.curve = curve_of(winner);
  }

  [[nodiscard]] bool warns_of_lost_packets(const Probe& run) const {
    return std::ranges::count(evaluator_.notes_of(run), "packet_loss", &experiment::RunNote::kind) > 0;
  }

  // Describes a winner as a line of the answer.
  std::optional<DecisionLine> line_of(const Winner& winner) {
    if (!winner.exists()) return std::nullopt;
    const Promise& promise = winner.promise;
    DecisionLine line{.design = design_of(promise),
                      .reached = promise.reached,
                      .doubts = promise.doubts,
                      .long_run_s = promise.long_run_s,
                      .long_run_loss = promise.long_run_loss,
                      .noisy_s = promise.noisy_s,
                      .longer = promise.longer,
                      .lacks_seeds = promise.lacks_seeds};
    add_figures_of_promise(promise, study_.base(), line);
    line.faster = faster_than(winner);
    const bool sets_time_limit = std::ranges::any_of(promise.change, is_time_limit);
    line.may_lack_margin = sets_time_limit && warns_of_lost_packets(promise.runs.front());

    // Add the figures that need further runs.
    together({
        [&] { compare_with_written(winner, line); },
        [&] { line.remedy = remedy_of_design(designs_, winner.design, Evidence::longer_runs, &promise.change); },
    });
    return line;
  }

  // Lists the designs that may become entries of advice.json.
  std::vector<ScaleDesign> designs_to_advise(const Winner& decided, const Winner& hardware) {
    // Take the decision's settings at each size, or those with more hardware if the decision changes nothing.
    const ScaleDesign& best_settings = decided.promise.change.empty() ? hardware.design : decided.design;
    std::vector<ScaleDesign> all;
    for (const std::uint64_t nodes : study_.sizes()) all.push_back(resized(best_settings, nodes));
    all.push_back(resized(hardware.design, evaluator_.largest()));

    // The runs of a large study are slow, so keep only the two winners themselves.
    if (is_large(study_)) {
      std::erase_if(all,
                    [&](const ScaleDesign& design) { return design != decided.design && design != hardware.design; });
      return all;
    }

    // Add the best trade-off that gains over the winner with more hardware.
    const std::optional<ScaleDesign> trade_off = best_trade_off(designs_, hardware);
    if (trade_off) all.push_back(*trade_off);
    return all;
  }

  // Tests the designs to advise, and returns those that pass, by their sizes.
  std::map<std::uint64_t, std::vector<Remedy>> remedies_of(const Winner& decided, const Winner& hardware) {
    const auto confirm = [&](const ScaleDesign& design) {
      // Confirm a winner with the change of its promise, and with longer runs.
      for (const Winner* const winner : {&decided, &hardware}) {
        if (design == winner->design)
          return remedy_of_design(designs_, design, Evidence::longer_runs, &winner->promise.change);
      }
      // Among the other designs, only those of the largest size get longer runs.
      const bool is_largest = design.nodes == evaluator_.largest();
      return remedy_of_design(designs_, design, is_largest ? Evidence::longer_runs : Evidence::new_seeds);
    };
    const std::vector<ScaleDesign> all = designs_to_advise(decided, hardware);
    const std::vector<std::optional<Remedy>> remedies = map_together(all, confirm);

    std::map<std::uint64_t, std::vector<Remedy>> by_size;
    for (std::size_t index = 0; index < all.size(); ++index)
      if (remedies[index]) by_size[all[index].nodes].push_back(*remedies[index]);
    return by_size;
  }

  // Lists the other sizes with a run that has ended without the target, but before the winner's time. Such a size has
  // not lost, because more rounds might still reach the target sooner.
  std::vector<std::uint64_t> stopped_early(const Winner& winner) {
    if (!scorer_.has_target()) return {};
    const auto has_stopped_early = [&](const Probe& run) {
      return !run.time_to_target_s && run.time_s < winner.promise.time_s.value;
    };
    std::vector<std::uint64_t> sizes;
    for (const std::uint64_t nodes : study_.sizes()) {
      if (nodes == winner.design.nodes) continue;
      const Screened screened = designs_.screen(resized(winner.design, nodes));
      if (std::ranges::any_of(screened.runs, has_stopped_early)) sizes.push_back(nodes);
    }
    return sizes;
  }

  // Returns the listed size that trains the best model as written, if that model is better than the winner's.
  std::optional<std::uint64_t> size_that_learns_more(const Winner& winner) {
    const bool trains_model = winner.promise.runs.front().measure != experiment::Measure::time;
    if (scorer_.has_target() || !trains_model) return std::nullopt;
    std::optional<std::uint64_t> best_nodes;
    std::vector<Probe> best_runs = on_curve(winner, winner.design.nodes);
    for (const std::uint64_t nodes : study_.sizes()) {
      std::vector<Probe> runs = evaluator_.on_curve(nodes, {});
      if (runs.empty() || best_runs.empty()) continue;
      // learns_less() tells whether the second run of a pair gives the worse model.
      const bool best_learns_less = learns_less(paired_runs(runs, best_runs));
      if (!best_learns_less) continue;
      best_nodes = nodes;
      best_runs = std::move(runs);
    }
    return best_nodes;
  }

  // If the winner's size is not a listed one, compares its throughput with the best that its settings reach at a
  // listed size. Returns nothing with a target.
  std::optional<PeakSize> peak_of(const Winner& winner) {
    const ScaleDesign& design = winner.design;
    const bool is_listed = std::ranges::count(study_.sizes(), design.nodes) > 0;
    if (scorer_.has_target() || is_listed) return std::nullopt;
    const auto throughput_at = [&](std::uint64_t nodes) { return throughput_of(on_curve(winner, nodes)); };
    const double best_listed = std::ranges::max(map_together(study_.sizes(), throughput_at));
    const double gain = best_listed > 0 ? throughput_at(design.nodes) / best_listed : INFINITY;
    return PeakSize{design.nodes, winner.promise.time_s.value, winner.promise.time_s.interval, gain};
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
