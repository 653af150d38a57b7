# SPDX-License-Identifier: Apache-2.0
# The Python module: a package of Python files and its compiled half, `_core`. It is built with the tests, if its packages
# are there, or if STAKEMINE_PYTHON is ON.
option(STAKEMINE_PYTHON "Build the Python module, also without the tests" OFF)
if(STAKEMINE_SANITIZE OR STAKEMINE_COVERAGE OR NOT (BUILD_TESTING OR STAKEMINE_PYTHON))
  return()
endif()
if(NOT DEFINED Python_EXECUTABLE AND STAKEMINE_CONDA_PREFIX)
  set(Python_EXECUTABLE ${STAKEMINE_CONDA_PREFIX}/bin/python3)
elseif(NOT DEFINED Python_EXECUTABLE AND EXISTS /usr/bin/python3)
  set(Python_EXECUTABLE /usr/bin/python3)  # Debian's packages belong to this one, and not to others in the path.
endif()
list(REMOVE_ITEM CMAKE_IGNORE_PREFIX_PATH ${STAKEMINE_IGNORED_CONDA})  # pip may run in such an environment.
find_package(Python 3.9 COMPONENTS Interpreter Development.Module QUIET)
find_package(pybind11 2.10 QUIET)
if(NOT Python_FOUND OR NOT pybind11_FOUND)
  if(STAKEMINE_PYTHON)
    message(FATAL_ERROR "The Python module needs Python's headers and pybind11. Install them with one of these commands:\n"
      "  sudo apt-get install python3-dev pybind11-dev\n  conda install --channel conda-forge pybind11")
  endif()
  message(STATUS "The Python module is left out: it needs python3-dev and pybind11-dev")
  return()
endif()
cmake_path(GET pybind11_INCLUDE_DIR PARENT_PATH pybind11_prefix)
if(IS_DIRECTORY "${pybind11_prefix}/conda-meta" AND NOT STAKEMINE_CONDA_PREFIX)
  # The environment's other headers, such as fmt's, must not hide those of the libraries that are linked.
  set(only_pybind11 ${CMAKE_CURRENT_BINARY_DIR}/include)
  file(MAKE_DIRECTORY ${only_pybind11})
  file(CREATE_LINK ${pybind11_INCLUDE_DIR}/pybind11 ${only_pybind11}/pybind11 SYMBOLIC)
  set_target_properties(pybind11::pybind11_headers PROPERTIES
    INTERFACE_INCLUDE_DIRECTORIES ${only_pybind11} INTERFACE_SYSTEM_INCLUDE_DIRECTORIES ${only_pybind11})
endif()

pybind11_add_module(stakemine_python MODULE NO_EXTRAS
  src/array_source.cpp src/arrays.cpp src/calls.cpp src/module.cpp src/own_task.cpp src/strategies.cpp src/torch_model.cpp
  src/own_workload.cpp src/commands.cpp src/studies.cpp src/study_call.cpp src/task_session.cpp src/torch_jobs.cpp
  src/python_policy.cpp src/python_work.cpp src/members.cpp src/rule_session.cpp)
set(package ${CMAKE_CURRENT_BINARY_DIR}/stakemine)
set_target_properties(stakemine_python PROPERTIES OUTPUT_NAME _core LIBRARY_OUTPUT_DIRECTORY ${package})
# A wheel has its libraries there.
set_target_properties(stakemine_python PROPERTIES
  INSTALL_RPATH "$ORIGIN/lib/stakemine" INSTALL_RPATH_USE_LINK_PATH ON BUILD_WITH_INSTALL_RPATH ON)
# A RUNPATH would hide the libraries of a conda environment. The module would then load the system's older libstdc++,
# with which PyTorch cannot be imported afterwards.
target_link_options(stakemine_python PRIVATE -Wl,--disable-new-dtags)
target_compile_definitions(stakemine_python PRIVATE STAKEMINE_VERSION="${PROJECT_VERSION}")
# The module only passes calls on, so it needs little optimisation. -Og is too little for its loops over parameters.
target_compile_options(stakemine_python PRIVATE $<$<CONFIG:Release>:-O1>)
target_include_directories(stakemine_python PRIVATE ${PROJECT_SOURCE_DIR}/src)
target_link_libraries(stakemine_python PRIVATE stakemine_calc stakemine_figures stakemine::job fmt::fmt $<TARGET_NAME_IF_EXISTS:stakemine_check_processor>)
if(TARGET stakemine_commands)
  target_link_libraries(stakemine_python PRIVATE stakemine_commands)
  target_compile_definitions(stakemine_python PRIVATE STAKEMINE_HAS_COMMANDS)
endif()
stakemine_link_fastest_first(stakemine_python)
# Only the module's entry point is visible, so that other modules may contain other versions of the same libraries.
target_link_options(stakemine_python PRIVATE -Wl,--exclude-libs,ALL $<$<CONFIG:Release>:-s>)

# Beside the compiled half are links to the Python files, so that the build folder has a complete package.
set(installed lib/python3/dist-packages/stakemine)
set(sources ${CMAKE_CURRENT_SOURCE_DIR}/stakemine)
file(GLOB_RECURSE links ${package}/*.py ${package}/*.pyi)
file(REMOVE ${package}/py.typed ${links})  # Their files may have moved.
file(GLOB_RECURSE files CONFIGURE_DEPENDS RELATIVE ${sources} stakemine/*.py stakemine/*.pyi stakemine/py.typed)
foreach(file IN LISTS files)
  get_filename_component(folder ${file} DIRECTORY)
  file(MAKE_DIRECTORY ${package}/${folder})
  file(CREATE_LINK ${sources}/${file} ${package}/${file} SYMBOLIC)
  install(FILES ${sources}/${file} DESTINATION ${installed}/${folder} COMPONENT python)
endforeach()
execute_process(COMMAND ${Python_EXECUTABLE} -m compileall -q ${package})  # The tests start Python often, and write no cache.

set(Python_EXECUTABLE ${Python_EXECUTABLE} PARENT_SCOPE)  # for the tests
set(STAKEMINE_PYTHON_VERSION ${Python_VERSION_MAJOR}.${Python_VERSION_MINOR} PARENT_SCOPE)
install(TARGETS stakemine_python LIBRARY DESTINATION ${installed} COMPONENT python)
