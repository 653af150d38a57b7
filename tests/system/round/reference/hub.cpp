// SPDX-License-Identifier: Apache-2.0
// The coordinator talks to each miner itself, in rounds or asynchronously (docs/network/faults.md).
#include "system/round/reference/reference.hpp"

#include <cmath>
#include <iterator>
#include <map>
#include <set>

namespace reference {
namespace {

void print_calls(const Network& network, std::size_t round, const Calls& calls) {
  for (const auto& call : calls)
    for (const Range& range : call->ranges) print_row(network, round, *call->node, range, *call);
}

class HubRound {
 public:
  explicit HubRound(const Network& network) : network_(network), caller_(network) {
    for (const Node& miner : network.miners) by_stake_.push_back(&miner);
    std::ranges::sort(by_stake_, std::greater{}, [](const Node* miner) { return miner->shards.count; });
    std::ranges::remove_copy_if(by_stake_, std::back_inserter(participants_), &Node::has_left);
  }

  Calls run(std::size_t round) {
    allocated_ = allocate(network_, round);
    const std::size_t miners = participants_.size();
    Assignments work;
    // A miner's own shards come first.
    for (std::size_t copy = 0; copy < std::min(network_.copies, miners); ++copy)
      for (std::size_t rank = 0; rank < miners; ++rank)
        work[participants_[(rank + copy) % miners]].push_back(allocation_of(*participants_[rank]));
    const double began_s = now_s();
    collect(work);
    for (const auto& call : answered()) {
      first_response_s_[call->node] = call->arrived_s - began_s;
      slowest_s_ = std::max(slowest_s_, call->arrived_s - began_s);
    }
    for (std::size_t retry = 0; retry < network_.reassign && !is_served(); ++retry)
      collect(network_.has_whole_retries ? whole_retries() : divided_retries(network_.reassign - retry));
    return calls_;
  }

 private:
  [[nodiscard]] Range allocation_of(const Node& miner) const {
    return allocated_[static_cast<std::size_t>(&miner - network_.miners.data())];
  }

  [[nodiscard]] Calls answered() const {
    Calls calls = calls_;
    std::erase_if(calls, [](const auto& call) { return call->arrived_s == kNever; });
    return calls;
  }

  // The ranges that wait, and then those of which no copy has arrived.
  [[nodiscard]] std::vector<LostRange> missing() const {
    const Calls calls(calls_.begin() + static_cast<std::ptrdiff_t>(replaced_calls_), calls_.end());
    std::map<std::uint64_t, LostRange> ranges;
    for (const auto& call : calls)
      for (const Range& range : call->ranges) ranges[range.first] = {call->node, range};
    for (const auto& call : calls)
      for (const Range& range : call->ranges)
        if (call->arrived_s != kNever) ranges.erase(range.first);
    std::vector<LostRange> lost = unsent_;
    for (const auto& [first, held] : ranges) lost.push_back(held);
    return lost;
  }

  // Divided retries ignore the quorum.
  [[nodiscard]] bool is_served() const {
    if (missing().empty()) return true;
    return replaced_calls_ == 0 && answered().size() >= quorum_of(network_, participants_.size());
  }

  // Whether it is present, and has not been asked since it came.
  [[nodiscard]] bool is_idle(const Node& miner) const {
    const double came_s = miner.leaves && miner.up_s <= now_s() ? miner.up_s : 0;
    return !miner.has_left() && std::ranges::none_of(calls_, [&](const auto& call) {
      return call->node == &miner && call->sent_s >= came_s;
    });
  }

  // The miners that have responded, and are still present.
  [[nodiscard]] std::set<const Node*> responsive() const {
    std::set<const Node*> miners;
    for (const auto& call : answered())
      if (!call->node->has_left()) miners.insert(call->node);
    return miners;
  }

  // If nobody else can work, the same miners are asked again. Leaves in `lost` the ranges of those that have left.
  [[nodiscard]] static Assignments ask_again(std::vector<LostRange>& lost) {
    Assignments work;
    std::ranges::stable_sort(lost, {}, &LostRange::first);
    for (const auto& [miner, range] : lost)
      if (!miner->has_left()) work[miner].push_back(range);
    std::erase_if(lost, [](const LostRange& held) { return !held.first->has_left(); });
    return work;
  }

  // Lost ranges go to the next miners by stake, in turns. Idle miners help if too few have responded.
  [[nodiscard]] Assignments whole_retries() const {
    std::vector<LostRange> lost = missing();
    std::set<const Node*> helpers = responsive();
    for (const Node* miner : by_stake_)
      if (helpers.size() < lost.size() && is_idle(*miner)) helpers.insert(miner);
    if (helpers.empty()) return ask_again(lost);
    Assignments work;
    std::set<const Node*> free;
    for (std::size_t rank = 0; rank < by_stake_.size(); ++rank)
      for (const auto& [miner, range] : lost) {
        if (miner != by_stake_[rank]) continue;
        if (free.empty()) free = helpers;
        std::size_t next = (rank + 1) % by_stake_.size();
        while (free.erase(by_stake_[next]) == 0) next = (next + 1) % by_stake_.size();
        work[by_stake_[next]].push_back(range);
      }
    return work;
  }

  [[nodiscard]] Helper helper_of(const Node& miner) const {
    const auto shards = static_cast<double>(network_.shard_flops.size());
    Helper helper{.miner = &miner, .allocation = allocation_of(miner).count, .first_response_s = slowest_s_};
    // A miner that was absent counts with its quota, rounded down. The stakes add up to the number of shards.
    const double quota = shards * (static_cast<double>(miner.shards.count) / shards);
    helper.has_own_shards = helper.allocation > 0;
    if (!helper.has_own_shards) helper.allocation = static_cast<std::uint64_t>(quota);
    if (first_response_s_.contains(&miner)) helper.first_response_s = first_response_s_.at(&miner);
    const auto is_missed = [&](const auto& call) { return call->node == &miner && call->arrived_s == kNever; };
    helper.has_failed = std::ranges::any_of(calls_, is_missed);
    return helper;
  }

