// SPDX-License-Identifier: Apache-2.0
#include "network/sharing/route_filling.hpp"

#include "core/interruption.hpp"
#include "network/double_double.hpp"
#include "network/sharing/indexed_heap.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <utility>
#include <vector>

namespace stakemine::network {
namespace {

// A heap that has at most one entry for each item. An infinite key means that the item has none.
class KeyedItems {
 public:
  static constexpr double kAbsent = std::numeric_limits<double>::infinity();

  explicit KeyedItems(std::size_t items) : positions_(items, kNowhere) {}

  void set(std::uint32_t item, double key) {
    const bool is_present = positions_[item] != kNowhere;
    if (key < kAbsent) {
      if (is_present) {
        heap_.replace({key, item, item}, positions_);
      } else {
        heap_.push({key, item, item}, positions_);
      }
    } else if (is_present) {
      heap_.erase(item, positions_);
      positions_[item] = kNowhere;
    }
  }
  [[nodiscard]] double least_key() const { return heap_.empty() ? kAbsent : heap_.top().key; }
  [[nodiscard]] std::uint32_t first() const { return heap_.top().item; }
  void serialize(Archive& archive) { archive(heap_, positions_); }

 private:
  static constexpr std::uint32_t kNowhere = ~std::uint32_t{0};
  IndexedHeap heap_;
  IndexedHeap::Positions positions_;
};

// A stream is either bounded, and runs at its own level, or it shares, and runs at the level of its route. However the
// streams of a route are divided, the route's true demand at the level λ is at most bounded_rate + λ · shared_weight.
// So this line gives a lower bound on the level at which a link is full. The link with the lowest bound is the next
// bottleneck, unless one of its streams is on the wrong side. Moving that stream raises the bound.
class RouteFilling final : public SharedLinks {
 public:
  explicit RouteFilling(const SharedRoutes& found)
      : members_(found.route_of_stream.size()),
        routes_(found.routes.size()),
        links_(found.capacities.size()),
        positions_(2 * members_.size()),
        route_ends_(routes_.size()),
        full_levels_(links_.size()) {
    for (std::size_t link = 0; link < links_.size(); ++link) {
      links_[link].capacity = found.capacities[link];
      links_[link].rest = DoubleDouble{found.capacities[link]};
    }
    for (std::size_t id = 0; id < members_.size(); ++id) {
      const std::uint32_t index = members_[id].route = found.route_of_stream[id];
      Route& route = routes_[index];
      if (!route.uses.empty()) continue;
      for (std::uint32_t part = index; part != 0; part = found.routes[part].shorter) {
        const SharedRoutes::Route& last = found.routes[part];
        route.uses.push_back({last.link, last.load});
        route.narrowest = std::min(route.narrowest, found.capacities[last.link] / last.load);
        links_[last.link].routes.push_back(index);
      }
    }
  }

  // Any side is right at first. A good guess only saves moves.
  void start(Id id, const Stream& stream) override {
    Member& member = members_[id];
    member.weight = stream.weight;
    member.level = stream.level;
    open(member.route);
    const Route& route = routes_[member.route];
    member.shares =
        stream.level > route.level || route.bounded_rate.value() + stream.weight * stream.level > route.narrowest;
    join(id, stream.need);
  }

  double stop(Id id) override {
    open(members_[id].route);
    return leave(id);
  }

  double next_end_s() override {
    solve();
    return std::max(now_s_, std::min(first_bounded_end_s(), route_ends_.least_key()));
  }

  [[nodiscard]] Id first_to_end() const override {
    return first_bounded_end_s() <= route_ends_.least_key() ? bounded_ends_.top().item
                                                            : routes_[route_ends_.first()].ends.top().item;
  }

  void advance(double time_s) override {
    if (time_s > now_s_) solve();
    now_s_ = time_s;
  }

  void rewind() override {
    solve();
    now_s_ = 0;
    for (Link& link : links_) link.rest = DoubleDouble{link.capacity};
    for (Route& route : routes_) route.level = kUnlimited;
  }

  void serialize(Archive& archive) override {
    solve();
    archive(now_s_, positions_, bounded_ends_, route_ends_);
    for (Member& member : members_) archive(member.weight, member.level, member.end, member.shares);
    for (Link& link : links_) archive(link.rest, link.is_full);
    for (Route& route : routes_)
      archive(route.bounded_rate, route.shared_weight, route.clock, route.since_s, route.level, route.entered_rate,
              route.bounded, route.sharing, route.ends);
  }

