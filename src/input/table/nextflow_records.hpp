// SPDX-License-Identifier: Apache-2.0
/// Divides a trace of Nextflow into records. Its fields "script" and "env" have unescaped tabs and line breaks.
#pragma once

#include <span>
#include <string>
#include <vector>

namespace stakemine::config {

/// Holds the parts of a line, or of several lines, between their tabs.
using TraceFields = std::vector<std::string>;

/// Returns whether the next line belongs to the record that has these fields so far.
[[nodiscard]] bool continues_trace_record(std::span<const std::string> header, const TraceFields& fields,
                                          const TraceFields& next);

/// Joins the fields that tabs within the texts have divided. A record with too few fields stays as it is.
[[nodiscard]] TraceFields with_whole_texts(std::span<const std::string> header, const TraceFields& fields);

}  // namespace stakemine::config
