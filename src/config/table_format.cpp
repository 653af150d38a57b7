// SPDX-License-Identifier: Apache-2.0
#include "config/table_format.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/config/document.hpp"
#include "stakemine/core/error.hpp"

#include <fmt/format.h>

namespace stakemine::config {

const ObjectDescription& TableFormat::description() {
  using Self = TableFormat;
  static const auto described =
      Description<Self>("table_format", "How a table is written. What is not set here is found out from the file.")
          .field("separator", &Self::separator, "What stands between two fields.")
          .field("decimal_comma", &Self::decimal_comma,
                 "Whether numbers are written as 1.234,5 (true) or as 1,234.5 (false).")
          .field("encoding", &Self::encoding,
                 R"(A name that iconv knows, such as "GBK". Default: UTF-8, UTF-16 or Windows-1252, whichever fits.)")
          .field("header_line", &Self::header_line,
                 "The line that names the columns, counted from 1. 0: there is none, and the columns are named "
                 "column_1, column_2 and so on.")
          .field("comments", &Self::comments,
                 R"(Whether a row that begins with "#" and has all its fields is a comment (true) or data (false). )"
                 "Default: it is refused, except in a list of links.")
          .field("list", &Self::list, R"(The list of a JSON file that has several, such as "result.current".)")
          .field("sheet", &Self::sheet, "The sheet of an xlsx file. Default: the largest that has the wanted column.");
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
