// SPDX-License-Identifier: Apache-2.0
#include "network/readers/topology.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"

#include "system/fuzz/memory_file.hpp"
#include "system/fuzz/targets.hpp"

#include <cmath>
#include <set>
#include <string>

namespace stakemine::fuzz {

void topology(Bytes bytes) {
  const MemoryFile file{bytes};
  try {
    const auto graph = network::load_topology({.path = stakemine::config::InputFile{file.path(), file.path()}});
    std::set<std::string> nodes, links;
    for (const network::TopologyNode& node : graph->nodes) nodes.insert(node.name);
    for (const network::GraphLinkConfig& link : graph->links) {
      links.insert(link.name);
      STAKEMINE_ASSERT(link.from != link.to && nodes.contains(link.from) && nodes.contains(link.to));
      STAKEMINE_ASSERT(link.bandwidth_bps > 0 && link.latency_s >= 0 && std::isfinite(link.bandwidth_bps) &&
                       std::isfinite(link.latency_s));
    }
    STAKEMINE_ASSERT(nodes.size() == graph->nodes.size(), "names are unique");
    STAKEMINE_ASSERT(links.size() == graph->links.size(), "names are unique");
  } catch (const UserError&) {
    return;
  }
}

}  // namespace stakemine::fuzz
