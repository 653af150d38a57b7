# SPDX-License-Identifier: Apache-2.0
stakemine_test(NAME core_test
  SOURCES archive_test.cpp byte_source_test.cpp content_hash_test.cpp core_test.cpp interruption_test.cpp owned_folder_test.cpp
          platform_test.cpp radix_sort_test.cpp ranks_test.cpp running_sum_test.cpp
  LIBRARIES stakemine::core fmt::fmt Threads::Threads)
