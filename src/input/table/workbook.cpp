// SPDX-License-Identifier: Apache-2.0
// Workbooks are read with minizip and Expat, not with liborcus. Debian 12's liborcus 0.17.2 holds each unpacked part of
// a workbook's zip archive in memory and does not limit the nesting of tags, so a small file can take hundreds of
// megabytes. That library also reads no cells from workbooks that openpyxl has written, or that have backslashes in the
// names of their parts. Finally, it is missing from conda-forge.
#include "input/table/workbook.hpp"

#include "core/input_notes.hpp"
#include "core/nearest_name.hpp"
#include "input/table/workbook_parts.hpp"
#include "input/text/cell_text.hpp"
#include "input/text/file_kinds.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <vector>

namespace stakemine::config {
namespace {

// Returns whether a sheet has most of these names in the row of the wanted column. One that cannot be read is no such
// table.
bool has_same_columns(const std::function<std::shared_ptr<const Sheet>()>& read, const std::string& column,
                      const std::vector<std::string>& names) {
  try {
    std::vector<std::string> common;
    std::ranges::set_intersection(names, read()->names_beside(column), std::back_inserter(common));
    return 2 * common.size() > names.size();
  } catch (const UserError&) {
    return false;
  }
}

// Returns the sheet that the format names, or else the largest that has the wanted column, or else the largest.
std::shared_ptr<const Sheet> choose_sheet(const ZipArchive& zip, const std::string& file, const TextRequest& request) {
  const double memory_bytes = request.memory_bytes ? *request.memory_bytes : usable_memory_bytes();
  const Workbook book = read_workbook(zip, file, memory_bytes);
  std::vector<std::string_view> names;
  for (const SheetPart& part : book.sheets) names.push_back(part.name);
  if (const auto& wanted = request.format.sheet) {
    const auto part = std::ranges::find(book.sheets, trimmed(*wanted), &SheetPart::name);
    if (part != book.sheets.end()) return read_sheet(zip, book, *part, memory_bytes);
    throw UserError(fmt::format(R"({}: there is no sheet "{}"; expected {})", zip.path(), *wanted, quoted_list(names)));
  }
  const auto tell = [&](const SheetPart& part) {
    if (names.size() == 1) return;
    note_input(zip.path(),
               fmt::format(R"(the sheet "{}" is read; "sheet" in "format" chooses {})", part.name, quoted_list(names)));
  };
  std::vector<SheetPart> by_size = book.sheets;
  std::ranges::stable_sort(by_size, std::greater<>{},
                           [&](const SheetPart& part) { return part.is_hidden ? 0 : zip.bytes_of(part.file); });
  for (const SheetPart& part : by_size) {
    if (part.is_hidden || request.column.empty() || names.size() == 1) continue;
    std::shared_ptr<const Sheet> sheet = read_sheet(zip, book, part, memory_bytes);
    const std::vector<std::string> columns = sheet->names_beside(request.column);
    if (columns.empty()) continue;
    tell(part);
    const auto alike = std::ranges::find_if(by_size, [&](const SheetPart& other) {
      return &other > &part && !other.is_hidden &&
             has_same_columns([&] { return read_sheet(zip, book, other, memory_bytes); }, request.column, columns);
    });
    if (alike != by_size.end())
      warn_of_input(zip.path(),
                    fmt::format(R"(the sheet "{}" has the columns of "{}", but its rows are not read; name one )"
                                R"(as "sheet" in "format", or save each as a file to use them all)",
                                alike->name, part.name));
    return sheet;
  }
  tell(by_size.front());
  return read_sheet(zip, book, by_size.front(), memory_bytes);
}

std::string only_table_in(const ZipArchive& zip) {
  const std::string& path = zip.path();
  std::vector<std::string> tables;
  for (const std::string& name : zip.names()) {
    if (name == "content.xml" || name == "xl/workbook.bin" || name.ends_with(".iwa"))
      refuse_file_kind(path, "a spreadsheet in the format ods, xlsb or Numbers", "save it as CSV or xlsx");
    if (name.ends_with(".npy"))
      refuse_file_kind(path, "an archive of NumPy arrays (npz)",
                       R"(make CSV of them in Python: arrays = numpy.load(FILE); )"
                       R"(pandas.DataFrame(arrays["X"]).assign(label=arrays["y"]).to_csv("rows.csv", index=False))");
    if (name.ends_with("data.pkl"))
      refuse_file_kind(path, "a file of PyTorch",
                       R"(make CSV of it in Python: pandas.DataFrame(torch.load(FILE).numpy()).to_csv("rows.csv"))");
    if (!name.ends_with('/') && !name.starts_with("__macosx/")) tables.push_back(name);
  }
  if (tables.size() != 1)
    refuse_file_kind(path, fmt::format("a zip archive of {} files", tables.size()), "unpack it, and name one table");
  return tables.front();
}

}  // namespace

std::shared_ptr<const Sheet> unpack_zip(const TextRequest& request, TextInMemory& text) {
  const ZipArchive zip{text.path()};
  if (const auto file = find_workbook_file(zip)) return choose_sheet(zip, *file, request);
  const std::string table = only_table_in(zip);
  text.reserve(zip.bytes_of(table));
  zip.read(table, [&](std::string_view piece) { text.append(piece); });
  return nullptr;
}

}  // namespace stakemine::config
