// SPDX-License-Identifier: Apache-2.0
/// Takes the place of graphml.cpp in a build without Expat.
#include "input/graph/graph_file.hpp"

#include <string_view>

namespace stakemine::config {

void read_graphml(std::string_view /*text*/, GraphFile& graph) {
  graph.refuse(1, "is XML, but this build has no Expat; export the graph as GML, or build with libexpat1-dev");
}

}  // namespace stakemine::config