  // The miners that have responded come first, by falling allocation. The idle ones follow by falling stake.
  [[nodiscard]] Assignments divided_retries(std::size_t retries_left) {
    const std::set<const Node*> responders = responsive();
    std::vector<Helper> helpers;
    for (const Node* miner : responders) helpers.push_back(helper_of(*miner));
    std::ranges::sort(helpers, std::greater{}, &Helper::allocation);
    for (const Node* miner : by_stake_)
      if (!responders.contains(miner) && is_idle(*miner)) helpers.push_back(helper_of(*miner));
    for (Helper& helper : helpers) helper.is_unproven = retries_left == 1 && !responders.contains(helper.miner);
    unsent_ = missing();
    replaced_calls_ = calls_.size();
    return helpers.empty() ? ask_again(unsent_) : divide_retries(network_, helpers, unsent_);
  }

  // When the coordinator learns that the miner has left with this call.
  [[nodiscard]] double notice_s(const Call& call) const {
    const bool is_noticed = network_.notices_leave && call.node->leaves && call.outcome.empty() && call.handled_s == 0;
    return is_noticed ? call.node->fails_s(call.sent_s) + call.node->latency_s : kNever;
  }

  void collect(const Assignments& work) {
    const double deadline_s = now_s() + network_.deadline_s;
    static std::size_t requests = 0;
    if (work.empty()) return;
    caller_.clear_queue();
    const std::size_t earlier = calls_.size();
    calls_.resize(earlier + work.size());  // They stay in the order of the miners.
    for (const std::size_t index : sending_order(++requests, work.size())) {
      const auto& [miner, ranges] = *std::next(work.begin(), static_cast<std::ptrdiff_t>(index));
      calls_[earlier + index] = caller_.call_miner(*miner, ranges);
    }
    const auto is_open = [](const auto& call) { return call->outcome.empty(); };
    while (std::ranges::any_of(calls_, is_open) && !is_served()) {
      const auto leaving = std::ranges::min_element(calls_, {}, [this](const auto& call) { return notice_s(*call); });
      const double until_s = std::min(deadline_s, notice_s(**leaving));
      if (caller_.next_response(until_s)) continue;
      if (until_s == deadline_s) break;
      if ((*leaving)->handled_s == 0) time_out(**leaving);
    }
    end_calls(calls_, is_served() ? "not_needed" : "late");
  }

  const Network& network_;
  Caller caller_;
  std::vector<const Node*> by_stake_, participants_;
  std::vector<Range> allocated_;
  Calls calls_;
  std::map<const Node*, double> first_response_s_;
  double slowest_s_ = 0;            // of the responses to the first request
  std::size_t replaced_calls_ = 0;  // Divided retries have replaced the ranges of so many calls.
  std::vector<LostRange> unsent_;
};

}  // namespace

void run_hub(const Network& network) {
  for (std::size_t round = 1; round <= network.rounds; ++round)
    print_calls(network, round, HubRound{network}.run(round));
}

void run_asynchronously(const Network& network) {
  Caller caller{network};
  Calls calls;
  for (const Range& range : allocate(network, 1))
    calls.push_back(caller.call_miner(network.miners[calls.size()], {range}));
  std::vector<double> limits_s(calls.size(), network.deadline_s);
  const auto timeout_s = [&](std::size_t miner) {
    const Node& node = network.miners[miner];
    const double sent_s = calls[miner]->sent_s;
    if (node.fails_s(sent_s) == kNever) return sent_s + limits_s[miner];
    return std::max(sent_s + network.deadline_s, std::min(sent_s + limits_s[miner], node.up_s + node.latency_s));
  };
  // A plain and a doubled limit can end together. The older assignment then times out first.
  const auto times_out_earlier = [&](std::size_t miner, std::size_t other) {
    constexpr double kRoundingS = 1e-8;
    if (std::abs(timeout_s(miner) - timeout_s(other)) < kRoundingS)
      return calls[miner]->sent_s < calls[other]->sent_s - kRoundingS;
    return timeout_s(miner) < timeout_s(other);
  };
  for (std::size_t updates = 0; updates < network.rounds * network.buffer;) {
    std::size_t next = 0;
    for (std::size_t miner = 0; miner < calls.size(); ++miner)
      if (times_out_earlier(miner, next)) next = miner;
    const std::size_t round = updates / network.buffer + 1;
    if (caller.next_response(timeout_s(next))) {
      next = static_cast<std::size_t>(std::ranges::min_element(calls, {}, &Call::arrived_s) - calls.begin());
      limits_s[next] = network.deadline_s;
      if (++updates == network.rounds * network.buffer) break;
    } else {
      time_out(*calls[next]);
      const Node& node = network.miners[next];
      const bool has_returned = node.fails_s(calls[next]->sent_s) != kNever && node.up_s <= now_s();
      limits_s[next] = has_returned ? network.deadline_s : 2 * limits_s[next];
    }
    print_calls(network, round, {calls[next]});
    calls[next] = caller.call_miner(network.miners[next], calls[next]->ranges);
  }
  end_calls(calls, "not_needed");
  for (const auto& call : calls)
    if (call->outcome == "down") call->outcome = "not_needed";  // The run has ended before the coordinator missed it.
  print_calls(network, network.rounds, calls);
}

}  // namespace reference
