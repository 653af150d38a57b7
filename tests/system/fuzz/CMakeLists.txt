# SPDX-License-Identifier: Apache-2.0
# Each target has a file, and its seeds are in corpus/<target>.
set(targets aggregate apportion calc checkpoint config csv flows idx journal json json_table
  libsvm request table topology trace workbook yuma)
list(TRANSFORM targets APPEND .cpp OUTPUT_VARIABLE sources)
stakemine_test(NAME fuzz_corpus_test
  SOURCES corpus_test.cpp ${sources}
  LIBRARIES stakemine_calc stakemine_hub stakemine::study Boost::headers fmt::fmt ZLIB::ZLIB)

# With the preset `fuzz`, each target is also a libFuzzer program, fuzz_<target>.
if(STAKEMINE_SANITIZE MATCHES "fuzzer")
  set(libraries_of_calc stakemine_calc)
  set(libraries_of_checkpoint stakemine::study)
  set(libraries_of_config stakemine::study)
  set(libraries_of_journal stakemine::study fmt::fmt)
  set(libraries_of_request stakemine_hub)
  set(libraries_of_workbook stakemine::config ZLIB::ZLIB)
  set(libraries_of_yuma stakemine::consensus)
  add_custom_target(fuzz_targets)
  foreach(target IN LISTS targets)
    set(libraries ${libraries_of_${target}})
    if(NOT libraries)
      set(libraries stakemine::stake stakemine::aggregation stakemine::network stakemine::learning)
    endif()
    add_executable(fuzz_${target} fuzzer.cpp ${target}.cpp)
    target_compile_definitions(fuzz_${target} PRIVATE STAKEMINE_FUZZ_TARGET=${target})
    target_include_directories(fuzz_${target} PRIVATE ${PROJECT_SOURCE_DIR}/tests ${PROJECT_SOURCE_DIR}/src)
    target_link_libraries(fuzz_${target} PRIVATE ${libraries} Boost::headers)
    target_link_options(fuzz_${target} PRIVATE -fsanitize=fuzzer)
    add_dependencies(fuzz_targets fuzz_${target})
    # libFuzzer writes new inputs to the first folder and does not change the seeds.
    file(MAKE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/found/${target})
    add_test(NAME Fuzz.${target}
      COMMAND fuzz_${target} -max_total_time=20 -timeout=60 -max_len=4096
              found/${target} ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${target})
    set_tests_properties(Fuzz.${target} PROPERTIES LABELS fuzz TIMEOUT 120)
  endforeach()
endif()
