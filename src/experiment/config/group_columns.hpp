// SPDX-License-Identifier: Apache-2.0
/// Reads the quantities of a group of nodes, such as their stakes, from the columns of its table.
#pragma once

#include "stakemine/config/description.hpp"

#include "experiment/config/node_table.hpp"
#include "input/table/table_reader.hpp"

namespace stakemine::experiment {

/// Reads the columns that `nodes` names, and those that are named like its other keys. It warns of an unread column
/// that may hold a quantity which nothing else states.
/// \param document the group as it is written.
void read_group_columns(const config::ObjectDescription& description, void* group, const config::Value& document,
                        NodeTable& nodes, const config::TableReader& table, config::Reader& reader);

}  // namespace stakemine::experiment
