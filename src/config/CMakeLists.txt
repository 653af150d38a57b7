# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME config
  SOURCES
    distribution/by_stake.cpp distribution/constant.cpp distribution/empirical.cpp distribution/explicit.cpp
    distribution/exponential.cpp distribution/lognormal.cpp distribution/normal.cpp distribution/pareto.cpp
    distribution/uniform.cpp distribution/zipf.cpp quantity.cpp struct_walk.cpp
  SETUP_SOURCES
    axis.cpp changes.cpp codec.cpp condition.cpp description.cpp distribution.cpp distribution/csv_column.cpp
    document.cpp explain.cpp family.cpp field_entries.cpp field_places.cpp input_files.cpp json_file.cpp key_hints.cpp
    key_places.cpp member_calls.cpp member_defaults.cpp parameter_units.cpp reader.cpp reference.cpp required_text.cpp
    schedule.cpp schema.cpp shipped_configs.cpp spellings.cpp synonyms.cpp table_format.cpp unit_hints.cpp
    unlisted_choices.cpp
  DEPENDS core input
  PRIVATE_LIBRARIES fmt::fmt)
