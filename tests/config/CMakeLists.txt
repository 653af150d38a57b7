# SPDX-License-Identifier: Apache-2.0
stakemine_test(NAME config_test
  SOURCES description_test.cpp document_test.cpp input_files_test.cpp quantity_test.cpp
  LIBRARIES stakemine::config)
