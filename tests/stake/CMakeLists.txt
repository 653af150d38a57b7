# SPDX-License-Identifier: Apache-2.0
stakemine_test(NAME stake_test
  SOURCES apportion_vectors_test.cpp apportionment_test.cpp stake_table_test.cpp weighting_test.cpp collateral_test.cpp
  LIBRARIES stakemine::stake nlohmann_json::nlohmann_json Boost::headers)
