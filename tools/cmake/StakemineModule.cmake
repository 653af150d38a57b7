# SPDX-License-Identifier: Apache-2.0
# Functions that declare a module and its tests. The declared dependencies define the layers: the link tests link each
# module only with its dependencies, and tests/system/contract/source_rules_test checks the includes.

# stakemine_module(NAME name SOURCES file… [SETUP_SOURCES file…] [DEPENDS module…] [LIBRARIES target…]
#                  [PRIVATE_LIBRARIES target…])
# A static library stakemine_<name> (alias stakemine::<name>) of the sources in the calling folder. SETUP_SOURCES read
# options and prepare a run. They are the target stakemine_<name>_setup, which is optimised less (StakemineCompileTime).
function(stakemine_module)
  cmake_parse_arguments(PARSE_ARGV 0 arg "" "NAME" "SOURCES;SETUP_SOURCES;DEPENDS;LIBRARIES;PRIVATE_LIBRARIES")
  set(target stakemine_${arg_NAME})
  add_library(${target} STATIC ${arg_SOURCES})
  add_library(stakemine::${arg_NAME} ALIAS ${target})
  set_target_properties(${target} PROPERTIES EXPORT_NAME ${arg_NAME} POSITION_INDEPENDENT_CODE ON)
  target_include_directories(${target}
    PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include> $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>
    PRIVATE ${PROJECT_SOURCE_DIR}/src)
  list(TRANSFORM arg_DEPENDS PREPEND stakemine:: OUTPUT_VARIABLE depends)
  target_link_libraries(${target} PUBLIC stakemine::options ${depends} ${arg_LIBRARIES} PRIVATE ${arg_PRIVATE_LIBRARIES})
  if(arg_SETUP_SOURCES)
    add_library(${target}_setup OBJECT ${arg_SETUP_SOURCES})
    target_include_directories(${target}_setup PRIVATE ${PROJECT_SOURCE_DIR}/include ${PROJECT_SOURCE_DIR}/src)
    # These objects need only the settings of `core`.
    target_link_libraries(${target}_setup PRIVATE stakemine::core ${arg_LIBRARIES} ${arg_PRIVATE_LIBRARIES})
    target_sources(${target} PRIVATE $<TARGET_OBJECTS:${target}_setup>)
  endif()
  install(TARGETS ${target} EXPORT stakemine-targets ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR} COMPONENT development)
  set_property(GLOBAL APPEND PROPERTY STAKEMINE_MODULES ${arg_NAME})
endfunction()

# stakemine_test(NAME name SOURCES file… [LIBRARIES target…] [LABELS label…] [TIMEOUT seconds] [LONG_LABEL label])
# Declares a GoogleTest program. Each of its test cases becomes a test of ctest. Each source has a namespace of its own
# name, so that a unity build can compile them as one.
# The cases whose names begin with DISABLED_ take long. Together they are the test long.<name>, which runs only if its
# label is chosen: `tools/test -L long`. LONG_LABEL replaces `long`.
function(stakemine_test)
  cmake_parse_arguments(PARSE_ARGV 0 arg "" "NAME;TIMEOUT;LONG_LABEL" "SOURCES;LIBRARIES;LABELS;DEFINITIONS")
  add_executable(${arg_NAME} ${arg_SOURCES})
  if(arg_LIBRARIES MATCHES "stakemine(::|_)(experiment|study|game|stress|report|job|hub)")
    stakemine_use_test_headers(${arg_NAME} stakemine_run_test_headers)
  else()
    stakemine_use_test_headers(${arg_NAME} stakemine_test_headers)
  endif()
  target_include_directories(${arg_NAME} PRIVATE ${PROJECT_SOURCE_DIR}/tests ${PROJECT_SOURCE_DIR}/src)
  target_link_libraries(${arg_NAME} PRIVATE ${arg_LIBRARIES} GTest::gtest GTest::gmock GTest::gtest_main)
  target_link_libraries(${arg_NAME} PRIVATE stakemine_test_options)
  target_compile_definitions(${arg_NAME} PRIVATE STAKEMINE_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
    STAKEMINE_BINARY_DIR="${PROJECT_BINARY_DIR}" ${arg_DEFINITIONS})
  if(NOT arg_TIMEOUT)
    set(arg_TIMEOUT 300)
  endif()
  gtest_discover_tests(${arg_NAME} TEST_FILTER "-*DISABLED_*" NO_PRETTY_VALUES DISCOVERY_TIMEOUT 60
    PROPERTIES TIMEOUT ${arg_TIMEOUT} LABELS "${arg_LABELS}")

  if(NOT arg_LONG_LABEL)
    set(arg_LONG_LABEL long)
  endif()
  foreach(source IN LISTS arg_SOURCES)
    file(STRINGS ${source} long_case REGEX "DISABLED_" LIMIT_COUNT 1)
    if(long_case)
      add_test(NAME ${arg_LONG_LABEL}.${arg_NAME} CONFIGURATIONS ${arg_LONG_LABEL}
        COMMAND ${arg_NAME} "--gtest_filter=*DISABLED_*" --gtest_also_run_disabled_tests)
      set_tests_properties(${arg_LONG_LABEL}.${arg_NAME} PROPERTIES LABELS ${arg_LONG_LABEL} TIMEOUT 7200)
      break()
    endif()
  endforeach()
endfunction()
