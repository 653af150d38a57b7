# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME network
  SOURCES
    availability.cpp filling.cpp fluid_network.cpp fluid_simulation.cpp fluid_star.cpp fluid_system.cpp
    changing_hub.cpp
    fluid_traffic.cpp gossip_groups.cpp gossip_rounds.cpp graph_routes.cpp kinetic_tree.cpp message_faults.cpp
    network.cpp node_shares.cpp rings/region_hops.cpp rings/ring.cpp rings/ring_paths.cpp
    sharing/flow_batch.cpp sharing/lane_traffic.cpp sharing/link_tree.cpp sharing/route_filling.cpp
    sharing/shared_routes.cpp single_batch.cpp slowdown.cpp slowdown/exponential.cpp
    slowdown/lognormal.cpp slowdown/share_of_rounds.cpp star_network.cpp tcp.cpp tcp_network.cpp
    tree/tree_hops.cpp tree/tree_network.cpp tree/tree_path.cpp tree/tree_queues.cpp tree/tree_relay.cpp tree/tree_state.cpp
    tree/tree_forwarding.cpp water_filling.cpp message_queue.cpp
  SETUP_SOURCES
    exchange_pattern.cpp faults_config.cpp full_mesh.cpp graph.cpp network_model.cpp outage.cpp outage/exponential.cpp
    outage/lifetime.cpp outage/shifted_outages.cpp outage/trace.cpp outage/trace_columns.cpp outage/trace_table.cpp
    outage/weibull.cpp outage/window.cpp
    readers/pair_table.cpp placing.cpp platform.cpp
    readers/region_matrix.cpp regions.cpp star.cpp tree/tree.cpp
    readers/link_attributes.cpp readers/topology.cpp readers/whole_graph.cpp
  DEPENDS core config
  PRIVATE_LIBRARIES fmt::fmt)
