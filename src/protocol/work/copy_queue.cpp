// SPDX-License-Identifier: Apache-2.0
#include "protocol/work/copy_queue.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace stakemine::protocol {

CopyQueue::CopyQueue(const ProtocolConfig& protocol, std::vector<Wanted> wanted, std::span<const Checker> checkers,
                     Checkers how, const KeyedRandom& random)
    : rules_(*protocol.dispatch),
      most_returns_(protocol.reassign),
      how_(how),
      random_(random),
      wanted_(std::move(wanted)) {
  for (const Checker& checker : checkers) {
    count_weight(places_.emplace_back(Place{checker}));
    weight_ends_.push_back((weight_ends_.empty() ? 0 : weight_ends_.back()) + checker.weight);
  }
  std::vector<Entry> entries;
  for (std::size_t index = 0; index < wanted_.size(); ++index)
    for (std::uint32_t copy = 0; copy < wanted_[index].copies; ++copy) {
      entries.push_back({copies_.size()});
      copies_.push_back({.wanted = index, .awaited = 1});
    }
  unsettled_ = copies_.size();
  deal_to_any(entries);
  for (Place& place : places_) std::ranges::reverse(place.queue);
}

bool CopyQueue::may_check(std::uint32_t place, const Entry& entry) const {
  return places_[place].weight > 0 && std::ranges::count(wanted_[copies_[entry.copy].wanted].holders, place) == 0;
}

// A few draws among all miners nearly always find one of the pool. Only if they do not, all are looked at.
std::optional<std::uint32_t> CopyQueue::draw(const Entry& entry, const Pool& pool) {
  constexpr int kQuickDraws = 16;
  const auto fits = [&](std::uint32_t place) {
    return places_[place].is_available && pool(places_[place]) && may_check(place, entry);
  };
  for (int attempt = 0; attempt < kQuickDraws && !places_.empty(); ++attempt) {
    const auto found = std::ranges::upper_bound(weight_ends_, random_.uniform() * weight_ends_.back());
    const auto place = static_cast<std::uint32_t>(found - weight_ends_.begin());
    if (place < places_.size() && fits(place)) return place;
  }
  std::optional<std::uint32_t> drawn;
  double total = 0;
  for (std::uint32_t place = 0; place < places_.size(); ++place) {
    if (!fits(place)) continue;
    total += places_[place].weight;
    if (random_.uniform() * total < places_[place].weight) drawn = place;
  }
  return drawn;
}

// Dealing evenly takes a pass over the miners, which is worth its time only for many copies.
std::vector<CopyQueue::Entry> CopyQueue::deal(std::span<const Entry> entries, const Pool& pool) {
  constexpr std::size_t kMinersForEachCopy = 64;
  std::vector<std::uint32_t> deck;
  if (how_ != Checkers::stake && entries.size() * kMinersForEachCopy >= places_.size())
    for (std::uint32_t place = 0; place < places_.size(); ++place)
      if (places_[place].is_available && places_[place].weight > 0 && pool(places_[place])) deck.push_back(place);
  std::vector<Entry> left;
  auto next = deck.end();
  for (const Entry& entry : entries) {
    if (next == deck.end()) {
      shuffle(std::span{deck}, random_);
      next = deck.begin();
    }
    // A miner that has the shards loses its turn. Otherwise, one with many chunks would get most of the others' copies.
    next = std::find_if(next, deck.end(), [&](std::uint32_t place) { return may_check(place, entry); });
    if (next != deck.end()) {
      give(*next++, entry);
    } else if (const auto place = draw(entry, pool)) {
      give(*place, entry);
    } else {
      left.push_back(entry);
    }
  }
  return left;
}

// If no other checker is available, those that have failed the shards may try again.
void CopyQueue::deal_to_any(std::span<const Entry> entries) {
  for (const Entry& entry : deal(entries, [](const Place&) { return true; })) {
    undrawn_.push_back(entry);
    Wanted& wanted = wanted_[copies_[entry.copy].wanted];
    for (const std::uint32_t place : std::exchange(wanted.failed, {})) {
      std::erase(wanted.holders, place);
      called_.push_back(place);
    }
  }
}

void CopyQueue::give(std::uint32_t place, const Entry& entry) {
  wanted_[copies_[entry.copy].wanted].holders.push_back(place);
  if (places_[place].queue.empty()) {
    called_.push_back(place);
    with_queue_.push_back(place);
  }
  places_[place].queue.push_back(entry);
  ++queued_;
  count_weight(places_[place]);
}

std::vector<CopyQueue::Entry> CopyQueue::withdraw(std::uint32_t place) {
  std::vector<Entry> entries = std::exchange(places_[place].queue, {});
  queued_ -= entries.size();
  for (const Entry& entry : entries) std::erase(wanted_[copies_[entry.copy].wanted].holders, place);
  std::erase_if(entries, [this](const Entry& entry) { return copies_[entry.copy].is_settled; });
  count_weight(places_[place]);
  return entries;
}

