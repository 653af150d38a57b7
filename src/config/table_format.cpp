// SPDX-License-Identifier: Apache-2.0
#include "config/table_format.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/config/document.hpp"
#include "stakemine/core/error.hpp"

#include "core/nearest_name.hpp"
#include "input/table/stated_columns.hpp"
#include "input/text/cell_text.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace stakemine::config {
namespace {

void check_columns(const TableFormat& format, const ReportError& report_error) {
  if (!format.columns) return;
  if (!format.columns->is_object()) {
    report_error("columns", fmt::format(R"({} is not legal; expected an object, such as {{"miner": "location"}})",
                                        format.columns->kind()));
    return;
  }
  const std::vector<std::string_view> roles = role_names();
  for (const Entry& stated : format.columns->object()) {
    if (std::ranges::count(roles, stated.key) == 0) {
      report_error("columns", fmt::format(R"("{}" is no role; expected {})", shown_text(stated.key),
                                          quoted_list(roles, roles.size())));
    } else if (!stated.value.is_string()) {
      report_error("columns",
                   fmt::format(R"("{}" is {}; expected the name of a column)", stated.key, stated.value.kind()));
    }
  }
}

}  // namespace

const ObjectDescription& TableFormat::description() {
  using Self = TableFormat;
  static const auto described =
      Description<Self>("table_format", "How a table is written. What is not set here is found out from the file.")
          .field("separator", &Self::separator, "What stands between two fields.")
          .field("decimal_comma", &Self::decimal_comma,
                 "Whether numbers are written as 1.234,5 (true) or as 1,234.5 (false).")
          .field("encoding", &Self::encoding,
                 R"(A name that iconv knows, such as "windows-1252". Default: that of the XML declaration, or UTF-8. )"
                 "A byte order mark comes first.")
          .field("header_line", &Self::header_line,
                 "The line that names the columns, counted from 1. 0: there is none, and the columns are named "
                 "column_1, column_2 and so on.")
          .field("comments", &Self::comments,
                 R"(Whether a row that begins with "#" and has all its fields is a comment (true) or data (false). )"
                 "Default: it is refused, except in a list of links.")
          .field("list", &Self::list, R"(The list of a JSON file that has several, such as "result.current".)")
          .field("sheet", &Self::sheet, "The sheet of an xlsx file. Default: the largest that has the wanted column.")
          .field("columns", &Self::columns,
                 R"(The column for each role whose name is not recognised, such as {"miner": "location"}. It is read )"
                 "as if it had the role's name.")
          .check(check_columns);
  return described;
}

TableFormat parse_table_format(const std::vector<std::string>& settings) {
  Value object = Value::make_object();
  for (const std::string& setting : settings) {
    const std::size_t equals = setting.find('=');
    if (equals == std::string::npos)
      throw UserError(fmt::format("--format {}: expected KEY=VALUE, such as encoding=GBK", setting));
    const std::string key = setting.substr(0, equals);
    const bool is_text = key == "sheet" || key == "encoding" || key == "list";  // also if it looks like a number
    object.set(key, is_text ? Value{setting.substr(equals + 1)} : Override::parse("/" + setting).value);
  }
  TableFormat format;
  Reader reader{"--format", "."};
  TableFormat::description().read(&format, object, reader);
  reader.throw_if_errors();
  return format;
}

}  // namespace stakemine::config
