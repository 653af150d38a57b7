// SPDX-License-Identifier: Apache-2.0
// Lists the moves against faults and late work: retries, retransmission, pieces, time limits and a quorum.
#include "stakemine/config/changes.hpp"

#include "study/scale/changes/settings.hpp"

#include <algorithm>

namespace stakemine::study {
namespace {

const config::FieldOptions& lost_work_field() {
  static const config::FieldOptions kField{.relief = config::becomes("", "lost work")};
  return kField;
}

Change in_pieces(const protocol::ProtocolConfig& protocol) {
  static const config::FieldOptions kPieces{.relief =
                                                config::becomes("", "extra work that is too large for its miner")};
  const bool has_copies = protocol.verification && protocol.verification.make()->maximum_copies() > 1;
  if (!has_copies && !protocol.deadline_s && !protocol.notices_leave()) return {};
  Change change = protocol.pieces ? Change{} : settings(kPieces, {{"/protocol/pieces", true}});
  if (has_copies && protocol.verification.make()->checkers() != protocol::Checkers::stake)
    change = change + settings(kPieces, {{"/protocol/verification/checkers", "stake"}});
  return change;
}

Change time_limit_in_rounds(std::string_view pointer, double rounds) {
  static const config::FieldOptions kLimit{.dimension = config::Dimension::duration,
                                           .relief = config::falls("the wait for lost work")};
  return {{.path = config::pointer_tokens(pointer), .field = &kLimit, .target = rounds}};
}

// Under a long deadline, retries only add further waits. A shorter deadline alone leaves the work lost. The two are the
// default under faults, because a rare crash may be in none of the runs.
Move fitted_deadline(const MoveContext& context, const Change& retries) {
  const protocol::ProtocolConfig& protocol = context.config.protocol;
  return {
      .name = "fitted deadline",
      .variants = {time_limit_in_rounds("/protocol/deadline", 1.5) + retries,
                   time_limit_in_rounds("/protocol/deadline", 4) + retries},
      .slots = {MoveSlot::deadline},
      .is_fitted = true,
      .steps = context.config.faults.can_lose() && !(protocol.dispatch && protocol.dispatch->heartbeat) ? -1.0 : 1.0};
}

void add_other_time_limits(const MoveContext& context, const Change& retries, Moves& moves) {
  for (FieldChange limit : of_limit(context.reliefs, "time limits")) {
    if (limit.current <= 0) continue;
    const std::string pointer = config::pointer_of(limit.path);
    const bool is_deadline = pointer == "/protocol/deadline";
    Move longer{.name = "longer " + pointer, .variants = {}, .needs_loss = true};
    if (is_deadline) longer.slots = {MoveSlot::deadline};
    for (const int steps : {1, 2, 5, 10}) {
      limit.target = round_number(step_at_most(limit.current) + steps);
      longer.variants.push_back({limit});
    }
    moves.push_back(longer);
    if (const auto tuned = std::ranges::find(context.tuned, limit.path, &FieldChange::path);
        tuned != context.tuned.end())
      moves.push_back({"tuned " + pointer, {Change{*tuned} + (is_deadline ? retries : Change{})}, longer.slots});
  }
}

void add_retransmission(const MoveContext& context, Moves& moves) {
  const network::FaultsConfig& faults = context.config.faults;
  if (faults.can_lose_messages() && !faults.loss.retransmit)
    moves.push_back(
        {"retransmit", {settings(lost_work_field(), {{"/faults/loss/retransmit", config::Value::make_object()}})}});
}

void add_quorums(const MoveContext& context, Moves& moves) {
  static const config::FieldOptions kQuorum{
      .relief = config::becomes("", "the last miners",
                                "The work of the slowest miners is lost, with any data that only they hold.")};
  Move quorum{.name = "quorum", .variants = {}, .role = MoveRole::trade_off};
  for (const double share : {0.99, 0.95, 0.9})
    quorum.variants.push_back(settings(kQuorum, {{"/protocol/quorum", share}}));
  if (context.config.protocol.quorum && context.has_target)
    quorum.variants.push_back(settings(lost_work_field(), {{"/protocol/quorum", 1}}));
  moves.push_back(std::move(quorum));
}

}  // namespace

Change more_retries(const MoveContext& context) {
  constexpr std::uint64_t kRetries = 8;
  const protocol::ProtocolConfig& protocol = context.config.protocol;
  if (protocol.reassign >= kRetries || (!protocol.deadline_s && !protocol.notices_leave())) return {};
  const Change retries = settings(lost_work_field(), {{"/protocol/reassign", kRetries}});
  return context.is_legal(retries) ? retries : Change{};
}

void add_recovery_moves(const MoveContext& context, Moves& moves) {
  const experiment::ExperimentConfig& config = context.config;
  const Change retries = more_retries(context), pieces = in_pieces(config.protocol);
  add_retransmission(context, moves);
  add_other_time_limits(context, retries, moves);
  if (config.protocol.is_asynchronous()) return;  // Such a round does not tell how long a miner works.
  if (config.protocol.deadline_s) moves.push_back(fitted_deadline(context, retries));
  moves.push_back({.name = "retries", .variants = {retries}, .needs_loss = true});
  if (!pieces.empty()) moves.push_back({"pieces", {config.faults.can_lose() ? pieces + retries : pieces}});
  // Without a wait, one lost message holds back all updates of its aggregator until the deadline.
  if (config.faults.can_lose())
    moves.push_back({.name = "wait",
                     .variants = {time_limit_in_rounds("/exchange/wait", 1.2)},
                     .needs = MoveFeature::tree,
                     .is_fitted = true});
  add_quorums(context, moves);
}

}  // namespace stakemine::study
