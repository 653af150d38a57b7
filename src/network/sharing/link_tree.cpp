// SPDX-License-Identifier: Apache-2.0
#include "network/sharing/link_tree.hpp"

#include "network/double_double.hpp"
#include "network/sharing/indexed_heap.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <utility>
#include <vector>

namespace stakemine::network {
namespace {

// A claim is a stream, or all claims that one full link limits. It can use at most weight · level. On its way to the
// hub, it passes the links with a higher level, and the first other one limits it. Link 0 stands above the hub. It
// holds the claims that nothing limits, and its clock is the time.
class LinkTree final : public SharedLinks {
 public:
  // A link and its claim have the number of the route that ends with it. The claims of the streams follow.
  explicit LinkTree(const SharedRoutes& found) : links_(found.routes.size()), last_link_(found.route_of_stream) {
    for (std::size_t link = 1; link < links_.size(); ++link) {
      const SharedRoutes::Route& route = found.routes[link];
      links_[link] = {
          .parent = route.shorter, .depth = links_[route.shorter].depth + 1, .capacity = found.capacities[route.link]};
    }
    claims_.reserve(links_.size() + last_link_.size());
    std::uint32_t slots = 0;
    const auto add_below = [&](std::uint32_t link) {
      claims_.push_back({.slot = std::exchange(slots, slots + links_[link].depth + 1)});
    };
    for (const Link& link : links_) add_below(link.parent);
    for (const std::uint32_t link : last_link_) add_below(link);
    positions_.resize(slots);
  }

  [[gnu::flatten]] void start(Id id, const Stream& stream) override {
    Claim& claim = claims_[first_stream() + id];
    claim.weight = stream.weight;
    claim.level = stream.level;
    open_path(last_link_[id]);
    attach(first_stream() + id, last_link_[id], stream.need);
    close_path(last_link_[id]);
  }

  [[gnu::flatten]] double stop(Id id) override {
    open_path(last_link_[id]);
    const double left = detach(first_stream() + id, last_link_[id]);
    close_path(last_link_[id]);
    return left;
  }

  double next_end_s() override {
    const Link& top = links_.front();
    return top.ends.empty() ? kUnlimited : std::max(top.ends.top().key, top.clock.value());
  }

  [[nodiscard]] Id first_to_end() const override {
    std::uint32_t id = 0;
    while (id < first_stream()) id = links_[id].ends.top().item;
    return id - first_stream();
  }

  void advance(double time_s) override { links_.front().clock = DoubleDouble{time_s}; }

  void rewind() override {
    for (Link& link : links_) link.clock = link.passing_rate = link.limited_weight = {};
  }

  void serialize(Archive& archive) override { archive(links_, claims_, positions_); }

 private:
  static constexpr double kUnlimited = std::numeric_limits<double>::infinity();

  struct Claim {
    double weight = 0, level = 0;
    DoubleDouble end{};  // on the clock of its limit
    std::uint32_t limit = 0;
    std::uint32_t slot = 0;  // in `ends`; slot + depth is that in a link's other heaps

    void serialize(Archive& archive) { archive(weight, level, end, limit, slot); }
  };
  struct Link {
    std::uint32_t parent = 0, depth = 0;
    double capacity = 0, level = kUnlimited;
    DoubleDouble passing_rate{}, limited_weight{};
    DoubleDouble clock{};  // the bytes that a limited claim of weight 1 has sent; valid while the link is open
    IndexedHeap passing{}, limited{}, ends{};  // by falling level, by rising level, and the limited ones by end

    void serialize(Archive& archive) {
      archive(parent, depth, capacity, level, passing_rate, limited_weight, clock, passing, limited, ends);
    }
  };

  [[nodiscard]] std::uint32_t first_stream() const { return static_cast<std::uint32_t>(links_.size()); }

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

  // \param left the bytes until its first stream ends, for a weight of 1.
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

  void close_path(std::uint32_t last) {
    for (; last != 0; last = links_[last].parent) close(last);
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

  std::vector<Link> links_;
  std::vector<std::uint32_t> last_link_;  // [streams]
  std::vector<Claim> claims_;
  IndexedHeap::Positions positions_;
  std::vector<std::uint32_t> path_;
};

}  // namespace

std::unique_ptr<SharedLinks> make_link_tree(const SharedRoutes& routes) {
  return std::make_unique<LinkTree>(routes);
}

}  // namespace stakemine::network
