// SPDX-License-Identifier: Apache-2.0
#include "protocol/exchange/local_rules.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::protocol {

LocalRules::LocalRules(const aggregation::Aggregator& rule, const aggregation::Aggregator::Checked& all,
                       const aggregation::Memory& packed)
    : rule_(rule), all_(all) {
  std::size_t at = 0;
  const auto next = [&] { return packed.numbers.at(at++); };
  while (at < packed.numbers.size()) {
    NodeMemory& own = nodes_[static_cast<std::uint32_t>(next())];
    for (auto senders = static_cast<std::size_t>(next()); senders > 0; --senders) {
      const auto sender = static_cast<MinerIndex>(next());
      own.number_of_sender[sender] = static_cast<MinerIndex>(next());
    }
    own.memory.numbers.resize(static_cast<std::size_t>(next()));
    std::ranges::generate(own.memory.numbers, next);
  }
}

aggregation::Memory LocalRules::pack() const {
  aggregation::Memory packed;
  const auto add = [&](auto number) { packed.numbers.push_back(static_cast<double>(number)); };
  for (const auto& [node, own] : nodes_) {
    add(node);
    add(own.number_of_sender.size());
    for (const auto& [sender, its_number] : own.number_of_sender) {
      add(sender);
      add(its_number);
    }
    add(own.memory.numbers.size());
    std::ranges::for_each(own.memory.numbers, add);
  }
  return packed;
}

aggregation::Aggregate LocalRules::apply(std::uint32_t node, aggregation::Updates part) {
  part.hostile.share = std::min(all_.hostile.share + all_.hostile.amount / all_.total_weight, std::nextafter(1.0, 0.0));
  part.round = all_.round;
  part.runner = all_.runner;
  part.diagnostics = all_.diagnostics;
  part.ratings = all_.ratings;
  NodeMemory& own = nodes_[node];
  if (!rule_.has_memory()) {  // A user's rule may use its memory without saying so.
    aggregation::Aggregate result = rule_.try_aggregate(part, own.memory);
    if (own.memory.numbers.empty()) nodes_.erase(node);
    return result;
  }
  std::vector<MinerIndex> senders;
  std::vector<double> ratings(own.number_of_sender.size() + part.senders.size());
  for (const MinerIndex sender : part.senders) {
    const auto unused = static_cast<MinerIndex>(own.number_of_sender.size());
    senders.push_back(own.number_of_sender.try_emplace(sender, unused).first->second);
    if (sender < all_.ratings.size()) ratings[senders.back()] = all_.ratings[sender];
  }
  part.senders = senders;
  part.ratings = ratings;
  return rule_.try_aggregate(part, own.memory);
}

}  // namespace stakemine::protocol
