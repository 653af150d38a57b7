# SPDX-License-Identifier: Apache-2.0
# The Python module's own tests, and its examples, which check themselves.
if(STAKEMINE_SANITIZE OR STAKEMINE_COVERAGE)
  return()
endif()
if(NOT TARGET stakemine_python)
  stakemine_add_skipped_test(python.module "needs Python's headers and pybind11")
  return()
endif()

# One build must be right with NumPy 1, which Debian 12 has, and with NumPy 2, which `tools/bootstrap --numpy2` installs.
find_program(STAKEMINE_NUMPY2_PYTHON python${STAKEMINE_PYTHON_VERSION} NO_DEFAULT_PATH
  PATHS $ENV{XDG_CACHE_HOME}/stakemine/python/bin $ENV{HOME}/.cache/stakemine/python/bin
  DOC "A second Python of the module's version, with NumPy 2, pandas and matplotlib")
if(NOT STAKEMINE_NUMPY2_PYTHON)
  stakemine_add_skipped_test(python.numpy2 "needs a second Python, which `tools/bootstrap --numpy2` installs")
endif()

# These are slow, and pass arrays only in ways that other scripts try. With NumPy 2, they are long tests.
set(slow_scripts dask_test figures_test privacy_laws_test studies_test)

set(environment "PYTHONPATH=$<TARGET_FILE_DIR:stakemine_python>/..;PYTHONDONTWRITEBYTECODE=1")
file(GLOB scripts CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.py ${PROJECT_SOURCE_DIR}/python/examples/*.py)
foreach(script IN LISTS scripts)
  get_filename_component(name ${script} NAME_WE)
  set(folder ${CMAKE_CURRENT_BINARY_DIR}/folders/${name})  # Examples write files, and all scripts may run at once.
  file(MAKE_DIRECTORY ${folder} ${folder}-numpy2)
  add_test(NAME python.${name} COMMAND ${Python_EXECUTABLE} ${script} WORKING_DIRECTORY ${folder})
  # Not every machine has each package that the examples use.
  set_tests_properties(python.${name} PROPERTIES TIMEOUT 300 SKIP_REGULAR_EXPRESSION "No module named '(numpy|pandas|matplotlib|torch|cloudpickle)';skipped: "
    ENVIRONMENT "${environment}")
  if(STAKEMINE_NUMPY2_PYTHON)
    set(label "")
    if(name IN_LIST slow_scripts)
      set(label long)
    endif()
    add_test(NAME python.numpy2.${name} COMMAND ${STAKEMINE_NUMPY2_PYTHON} ${script} CONFIGURATIONS ${label}
      WORKING_DIRECTORY ${folder}-numpy2)
    set_tests_properties(python.numpy2.${name} PROPERTIES LABELS "${label}" TIMEOUT 300
      SKIP_REGULAR_EXPRESSION "No module named '(torch|cloudpickle)';skipped: "
      ENVIRONMENT "${environment};PYTHONNOUSERSITE=1;STAKEMINE_EXPECTED_NUMPY=2")
  endif()
endforeach()

# The laws of privacy for many more configs, and the attacks: ctest -C long -L long
add_test(NAME Privacy.ManyConfigs COMMAND ${Python_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/privacy_laws_test.py CONFIGURATIONS long)
add_test(NAME Privacy.Attacks COMMAND ${Python_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/privacy_attacks.py CONFIGURATIONS long)
set_tests_properties(Privacy.ManyConfigs Privacy.Attacks PROPERTIES LABELS long TIMEOUT 3600
  SKIP_REGULAR_EXPRESSION "No module named 'numpy'" ENVIRONMENT "${environment};PRIVACY_CASES=3000;PRIVACY_SEED=${STAKEMINE_LONG_SEED}")
