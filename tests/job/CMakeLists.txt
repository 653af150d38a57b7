# SPDX-License-Identifier: Apache-2.0
stakemine_test(NAME job_test
  SOURCES run_job_test.cpp whatif_test.cpp
  LIBRARIES stakemine::job fmt::fmt nlohmann_json::nlohmann_json)