 private:
  static constexpr double kUnlimited = KeyedItems::kAbsent;
  // A smaller part of a link's capacity may come from rounding, and moves no stream.
  static constexpr double kSlack = 4e-15;

  // It has the slot 2 id in a heap by level, and the next one in a heap by end.
  struct Member {
    double weight = 0, level = 0;
    DoubleDouble end{};  // on its route's clock if it shares; else a time
    std::uint32_t route = 0;
    bool shares = false;
  };
  struct Route {
    std::vector<ResourceUse> uses;
    double narrowest = kUnlimited;
    DoubleDouble bounded_rate, shared_weight;
    DoubleDouble clock;  // the bytes that a sharing stream of weight 1 has sent until `since_s`
    double since_s = 0, level = kUnlimited;
    double entered_rate = 0, entered_weight = 0;  // in the sums of its links
    IndexedHeap bounded, sharing, ends;           // by falling level, by rising level, and the sharing ones by end
    bool is_open = false, is_rising = false;
  };
  struct Link {
    double capacity = 0;
    DoubleDouble rest, rising_weight;
    std::uint32_t weighted_routes = 0;  // that have a part in `rising_weight`
    bool is_full = false, has_changed = false;
    std::uint64_t opened_in = 0;  // the last solution that has opened all of its routes
    std::vector<std::uint32_t> routes;
  };

  [[nodiscard]] double first_bounded_end_s() const {
    return bounded_ends_.empty() ? kUnlimited : bounded_ends_.top().key;
  }

  [[nodiscard]] double left_of(const Member& member) const {
    const DoubleDouble clock = member.shares ? routes_[member.route].clock : DoubleDouble{now_s_};
    const double left = (member.end.high() - clock.high()) + (member.end.low() - clock.low());
    return member.shares ? left : left * member.level;
  }

  void join(Id id, double need) {
    Member& member = members_[id];
    Route& route = routes_[member.route];
    member.end = member.shares ? route.clock : DoubleDouble{now_s_};
    member.end += member.shares ? need : need / member.level;
    (member.shares ? route.ends : bounded_ends_).push({member.end.value(), id, 2 * id + 1}, positions_);
    if (member.shares) {
      route.sharing.push({member.level, id, 2 * id}, positions_);
      route.shared_weight += member.weight;
    } else {
      route.bounded.push({-member.level, id, 2 * id}, positions_);
      route.bounded_rate.add_product(member.weight, member.level);
    }
  }

  double leave(Id id) {
    const Member& member = members_[id];
    Route& route = routes_[member.route];
    const double left = left_of(member);
    (member.shares ? route.ends : bounded_ends_).erase(2 * id + 1, positions_);
    if (member.shares) {
      route.sharing.erase(2 * id, positions_);
      route.shared_weight -= member.weight;
      if (route.sharing.empty()) route.shared_weight = route.clock = {};
    } else {
      route.bounded.erase(2 * id, positions_);
      route.bounded_rate.add_product(-member.weight, member.level);
      if (route.bounded.empty()) route.bounded_rate = {};
    }
    return left;
  }

  // Includes the route in the next solution, and brings its clock up to date.
  void open(std::uint32_t index) {
    Route& route = routes_[index];
    if (std::exchange(route.is_open, true)) return;
    open_.push_back(index);
    if (!route.sharing.empty()) route.clock.add_product(route.level, now_s_ - route.since_s);
    route.since_s = now_s_;
  }

  // Returns whether one of them was not open yet.
  bool open_routes_of(Link& link) {
    if (std::exchange(link.opened_in, solution_) == solution_) return false;
    const std::size_t before = open_.size();
    for (const std::uint32_t index : link.routes)
      if (!routes_[index].bounded.empty() || !routes_[index].sharing.empty()) open(index);
    return open_.size() > before;
  }

  // Replaces the route's part in the sums of its links.
  void enter(Route& route, double rate, double weight) {
    if (rate == route.entered_rate && weight == route.entered_weight) return;
    const double old_rate = std::exchange(route.entered_rate, rate);
    const double old_weight = std::exchange(route.entered_weight, weight);
    for (const ResourceUse& use : route.uses) {
      Link& link = links_[use.resource];
      if (rate != old_rate) {
        if (old_rate > 0) link.rest.add_product(use.load, old_rate);
        if (rate > 0) link.rest.add_product(-use.load, rate);
      }
      if (old_weight > 0 && --link.weighted_routes == 0) {
        link.rising_weight = {};
      } else if (old_weight > 0) {
        link.rising_weight.add_product(-use.load, old_weight);
      }
      if (weight > 0) {
        link.rising_weight.add_product(use.load, weight);
        ++link.weighted_routes;
      }
      if (!std::exchange(link.has_changed, true)) changed_.push_back(use.resource);
    }
  }

