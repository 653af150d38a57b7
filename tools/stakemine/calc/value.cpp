// SPDX-License-Identifier: Apache-2.0
#include "incentive/value/value.hpp"

#include "stakemine/calc/calc.hpp"
#include "stakemine/config/description.hpp"

#include <array>

#include <fmt/core.h>

namespace stakemine::tools {
namespace {

enum class GameType { weighted_voting, table };
std::span<const std::pair<std::string_view, GameType>> enum_names(GameType) {
  static constexpr std::array<std::pair<std::string_view, GameType>, 2> kNames{
      {{"weighted_voting", GameType::weighted_voting}, {"table", GameType::table}}};
  return kNames;
}

struct Game {
  GameType type = GameType::table;
  std::optional<std::vector<double>> weights;
  std::optional<double> quota;
  std::optional<std::uint64_t> players;
  std::optional<std::vector<double>> values;

  static const config::ObjectDescription& description() {
    static const auto described =
        config::Description<Game>("game", "A coalition game.")
            .field("type", &Game::type, "The form in which the game is given.", {.required = true})
            .field("weights", &Game::weights, "Only for weighted_voting: one weight per player.",
                   {.range = config::at_least(0)})
            .field("quota", &Game::quota, "Only for weighted_voting: the sum of weights that a coalition needs to win.",
                   {.range = config::at_least(0)})
            .field("players", &Game::players, "Only for table: the number of players.",
                   {.range = config::between(1, incentive::kMostTablePlayers)})
            .field("values", &Game::values,
                   "Only for table: the value of each coalition, indexed by the bit mask of its players.")
            .check([](const Game& game, const config::ReportError& report_error) {
              const bool table = game.type == GameType::table;
              const auto need = [&](bool given, bool needed, std::string_view key) {
                if (given != needed)
                  report_error(key,
                               needed ? "is required for this type of game" : "has no effect for this type of game");
              };
              need(game.weights.has_value(), !table, "weights");
              need(game.quota.has_value(), !table, "quota");
              need(game.players.has_value(), table, "players");
              need(game.values.has_value(), table, "values");
            });
    return described;
  }
};

struct ValueRequest {
  Game game;
  incentive::ValueMethod method = incentive::ValueMethod::shapley;

  static const config::ObjectDescription& description() {
    static const auto described =
        config::Description<ValueRequest>("value", "The value of each player of a coalition game.")
            .field("game", &ValueRequest::game, "The game.", {.required = true})
            .field("method", &ValueRequest::method, "The definition of the value.", {.required = true});
    return described;
  }
};

}  // namespace

config::Value calc_value(const config::Value& value) {
  const auto [game, method] = read_request<ValueRequest>(value);
  const std::vector<double> values = game.type == GameType::table
                                         ? incentive::table_game_values(*game.players, *game.values, method)
                                         : incentive::weighted_voting_values(*game.weights, *game.quota, method);
  return config::Value::make_object({{"values", to_value(values)}});
}

}  // namespace stakemine::tools
