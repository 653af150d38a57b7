# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME config
  SOURCES
    csv.cpp csv_parts.cpp distribution/constant.cpp distribution/empirical.cpp distribution/explicit.cpp
    distribution/exponential.cpp distribution/lognormal.cpp distribution/normal.cpp distribution/pareto.cpp
    distribution/uniform.cpp distribution/zipf.cpp json.cpp json_writer.cpp number_text.cpp quantity.cpp
    table/cell_text.cpp table/named_column.cpp table/number_styles.cpp table/quantity_column.cpp table/sheet.cpp table/table_reader.cpp
    table/quantity_cells.cpp table/text_file.cpp table/written_number.cpp value.cpp distribution/by_stake.cpp
    struct_walk.cpp table/dates.cpp table/commented_rows.cpp
  SETUP_SOURCES
    axis.cpp changes.cpp codec.cpp condition.cpp description.cpp distribution.cpp distribution/csv_column.cpp
    document.cpp explain.cpp family.cpp input_files.cpp field_entries.cpp reader.cpp reference.cpp required_text.cpp
    schedule.cpp schema.cpp shipped_configs.cpp table/file_kinds.cpp table/table_format.cpp table/table_header.cpp
    table/table_layout.cpp table/layout_cache.cpp table/table_units.cpp synonyms.cpp parameter_units.cpp unit_hints.cpp units.cpp
    graph/gml.cpp graph/graph_file.cpp graph/graph_nodes.cpp table/genesis_file.cpp
    table/json_columns.cpp table/json_shapes.cpp table/json_table.cpp table/row_filter.cpp
    graph/dictionary_edges.cpp table/column_roles.cpp table/task_times.cpp table/log_formats.cpp
    spellings.cpp table/nextflow_records.cpp table/slurm_rows.cpp
    table/processor_count.cpp table/split_time.cpp table/unanswered_pings.cpp
    field_places.cpp key_hints.cpp key_places.cpp member_calls.cpp member_defaults.cpp unlisted_choices.cpp
  DEPENDS core
  PRIVATE_LIBRARIES nlohmann_json::nlohmann_json fmt::fmt ZLIB::ZLIB)

if(STAKEMINE_ICONV_LIBRARY)
  target_link_libraries(stakemine_config PRIVATE ${STAKEMINE_ICONV_LIBRARY})
endif()

# Workbooks need two more libraries. Without them, the program says how to make CSV of a workbook.
if(EXPAT_FOUND AND STAKEMINE_MINIZIP_INCLUDE_DIR AND STAKEMINE_MINIZIP_LIBRARY)
  target_sources(stakemine_config PRIVATE
    table/stored_values.cpp table/workbook.cpp table/workbook_parts.cpp table/zip_archive.cpp)
  target_include_directories(stakemine_config SYSTEM PRIVATE ${STAKEMINE_MINIZIP_INCLUDE_DIR})
  target_link_libraries(stakemine_config PRIVATE EXPAT::EXPAT ${STAKEMINE_MINIZIP_LIBRARY})
else()
  message(STATUS "xlsx files will not be read; they need libminizip-dev and libexpat1-dev (conda: minizip, expat)")
  target_sources(stakemine_config PRIVATE table/no_workbook.cpp)
endif()
if(EXPAT_FOUND)
  target_sources(stakemine_config PRIVATE graph/graphml.cpp)
  target_link_libraries(stakemine_config PRIVATE EXPAT::EXPAT)
else()
  target_sources(stakemine_config PRIVATE graph/no_graphml.cpp)
endif()
