# SPDX-License-Identifier: Apache-2.0
# Tests of the source tree as a whole: layers, links and the installed package.

# stakemine_collect_tests(name folder…): a target that builds the test programs of these folders.
function(stakemine_collect_tests name)
  add_custom_target(${name})
  foreach(folder IN LISTS ARGN)
    get_property(targets DIRECTORY ${PROJECT_SOURCE_DIR}/tests/${folder} PROPERTY BUILDSYSTEM_TARGETS)
    list(FILTER targets INCLUDE REGEX "_test$")
    add_dependencies(${name} ${targets})
  endforeach()
endfunction()
# The address sanitizer checks the first target for every change, and the second one before a release. Beside input and
# config, network parses topologies and traces, and learning parses data sets.
stakemine_collect_tests(engine_and_parser_tests core input config engine network learning)
stakemine_collect_tests(all_module_tests stake aggregation adversary consensus incentive privacy protocol statistics
  tasks experiment stress study game report job)
add_dependencies(all_module_tests engine_and_parser_tests)

include(${CMAKE_CURRENT_SOURCE_DIR}/link_tests.cmake)
stakemine_test(NAME source_rules_test
  SOURCES source_rules_test.cpp purpose_rule.cpp source_rules.cpp
  LIBRARIES stakemine::options
  DEFINITIONS STAKEMINE_MODULE_DEPENDENCIES="${STAKEMINE_MODULE_DEPENDENCIES}")

if(NOT STAKEMINE_SANITIZE)
  add_test(NAME TestSummary COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_summary_test.py)
  add_test(NAME Printed COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/printed_test.py)
endif()

# A package with sanitizers or coverage could be used only by a program with the same instrumentation.
if(TARGET stakemine_experiment AND NOT STAKEMINE_SANITIZE AND NOT STAKEMINE_COVERAGE)
  set(package_test ${CMAKE_COMMAND} -DBUILD=${PROJECT_BINARY_DIR} -DSOURCE=${CMAKE_CURRENT_SOURCE_DIR}/outside_program
    -DGENERATOR=${CMAKE_GENERATOR} -DCOMPILER=${CMAKE_CXX_COMPILER})
  set(script -P ${CMAKE_CURRENT_SOURCE_DIR}/package_test.cmake)
  add_test(NAME package.outside_program COMMAND ${package_test} -DSCRATCH=${CMAKE_CURRENT_BINARY_DIR}/package ${script})
  add_test(NAME long.optimised_outside_program CONFIGURATIONS long
    COMMAND ${package_test} -DSCRATCH=${CMAKE_CURRENT_BINARY_DIR}/optimised -DBUILD_TYPE=Release ${script})
  set_tests_properties(package.outside_program long.optimised_outside_program PROPERTIES TIMEOUT 300)
  set_tests_properties(long.optimised_outside_program PROPERTIES LABELS long)
endif()

# Needs root, debootstrap and lintian. Run it with: ctest -C packages -L packages
add_test(NAME Packages COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/packages_test.sh CONFIGURATIONS packages)
set_tests_properties(Packages PROPERTIES LABELS packages SKIP_RETURN_CODE 77 TIMEOUT 1800)
