// SPDX-License-Identifier: Apache-2.0
#include "stress/delivery_record.hpp"

#include "protocol/messages.hpp"

#include <fmt/core.h>

namespace stakemine::stress {
namespace {

std::uint64_t count(const protocol::RoundRecord& round, std::string_view metric) {
  return static_cast<std::uint64_t>(round[metric].value_or(0));
}

}  // namespace

void DeliveryRecord::committed(std::span<const engine::Message> events) {
  using protocol::MessageKind;
  for (const engine::Message& event : events) {
    if (event.origin != engine::Origin::message) continue;
    const auto item = event.body.as<engine::ScatterItem>();
    const Key key{item.tag, item.index};
    if (event.kind == static_cast<std::uint32_t>(MessageKind::request)) {
      if (!assigned.emplace(key, event.bytes).second) ++doubled;
    } else if (event.kind == static_cast<std::uint32_t>(MessageKind::response)) {
      if (!responses.emplace(key, event.time).second) ++doubled;
    }
  }
}

void DeliveryRecord::compare_with(const experiment::RunResult& result, Verdicts& verdicts) const {
  verdicts.expect(Invariant::not_duplicated, doubled == 0,
                  [&] { return fmt::format("{} assignments and updates arrived twice", doubled); });
  std::uint64_t lost = 0;
  for (const protocol::RoundRecord& round : result.rounds) {
    const auto expect = [&](Invariant invariant, bool holds, std::string_view what) {
      verdicts.expect(invariant, holds, [&] { return fmt::format("round {}: {}", round.round, what); });
    };
    std::uint64_t bytes = 0, results = 0;
    const auto end = responses.lower_bound({round.first_request + round.requests, 0});
    for (auto answer = responses.lower_bound({round.first_request, 0}); answer != end; ++answer) {
      ++results;
      const auto question = assigned.find(answer->first);
      expect(Invariant::not_invented, question != assigned.end(), "an update without an assignment");
      if (question != assigned.end()) bytes += question->second;
      expect(Invariant::in_order, seconds(answer->second) <= *round["virtual_time_s"] + 1e-9,
             "an update that arrived after the end of the round");
    }
    expect(Invariant::shards_counted_once, results == count(round, "results"), "the number of updates is wrong");
    if (shard_bytes_)
      expect(Invariant::shards_counted_once,
             bytes == (count(round, "shards") - count(round, "lost_shards")) * *shard_bytes_,
             "the shards counted and lost do not add up to those assigned");
    lost += count(round, "lost_shards");
  }
  const auto& faults = result.summary.faults;
  verdicts.expect(Invariant::shards_counted_once, (faults ? faults->lost_shards : 0) == lost,
                  [] { return std::string{"the summary and the rounds have different numbers of lost shards"}; });
}

}  // namespace stakemine::stress
