// SPDX-License-Identifier: Apache-2.0
#include "protocol/exchange/local_rules.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::protocol {

LocalRules::LocalRules(const aggregation::Aggregator& rule, const aggregation::Aggregator::Checked& all,
                       const aggregation::Memory& packed)
    : rule_(rule), all_(all) {
  // Read the nodes' memories in the order in which pack() writes them.
  std::size_t position = 0;
  const auto read = [&] { return packed.numbers.at(position++); };
  while (position < packed.numbers.size()) {
    const auto node = static_cast<std::uint32_t>(read());
    NodeMemory& state = nodes_[node];
    const auto sender_count = static_cast<std::size_t>(read());
    for (std::size_t i = 0; i < sender_count; ++i) {
      const auto sender = static_cast<MinerIndex>(read());
      state.number_of_sender[sender] = static_cast<MinerIndex>(read());
    }
    const auto memory_size = static_cast<std::size_t>(read());
    state.memory.numbers.resize(memory_size);
    std::ranges::generate(state.memory.numbers, read);
  }
}

aggregation::Memory LocalRules::pack() const {
  aggregation::Memory packed;
  const auto add = [&](auto number) { packed.numbers.push_back(static_cast<double>(number)); };
  for (const auto& [node, state] : nodes_) {
    add(node);
    add(state.number_of_sender.size());
    for (const auto& [sender, its_number] : state.number_of_sender) {
      add(sender);
      add(its_number);
    }
    add(state.memory.numbers.size());
    std::ranges::for_each(state.memory.numbers, add);
  }
  return packed;
}

aggregation::Aggregate LocalRules::apply(std::uint32_t node, aggregation::Updates part) {
  // The round gives its hostile weight as a share plus a fixed amount. Turn both into one share, which also fits a part
  // of the updates. A share must be below 1.
  const double hostile_share = all_.hostile.share + all_.hostile.amount / all_.total_weight;
  part.hostile.share = std::min(hostile_share, std::nextafter(1.0, 0.0));
  part.round = all_.round;
  part.runner = all_.runner;
  part.diagnostics = all_.diagnostics;
  part.ratings = all_.ratings;
  part.tie_seed = all_.tie_seed;

  NodeMemory& state = nodes_[node];
  if (!rule_.has_memory()) {
    aggregation::Aggregate result = rule_.try_aggregate(part, state.memory);
    // Drop the node's entry, unless the rule has written to its memory. A user's rule may do that without declaring it.
    if (state.memory.numbers.empty()) nodes_.erase(node);
    return result;
  }

  // The node numbers its senders from 0. Give the rule these numbers as the senders, and as the indices of the ratings.
  std::vector<MinerIndex> sender_numbers;
  std::vector<double> ratings(state.number_of_sender.size() + part.senders.size());  // All senders may be new.
  for (const MinerIndex sender : part.senders) {
    const auto number_if_new = static_cast<MinerIndex>(state.number_of_sender.size());
    const auto entry = state.number_of_sender.try_emplace(sender, number_if_new).first;
    const MinerIndex number = entry->second;
    sender_numbers.push_back(number);
    if (sender < all_.ratings.size()) ratings[number] = all_.ratings[sender];  // Others have the rating 0.
  }
  part.senders = sender_numbers;
  part.ratings = ratings;
  return rule_.try_aggregate(part, state.memory);
}

}  // namespace stakemine::protocol
