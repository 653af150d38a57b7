# SPDX-License-Identifier: Apache-2.0
# Tells CPack which components of the install rules form each Debian package. tools/package runs it.
set(packaging ${PROJECT_SOURCE_DIR}/tools/packaging)
set(STAKEMINE_MAINTAINER "stakemine maintainers <noreply@stakemine.invalid>" CACHE STRING "Maintainer of the Debian packages")

set(CPACK_GENERATOR DEB)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_STRIP_FILES ON)
set(CPACK_PACKAGE_CONTACT ${STAKEMINE_MAINTAINER})
set(CPACK_PRE_BUILD_SCRIPTS ${packaging}/AddDebianDocuments.cmake)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_COMPRESSION_TYPE xz)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)

# Each release of Debian has another version of fmt, in a package of another name. So the program brings its own.
get_target_property(fmt_type fmt::fmt TYPE)
if(fmt_type STREQUAL "SHARED_LIBRARY")
  install(IMPORTED_RUNTIME_ARTIFACTS fmt::fmt LIBRARY DESTINATION lib/stakemine COMPONENT fmt EXCLUDE_FROM_ALL
    PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
endif()

set(CPACK_COMPONENTS_ALL program configs fmt python development)
foreach(component PROGRAM CONFIGS FMT MPI)
  set(CPACK_COMPONENT_${component}_GROUP main)
endforeach()

# tools/package sets the dependencies of this package. CPack would add those of the MPI plug-in, which only mpirun needs.
set(CPACK_DEBIAN_MAIN_PACKAGE_NAME stakemine)
set(CPACK_DEBIAN_MAIN_PACKAGE_SECTION science)
set(CPACK_DEBIAN_MAIN_PACKAGE_SUGGESTS "python3-stakemine, chromium")
set(CPACK_DEBIAN_MAIN_DESCRIPTION "Simulates networks in which many miners train one model together and work
in proportion to their stake. This package has the program and examples.
Begin with: stakemine run quickstart")
if(TARGET stakemine_mpi)
  list(APPEND CPACK_COMPONENTS_ALL mpi)
  string(APPEND CPACK_DEBIAN_MAIN_PACKAGE_SUGGESTS ", openmpi-bin")
endif()

set(CPACK_DEBIAN_PYTHON_PACKAGE_NAME python3-stakemine)
set(CPACK_DEBIAN_PYTHON_PACKAGE_SECTION python)
set(CPACK_DEBIAN_PYTHON_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PYTHON_PACKAGE_CONTROL_EXTRA ${packaging}/postinst ${packaging}/prerm)
set(CPACK_DEBIAN_PYTHON_DESCRIPTION "This package has the Python module. It returns runs and sweeps as data
frames, and accepts Python functions as rules, attacks and training.")
if(TARGET stakemine_python)  # The compiled half works with one minor version of Python.
  get_directory_property(minor DIRECTORY python DEFINITION Python_VERSION_MINOR)
  math(EXPR next "${minor} + 1")
  set(CPACK_DEBIAN_PYTHON_PACKAGE_DEPENDS
    "stakemine (= ${PROJECT_VERSION}), python3 (>= 3.${minor}~), python3 (<< 3.${next}), python3-numpy, python3-pandas")
endif()

set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_NAME libstakemine-dev)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS
  "stakemine (= ${PROJECT_VERSION}), libboost-dev, libfmt-dev, libtbb-dev, nlohmann-json3-dev, zlib1g-dev, libutf8proc-dev, libminizip-dev, libexpat1-dev")
set(CPACK_DEBIAN_DEVELOPMENT_DESCRIPTION "This package has the C++ headers, the static libraries and the CMake
package, for programs that run simulations or add rules of their own.")

include(CPack)

add_custom_target(packaged_targets)
foreach(target stakemine stakemine_python stakemine_mpi)
  if(TARGET ${target})
    add_dependencies(packaged_targets ${target})
  endif()
endforeach()
