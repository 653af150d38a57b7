# SPDX-License-Identifier: Apache-2.0
# Users' tables, from the file to the result. These tests drive the program, and write their workbooks themselves.
if(STAKEMINE_SANITIZE)  # The test presets with sanitizers do not build the program.
  return()
endif()
set(environment "STAKEMINE_PROGRAM=$<TARGET_FILE:stakemine>")
foreach(name IN ITEMS file_forms learning limits random_tables grouped_rows nodes topology suspicious_tables kinds
                      refusals columns random_forms defaults tasks published_formats hospitals warnings spellings
                      patient_privacy comments nested_json inventories resized_traces guessed_configs allocation
                      machines logs encodings dates roles repeated_rows)
  add_test(NAME Tables.${name} COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties(Tables.${name} PROPERTIES TIMEOUT 300 ENVIRONMENT "${environment}")
endforeach()
# Run it with: ctest -C long -L long
add_test(NAME Tables.RandomTablesOfHundreds COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/random_tables_test.py
  CONFIGURATIONS long)
set_tests_properties(Tables.RandomTablesOfHundreds PROPERTIES LABELS long TIMEOUT 1800
  ENVIRONMENT "${environment};STAKEMINE_RANDOM_TABLES=400")
add_test(NAME Tables.RandomFormsOfHundreds COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/random_forms_test.py
  CONFIGURATIONS long)
set_tests_properties(Tables.RandomFormsOfHundreds PROPERTIES LABELS long TIMEOUT 1800
  ENVIRONMENT "${environment};STAKEMINE_RANDOM_TABLES=200")
