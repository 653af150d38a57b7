# SPDX-License-Identifier: Apache-2.0
# The ways of installing. The suite tries what needs no second build of the program.
if(STAKEMINE_SANITIZE OR STAKEMINE_COVERAGE)
  return()
endif()

stakemine_add_test_with_tools(NAME install.subproject TOOLS git ninja COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/subproject_test.sh)
add_test(NAME long.subproject COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/subproject_test.sh --build CONFIGURATIONS long)
set_tests_properties(install.subproject long.subproject PROPERTIES TIMEOUT 600 ENVIRONMENT CXX=${CMAKE_CXX_COMPILER})
set_tests_properties(long.subproject PROPERTIES LABELS long)
stakemine_add_test_with_tools(NAME install.compiler_cache TOOLS ccache ninja
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/compiler_cache_test.sh)
set_tests_properties(install.compiler_cache PROPERTIES ENVIRONMENT CXX=${CMAKE_CXX_COMPILER})
foreach(name bootstrap scripts users used_machine build_jobs configure libraries ci_stages)
  add_test(NAME install.${name} COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
endforeach()
set_tests_properties(install.configure install.libraries PROPERTIES TIMEOUT 600 ENVIRONMENT CXX=${CMAKE_CXX_COMPILER})
add_test(NAME install.processor COMMAND ${CMAKE_COMMAND} -P ${CMAKE_CURRENT_SOURCE_DIR}/processor_test.cmake)
if(TARGET stakemine_python)
  add_test(NAME install.older_systems
    COMMAND ${Python_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/older_systems_test.py ${PROJECT_BINARY_DIR})
  set_tests_properties(install.older_systems PROPERTIES SKIP_RETURN_CODE 77)
  add_test(NAME install.python COMMAND ${Python_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/backend_test.py ${PROJECT_BINARY_DIR})
  set_tests_properties(install.python PROPERTIES TIMEOUT 600)
else()
  foreach(name install.older_systems install.python)
    stakemine_add_skipped_test(${name} "needs Python's headers and pybind11")
  endforeach()
endif()

# Each of these needs a network, and most compile the program again. Run them with: ctest -C install -L install
foreach(way conda debian-13 fetch-content git sdist)
  add_test(NAME install.way.${way} CONFIGURATIONS install
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/ways_test.sh ${way} $<TARGET_FILE:stakemine>)
  set_tests_properties(install.way.${way} PROPERTIES LABELS install SKIP_RETURN_CODE 77 TIMEOUT 3600)
endforeach()
add_test(NAME install.arm64 CONFIGURATIONS install
  COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/arm64_test.py $<TARGET_FILE:stakemine> ${PROJECT_BINARY_DIR}/arm64)
set_tests_properties(install.arm64 PROPERTIES LABELS install SKIP_RETURN_CODE 77 TIMEOUT 14400)
