// SPDX-License-Identifier: Apache-2.0
#include "protocol/transport/setup_gate.hpp"

#include "network/carried_bytes.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {
namespace {

// The upper half of the keys of the gate's own reminders. The lower half is the miner.
constexpr std::uint64_t kSetupCheckKey = std::uint64_t{1} << 62;

bool is_key_of_setup_check(std::uint64_t key) {
  return key - static_cast<MinerIndex>(key) == kSetupCheckKey;
}

}  // namespace

Conversation& SetupGate::around(Conversation& inner) {
  inner_ = &inner;
  inner_slots_.clear();
  open_.clear();
  errands_ = 0;
  setups_.clear_holds();
  return *this;
}

void SetupGate::begin(Post& post, VirtualTime now) {
  post_ = &post;
  now_ = now;
  has_ready_miner_ = setups_.has_any_ended(now);
  inner_->begin(*this, now);
}

void SetupGate::send(Conversation& /*conversation*/, std::span<const Errand> errands) {
  for (const Errand& errand : errands) {
    if (errand.slot >= inner_slots_.size()) inner_slots_.resize(errand.slot + std::size_t{1});
    if (!lacks_setup(miner_of(errand.target)) || errand.kind == MessageKind::probe) {
      let_pass(errand);
    } else {
      hold(errand);
    }
  }
  post_outgoing();
}

void SetupGate::let_pass(Errand errand) {
  inner_slots_[errand.slot].place = Place::posted;
  errand.slot = outer_slot(errand.slot);
  enqueue(errand);
}

void SetupGate::enqueue(Errand errand) {
  errand.id = errands_;
  ++errands_;
  outgoing_.push_back(errand);
}

void SetupGate::post_outgoing() {
  post_->send(*this, outgoing_);
  outgoing_.clear();
}

void SetupGate::hold(const Errand& errand) {
  const MinerIndex miner = miner_of(errand.target);
  open_setup(miner, errand.rank).held.push_back(errand);
  inner_slots_[errand.slot] = {.place = Place::held, .held_miner = miner};
  inner_->on_held(errand, now_);
}

void SetupGate::await_setup(engine::ActorId node, std::uint32_t key) {
  open_setup(miner_of(node), /*rank=*/key).waiting_keys.insert(key);
  post_outgoing();
}

SetupGate::OpenSetup& SetupGate::open_setup(MinerIndex miner, std::uint64_t rank) {
  const auto [entry, is_new] = open_.try_emplace(miner);
  OpenSetup& setup = entry->second;
  const bool begins_again = !is_new && setups_.is_back_from_failure(miner, now_);
  if (begins_again) abandon(setup, MinerSetups::Hold::End::cut_off);
  if (is_new || begins_again) begin_setup(setup, miner, rank);
  return setup;
}

void SetupGate::begin_setup(OpenSetup& setup, MinerIndex miner, std::uint64_t rank) {
  setup.download = setups_.begin(miner, now_);
  setup.errand = errands_;
  setup.has_arrived = false;
  setup.ends = kNever;
  enqueue({.target = actor_of(miner),
           .slot = miner,
           .tag = setup.download.tag,
           .bytes = setup.download.bytes,
           .rank = rank,
           .is_served_by_node = false,
           .may_be_cancelled = true});
  if (deadline_) plan_check(setup, later(now_, setup.download.alone));
}

std::optional<Duration> SetupGate::serve(const Errand& errand, VirtualTime arrival) {
  if (!is_setup(errand)) return inner_->serve(to_inner(errand), arrival);
  OpenSetup& setup = open_.at(miner_of(errand.target));
  const VirtualTime ready = setups_.arrive(setup.download, arrival);
  setup.has_arrived = true;
  if (ready == kNever) {
    setup.ends = later(arrival, setups_.time());
    return std::nullopt;
  }
  setup.ends = std::max(ready, arrival);
  return setup.ends - arrival;
}

// The miner has failed. Its download would have gone on at the same pace.
void SetupGate::on_stopped(const Errand& errand, std::uint64_t bytes, VirtualTime arrival) {
  if (!is_setup(errand) || bytes == 0) return;
  OpenSetup& setup = open_.at(miner_of(errand.target));
  const MinerSetups::Download& download = setup.download;
  const double share = static_cast<double>(bytes) / static_cast<double>(download.bytes);
  const double transfer_s = seconds(arrival - download.began - download.latency) / share;
  const Duration takes = std::max(download.alone, duration_from_seconds(seconds(download.latency) + transfer_s));
  setup.ends = later(later(download.began, takes), setups_.time());
}

void SetupGate::on_response(const Errand& errand, Post& /*post*/, VirtualTime now) {
  now_ = now;
  if (is_setup(errand)) {
    release(miner_of(errand.target));
  } else {
    inner_->on_response(to_inner(errand), *this, now);
  }
}

