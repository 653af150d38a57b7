# SPDX-License-Identifier: Apache-2.0
# Users' tables, from the file to the result. These tests drive the program, and write their workbooks themselves.
if(STAKEMINE_SANITIZE)  # The test presets with sanitizers do not build the program.
  return()
endif()
set(environment "STAKEMINE_PROGRAM=$<TARGET_FILE:stakemine>")
foreach(name IN ITEMS forms learning limits law groups nodes topology doubts kinds remedies columns
                     columns_law defaults tasks shapes journeys decisions warnings spellings patients comments nested
                     inventories resized_traces guesses allocation machines logs)
  add_test(NAME Tables.${name} COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties(Tables.${name} PROPERTIES TIMEOUT 300 ENVIRONMENT "${environment}")
endforeach()
# Run it with: ctest -C long -L long
add_test(NAME Tables.LawOfHundreds COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/law_test.py CONFIGURATIONS long)
set_tests_properties(Tables.LawOfHundreds PROPERTIES LABELS long TIMEOUT 1800
  ENVIRONMENT "${environment};STAKEMINE_RANDOM_TABLES=400")
add_test(NAME Tables.ColumnsOfHundreds COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/columns_law_test.py
  CONFIGURATIONS long)
set_tests_properties(Tables.ColumnsOfHundreds PROPERTIES LABELS long TIMEOUT 1800
  ENVIRONMENT "${environment};STAKEMINE_RANDOM_TABLES=200")
