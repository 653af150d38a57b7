# SPDX-License-Identifier: Apache-2.0
# Tests that the documented names stay, and that the folders of all releases open. tools/add_release adds a release.
if(STAKEMINE_SANITIZE)  # The test presets with sanitizers do not build the program.
  return()
endif()
if(NOT Python_EXECUTABLE)
  find_package(Python 3.9 COMPONENTS Interpreter QUIET)
endif()
if(NOT Python_EXECUTABLE)
  stakemine_add_skipped_test(releases "needs Python")
  return()
endif()

set(environment PYTHONDONTWRITEBYTECODE=1 STAKEMINE_IMITATED_SYSTEM=$<TARGET_FILE:imitated_system>)
if(TARGET stakemine_python)
  list(APPEND environment "PYTHONPATH=$<TARGET_FILE_DIR:stakemine_python>/..")
endif()
file(GLOB scripts CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.py)
foreach(script IN LISTS scripts)
  get_filename_component(name ${script} NAME_WE)
  add_test(NAME releases.${name} COMMAND ${Python_EXECUTABLE} ${script} $<TARGET_FILE:stakemine>)
  set_tests_properties(releases.${name} PROPERTIES TIMEOUT 900 ENVIRONMENT "${environment}")
endforeach()