  void let_rise(Route& route) {
    route.is_rising = true;
    enter(route, route.bounded_rate.value(), route.shared_weight.value());
  }

  // Begins the filling at level 0. A full link passes a change on to all of its routes, so the list grows.
  void let_open_routes_rise() {
    for (std::size_t next = 0; next < open_.size();) {
      Route& route = routes_[open_[next++]];
      let_rise(route);
      for (const ResourceUse& use : route.uses)
        if (Link& link = links_[use.resource]; std::exchange(link.is_full, false)) open_routes_of(link);
    }
    reached_ = 0;
  }

  // Returns the lowest bound of all links.
  double update_full_levels() {
    for (const std::uint32_t index : changed_) {
      Link& link = links_[index];
      link.has_changed = false;
      double level = link.rest.value() < -kSlack * link.capacity && !link.is_full ? -kUnlimited : kUnlimited;
      if (link.weighted_routes > 0) level = link.rest.value() / link.rising_weight.value();
      full_levels_.set(index, level);
    }
    changed_.clear();
    return full_levels_.least_key();
  }

  void change_side(Id id) {
    const double left = leave(id);
    members_[id].shares = !members_[id].shares;
    join(id, left);
    let_rise(routes_[members_[id].route]);
  }

  // Moves the stream that is furthest on the wrong side. If there is none, the link is full, and its routes stop
  // rising.
  void fill(std::uint32_t index, double level) {
    Link& link = links_[index];
    IndexedHeap::Entry bounded{.key = 0}, sharing{.key = kUnlimited};
    for (const std::uint32_t each : link.routes) {
      const Route& route = routes_[each];
      if (!route.is_rising) continue;
      if (!route.bounded.empty() && route.bounded.top().key < bounded.key) bounded = route.bounded.top();
      if (!route.sharing.empty() && route.sharing.top().key < sharing.key) sharing = route.sharing.top();
    }
    const auto room_at = [&](double at) { return link.rest.value() - link.rising_weight.value() * at; };
    if (bounded.key < 0 && room_at(-bounded.key) < -kSlack * link.capacity) {
      change_side(bounded.item);
      return;
    }
    if (sharing.key < kUnlimited && room_at(sharing.key) > kSlack * link.capacity) {
      change_side(sharing.item);
      return;
    }
    // Rounding must not put the level beyond that of a stream.
    reached_ = std::max({reached_, -bounded.key, std::min(level, sharing.key)});
    link.is_full = true;
    full_levels_.set(index, kUnlimited);
    for (const std::uint32_t each : link.routes) {
      Route& route = routes_[each];
      if (!std::exchange(route.is_rising, false)) continue;
      route.level = reached_;
      if (route.entered_weight > 0) enter(route, route.entered_rate + route.entered_weight * reached_, 0);
    }
  }

  void solve() {
    if (open_.empty()) return;
    ++solution_;
    let_open_routes_rise();
    for (double level = update_full_levels(); level < kUnlimited; level = update_full_levels()) {
      interruption_point();
      const std::uint32_t link = full_levels_.first();
      if (open_routes_of(links_[link])) {
        let_open_routes_rise();
      } else {
        fill(link, level);
      }
    }
    for (const std::uint32_t index : open_) {
      Route& route = routes_[index];
      route.is_open = false;
      if (std::exchange(route.is_rising, false)) route.level = kUnlimited;
      route_ends_.set(
          index, route.ends.empty() ? kUnlimited : now_s_ + left_of(members_[route.ends.top().item]) / route.level);
    }
    open_.clear();
  }

  std::vector<Member> members_;
  std::vector<Route> routes_;
  std::vector<Link> links_;
  IndexedHeap::Positions positions_;
  IndexedHeap bounded_ends_;
  KeyedItems route_ends_;  // the time at which the first sharing stream of each route ends
  double now_s_ = 0;

  // These members describe the next solution.
  std::uint64_t solution_ = 0;
  std::vector<std::uint32_t> open_, changed_;  // routes; links
  KeyedItems full_levels_;                     // of links
  double reached_ = 0;                         // the level of the last full link
};

}  // namespace

std::unique_ptr<SharedLinks> make_route_filling(const SharedRoutes& routes) {
  return std::make_unique<RouteFilling>(routes);
}

}  // namespace stakemine::network
