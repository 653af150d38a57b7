// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decide/climb.hpp"

#include <algorithm>
#include <cmath>
#include <set>

namespace stakemine::study {
namespace {

// Halves the gaps on both sides of a size, on a logarithmic scale.
std::vector<std::uint64_t> middles_around(std::uint64_t nodes, const std::set<std::uint64_t>& sizes) {
  constexpr double kLeastGap = 2;  // The curve is flat at its peak, so a nearer size is just as good.
  std::vector<std::uint64_t> middles;
  const auto own = sizes.find(nodes), end = std::ranges::next(own, 2, sizes.end());
  for (auto below = std::ranges::prev(own, 1, sizes.begin()); std::next(below) != end; ++below) {
    const auto low = static_cast<double>(*below), high = static_cast<double>(*std::next(below));
    const auto middle = static_cast<std::uint64_t>(std::round(with_digits(std::sqrt(low * high), 2)));
    if (high >= kLeastGap * low && !sizes.contains(middle)) middles.push_back(middle);
  }
  return middles;
}

bool fills_slot(const Move& move, MoveSlot slot) {
  return std::ranges::count(move.slots, slot) > 0;
}

}  // namespace

Climb::Climb(Designs& runs) : runs_(runs) {
  std::vector<ScaleDesign> as_written;
  for (const std::uint64_t nodes : runs.study().sizes()) as_written.push_back({nodes});
  const Screened largest = runs.screen({runs.largest()}), best_written = best_of(largest, as_written);
  // If a network loses no work, no move brings it to a target that it misses.
  const bool is_hopeless =
      runs.scorer().has_target() && std::isinf(largest.cost) && mean_of_runs(largest.runs, &Probe::loss) == 0;
  if (is_hopeless && std::isinf(best_written.cost)) return;
  // The moves that relieve an overloaded size may be the wrong start for a smaller one.
  Screened plain = is_hopeless ? Screened{} : climb(largest, MoveRole::setting);
  if (may_win(best_written.design.nodes, plain))
    plain = best_of(climb(best_written, MoveRole::setting), std::vector{plain});
  if (const Screened start = with_all_hardware(plain.design); kMovePrice * start.cost < plain.cost)
    climb(start, MoveRole::hardware);
}

Screened Climb::best_of(Screened best, const std::vector<Screened>& others) {
  for (const Screened& other : others) {
    if (std::isfinite(other.score)) seen_.emplace(other.design, other);
    if (other.score < best.score) best = other;
  }
  return best;
}

Screened Climb::best_of(const Screened& best, const std::vector<ScaleDesign>& others) {
  return best_of(best, map_together(others, [this](const ScaleDesign& one) { return runs_.screen(one); }));
}

Screened Climb::climb(Screened from, MoveRole role) {
  for (ScaleDesign before; before != from.design;) {
    before = from.design;
    from = at_best_size(without_idle_moves(with_best_moves(from, role)));
  }
  return from;
}

// All moves are first tried side by side. Those that gain are then added one by one, in the order of the menu.
Screened Climb::with_best_moves(const Screened& from, MoveRole role) {
  const MoveMenu& menu = runs_.menu(from.design.nodes);
  const std::vector<Screened> tried = map_together(
      menu.all(), [&](const Move& move) { return move.role <= role ? runs_.try_move(from, move) : Screened{}; });
  Screened best = from;
  for (std::size_t place = 0; place < tried.size(); ++place)
    if (const Move& move = menu.all()[place]; tried[place].score < from.score)
      best = best_of(best, std::vector{menu.with(best.design, move, tried[place].design.moves.at(move.name))});
  return best_of(best, tried);
}

Screened Climb::without_idle_moves(Screened from) {
  for (ScaleDesign before; before != from.design;) {
    before = from.design;
    std::vector<ScaleDesign> fewer;
    for (const auto& move : before.moves) {
      ScaleDesign rest = before;
      rest.moves.erase(move.first);
      fewer.push_back(runs_.resized(rest, rest.nodes));
    }
    from = best_of(from, fewer);
  }
  return from;
}

// Fewer nodes cannot win if they would need an efficiency above 100 %, unless they need fewer rounds to a target.
bool Climb::may_win(std::uint64_t nodes, const Screened& rival) const {
  return runs_.scorer().has_target() ||
         kMovePrice * runs_.scorer().most_gain(rival.runs) * static_cast<double>(nodes) >=
             static_cast<double>(rival.design.nodes);
}

Screened Climb::at_best_size(const Screened& from) {
  Screened best = from;
  std::set<std::uint64_t> sizes{from.design.nodes};
  const auto screen_size = [&](std::uint64_t nodes) { return runs_.screen(runs_.resized(from.design, nodes)); };
  for (std::vector next(runs_.study().sizes().begin(), runs_.study().sizes().end()); !next.empty();) {
    sizes.insert(next.begin(), next.end());
    std::erase_if(next, [&](std::uint64_t nodes) { return !may_win(nodes, best); });
    best = best_of(best, map_together(next, screen_size));
    if (std::isinf(best.score)) break;
    next = middles_around(best.design.nodes, sizes);
  }
  return best;
}

// Servers may pay only with a queue. A tree allows none, so it may need another division of the work.
Screened Climb::with_all_hardware(const ScaleDesign& plain) {
  std::vector<ScaleDesign> starts;
  for (const std::uint64_t nodes : std::set{plain.nodes, runs_.largest()}) {
    const MoveMenu& menu = runs_.menu(nodes);
    if (runs_.scorer().most_gain(runs_.screen(runs_.resized(plain, nodes)).runs) < kGainOfFurtherLine) continue;
    const auto with_all = [&](ScaleDesign design, const auto& is_wanted) {
      for (const Move& move : menu.all())
        if (is_wanted(move)) design = menu.with(design, move, move.variants.size() - 1);
      return design;
    };
    const auto is_hardware = [](const Move& move) { return move.role == MoveRole::hardware; };
    const ScaleDesign star = with_all(runs_.resized(plain, nodes), [&](const Move& move) {
      return move.gives == MoveFeature::hub || (is_hardware(move) && !fills_slot(move, MoveSlot::exchange));
    });
    if (const auto queue = std::ranges::find(menu.all(), MoveFeature::queue, &Move::gives);
        queue != menu.all().end() && queue->role == MoveRole::setting)
      starts.push_back(menu.with(star, *queue, 0));
    for (const ScaleDesign& one : {star, with_all(star, is_hardware)})
      starts.insert(starts.end(),
                    {one, with_all(one, [](const Move& move) { return fills_slot(move, MoveSlot::split); })});
  }
  return best_of({}, starts);
}

std::vector<Screened> Climb::finalists(MoveRole role) const {
  constexpr std::size_t kFinalists = 5;
  std::vector<const Screened*> ranked;
  for (const auto& [design, screened] : seen_)
    if (runs_.menu(design.nodes).has_role(design, MoveRole::hardware) == (role == MoveRole::hardware))
      ranked.push_back(&screened);
  std::ranges::stable_sort(ranked, {}, &Screened::score);
  std::vector<Screened> field;
  std::set<ScaleDesign> kinds;
  bool has_written = false, has_queue = false;
  for (const Screened* const one : ranked) {
    const std::vector<const Move*> moves = runs_.menu(one->design.nodes).of(one->design);
    ScaleDesign kind = one->design;
    for (const Move* const move : moves)
      if (!fills_slot(*move, MoveSlot::queue) && !fills_slot(*move, MoveSlot::deadline)) kind.moves.erase(move->name);
    const bool is_best_written = moves.empty() && !std::exchange(has_written, true);
    const bool is_best_queue =
        std::ranges::count(moves, MoveFeature::queue, &Move::gives) > 0 && !std::exchange(has_queue, true);
    if ((kinds.insert(kind).second && field.size() < kFinalists) || is_best_written || is_best_queue)
      field.push_back(*one);
  }
  return field;
}

}  // namespace stakemine::study
