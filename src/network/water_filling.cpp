// SPDX-License-Identifier: Apache-2.0
#include "network/water_filling.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/time.hpp"

#include "core/interruption.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <numeric>
#include <utility>

namespace stakemine::network {
namespace {

constexpr std::uint64_t kMovesPerEvent = 4, kFreeMoves = 256, kStartsPerMove = WaterFilling::kMostStartsAtOnce + 1;
constexpr std::size_t kFinishedAtOnce = 256;

// A key with the same order as the numbers, which must be ≥ 0.
std::uint64_t key_of(double number) {
  return std::bit_cast<std::uint64_t>(number + 0.0);
}

}  // namespace

WaterFilling::WaterFilling(double capacity, std::span<const double> bound, std::span<const double> penalty)
    : capacity_(capacity) {
  STAKEMINE_ASSERT(capacity > 0 && std::isfinite(capacity));
  STAKEMINE_ASSERT(bound.size() == penalty.size() && bound.size() < ~std::uint32_t{0});
  own_slots_.reserve(bound.size());
  for (std::size_t i = 0; i < bound.size(); ++i) {
    STAKEMINE_ASSERT(bound[i] > 0 && penalty[i] > 0 && std::isfinite(penalty[i]));
    const double within = std::min(bound[i], capacity_);
    own_slots_.push_back({within * penalty[i], within, kIdle, 0, 0});
  }
  rank();
  boundary_ = static_cast<std::uint32_t>(slots_.size());
}

WaterFilling WaterFilling::make_idle_copy(std::uint32_t count) const {
  WaterFilling copy;
  copy.capacity_ = capacity_;
  copy.own_slots_.assign(slots_.begin(), slots_.begin() + count);
  copy.own_by_rank_.reserve(count);
  for (const std::uint32_t slot : by_rank_) {
    if (slot >= count) continue;
    copy.own_slots_[slot].key = kIdle;
    copy.own_slots_[slot].rank = static_cast<std::uint32_t>(copy.own_by_rank_.size());
    copy.own_by_rank_.push_back(slot);
  }
  copy.slots_ = copy.own_slots_;
  copy.by_rank_ = copy.own_by_rank_;
  copy.active_ = BitIndex(count);
  copy.boundary_ = count;
  return copy;
}

WaterFilling WaterFilling::borrow_slots() {
  WaterFilling other;
  other.capacity_ = capacity_;
  other.slots_ = slots_;
  other.by_rank_ = by_rank_;
  other.active_ = BitIndex(slots_.size());
  other.boundary_ = static_cast<std::uint32_t>(slots_.size());
  return other;
}

// Sorts slots by mark.
void WaterFilling::rank() {
  slots_ = own_slots_;
  const double all_bounds =
      std::accumulate(slots_.begin(), slots_.end(), 0.0, [](double sum, const Slot& slot) { return sum + slot.bound; });
  if (2 * all_bounds < capacity_) {  // No slot ever shares, so any order will do.
    own_by_rank_.resize(slots_.size());
    std::iota(own_by_rank_.begin(), own_by_rank_.end(), 0U);
  } else {
    std::vector<double> marks(slots_.size());
    std::ranges::transform(slots_, marks.begin(), &Slot::mark);
    own_by_rank_ = ascending_order(marks);
  }
  by_rank_ = own_by_rank_;
  active_ = BitIndex(slots_.size());
  for (std::uint32_t rank = 0; rank < by_rank_.size(); ++rank) {
    Slot& slot = slots_[by_rank_[rank]];
    slot.rank = rank;
    if (!std::isnan(slot.key)) active_.set(rank);
  }
}

void WaterFilling::grow(std::span<const Variant> variants) {
  STAKEMINE_ASSERT(slots_.size() + variants.size() < ~std::uint32_t{0});
  std::vector<double> needs;
  if (tree_)
    for (const Slot& slot : slots_) needs.push_back(std::isnan(slot.key) ? kNever : tree_->need(slot.rank));
  const bool all_bounded = boundary_ == slots_.size();
  const std::uint32_t first_sharing = all_bounded ? 0 : by_rank_[boundary_];
  for (const auto& [slot, divisor] : variants)
    own_slots_.push_back({own_slots_[slot].mark / divisor, own_slots_[slot].bound, kIdle, 0, 0});
  rank();
  boundary_ = all_bounded ? static_cast<std::uint32_t>(slots_.size()) : slots_[first_sharing].rank;
  if (!tree_) return;
  switch_to_tree();
  for (std::size_t slot = 0; slot < needs.size(); ++slot)
    if (needs[slot] < kNever) tree_->set(slots_[slot].rank, needs[slot]);
}

inline double WaterFilling::need(const Slot& slot) const {
  if (slot.key_low == kWaiting) return slot.key;
  if (is_bounded(slot)) return std::max(0.0, slot.key - now_) * slot.mark;
  return std::max(0.0, service_.below(slot.key) + static_cast<double>(slot.key_low));
}

// Adds a slot to the sums of its side.
inline void WaterFilling::enter(const Slot& slot) {
  if (is_bounded(slot)) {
    ++bounded_;
    bounded_rate_ += slot.bound;
  } else {
    ++sharing_;
    sharing_weight_ += slot.weight();
  }
}

inline void WaterFilling::leave(const Slot& slot) {
  if (is_bounded(slot)) {
    bounded_rate_ -= slot.bound;
    if (--bounded_ == 0) bounded_rate_ = {};
  } else {
    sharing_weight_ -= slot.weight();
    if (--sharing_ == 0) {
      sharing_weight_ = service_ = {};
      services_.clear();
    }
  }
}

inline void WaterFilling::set_end(Slot& slot, double need) {
  slot.key_low = 0;
  if (is_bounded(slot)) {
    slot.key = now_ + need / slot.mark;
  } else {
    DoubleDouble end = service_;
    end += need;
    slot.key = end.high();
    slot.key_low = static_cast<float>(end.low());
  }
}

void WaterFilling::put_in_queue(std::uint32_t index, double need) {
  Slot& slot = slots_[index];
  set_end(slot, need);
  (is_bounded(slot) ? ends_ : services_).push(key_of(slot.key), index);
}

// Pushes the waiting slots one by one or, if there are many, all at once, so that the queues can reserve memory.
void WaterFilling::put_waiting_in_queues() {
  constexpr std::size_t kColumn = 256;
  const bool is_column = waiting_.size() >= kColumn;
  std::size_t kept = 0, bounded = 0;  // The bounded slots are moved to the front.
  for (const std::uint32_t index : waiting_) {
    Slot& slot = slots_[index];
    if (slot.key_low != kWaiting) continue;  // it has stopped, or it is in the list twice
    if (is_column) {
      set_end(slot, slot.key);
      waiting_[kept++] = index;
      if (is_bounded(slot)) std::swap(waiting_[bounded++], waiting_[kept - 1]);
    } else {
      put_in_queue(index, slot.key);
    }
  }
  if (!is_column) return waiting_.clear();
  const auto push = [&](MonotoneQueue& queue, std::span<const std::uint32_t> slots) {
    queue.push_all(slots.size(), [&](std::size_t i) {
      return MonotoneQueue::Entry{key_of(slots_[slots[i]].key), slots[i]};
    });
  };
  push(ends_, std::span{waiting_}.first(bounded));
  push(services_, std::span{waiting_}.subspan(bounded, kept - bounded));
  waiting_ = std::vector<std::uint32_t>();
}

// Activates a sharing slot whose end is known. The caller sets the sums.
void WaterFilling::resume_sharing(std::uint32_t index, double key, float key_low) {
  Slot& slot = slots_[index];
  slot.key = key;
  slot.key_low = key_low;
  active_.set(slot.rank);
  services_.push(key_of(key), index);
}

void WaterFilling::start(std::uint32_t index, double work) {
  Slot& slot = slots_[index];
  STAKEMINE_ASSERT(std::isnan(slot.key) && work >= 0, "the slot must be idle, and the work ≥ 0");
  ++events_;
  is_settled_ = false;
  const double need = slot.need_of(work);
  active_.set(slot.rank);
  if (tree_) {
    ++bounded_;
    slot.key = 0;
    tree_->set(slot.rank, need);
  } else {
    slot.key = need;
    slot.key_low = kWaiting;
    waiting_.push_back(index);
    enter(slot);
    // If very many slots start at once, the later ones then enter on the right side and need not move.
    if (waiting_.size() % kStartsPerMove == 0) move_boundary();
  }
}

bool WaterFilling::would_all_share(std::span<const std::uint32_t> slots) const {
  const double enough = capacity_ / least_mark();
  double weight = 0;
  return std::ranges::any_of(slots, [&](std::uint32_t slot) { return (weight += slots_[slot].weight()) > enough; });
}

// The two loops of start_together() are functions without calls, so that their sums stay in registers.
[[gnu::noinline]] DoubleDouble WaterFilling::read_needs(std::span<const std::uint32_t> slots,
                                                        std::span<const std::uint64_t> work,
                                                        std::span<KeyedIndex> needs, std::span<double> weights) const {
  DoubleDouble weight;
  for (std::uint32_t i = 0; i < slots.size(); ++i) {
    const Slot& slot = slots_[slots[i]];
    needs[i] = {key_of(slot.need_of(static_cast<double>(work[i]))), i};
    weight += weights[i] = slot.weight();
  }
  return weight;
}

// Replaces needs by finish times while λ is below all marks, and returns their number.
[[gnu::noinline]] std::size_t WaterFilling::finish_in_order(std::span<KeyedIndex> by_need,
                                                            std::span<const double> weights) {
  const double highest_level = least_mark();
  DoubleDouble weight = sharing_weight_, service = service_;
  double now = now_;
  std::size_t finished = 0;
  for (; finished < by_need.size(); ++finished) {
    const double level = capacity_ / weight.value();
    if (level >= highest_level) break;
    KeyedIndex& first = by_need[finished];
    const double time = now + std::max(0.0, service.below(std::bit_cast<double>(first.key))) / level;
    if (time != now) service.add_product(level, time - std::exchange(now, time));
    weight -= weights[finished];
    first.key = key_of(time);
  }
  sharing_weight_ = weight;
  service_ = service;
  now_ = now;
  return finished;
}

std::vector<KeyedIndex> WaterFilling::start_together(std::span<const std::uint32_t> slots,
                                                     std::span<const std::uint64_t> work, const BlockRunner& runner) {
  STAKEMINE_ASSERT(active() == 0 && now_ == 0 && !slots.empty() && slots.size() == work.size());
  std::vector<KeyedIndex> by_need(slots.size());
  // In the order of the needs, reading the slots themselves would cost many more cache misses.
  const auto weights = std::make_unique_for_overwrite<double[]>(slots.size());
  sharing_weight_ = read_needs(slots, work, by_need, {weights.get(), slots.size()});
  radix_sort(by_need, runner);

  std::array<double, kFinishedAtOnce> next_weights{};
  std::size_t finished = 0;
  for (std::size_t count = kFinishedAtOnce; count == kFinishedAtOnce; finished += count) {
    interruption_point();
    const auto next = std::span{by_need}.subspan(finished, std::min(kFinishedAtOnce, slots.size() - 1 - finished));
    for (std::size_t i = 0; i < next.size(); ++i) next_weights[i] = weights[next[i].index];
    count = finish_in_order(next, next_weights);
  }

  for (const KeyedIndex rest : std::span{by_need}.subspan(finished))
    resume_sharing(slots[rest.index], std::bit_cast<double>(rest.key), 0);
  boundary_ = 0;
  sharing_ = slots.size() - finished;
  events_ = slots.size() + finished;
  is_settled_ = false;
  by_need.resize(finished);
  return by_need;
}

double WaterFilling::stop(std::uint32_t index) {
  const Slot& slot = slots_[index];
  const double left = tree_ ? std::max(0.0, tree_->need(slot.rank)) : need(slot);
  finish(index);
  return left * slot.bound / slot.mark;
}

void WaterFilling::finish(std::uint32_t index) {
  Slot& slot = slots_[index];
  STAKEMINE_ASSERT(!std::isnan(slot.key), "the slot must be active");
  ++events_;
  is_settled_ = false;
  active_.clear(slot.rank);
  if (tree_) {
    tree_->set(slot.rank, KineticTree::kNone);
    --bounded_;
  } else {
    leave(slot);
  }
  slot.key = kIdle;
  slot.key_low = 0;
  if (active() == 0) {
    tree_.reset();
    events_ = moves_ = 0;
    ends_.clear();
    waiting_.clear();
    boundary_ = static_cast<std::uint32_t>(slots_.size());
  }
}

inline double WaterFilling::level() const {
  const double rest = bounded_ == 0 ? capacity_ : bounded_rate_.below(capacity_);
  if (sharing_ == 0) return rest >= 0 ? kNever : -kNever;
  return rest / sharing_weight_.value();
}

void WaterFilling::move(std::uint32_t index, std::uint32_t boundary) {
  Slot& slot = slots_[index];
  const double left = need(slot);
  leave(slot);
  boundary_ = boundary;
  enter(slot);
  if (slot.key_low != kWaiting) put_in_queue(index, left);
  ++moves_;
}

std::optional<double> WaterFilling::only_sharing_mark() const {
  if (bounded_ > 0 || sharing_ == 0) return std::nullopt;
  const double lowest = slots_[by_rank_[active_.next(0)]].mark;
  const double highest = slots_[by_rank_[active_.previous(slots_.size())]].mark;
  if (lowest != highest) return std::nullopt;
  return lowest;
}

// Only one of the two loops moves slots: moving slots to the upper side raises λ, but not above their marks, and vice
// versa.
void WaterFilling::move_boundary() {
  const std::uint64_t most = kMovesPerEvent * events_ + kFreeMoves;
  level_ = level();
  // Nothing moves if all slots are on one side, and λ is beyond all marks.
  if (level_ == kNever || (bounded_ == 0 && level_ < least_mark())) return;
  if (const std::optional<double> mark = only_sharing_mark()) {
    level_ = std::min(level_, *mark);
    boundary_ = 0;
    return;
  }
  bool has_raised = false;
  for (std::size_t rank = active_.previous(boundary_); rank != BitIndex::kNone; rank = active_.previous(boundary_)) {
    const std::uint32_t slot = by_rank_[rank];
    if (slots_[slot].mark <= level_) break;
    if (moves_ > most) return;
    move(slot, static_cast<std::uint32_t>(rank));
    level_ = level();
    has_raised = true;
  }
  if (has_raised) return;
  for (std::size_t rank = active_.next(boundary_); rank != BitIndex::kNone; rank = active_.next(boundary_)) {
    const std::uint32_t slot = by_rank_[rank];
    if (slots_[slot].mark > level_ || moves_ > most) return;
    move(slot, static_cast<std::uint32_t>(rank) + 1);
    level_ = level();
  }
}

void WaterFilling::settle() {
  if (is_settled_) return;
  is_settled_ = true;
  if (!tree_) {
    move_boundary();
    const bool is_accurate = sharing_ == 0 || !is_coarse(service_, level_, now_);
    if (is_accurate && moves_ <= kMovesPerEvent * events_ + kFreeMoves) return put_waiting_in_queues();
    switch_to_tree();
  }
  shares_ = tree_->share(capacity_);
}

// Active slots keep their key, which marks them as active.
void WaterFilling::switch_to_tree() {
  std::vector<double> mark, bound;
  for (const std::uint32_t slot : by_rank_) mark.push_back(slots_[slot].mark), bound.push_back(slots_[slot].bound);
  const bool was_kinetic = tree_ != nullptr;
  tree_ = std::make_unique<KineticTree>(std::move(mark), std::move(bound));
  if (was_kinetic) return;
  for (const std::uint32_t slot : active_slots()) tree_->set(slots_[slot].rank, need(slots_[slot]));
  ends_.clear();
  services_.clear();
  waiting_.clear();
  bounded_ += std::exchange(sharing_, 0);
  bounded_rate_ = sharing_weight_ = service_ = {};
}

bool WaterFilling::is_stale(const MonotoneQueue::Entry& entry, bool bounded) const {
  const Slot& slot = slots_[entry.item];
  return is_bounded(slot) != bounded || std::isnan(slot.key) || key_of(slot.key) != entry.key;
}

// Drops stale entries, and returns the slot that ends first on one side. That side must have an active slot.
std::uint32_t WaterFilling::first_of(MonotoneQueue& queue, bool bounded) {
  const std::size_t live = bounded ? bounded_ : sharing_;
  if (queue.size() > 2 * live + kFreeMoves)
    queue.prune([&](const MonotoneQueue::Entry& entry) { return !is_stale(entry, bounded); });
  const auto prefetch = [&](std::uint32_t slot) { fetch(slot); };
  for (;; queue.pop())
    if (const auto& entry = queue.front(prefetch); !is_stale(entry, bounded)) return entry.item;
}

WaterFilling::Finish WaterFilling::next() {
  settle();
  if (tree_) {
    if (shares_.next_s == kNever) return {};
    return {now_ + shares_.next_s, by_rank_[shares_.next_slot]};
  }
  Finish first;
  if (bounded_ > 0) {
    const std::uint32_t slot = first_of(ends_, true);
    first = {std::max(now_, slots_[slot].key), slot};
  }
  if (sharing_ > 0) {
    const std::uint32_t slot = first_of(services_, false);
    const double time = now_ + need(slots_[slot]) / level_;
    if (time < first.time) first = {time, slot};
  }
  return first;
}

void WaterFilling::advance(double time) {
  if (time == now_) return;
  settle();
  const double passed = time - now_;
  now_ = time;
  if (tree_) {
    const double v = shares_.level == kNever ? 0 : shares_.level * passed;
    tree_->advance(shares_.boundary, passed, v);
    is_settled_ = false;
  } else if (sharing_ > 0) {
    service_.add_product(level_, passed);
  }
}

void WaterFilling::reset() {
  STAKEMINE_ASSERT(active() == 0, "no slot may be active");
  now_ = 0;
}

std::vector<std::uint32_t> WaterFilling::active_slots() const {
  std::vector<std::uint32_t> slots;
  for (std::size_t rank = active_.next(0); rank != BitIndex::kNone; rank = active_.next(rank + 1))
    slots.push_back(by_rank_[rank]);
  std::ranges::sort(slots);
  return slots;
}

void WaterFilling::serialize(Archive& archive) {
  bool has_tree = tree_ != nullptr;
  archive(now_, level_, is_settled_, own_slots_, own_by_rank_, active_, boundary_, bounded_, sharing_, bounded_rate_);
  archive(sharing_weight_, service_, ends_, services_, waiting_, events_, moves_, shares_, has_tree);
  if (archive.reads()) {
    slots_ = own_slots_;
    by_rank_ = own_by_rank_;
    tree_ = has_tree ? std::make_unique<KineticTree>(std::vector{1.0}, std::vector{1.0}) : nullptr;
  }
  if (has_tree) archive(*tree_);
}

}  // namespace stakemine::network
