// SPDX-License-Identifier: Apache-2.0
/// The links of a config lead only from the hub to a node and back. A user's own actors may ask for other routes.
#pragma once

#include "stakemine/core/error.hpp"

#include "protocol/messages.hpp"

#include <cstddef>

#include <fmt/core.h>

namespace stakemine::protocol {

[[nodiscard]] inline const char* remedy_for_route(engine::ActorId source, engine::ActorId target, std::size_t nodes) {
  if (source == target) return "use a timer instead";
  if (source > nodes || target > nodes) return "give the network a link for each node";
  return "relay the message through actor 0, or use your own engine::Delay";
}

[[noreturn, gnu::cold, gnu::noinline]] inline void refuse_route(engine::ActorId source, engine::ActorId target,
                                                                std::size_t nodes) {
  throw UserError(fmt::format(
      "a message from actor {} to actor {} has no route: the network only connects the hub (actor 0) with each node "
      "(actors 1 to {}); {}",
      source, target, nodes, remedy_for_route(source, target, nodes)));
}

/// Checks that the message goes from the coordinator to a node, or from a node to the hub. The nodes are the actors 1
/// to `nodes`. Any later actor is at the hub too, but can only receive. \throws UserError if there is no route.
inline void require_hub_route(engine::ActorId source, engine::ActorId target, std::size_t nodes) {
  const auto is_node = [nodes](engine::ActorId actor) { return actor != kCoordinator && actor <= nodes; };
  const bool has_route = is_node(target) ? source == kCoordinator : is_node(source);
  if (!has_route) refuse_route(source, target, nodes);
}

}  // namespace stakemine::protocol
