# SPDX-License-Identifier: Apache-2.0
# Tests that a config with only the facts gets the answer of a real network (src/experiment/config/defaults.hpp).
if(STAKEMINE_SANITIZE)  # The test presets with sanitizers do not build the program.
  return()
endif()
file(GLOB scripts CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.py)
foreach(script IN LISTS scripts)
  get_filename_component(name ${script} NAME_WE)
  add_test(NAME defaults.${name} COMMAND python3 -B ${script} $<TARGET_FILE:stakemine>)
  set_tests_properties(defaults.${name} PROPERTIES TIMEOUT 600
    ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/system/round:${PROJECT_SOURCE_DIR}/tests/support)
endforeach()
