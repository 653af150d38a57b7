// SPDX-License-Identifier: Apache-2.0
#include "network/link_tree.hpp"

#include "stakemine/core/interruption.hpp"

#include "network/double_double.hpp"
#include "network/indexed_heap.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::network {
namespace {

// A claim is a flow, or all claims that one full link limits. It can use at most weight · level. On its way to the hub,
// it passes the links with a higher level, and the first other one limits it. Link 0 stands above the hub. It holds the
// claims that nothing limits, and its clock is the time.
class LinkTree {
 public:
  // Returns whether this solver suits the flows.
  bool build(std::span<const double> capacities, std::span<const Flow> flows, Direction direction) {
    std::vector<std::uint32_t> users(capacities.size()), link_of(capacities.size());
    for (const Flow& flow : flows)
      for (const ResourceUse& use : flow.activity.uses) ++users[use.resource];
    starts_.reserve(flows.size());
    for (std::uint32_t index = 0; index < flows.size(); ++index) {
      const Activity& activity = flows[index].activity;
      double bound = activity.bound;
      std::uint32_t at = 0;
      for (std::size_t step = 0; step < activity.uses.size(); ++step) {
        const ResourceUse& use =
            activity.uses[direction == Direction::to_node ? step : activity.uses.size() - 1 - step];
        if (use.load != 1 || !is_moderate(capacities[use.resource])) return false;
        bound = std::min(bound, capacities[use.resource]);
        if (users[use.resource] == 1) continue;
        std::uint32_t& link = link_of[use.resource];
        if (link == 0) link = add_link(at, capacities[use.resource]);
        if (links_[link].parent != at) return false;
        at = link;
      }
      if (!is_moderate(bound) || !is_moderate(1 / activity.penalty)) return false;
      starts_.push_back({seconds(flows[index].begins), bound, activity.penalty, activity.work, index, at});
    }
    return add_claims();
  }

  void run(std::span<const Flow> flows, std::vector<FlowEnd>& ended) {
    constexpr double kLastTime_s = 9.2e9;
    const auto first_flow = static_cast<std::uint32_t>(links_.size());
    std::vector<VirtualTime> ends(flows.size(), kNever);
    for (std::uint32_t next = 0;;) {
      interruption_point();
      Link& top = links_.front();
      const double start_s = next < starts_.size() ? starts_[next].time_s : kUnlimited;
      const double end_s = top.ends.empty() ? kUnlimited : std::max(top.ends.top().key, top.clock.value());
      if (std::min(start_s, end_s) >= kLastTime_s) break;
      top.clock = DoubleDouble{std::min(start_s, end_s)};
      const bool is_start = start_s < end_s;
      std::uint32_t id = is_start ? first_flow + next++ : 0;
      while (id < first_flow) id = links_[id].ends.top().item;
      const Start& start = starts_[id - first_flow];
      open_path(start.link);
      if (is_start) {
        attach(id, start.link, start.work * start.penalty);
      } else {
        detach(id, start.link);
        ends[start.flow] = VirtualTime{duration_from_seconds(end_s)};
      }
      for (std::uint32_t link = start.link; link != 0; link = links_[link].parent) close(link);
    }
    for (std::size_t i = 0; i < flows.size(); ++i)
      if (ends[i] != kNever) ended.push_back({ends[i], flows[i].source, flows[i].sequence, flows[i].handle});
  }

 private:
  static constexpr double kUnlimited = std::numeric_limits<double>::infinity();

  struct Start {
    double time_s, bound, penalty, work;
    std::uint32_t flow, link;
  };
  struct Claim {
    double weight = 0, level = 0;
    DoubleDouble end{};  // on the clock of its limit
    std::uint32_t limit = 0;
    std::uint32_t slot = 0;  // in `ends`; slot + depth is that in a link's other heaps
  };
  struct Link {
    std::uint32_t parent = 0, depth = 0;
    double capacity = 0, level = kUnlimited;
    DoubleDouble passing_rate{}, limited_weight{};
    DoubleDouble clock{};  // the bytes that a limited claim of weight 1 has sent; valid while the link is open
    IndexedHeap passing{}, limited{}, ends{};  // by falling level, by rising level, and the limited ones by end
  };

  static bool is_moderate(double value) { return value >= 1e-3 && value <= 1e18; }

  std::uint32_t add_link(std::uint32_t parent, double capacity) {
    links_.push_back({.parent = parent, .depth = links_[parent].depth + 1, .capacity = capacity});
    return static_cast<std::uint32_t>(links_.size() - 1);
  }

  // A link's claim has the link's index. Those of the flows follow in the order of their starts.
  bool add_claims() {
    std::ranges::stable_sort(starts_, {}, &Start::time_s);
    claims_.reserve(links_.size() + starts_.size());
    std::size_t slots = 0;
    const auto add = [&](Claim claim, std::uint32_t link) {
      claim.slot = static_cast<std::uint32_t>(std::exchange(slots, slots + links_[link].depth + 1));
      claims_.push_back(claim);
    };
    for (const Link& link : links_) add({}, link.parent);
    for (const Start& start : starts_)
      add({.weight = 1 / start.penalty, .level = start.bound * start.penalty}, start.link);
    if (slots > std::numeric_limits<std::uint32_t>::max()) return false;
    positions_.resize(slots);
    return true;
  }

