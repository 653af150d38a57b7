// SPDX-License-Identifier: Apache-2.0
#include "input/table/nextflow_records.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

namespace stakemine::config {
namespace {

bool is_text_of_trace(std::string_view name) {
  return name == "script" || name == "env";
}

bool has_known_form(std::string_view name) {
  constexpr std::array<std::string_view, 11> kNames{"task_id", "hash",  "status",   "exit",     "attempt", "cpus",
                                                    "submit",  "start", "complete", "duration", "realtime"};
  return std::ranges::count(kNames, name) > 0;
}

bool fits_trace_column(std::string_view name, std::string_view cell) {
  if (is_text_of_trace(name) || cell == name) return true;  // A header may be repeated.
  if (cell.find('\n') != std::string_view::npos) return false;
  if (!has_known_form(name) || cell == "-") return true;
  if (cell.empty()) return false;
  if (name == "hash") return cell.find('/') != std::string_view::npos && cell.find(' ') == std::string_view::npos;
  if (name == "status") return cell.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ") == std::string_view::npos;
  return cell.find_first_not_of("0123456789.:- dhms") == std::string_view::npos;
}

// \param of_first how many of the surplus fields belong to the first text. The last text gets the others.
TraceFields joined_texts(std::span<const std::string> header, const TraceFields& fields, std::size_t of_first) {
  TraceFields record;
  std::size_t surplus = fields.size() - header.size();
  auto texts = std::ranges::count_if(header, is_text_of_trace);
  for (auto field = fields.begin(); record.size() < header.size();) {
    const bool is_text = is_text_of_trace(header[record.size()]);
    record.push_back(*field++);
    if (!is_text) continue;
    for (std::size_t more = --texts > 0 ? std::min(of_first, surplus) : surplus; more > 0; --more, --surplus)
      record.back() += '\t' + *field++;
  }
  return record;
}

// Returns the record with its texts joined, or nothing if no division at the tabs gives each column a cell of its form.
std::optional<TraceFields> complete_record(std::span<const std::string> header, const TraceFields& fields) {
  for (std::size_t of_first = 0; header.size() + of_first <= fields.size(); ++of_first)
    if (TraceFields record = joined_texts(header, fields, of_first);
        std::ranges::equal(header, record, fits_trace_column))
      return record;
  return std::nullopt;
}

}  // namespace

bool continues_trace_record(std::span<const std::string> header, const TraceFields& fields, const TraceFields& next) {
  constexpr std::size_t kMaxFields = 2000;  // Trying all divisions takes quadratic time.
  const std::span<const std::string> before{header.begin(), std::ranges::find_if(header, is_text_of_trace)};
  if (before.size() == header.size() || fields.size() <= before.size() || fields.size() > kMaxFields) return false;
  if (fields.size() < header.size() || next.size() <= before.size() ||
      !std::equal(before.begin(), before.end(), next.begin(), fits_trace_column))
    return true;
  // A line of a script may begin with one fitting cell by chance. But a record with a bad cell must not swallow the
  // next one.
  return std::ranges::count_if(before, has_known_form) < 2 && !complete_record(header, fields) &&
         (before.empty() || !complete_record(header, next));
}

TraceFields with_whole_texts(std::span<const std::string> header, const TraceFields& fields) {
  if (fields.size() <= header.size() || std::ranges::none_of(header, is_text_of_trace)) return fields;
  return complete_record(header, fields).value_or(joined_texts(header, fields, 0));
}

}  // namespace stakemine::config
