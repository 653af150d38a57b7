# SPDX-License-Identifier: Apache-2.0
stakemine_test(NAME aggregation_test
  SOURCES aggregation_config_test.cpp aggregation_vectors_test.cpp aggregator_contract_test.cpp distance_rules_test.cpp
          used_shares_test.cpp location_rules_test.cpp pre_aggregation_test.cpp row_kernels_test.cpp rules_test.cpp
          streamed_mean_test.cpp trust_rules_test.cpp many_rows_test.cpp
  LIBRARIES stakemine::aggregation fmt::fmt Threads::Threads)