void CopyQueue::count_weight(Place& place) {
  const auto count = [&place](double& sum, bool& counts, bool should_count) {
    if (std::exchange(counts, should_count) != should_count) sum += should_count ? place.weight : -place.weight;
  };
  count(available_weight_, place.counts_as_available, place.is_available);
  count(free_weight_, place.counts_as_free, place.is_available && place.open == 0 && place.queue.empty());
}

bool CopyQueue::has_work_for(const Taker& taker) {
  Place& own = places_[taker.place];
  for (; !own.queue.empty() && copies_[own.queue.back().copy].is_settled; own.queue.pop_back()) --queued_;
  count_weight(own);
  std::erase_if(undrawn_, [this](const Entry& entry) { return copies_[entry.copy].is_settled; });
  return !own.queue.empty() ||
         std::ranges::any_of(undrawn_, [&](const Entry& entry) { return may_check(taker.place, entry); });
}

WorkQueue::Offer CopyQueue::take(const Taker& taker, std::uint64_t /*most*/) {
  Place& own = places_[taker.place];
  if (own.queue.empty()) {
    const auto found =
        std::ranges::find_if(undrawn_, [&](const Entry& entry) { return may_check(taker.place, entry); });
    give(taker.place, *found);
    undrawn_.erase(found);
  }
  const Entry entry = own.queue.back();
  own.queue.pop_back();
  --queued_;
  ++own.open;
  count_weight(own);
  const ShardRange shards = wanted_[copies_[entry.copy].wanted].shards;
  sent_shards_ += shards.count;
  return {entry.copy, shards, entry.source};
}

void CopyQueue::settle(Copy& copy) {
  copy.is_settled = true;
  --unsettled_;
}

WorkOutcome CopyQueue::deliver(const Offer& offer, std::uint32_t place) {
  --places_[place].open;
  has_news_ = true;
  count_weight(places_[place]);
  if (!is_open(offer)) return WorkOutcome::not_needed;
  settle(copies_[offer.chunk]);
  return WorkOutcome::counted;
}

void CopyQueue::give_up(const Offer& offer, std::uint32_t place, Retry retry) {
  --places_[place].open;
  has_news_ = true;
  count_weight(places_[place]);
  Copy& copy = copies_[offer.chunk];
  wanted_[copy.wanted].failed.push_back(place);
  failed_by_[place].push_back(copy.wanted);
  if (copy.is_settled || --copy.awaited > 0) return;
  if (retry == Retry::used && ++copy.returns > most_returns_) return settle(copy);
  copy.awaited = 1;
  const Entry again{offer.chunk, Source::returned};
  deal_to_any({&again, 1});
}

void CopyQueue::abandon(std::uint32_t place) {
  places_[place].is_available = false;
  deal_to_any(withdraw(place));
}

void CopyQueue::excuse(std::uint32_t place) {
  for (const std::size_t index : failed_by_[place])
    if (std::erase(wanted_[index].failed, place) > 0) std::erase(wanted_[index].holders, place);
  failed_by_.erase(place);
}

void CopyQueue::welcome(std::uint32_t place) {
  places_[place].is_available = true;
  count_weight(places_[place]);
}

void CopyQueue::replace_slow_checkers() {
  const std::vector<std::uint32_t> candidates = std::exchange(with_queue_, {});
  std::vector<Entry> entries;
  for (const std::uint32_t place : candidates) {
    if (places_[place].queue.empty()) continue;
    places_[place].is_behind = true;
    std::ranges::copy(withdraw(place), std::back_inserter(entries));
  }
  for (Entry& entry : entries)
    if (entry.source == Source::own) entry.source = Source::stolen;
  deal_to_any(deal(entries, [](const Place& place) { return !place.is_behind; }));
  for (const std::uint32_t place : candidates) places_[place].is_behind = false;
}

void CopyQueue::send_backups() {
  for (std::size_t index = oldest_; index < copies_.size() && 2 * free_weight_ >= available_weight_; ++index) {
    Copy& copy = copies_[index];
    if (copy.is_settled || copy.backups == rules_.backups) {
      if (index == oldest_) ++oldest_;
      continue;
    }
    const Entry backup{index, Source::backup};
    if (const auto place = draw(backup, [](const Place& one) { return one.counts_as_free; })) {
      ++copy.backups;
      ++copy.awaited;
      give(*place, backup);
    }
  }
}

std::optional<std::uint32_t> CopyQueue::next_called() {
  if (called_.empty() && unsettled_ > 0 && free_weight_ > 0 && 2 * free_weight_ >= available_weight_) {
    if (rules_.steal && queued_ > 0 && std::exchange(has_news_, false)) replace_slow_checkers();
    if (called_.empty() && queued_ == 0 && rules_.backups > 0) send_backups();
  }
  if (called_.empty()) return std::nullopt;
  const std::uint32_t place = called_.back();
  called_.pop_back();
  return place;
}

}  // namespace stakemine::protocol
