# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME input
  SOURCES
    json/json.cpp json/json_writer.cpp json/number_text.cpp json/value.cpp table/commented_rows.cpp table/csv.cpp
    table/csv_parts.cpp table/dates.cpp table/named_column.cpp table/number_styles.cpp table/quantity_cells.cpp
    table/quantity_column.cpp table/sheet.cpp table/table_reader.cpp table/written_number.cpp text/cell_text.cpp
    text/code_points.cpp text/encoding.cpp text/idx_file.cpp text/line_blocks.cpp text/text_file.cpp
  SETUP_SOURCES
    graph/dictionary_edges.cpp graph/gml.cpp graph/graph_file.cpp graph/graph_nodes.cpp json/data_json.cpp
    table/column_dates.cpp table/column_roles.cpp
    table/genesis_file.cpp table/inventory.cpp table/json_columns.cpp table/json_shapes.cpp table/json_table.cpp
    table/layout_cache.cpp table/log_formats.cpp table/matrix_layout.cpp table/nextflow_records.cpp
    table/ping_summary.cpp table/processor_count.cpp table/row_filter.cpp table/row_ledger.cpp table/slurm_rows.cpp
    table/split_time.cpp table/stated_columns.cpp table/table_format.cpp
    table/table_header.cpp table/table_layout.cpp table/table_units.cpp table/task_times.cpp
    table/trace_words.cpp table/unanswered_pings.cpp text/file_kinds.cpp text/input_file.cpp text/range.cpp
    text/units.cpp table/instant_column.cpp text/request_rate.cpp
  DEPENDS core
  PRIVATE_LIBRARIES nlohmann_json::nlohmann_json fmt::fmt ZLIB::ZLIB ${STAKEMINE_UTF8PROC_LIBRARY})
target_include_directories(stakemine_input SYSTEM PRIVATE ${STAKEMINE_UTF8PROC_INCLUDE_DIR})

if(STAKEMINE_ICONV_LIBRARY)
  target_link_libraries(stakemine_input PRIVATE ${STAKEMINE_ICONV_LIBRARY})
endif()

# Workbooks need two more libraries. Without them, the program says how to make CSV of a workbook.
if(EXPAT_FOUND AND STAKEMINE_MINIZIP_INCLUDE_DIR AND STAKEMINE_MINIZIP_LIBRARY)
  target_sources(stakemine_input PRIVATE
    table/stored_values.cpp table/workbook.cpp table/workbook_parts.cpp table/zip_archive.cpp)
  target_include_directories(stakemine_input SYSTEM PRIVATE ${STAKEMINE_MINIZIP_INCLUDE_DIR})
  target_link_libraries(stakemine_input PRIVATE EXPAT::EXPAT ${STAKEMINE_MINIZIP_LIBRARY})
else()
  message(STATUS "xlsx files will not be read; they need libminizip-dev and libexpat1-dev (conda: minizip, expat)")
  target_sources(stakemine_input PRIVATE table/no_workbook.cpp)
endif()
if(EXPAT_FOUND)
  target_sources(stakemine_input PRIVATE graph/graphml.cpp)
  target_link_libraries(stakemine_input PRIVATE EXPAT::EXPAT)
else()
  target_sources(stakemine_input PRIVATE graph/no_graphml.cpp)
endif()
