// SPDX-License-Identifier: Apache-2.0
#include "protocol/live/recording.hpp"

#include <fmt/core.h>

namespace stakemine::protocol {

void Recording::clear() {
  entries.clear();
  provoked = {};
  has_ended = false;
  replays_ = false;
}

void Recording::rewind() {
  is_waiting = false;
  replays_ = true;
  next_ = 0;
  round_ = 1;
}

std::uint64_t Recording::decide(const Entry& entry) {
  if (!replays_) {
    entries.push_back(entry);
    return entries.back().value;
  }
  if (next_ == entries.size()) differs_in_course();
  const Entry& recorded = entries[next_];
  if (recorded.kind != entry.kind || recorded.subject != entry.subject) differs_in_course();
  ++next_;
  return recorded.value;
}

void Recording::witness(const Entry& entry) {
  const std::uint64_t recorded = decide(entry);
  if (recorded == entry.value) {
    if (entry.kind == Kind::money) round_ = entry.subject + 1;  // The ledger is the last result of a round.
    return;
  }
  if (entry.kind == Kind::busy)
    throw ReplayDiffers(
        fmt::format("round {}, node {}: at the end of its wait, it was in another state than on a single thread",
                    round_, entry.subject));
  if (entry.kind == Kind::update)
    throw ReplayDiffers(fmt::format("round {}, miner {}: its result differs from the one that a single thread computes",
                                    round_, entry.subject));
  throw ReplayDiffers(fmt::format("round {}: the {} differs from the one that a single thread computes", round_,
                                  entry.kind == Kind::model ? "model" : "ledger"));
}

const Recording::Entry* Recording::next_event() {
  if (next_ == entries.size()) return nullptr;
  const Entry& event = entries[next_];
  if (event.kind != Kind::tick && event.kind != Kind::reply) differs_in_course();
  ++next_;
  return &event;
}

void Recording::expect_end() const {
  if (next_ != entries.size()) differs_in_course();
}

void Recording::differs_in_course() const {
  throw ReplayDiffers(fmt::format("round {}: after the same events, a single thread takes another course (entry {})",
                                  round_, next_ + 1));
}

}  // namespace stakemine::protocol
