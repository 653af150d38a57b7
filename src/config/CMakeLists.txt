# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME config
  SOURCES changes.cpp codec.cpp csv.cpp csv_parts.cpp description.cpp document.cpp distribution.cpp distribution/constant.cpp distribution/csv_column.cpp distribution/empirical.cpp
          distribution/explicit.cpp distribution/exponential.cpp distribution/lognormal.cpp distribution/normal.cpp
          distribution/pareto.cpp distribution/uniform.cpp distribution/zipf.cpp explain.cpp family.cpp input_files.cpp json.cpp json_writer.cpp number_text.cpp quantity.cpp
          reader.cpp reference.cpp schema.cpp shipped_configs.cpp units.cpp value.cpp axis.cpp old_names.cpp
  DEPENDS core
  PRIVATE_LIBRARIES nlohmann_json::nlohmann_json fmt::fmt)
