# SPDX-License-Identifier: Apache-2.0
# Installs the headers, examples, schemas and the CMake package. Modules and the program have their own install rules. This
# file must be included after all modules are declared, since it derives the packages that a user of the library needs from
# the libraries of the modules.
include(CMakePackageConfigHelpers)

set(package_dir ${CMAKE_INSTALL_LIBDIR}/cmake/stakemine)
set(data_dir ${CMAKE_INSTALL_DATADIR}/stakemine)

# A program that uses a static library also links its private dependencies, so their packages must be found, too. The
# namespace of an imported target is the name of its package.
set(packages "")
get_property(modules GLOBAL PROPERTY STAKEMINE_MODULES)
foreach(module IN LISTS modules)
  get_target_property(libraries stakemine_${module} INTERFACE_LINK_LIBRARIES)
  string(REGEX MATCHALL "[A-Za-z0-9_]+::[A-Za-z0-9_]+" linked "${libraries}")
  list(TRANSFORM linked REPLACE "::.*" "")
  list(APPEND packages ${linked})
endforeach()
list(REMOVE_DUPLICATES packages)
list(REMOVE_ITEM packages stakemine)
list(SORT packages)
list(TRANSFORM packages REPLACE "(.+)" "find_dependency(\\1)")
list(JOIN packages "\n" STAKEMINE_FIND_DEPENDENCIES)

if(NOT STAKEMINE_INSTALL)
  return()
endif()

configure_package_config_file(${CMAKE_CURRENT_LIST_DIR}/stakemineConfig.cmake.in
  ${PROJECT_BINARY_DIR}/stakemineConfig.cmake INSTALL_DESTINATION ${package_dir})
write_basic_package_version_file(${PROJECT_BINARY_DIR}/stakemineConfigVersion.cmake COMPATIBILITY AnyNewerVersion)
install(FILES ${PROJECT_BINARY_DIR}/stakemineConfig.cmake ${PROJECT_BINARY_DIR}/stakemineConfigVersion.cmake
  DESTINATION ${package_dir} COMPONENT development)
install(EXPORT stakemine-targets NAMESPACE stakemine:: DESTINATION ${package_dir} COMPONENT development)
install(DIRECTORY include/stakemine DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} COMPONENT development
  FILES_MATCHING PATTERN "*.hpp")

# pbc3.csv, which tools/get-pbc3 fetches, has another licence.
install(DIRECTORY configs DESTINATION ${data_dir} COMPONENT configs PATTERN pbc3.csv EXCLUDE)
install(PROGRAMS tools/get-pbc3 DESTINATION ${data_dir}/tools COMPONENT configs)
# The manual lies beside the configs, as in the source tree, so that its links work.
install(DIRECTORY docs DESTINATION ${data_dir} COMPONENT configs)
install(FILES README.md ARCHITECTURE.md CONTRIBUTING.md DESTINATION ${data_dir} COMPONENT configs)
install(FILES tools/stakemine.schema.json tools/stakemine.sweep.schema.json tools/stakemine.stress.schema.json
  DESTINATION ${data_dir}/tools COMPONENT configs)
install(PROGRAMS tools/slurm/sweep.sbatch DESTINATION ${data_dir}/tools/slurm COMPONENT configs)
install(FILES LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT license)
