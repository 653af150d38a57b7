# SPDX-License-Identifier: Apache-2.0
stakemine_test(NAME config_test
  SOURCES csv_test.cpp description_test.cpp document_test.cpp input_files_test.cpp json_test.cpp quantity_test.cpp units_test.cpp
          quantity_column_test.cpp table_reader_test.cpp number_text_test.cpp
  LIBRARIES stakemine::config ZLIB::ZLIB)
