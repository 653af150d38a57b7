# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME core
  SOURCES archive.cpp assert.cpp branched_sum.cpp byte_source.cpp content_hash.cpp digest.cpp error.cpp file_descriptor.cpp nearest_name.cpp owned_folder.cpp printable.cpp radix_sort.cpp random.cpp ranks.cpp tree_sum.cpp versions.cpp
          file_owner.cpp lock_file.cpp math_library.cpp platform/control_groups.cpp platform/free_memory.cpp platform/linux.cpp input_notes.cpp
          platform/code_file.cpp platform/single_heap.cpp special_functions.cpp
          decimal_share.cpp platform/fiber.cpp platform/thread_room.cpp
          platform/busy_time.cpp platform/child_process.cpp platform/crash_catcher.cpp platform/interleaving.cpp
          platform/audience.cpp platform/folder_access.cpp platform/file_access.cpp normal_path.cpp shell_command.cpp
          quoted_cells.cpp
  LIBRARIES fmt::fmt
  PRIVATE_LIBRARIES Boost::headers)
target_include_directories(stakemine_core SYSTEM PRIVATE ${STAKEMINE_XXHASH_INCLUDE_DIR})
