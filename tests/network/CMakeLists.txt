# SPDX-License-Identifier: Apache-2.0
stakemine_test(NAME network_test
  SOURCES availability_test.cpp fluid_queues_test.cpp fluid_star_test.cpp fluid_system_test.cpp network_config_test.cpp network_contract_test.cpp
    platform_test.cpp slowdown_test.cpp star_test.cpp topologies_test.cpp water_filling_test.cpp exchange_pattern_test.cpp
    tree_test.cpp shared_links_test.cpp ring_paths_test.cpp stopped_transfers_test.cpp
  LIBRARIES stakemine::network)
