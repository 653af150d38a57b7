# SPDX-License-Identifier: Apache-2.0
stakemine_test(NAME core_test
  SOURCES archive_test.cpp byte_source_test.cpp content_hash_test.cpp core_test.cpp interruption_test.cpp owned_folder_test.cpp
          platform_test.cpp radix_sort_test.cpp ranks_test.cpp running_sum_test.cpp
  LIBRARIES stakemine::core fmt::fmt Threads::Threads)

# The hash of a build for older processors, under another name.
if(STAKEMINE_ARCH STREQUAL "x86-64-v3")
  add_library(math_without_fma OBJECT ${PROJECT_SOURCE_DIR}/src/core/math_library.cpp)
  target_include_directories(math_without_fma PRIVATE ${PROJECT_SOURCE_DIR}/src)
  target_link_libraries(math_without_fma PRIVATE stakemine::core)
  target_compile_options(math_without_fma PRIVATE -mno-fma)
  target_compile_definitions(math_without_fma PRIVATE math_library_hash=hash_without_fma
    INTERFACE STAKEMINE_HAS_HASH_WITHOUT_FMA)
  target_link_libraries(core_test PRIVATE math_without_fma)
endif()
