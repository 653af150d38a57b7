# SPDX-License-Identifier: Apache-2.0
if(NOT STAKEMINE_SANITIZE)  # The test presets with sanitizers do not build the program.
  add_test(NAME Money.PayFormulas COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/pay_formulas_test.py)
  add_test(NAME Money.Laws COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/laws_test.py)
  set_tests_properties(Money.PayFormulas Money.Laws PROPERTIES TIMEOUT 300
    ENVIRONMENT "STAKEMINE_PROGRAM=$<TARGET_FILE:stakemine>;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/support")
endif()
