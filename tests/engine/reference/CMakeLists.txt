# SPDX-License-Identifier: Apache-2.0
# The fast implementations against slow, plain ones.
stakemine_test(NAME reference_engine_test
  SOURCES engine_test.cpp question_test.cpp
  LIBRARIES stakemine::engine
  LABELS reference
  TIMEOUT 300)