void SetupGate::release(MinerIndex miner) {
  const OpenSetup setup = std::move(open_.extract(miner).mapped());
  setups_.add_hold(miner, {.from = setup.download.began, .until = now_});
  for (const Errand& errand : setup.held) {
    inner_->on_released(errand, now_);
    let_pass(errand);
  }
  post_outgoing();
  const bool is_first = !has_ready_miner_;
  has_ready_miner_ = true;
  if (is_first) inner_->on_first_setup(now_);
  report_end(setup, /*is_ready=*/true);
}

void SetupGate::report_end(const OpenSetup& setup, bool is_ready) {
  for (const std::uint32_t key : setup.waiting_keys)
    if (!inner_->is_complete()) inner_->on_setup_ended(key, is_ready, now_);
}

void SetupGate::on_overdue(const Errand& errand, Post& /*post*/, VirtualTime now) {
  now_ = now;
  inner_->on_overdue(to_inner(errand), *this, now);  // A set-up has no timeout of its own.
}

void SetupGate::on_reminder(std::uint64_t key, Post& /*post*/, VirtualTime now) {
  now_ = now;
  if (!is_key_of_setup_check(key)) {
    inner_->on_reminder(key, *this, now);
    return;
  }
  const auto entry = open_.find(static_cast<MinerIndex>(key));
  if (entry != open_.end() && entry->second.next_check <= now) check(entry->second);
}

void SetupGate::plan_check(OpenSetup& setup, VirtualTime due) {
  setup.next_check = due;
  post_->remind({.key = kSetupCheckKey + setup.download.miner, .due = due});
}

void SetupGate::check(OpenSetup& setup) {
  const MinerSetups::Download& download = setup.download;
  if (setup.ends == kNever && setups_.may_arrive(download, now_)) {
    // Other transfers delay the download. The checks get rarer, so that a long one costs little.
    const Duration interval = std::max(*deadline_, (now_ - download.began) / 4);
    plan_check(setup, std::min(later(now_, interval), setups_.lost_at(download.miner)));
    return;
  }
  if (setup.ends == kNever) setup.ends = later(now_, setups_.time());
  const VirtualTime due = later(setup.ends, *deadline_);
  if (now_ < due) {
    plan_check(setup, due);
  } else {
    give_up(download.miner);
  }
}

void SetupGate::give_up(MinerIndex miner) {
  const OpenSetup setup = std::move(open_.extract(miner).mapped());
  const bool is_only_late = setup.has_arrived && setups_.may_report(setup.download, setup.ends);
  abandon(setup, is_only_late ? MinerSetups::Hold::End::late : MinerSetups::Hold::End::lost);
  for (const Errand& errand : setup.held) {
    if (inner_->is_complete()) return;
    if (!holds(errand.slot)) continue;  // It was cancelled together with an earlier one.
    inner_slots_[errand.slot].place = Place::nowhere;
    inner_->on_overdue(errand, *this, now_);
  }
  report_end(setup, /*is_ready=*/false);
}

void SetupGate::abandon(const OpenSetup& setup, MinerSetups::Hold::End end) {
  const MinerIndex miner = setup.download.miner;
  (void)post_->cancel(*this, /*slot=*/miner);
  const VirtualTime until = end == MinerSetups::Hold::End::cut_off ? now_ : setup.ends;
  setups_.add_hold(miner, {.from = setup.download.began, .until = until, .end = end});
}

std::optional<VirtualTime> SetupGate::cancel(Conversation& /*conversation*/, std::uint32_t slot) {
  if (place_of(slot) == Place::posted) return post_->cancel(*this, outer_slot(slot));
  inner_slots_[slot].place = Place::nowhere;
  const auto entry = open_.find(inner_slots_[slot].held_miner);
  if (entry != open_.end())
    std::erase_if(entry->second.held, [slot](const Errand& errand) { return errand.slot == slot; });
  return std::nullopt;
}

std::optional<VirtualTime> SetupGate::really_done(const Conversation& /*conversation*/, std::uint32_t slot) const {
  if (place_of(slot) != Place::posted) return std::nullopt;
  return post_->really_done(*this, outer_slot(slot));
}

// The inner conversation judges its errands when it ends, so the holds come first.
void SetupGate::end(Post& /*post*/, VirtualTime now) {
  now_ = now;
  for (const auto& [miner, setup] : open_) abandon(setup, MinerSetups::Hold::End::cut_off);
  inner_->end(*this, now);
}

void SetupGate::keep_downloads(std::span<const VirtualTime> message_ends) {
  for (const auto& [miner, setup] : open_) {
    if (setup.has_arrived || setup.errand >= message_ends.size()) continue;
    if (!setups_.may_arrive(setup.download, now_)) continue;
    setups_.keep_share(setup.download, network::carried_share(setup.download.began, message_ends[setup.errand], now_));
  }
}

}  // namespace stakemine::protocol
