# SPDX-License-Identifier: Apache-2.0
stakemine_test(NAME input_test
  SOURCES csv_test.cpp json_test.cpp number_text_test.cpp quantity_column_test.cpp table_reader_test.cpp units_test.cpp
  LIBRARIES stakemine::input ZLIB::ZLIB)
