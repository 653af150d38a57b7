// SPDX-License-Identifier: Apache-2.0
#include "network/sharing/shared_routes.hpp"

#include "core/interruption.hpp"
#include "network/sharing/link_tree.hpp"
#include "network/sharing/route_filling.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <numeric>
#include <tuple>
#include <utility>

namespace stakemine::network {
namespace {

bool is_moderate(double value) {
  return value >= 1e-3 && value <= 1e18;
}

// Gives each different route a number.
class RouteNumbers {
 public:
  RouteNumbers(std::span<const double> capacities, SharedRoutes& found)
      : capacities_(capacities), found_(found), latest_(capacities.size()) {}

  std::uint32_t extend(std::uint32_t shorter, const ResourceUse& use) {
    std::uint32_t& latest = latest_[use.resource];
    const SharedRoutes::Route before = found_.routes[latest];
    if (latest != 0 && before.shorter == shorter && before.load == use.load) return latest;
    const std::uint32_t link = latest != 0 ? before.link : static_cast<std::uint32_t>(found_.capacities.size());
    if (latest == 0) found_.capacities.push_back(capacities_[use.resource]);
    const auto [entry, is_new] =
        numbers_.try_emplace({shorter, link, use.load}, static_cast<std::uint32_t>(found_.routes.size()));
    if (is_new) found_.routes.push_back({shorter, link, use.load});
    return latest = entry->second;
  }

 private:
  std::span<const double> capacities_;
  SharedRoutes& found_;
  std::vector<std::uint32_t> latest_;  // [resources] the route that has last ended with each
  std::map<std::tuple<std::uint32_t, std::uint32_t, double>, std::uint32_t> numbers_;
};

}  // namespace

bool SharedRoutes::form_tree() const {
  return routes.size() == capacities.size() + 1 &&
         std::ranges::all_of(routes, [](const Route& route) { return route.load == 1; });
}

void SharedRoutes::drop_wide_links() {
  constexpr double kSafeLoad = 0.99;  // leaves room for rounding
  std::vector<double> most_rate(routes.size());
  for (std::size_t stream = 0; stream < narrowest.size(); ++stream)
    most_rate[route_of_stream[stream]] += narrowest[stream];
  for (std::size_t route = routes.size() - 1; route > 0; --route)
    most_rate[routes[route].shorter] += std::min(most_rate[route], capacities[routes[route].link]);
  const std::vector<Route> all = std::exchange(routes, std::vector<Route>(1));
  const std::vector<double> all_capacities = std::exchange(capacities, {});
  std::vector<std::uint32_t> new_number(all.size());
  for (std::size_t route = 1; route < all.size(); ++route) {
    new_number[route] = new_number[all[route].shorter];
    if (most_rate[route] < kSafeLoad * all_capacities[all[route].link]) continue;
    routes.push_back({.shorter = new_number[route], .link = static_cast<std::uint32_t>(capacities.size())});
    capacities.push_back(all_capacities[all[route].link]);
    new_number[route] = static_cast<std::uint32_t>(capacities.size());
  }
  for (std::uint32_t& route : route_of_stream) route = new_number[route];
}

std::vector<RouteBranch> independent_branches(SharedRoutes all, std::size_t most) {
  const std::size_t streams = all.route_of_stream.size();
  std::vector<RouteBranch> branches(all.form_tree() ? most : 1);
  if (branches.size() == 1) {
    branches.front() = {std::move(all), std::vector<std::uint32_t>(streams)};
    std::iota(branches.front().streams.begin(), branches.front().streams.end(), 0U);
    return branches;
  }
  std::vector<std::size_t> branch_of(all.routes.size());
  std::vector<std::uint32_t> new_number(all.routes.size());
  for (std::size_t route = 1, tops = 0; route < all.routes.size(); ++route) {
    const std::uint32_t shorter = all.routes[route].shorter;
    branch_of[route] = shorter == 0 ? tops++ % most : branch_of[shorter];
    SharedRoutes& branch_routes = branches[branch_of[route]].routes;
    branch_routes.routes.push_back(
        {.shorter = new_number[shorter], .link = static_cast<std::uint32_t>(branch_routes.capacities.size())});
    branch_routes.capacities.push_back(all.capacities[all.routes[route].link]);
    new_number[route] = static_cast<std::uint32_t>(branch_routes.capacities.size());
  }
  for (std::uint32_t stream = 0; stream < streams; ++stream) {
    const std::uint32_t route = all.route_of_stream[stream];
    // A stream without shared links may be in any branch.
    RouteBranch& branch = branches[route == 0 ? stream * most / streams : branch_of[route]];
    branch.streams.push_back(stream);
    branch.routes.route_of_stream.push_back(new_number[route]);
    branch.routes.narrowest.push_back(all.narrowest[stream]);
  }
  std::erase_if(branches, [](const RouteBranch& branch) { return branch.streams.empty(); });
  return branches;
}

std::optional<SharedRoutes> find_shared_routes(std::span<const double> capacities, std::size_t streams,
                                               const std::function<StreamPath(std::size_t)>& path_of) {
  std::vector<std::uint32_t> users(capacities.size());
  std::size_t all_uses = 0;
  for (std::size_t stream = 0; stream < streams; ++stream) {
    const std::span<const ResourceUse> uses = path_of(stream).activity.uses;
    for (const ResourceUse& use : uses) ++users[use.resource];
    all_uses += uses.size() + 1;
  }
  // The solvers number the places of a stream in their heaps with 32 bits.
  if (all_uses > std::numeric_limits<std::uint32_t>::max() / 2) return std::nullopt;
  SharedRoutes found;
  found.route_of_stream.reserve(streams);
  found.narrowest.reserve(streams);
  RouteNumbers numbers{capacities, found};
  for (std::size_t stream = 0; stream < streams; ++stream) {
    interruption_point();
    const auto [activity, direction] = path_of(stream);
    const std::size_t count = activity.uses.size();
    double narrowest = std::numeric_limits<double>::infinity();
    std::uint32_t route = 0;
    for (std::size_t step = 0; step < count; ++step) {
      const ResourceUse& use = activity.uses[direction == Direction::to_node ? step : count - 1 - step];
      if (!is_moderate(capacities[use.resource])) return std::nullopt;
      narrowest = std::min(narrowest, capacities[use.resource] / use.load);
      if (users[use.resource] > 1) route = numbers.extend(route, use);
    }
    if (!is_moderate(std::min(activity.bound, narrowest)) || !is_moderate(1 / activity.penalty)) return std::nullopt;
    found.route_of_stream.push_back(route);
    found.narrowest.push_back(narrowest);
  }
  return found;
}

std::unique_ptr<SharedLinks> make_shared_links(const SharedRoutes& routes) {
  return routes.form_tree() ? make_link_tree(routes) : make_route_filling(routes);
}

}  // namespace stakemine::network
