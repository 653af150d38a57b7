// SPDX-License-Identifier: Apache-2.0
#include "study/scale/changes/settings.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/core/error.hpp"

#include "study/judge/score.hpp"
#include "study/scale/changes/levelling.hpp"
#include "study/scale/explain/relief_search.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

// A field whose description names a relief that costs nothing, such as TCP's window, needs no code here.
void add_described_moves(const MoveContext& context, Moves& moves) {
  using enum config::Relief::Kind;
  for (const FieldChange& field : context.reliefs) {
    if (advice_kind_of({&field, 1}) != AdviceKind::design || field.limit() == name_of(Limit::stake)) continue;
    const std::string name = config::pointer_of(field.path);
    if (field.kind() == becomes) moves.push_back({name, {{field}}});
    if (field.kind() == rises || field.kind() == falls)
      moves.push_back({name, {moderated({field}, 10), moderated({field}, 1000)}});
  }
}

}  // namespace

bool MoveContext::is_legal(const Change& change) const try {
  (void)with_overrides(config, overrides_of(change));
  return true;
} catch (const UserError&) {
  return false;
}

MoveMenu::MoveMenu(const MoveContext& context) {
  for (const auto add : {add_split_moves, add_queue_moves, add_recovery_moves, add_described_moves, add_exchange_moves})
    add(context, moves_);
  moves_.push_back({.name = "levelling",
                    .variants = {levellings_of(context.config, kLargestPurchase).to_typical},
                    .role = MoveRole::levelling});
  std::erase_if(moves_, [](const Move& move) { return std::ranges::all_of(move.variants, std::ranges::empty); });
  if (context.config.protocol.dispatch) features_.push_back(MoveFeature::queue);
  if (context.config.exchange.is_tree()) features_.push_back(MoveFeature::tree);
}

std::vector<const Move*> MoveMenu::of(const ScaleDesign& design) const {
  std::vector<const Move*> chosen;
  for (const Move& move : moves_)
    if (const auto variant = design.moves.find(move.name);
        variant != design.moves.end() && !move.variants.at(variant->second).empty())
      chosen.push_back(&move);
  return chosen;
}

ScaleDesign MoveMenu::with(ScaleDesign design, const Move& move, std::size_t variant) const {
  for (const Move* const other : of(design))
    if (std::ranges::find_first_of(other->slots, move.slots) != other->slots.end()) design.moves.erase(other->name);
  design.moves[move.name] = variant;
  return applicable(std::move(design));
}

ScaleDesign MoveMenu::applicable(ScaleDesign design) const {
  const std::vector<const Move*> chosen = of(design);
  std::erase_if(design.moves, [&](const auto& one) {
    const auto move = std::ranges::find(chosen, one.first, &Move::name);
    return move == chosen.end() ||
           std::ranges::count(features_, (*move)->needs) + std::ranges::count(chosen, (*move)->needs, &Move::gives) ==
               0;
  });
  return design;
}

double MoveMenu::price(const ScaleDesign& design) const {
  double steps = std::log10(static_cast<double>(design.nodes));
  for (const Move* const move : of(design)) steps += move->steps + static_cast<double>(design.moves.at(move->name)) / 2;
  return std::pow(kMovePrice, steps);
}

bool MoveMenu::has_role(const ScaleDesign& design, MoveRole role) const {
  return std::ranges::count(of(design), role, &Move::role) > 0;
}

Change settings(const config::FieldOptions& field,
                std::initializer_list<std::pair<std::string_view, config::Value>> values) {
  Change change;
  for (const auto& [pointer, value] : values) {
    FieldChange& one = change.emplace_back(FieldChange{.path = config::pointer_tokens(pointer), .field = &field});
    one.set.push_back({one.path, value});
  }
  return change;
}

Change operator+(Change change, const Change& addition) {
  const std::size_t own = change.size();
  for (const FieldChange& field : addition)
    if (std::ranges::count(std::span{change}.first(own), field.path, &FieldChange::path) == 0) change.push_back(field);
  return change;
}

}  // namespace stakemine::study
