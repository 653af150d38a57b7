// SPDX-License-Identifier: Apache-2.0
#include "stakemine/consensus/consensus_rule.hpp"

#include "stakemine/config/description.hpp"

#include <algorithm>

namespace stakemine::consensus {

std::span<const std::pair<std::string_view, RatedWork>> enum_names(RatedWork) {
  static constexpr std::pair<std::string_view, RatedWork> kNames[] = {{"latest", RatedWork::latest},
                                                                      {"epoch", RatedWork::epoch}};
  return kNames;
}

std::span<const std::pair<std::string_view, LeaderLink>> enum_names(LeaderLink) {
  static constexpr std::pair<std::string_view, LeaderLink> kNames[] = {{"hub", LeaderLink::hub},
                                                                       {"own", LeaderLink::own}};
  return kNames;
}

std::span<const std::pair<std::string_view, VoteAfter>> enum_names(VoteAfter) {
  static constexpr std::pair<std::string_view, VoteAfter> kNames[] = {{"all", VoteAfter::all},
                                                                      {"quorum", VoteAfter::quorum}};
  return kNames;
}

std::optional<RatingOptions> YumaRule::ratings() const {
  RatingOptions terms{.rounds_per_epoch = options_.rounds_per_epoch,
                      .reveal_epochs = options_.commit_reveal_epochs,
                      .permits = options_.permits,
                      .activity_cutoff = options_.activity_cutoff,
                      .deadline = std::nullopt,
                      .yuma = {.variant = options_.variant,
                               .kappa = options_.kappa,
                               .bonds_penalty = options_.bonds_penalty,
                               .bonds_moving_average = options_.bonds_moving_average,
                               .liquid_alpha = options_.liquid_alpha,
                               .arithmetic = options_.arithmetic},
                      .rating_epochs = options_.rating_epochs,
                      .rated_work = options_.rated_work};
  if (options_.rating_deadline_s)
    terms.deadline = std::max(Duration{1}, duration_from_seconds(*options_.rating_deadline_s));
  return terms;
}

const config::ObjectDescription& LeaderOptions::description() {
  using Self = LeaderOptions;
  static const auto described =
      config::Description<Self>("leader", "Validators take turns as the coordinator, in proportion to their stake.")
          .field("term", &Self::term, "Number of rounds in a leader's turn.", {.range = config::between(1, 1e12)})
          .field("timeout", &Self::timeout_s, "Time after which the others give up a leader that is down.",
                 {.dimension = config::Dimension::duration,
                  .range = config::above(0),
                  .relief = config::shortens("time limits")})
          .field("check", &Self::check,
                 "Probability with which an honest validator downloads the updates and recomputes the aggregate.",
                 {.dimension = config::Dimension::share, .range = config::between(0, 1)})
          .field("link", &Self::link,
                 "The bandwidth that a leader has for the coordinator's messages. own: that of its own link. hub: that "
                 "of /network/hub.")
          .field("vote_after", &Self::vote_after,
                 "When the vote begins. all: when all validators that are up have the aggregate, and have made their "
                 "checks. quorum: when over two thirds of the stake approve it.");
  return described;
}

const config::ObjectDescription& QuorumOptions::description() {
  using Self = QuorumOptions;
  static const auto described =
      config::Description<Self>("quorum",
                                "Validators vote on each round's aggregate; over two thirds of their stake commit it.")
          .field("timeout", &Self::timeout_s, "Time limit for the proposal and for each phase of votes.",
                 {.dimension = config::Dimension::duration,
                  .range = config::above(0),
                  .relief = config::shortens("time limits")})
          .field("timeout_step", &Self::timeout_step_s,
                 "Added to the timeout with each further attempt of a round, so that slow votes commit in the end.",
                 {.dimension = config::Dimension::duration,
                  .range = config::at_least(0),
                  .relief = config::shortens("time limits")})
          .field("attempts", &Self::attempts,
                 "Maximum number of proposers in a round. If none succeeds, the round is not committed and the model "
                 "does not change.",
                 {.range = config::between(1, 1000)})
          .field("leader", &Self::leader,
                 "Validators take turns as the coordinator. Default: one trusted coordinator.");
  return described;
}

const config::ObjectDescription& YumaRule::Options::description() {
  using Self = Options;
  static const auto described =
      config::Description<Self>("yuma_consensus",
                                "Ratings above the stake-weighted median are cut and pay miners; bonds pay validators.")
          .field("variant", &Self::variant,
                 "How bonds are stored and paid. Validator i has the voting power A_i and the dividend D_i, and miner "
                 "j has the incentive I_j. The bond b_ij follows the bond weight w_ij, and a is "
                 "`bonds_moving_average`. yuma2: The bonds become b_ij ← a b_ij/Σ_k b_kj + (1 − a) A_i w_ij/Σ_k A_k "
                 "w_kj. They are normalised by column, and stored relative to the largest bond in the column. The "
                 "dividend is D_i ∝ Σ_j b_ij I_j. Effect: A validator's share of the bonds in a miner changes by at "
                 "most 1 − a in each epoch. In the long run, a validator that copies ratings earns as much as the "
                 "others. yuma3: The bonds become b ← min(1, (1 − r) b + r w), with the rate r = 1 − a. The dividend "
                 "is D_i ∝ A_i Σ_j (b_ij/Σ_k b_kj) I_j (subtensor 2025). Effect: Validators with small stakes get "
                 "bonds too. A validator that copies ratings with a lag loses more than under `yuma2`.")
          .field("rounds_per_epoch", &Self::rounds_per_epoch,
                 "In the last round of each epoch, validators rate each miner's latest update of the epoch, and the "
                 "emission is paid.",
                 {.range = config::between(1, 1e12)})
          .field("rated_work", &Self::rated_work,
                 "What the evaluation of a miner's latest update stands for. latest: that update alone. epoch: all of "
                 "the miner's work in the epoch.")
          .field("kappa", &Self::kappa, "Share of the stake that must support a rating.",
                 {.range = config::between(0, 1)})
          .field("bonds_penalty", &Self::bonds_penalty,
                 "How much of the ratings' cut applies to bonds. Effect: With 1, the part of a rating above the median "
                 "earns no bonds, even if the validator really is the first to recognise a good miner.",
                 {.range = config::between(0, 1)})
          .field("bonds_moving_average", &Self::bonds_moving_average, "Weight of the old bond in each update.",
                 {.range = config::between(0, 1)})
          .field("liquid_alpha", &Self::liquid_alpha,
                 "For yuma3: an individual rate for each bond. The rate is low + (high − low) / (1 + exp(−steepness (δ "
                 "− ½))). With the miner's consensus rating C, δ is w − C if w ≥ b, and otherwise b − w, clamped to "
                 "[0, 1]. The option is unused if all C are 0 (subtensor 2024). Effect: If C falls, the bonds in that "
                 "miner shrink faster than without this option. The option does not help if ratings hardly change.")
          .field("arithmetic", &Self::arithmetic,
                 "float: Double precision, which is faster. fixed: The integer arithmetic of Bittensor's chain, which "
                 "reproduces published epochs exactly, on every machine.")
          .field("permits", &Self::permits,
                 "Number of validators with voting power, those with the most stake. Default: all. Among equal stakes, "
                 "the validator with the lower index comes first. Validators without a permit lose their bonds. A "
                 "validator without stake never has a permit. Effect: Permits limit the cost of computing an epoch. "
                 "They exclude small validators, which therefore gain by pooling their stakes.",
                 {.range = config::at_least(1)})
          .field("activity_cutoff", &Self::activity_cutoff,
                 "Number of epochs without ratings in time after which a validator loses its voting power. Default: "
                 "never. The validator keeps its bonds, and regains its power when it rates again. Effect: The ratings "
                 "of validators that have left stop counting.",
                 {.range = config::between(0, 1e12)})
          .field("rating_epochs", &Self::rating_epochs,
                 "For validators with a \"sample\": number of epochs in which a rating counts, unless the validator "
                 "rates the miner again. Default: no limit.",
                 {.range = config::between(1, 1e12)})
          .field("commit_reveal_epochs", &Self::commit_reveal_epochs,
                 "Number of additional epochs for which ratings stay hidden from copiers. With the value r, a "
                 "`weight_copier` with the `lag` L sees the consensus of max(L, 1 + r) epochs ago (subtensor 2024). "
                 "Effect: The delay hurts copiers only if the miners' quality changes.",
                 {.range = config::between(0, 1000)})
          .field("rating_deadline", &Self::rating_deadline_s,
                 "Time limit for ratings; for late validators the previous ratings count. Default: wait for all.",
                 {.dimension = config::Dimension::duration,
                  .range = config::above(0),
                  .relief = config::shortens("time limits")})
          .field("quorum", &Self::quorum, "Validators also vote on each round's aggregate. Default: no votes.")
          .check([](const Self& options, const config::ReportError& report_error) {
            if (options.activity_cutoff && !options.rating_deadline_s)
              report_error("activity_cutoff",
                           "has no effect if all ratings are waited for; set \"rating_deadline\", or remove it");
            if (options.liquid_alpha && options.variant != YumaVariant::yuma3)
              report_error("liquid_alpha",
                           "has no effect without the variant \"yuma3\"; choose it, or remove this option");
          });
  return described;
}

const config::Family<ConsensusRule>& ConsensusRule::family() {
  using config::member;
  static const config::Family<ConsensusRule> all{
      "consensus",
      "What validators do: rate miners, which determines rewards, or vote on the aggregate.",
      {
          member<YumaRule, ConsensusRule>("yuma", "Yuma consensus: clipped ratings, bonds, dividends.",
                                          "Opentensor Foundation 2022, \"Yuma consensus\""),
          member<QuorumRule, ConsensusRule>("quorum", "Votes by stake on each round's aggregate; two thirds commit it.",
                                            "Buchman, Kwon and Milosevic 2018, \"The latest gossip on BFT consensus\""),
      }};
  return all;
}

}  // namespace stakemine::consensus
