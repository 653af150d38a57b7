# SPDX-License-Identifier: Apache-2.0
# The manual must be true: its links, its tutorials and its generated pages.
if(STAKEMINE_SANITIZE)  # The test presets with sanitizers do not build the program.
  return()
endif()
add_test(NAME Manual.Pages COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/pages_test.py)
set(python python3)
set(environment "")
if(TARGET stakemine_python AND NOT STAKEMINE_COVERAGE)  # Then the examples in Python run too.
  set(python ${Python_EXECUTABLE})
  set(environment "PYTHONPATH=$<TARGET_FILE_DIR:stakemine_python>/..")
endif()
add_test(NAME Manual.Tutorials COMMAND ${python} -B ${CMAKE_CURRENT_SOURCE_DIR}/tutorials_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Manual.Tutorials PROPERTIES ENVIRONMENT "${environment}")
# If this fails, run: tools/command_page PROGRAM >docs/reference/commands.md
add_test(NAME Manual.Commands
  COMMAND sh -c "tools/command_page \"$0\" | diff docs/reference/commands.md -" $<TARGET_FILE:stakemine>
  WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
# If this fails, run: tools/config_index >configs/README.md
add_test(NAME Manual.ConfigIndex COMMAND sh -c "tools/config_index | diff configs/README.md -"
  WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
add_test(NAME Manual.ExportSubnet COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/export_subnet_test.py)
add_test(NAME Manual.Help COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/help_test.py $<TARGET_FILE:stakemine>)
add_test(NAME Manual.Pictures COMMAND ${PROJECT_SOURCE_DIR}/tools/pictures $<TARGET_FILE:stakemine> --check)
add_test(NAME Manual.RuleLabels COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/rule_labels_test.py)
stakemine_add_test_with_tools(NAME Manual.Site TOOLS mkdocs doxygen
  COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/site_test.py)
set_tests_properties(Manual.Pages Manual.Tutorials Manual.Commands Manual.Help Manual.Pictures Manual.Site
  Manual.ConfigIndex Manual.RuleLabels PROPERTIES TIMEOUT 300)