  [[nodiscard]] double left_of(const Claim& claim) const {
    const DoubleDouble& clock = links_[claim.limit].clock;
    const double left = (claim.end.high() - clock.high()) + (claim.end.low() - clock.low());
    return claim.limit == 0 ? left * claim.level : left;
  }

  void pass(std::uint32_t id, Link& link) {
    const Claim& claim = claims_[id];
    link.passing.push({-claim.level, id, claim.slot + link.depth}, positions_);
    link.passing_rate.add_product(claim.weight, claim.level);
  }

  // \param left the bytes until its first flow ends, for a weight of 1.
  void limit(std::uint32_t id, std::uint32_t at, double left) {
    Claim& claim = claims_[id];
    Link& link = links_[at];
    claim.limit = at;
    claim.end = link.clock;
    claim.end += at == 0 ? left / claim.level : left;
    link.ends.push({claim.end.value(), id, claim.slot}, positions_);
    if (at == 0) return;
    link.limited.push({claim.level, id, claim.slot + link.depth}, positions_);
    link.limited_weight += claim.weight;
  }

  void attach(std::uint32_t id, std::uint32_t at, double left) {
    for (; at != 0 && claims_[id].level <= links_[at].level; at = links_[at].parent) pass(id, links_[at]);
    limit(id, at, left);
  }

  // Takes a claim off the links from `at` upwards, and returns what is left of it.
  double detach(std::uint32_t id, std::uint32_t at) {
    const Claim& claim = claims_[id];
    for (; at != claim.limit; at = links_[at].parent) {
      links_[at].passing.erase(claim.slot + links_[at].depth, positions_);
      links_[at].passing_rate.add_product(-claim.weight, claim.level);
    }
    Link& link = links_[at];
    link.ends.erase(claim.slot, positions_);
    if (at != 0) {
      link.limited.erase(claim.slot + link.depth, positions_);
      link.limited_weight -= claim.weight;
    }
    return left_of(claim);
  }

  // Sets the clocks from the hub down to a link, and takes the claims of these links off the tree.
  void open_path(std::uint32_t last) {
    for (; last != 0; last = links_[last].parent) path_.push_back(last);
    for (; !path_.empty(); path_.pop_back()) {
      Link& link = links_[path_.back()];
      if (link.ends.empty()) {
        link.clock = link.limited_weight = {};
        continue;
      }
      link.clock = claims_[link.ends.top().item].end;
      link.clock -= detach(path_.back(), link.parent);
    }
  }

  // Finds the level at which the link is full, and puts its claim back.
  void close(std::uint32_t at) {
    Link& link = links_[at];
    const auto room_at = [&](double level) {
      return link.passing_rate.below(link.capacity) - link.limited_weight.value() * level;
    };
    while (!link.passing.empty() && room_at(-link.passing.top().key) < 0) {
      const std::uint32_t id = link.passing.top().item;
      limit(id, at, detach(id, at));
    }
    while (!link.limited.empty() && room_at(link.limited.top().key) > 0) {
      const std::uint32_t id = link.limited.top().item;
      const double left = detach(id, at);
      pass(id, link);
      attach(id, link.parent, left);
    }
    link.level = kUnlimited;
    if (link.limited.empty()) return;
    // Rounding must not put the level beyond that of a claim.
    const double lowest = link.passing.empty() ? 0 : -link.passing.top().key;
    link.level = std::max(lowest, std::min(room_at(0) / link.limited_weight.value(), link.limited.top().key));
    claims_[at].weight = link.limited_weight.value();
    claims_[at].level = link.level;
    attach(at, link.parent, left_of(claims_[link.ends.top().item]));
  }

  std::vector<Link> links_ = std::vector<Link>(1);
  std::vector<Start> starts_;
  std::vector<Claim> claims_;
  IndexedHeap::Positions positions_;
  std::vector<std::uint32_t> path_;
};

}  // namespace

bool finish_on_tree(std::span<const double> capacities, std::span<const Flow> flows, Direction direction,
                    std::vector<FlowEnd>& ended) {
  LinkTree tree;
  if (!tree.build(capacities, flows, direction)) return false;
  tree.run(flows, ended);
  return true;
}

void finish_flows(std::span<const double> capacities, std::span<const Flow> flows, Direction direction,
                  std::vector<FlowEnd>& ended) {
  // The solvers may round an end to different nanoseconds. Small batches gain little, and keep their digests.
  constexpr std::size_t kLeastFlowsOfTree = 128;
  if (flows.size() >= kLeastFlowsOfTree && finish_on_tree(capacities, flows, direction, ended)) return;
  FluidTraffic traffic{capacities};
  for (const Flow& flow : flows) traffic.add(flow);
  traffic.run_until(kNever, ended);
}

}  // namespace stakemine::network
