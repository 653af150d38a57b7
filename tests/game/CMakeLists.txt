# SPDX-License-Identifier: Apache-2.0
stakemine_test(NAME game_test SOURCES alarms_test.cpp game_test.cpp mechanisms_test.cpp
  LIBRARIES stakemine::game nlohmann_json::nlohmann_json)
