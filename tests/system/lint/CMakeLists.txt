# SPDX-License-Identifier: Apache-2.0
# tools/lint must find planted faults. The test is skipped where the linters are not installed.
if(NOT STAKEMINE_SANITIZE AND NOT STAKEMINE_COVERAGE)
  add_test(NAME lint.planted_faults COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/planted_faults_test.py)
  set_tests_properties(lint.planted_faults PROPERTIES TIMEOUT 300 SKIP_RETURN_CODE 77)
endif()
