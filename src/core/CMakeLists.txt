# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME core
  SOURCES archive.cpp assert.cpp branched_sum.cpp byte_source.cpp content_hash.cpp digest.cpp error.cpp file_descriptor.cpp free_memory.cpp nearest_name.cpp owned_folder.cpp radix_sort.cpp random.cpp ranks.cpp tree_sum.cpp versions.cpp
  LIBRARIES fmt::fmt)
