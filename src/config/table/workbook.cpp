// SPDX-License-Identifier: Apache-2.0
// The parts of a workbook are those of ECMA-376, Office Open XML.
#include "config/table/workbook.hpp"

#include "stakemine/config/cell_text.hpp"
#include "stakemine/config/csv.hpp"
#include "stakemine/core/input_notes.hpp"
#include "stakemine/core/nearest_name.hpp"

#include "config/table/file_kinds.hpp"
#include "config/table/zip_archive.hpp"

#include <charconv>
#include <cmath>
#include <ctime>
#include <vector>

namespace stakemine::config {
namespace {

constexpr const char* kWorkbookFile = "xl/workbook.xml";
constexpr std::size_t kMostSheetRows = 1'048'576, kMostSheetColumns = 16'384;  // the limits of the format

enum class CellStyle { number, date, time };

struct Sheet {
  std::string name, file;
  bool is_hidden = false;
};

// All sheets share these data.
struct Workbook {
  std::vector<Sheet> sheets;
  std::vector<std::string> texts;
  std::vector<CellStyle> styles;
  double day_of_1970 = 25'569;
};

std::size_t whole_number_in(std::string_view text) {
  std::size_t number = 0;
  (void)std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// \param code a number format such as `dd.mm.yyyy` or `0.0 "days"`.
CellStyle style_of_code(std::string_view code) {
  std::string letters;
  for (std::size_t i = 0; i < code.size(); ++i) {
    if (code[i] == '"' || code[i] == '[') {
      i = std::min(code.find(code[i] == '"' ? '"' : ']', i + 1), code.size());
    } else if (code[i] == '\\' || code[i] == '_' || code[i] == '*') {
      ++i;
    } else {
      letters += code[i];
    }
  }
  if (letters.find_first_of("yYdD") != std::string::npos) return CellStyle::date;
  return letters.find(':') != std::string::npos ? CellStyle::time : CellStyle::number;
}

CellStyle built_in_style(std::size_t id) {
  if ((id >= 18 && id <= 21) || (id >= 45 && id <= 47)) return CellStyle::time;
  return (id >= 14 && id <= 22) || (id >= 27 && id <= 36) || (id >= 50 && id <= 58) ? CellStyle::date
                                                                                    : CellStyle::number;
}

std::vector<CellStyle> read_styles(const ZipArchive& zip, const std::string& file) {
  std::map<std::size_t, CellStyle> own;
  std::vector<CellStyle> styles;
  bool is_of_cells = false;
  const auto open = [&](const XmlTag& tag) {
    const std::size_t id = whole_number_in(tag.attribute("numFmtId"));
    if (tag.name == "numFmt") own.emplace(id, style_of_code(tag.attribute("formatCode")));
    if (tag.name == "xf" && is_of_cells) styles.push_back(own.contains(id) ? own.at(id) : built_in_style(id));
    is_of_cells = is_of_cells || tag.name == "cellXfs";
  };
  const auto close = [&](std::string_view name, std::string_view) { is_of_cells = is_of_cells && name != "cellXfs"; };
  zip.read_xml(file, {open, close});
  return styles;
}

// A text is the sum of its pieces <t>, except those that tell its pronunciation.
std::vector<std::string> read_shared_texts(const ZipArchive& zip, const std::string& file) {
  std::vector<std::string> texts;
  bool is_pronunciation = false;
  const auto open = [&](const XmlTag& tag) {
    if (tag.name == "si") texts.emplace_back();
    if (tag.name == "si" || tag.name == "rPh") is_pronunciation = tag.name == "rPh";
  };
  const auto close = [&](std::string_view name, std::string_view text) {
    if (name == "t" && !is_pronunciation && !texts.empty()) texts.back() += text;
  };
  zip.read_xml(file, {open, close});
  return texts;
}

Workbook read_workbook(const ZipArchive& zip) {
  constexpr double kDayOf1970From1904 = 24'107;
  Workbook book;
  std::map<std::string, std::string, std::less<>> files;  // by their identifier
  std::string texts_file, styles_file;
  zip.read_xml("xl/_rels/workbook.xml.rels", {[&](const XmlTag& tag) {
                 const std::string target{tag.attribute("Target")};
                 const std::string file = target.starts_with('/') ? target.substr(1) : "xl/" + target;
                 if (!zip.files().contains(file)) return;
                 files.emplace(tag.attribute("Id"), file);
                 if (tag.attribute("Type").ends_with("/sharedStrings")) texts_file = file;
                 if (tag.attribute("Type").ends_with("/styles")) styles_file = file;
               }});
  zip.read_xml(kWorkbookFile, {[&](const XmlTag& tag) {
                 const std::string_view from_1904 = tag.attribute("date1904"), state = tag.attribute("state");
                 if (from_1904 == "1" || from_1904 == "true") book.day_of_1970 = kDayOf1970From1904;
                 if (const auto file = files.find(tag.attribute("id")); tag.name == "sheet" && file != files.end())
                   book.sheets.push_back(
                       {std::string{tag.attribute("name")}, file->second, !state.empty() && state != "visible"});
               }});
  if (book.sheets.empty()) zip.refuse_damage();
  if (!texts_file.empty()) book.texts = read_shared_texts(zip, texts_file);
  if (!styles_file.empty()) book.styles = read_styles(zip, styles_file);
  return book;
}

// Dates and times are stored as numbers of days.
std::string text_of_number(const Workbook& book, CellStyle style, std::string_view number) {
  constexpr double kDay_s = 86'400, kLastDay = 2'958'465;  // 9999-12-31
  double days = 0;
  if (style == CellStyle::number || !parse_number(number, days) || std::isnan(days) || days < 0 || days > kLastDay)
    return std::string{number};
  const std::int64_t seconds = std::llround(days * kDay_s);
  if (style == CellStyle::time) return fmt::format("{}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60);
  const std::time_t since_1970 = seconds - std::llround(book.day_of_1970 * kDay_s);
  std::tm parts{};
  ::gmtime_r(&since_1970, &parts);
  std::string date = fmt::format("{}-{:02}-{:02}", parts.tm_year + 1900, parts.tm_mon + 1, parts.tm_mday);
  if (parts.tm_hour + parts.tm_min + parts.tm_sec == 0) return date;
  return fmt::format("{} {:02}:{:02}:{:02}", date, parts.tm_hour, parts.tm_min, parts.tm_sec);
}

// Reads a sheet as CSV. A sheet omits empty cells, so the rows get their full width when the widest is known.
class SheetText {
 public:
  SheetText(const ZipArchive& zip, const Workbook& book, const Sheet& sheet, const TextRequest& request,
            const std::string& path)
      : zip_(zip), book_(book), wanted_(name_key(request.column)), cells_(path, request.memory_bytes) {
    zip.read_xml(sheet.file, {[this](const XmlTag& tag) { open(tag); },
                              [this](std::string_view name, std::string_view text) { close(name, text); }});
  }

  [[nodiscard]] bool has_wanted_column() const { return has_wanted_; }

  void write(TextInMemory& text) const {
    std::size_t width = 1, begin = 0;
    for (const SheetRow& row : rows_) width = std::max(width, row.fields);
    std::uint64_t bytes = cells_.view().size();
    for (const SheetRow& row : rows_) bytes += 1 + (row.fields == 0 ? 0 : width - row.fields);
    text.reserve(bytes);
    for (const SheetRow& row : rows_) {
      if (row.fields > 0) {
        text.append(cells_.view().substr(begin, row.end - begin));
        text.append(std::string(width - row.fields, ','));
        begin = row.end;
      }
      text.append("\n");
    }
  }

 private:
  struct SheetRow {
    std::size_t fields = 0, end = 0;  // end: of its text in cells_
  };

  void open(const XmlTag& tag) {
    if (tag.name == "row") {
      const std::size_t number = std::max(whole_number_in(tag.attribute("r")), rows_.size() + 1);
      if (number > kMostSheetRows) zip_.refuse_damage();
      rows_.resize(number);
      column_ = 0;
    } else if (tag.name == "c") {
      std::size_t number = 0;
      for (const char letter : tag.attribute("r").substr(0, 4))
        if (letter >= 'A' && letter <= 'Z') number = 26 * number + static_cast<std::size_t>(letter - 'A' + 1);
      column_ = std::max(number, column_ + 1);
      if (column_ > kMostSheetColumns || rows_.empty()) zip_.refuse_damage();
      const std::size_t style = whole_number_in(tag.attribute("s"));
      style_ = style < book_.styles.size() ? book_.styles[style] : CellStyle::number;
      type_ = tag.attribute("t");
      value_.clear();
      is_pronunciation_ = false;
    } else if (tag.name == "rPh") {
      is_pronunciation_ = true;
    }
  }

  void close(std::string_view name, std::string_view text) {
    if (name == "v" || (name == "t" && !is_pronunciation_)) value_ += text;
    if (name == "c" && !value_.empty()) append_cell(cell_text());
  }

  [[nodiscard]] std::string cell_text() const {
    if (type_.empty() || type_ == "n") return text_of_number(book_, style_, value_);
    if (type_ == "b") return value_ == "1" ? "TRUE" : "FALSE";
    if (type_ != "s") return value_;
    if (whole_number_in(value_) >= book_.texts.size()) zip_.refuse_damage();
    return book_.texts[whole_number_in(value_)];
  }

  void append_cell(const std::string& text) {
    constexpr std::size_t kRowsOfHeader = 50;
    SheetRow& row = rows_.back();
    if (column_ <= row.fields) zip_.refuse_damage();
    has_wanted_ = has_wanted_ || (rows_.size() <= kRowsOfHeader && !wanted_.empty() && name_key(text) == wanted_);
    std::string field(column_ - std::max<std::size_t>(row.fields, 1), ',');
    if (text.find_first_of(",;|\t \"\r\n") == std::string::npos) {
      field += text;
    } else {
      field += '"';
      for (const char byte : text) field.append(byte == '"' ? 2 : 1, byte);
      field += '"';
    }
    cells_.append(field);
    row = {column_, cells_.view().size()};
  }

  const ZipArchive& zip_;
  const Workbook& book_;
  std::string wanted_;
  TextInMemory cells_;
  std::vector<SheetRow> rows_;
  std::size_t column_ = 0;  // of the current cell, from 1
  CellStyle style_ = CellStyle::number;
  std::string type_, value_;
  bool is_pronunciation_ = false, has_wanted_ = false;
};

void unpack_workbook(const ZipArchive& zip, const TextRequest& request, TextInMemory& text) {
  const Workbook book = read_workbook(zip);
  const auto read = [&](const Sheet& sheet) { return SheetText{zip, book, sheet, request, text.path()}; };
  std::vector<std::string_view> names;
  for (const Sheet& sheet : book.sheets) names.push_back(sheet.name);
  if (const auto& wanted = request.format.sheet) {
    const auto sheet = std::ranges::find(book.sheets, *wanted, &Sheet::name);
    if (sheet != book.sheets.end()) return read(*sheet).write(text);
    throw UserError(
        fmt::format(R"({}: there is no sheet "{}"; expected {})", text.path(), *wanted, quoted_list(names)));
  }
  const auto use = [&](const Sheet& sheet, const SheetText& cells) {
    if (names.size() > 1)
      note_input(text.path(), fmt::format(R"(the sheet "{}" is read; "sheet" in "format" chooses {})", sheet.name,
                                          quoted_list(names)));
    cells.write(text);
  };
  std::vector<Sheet> by_size = book.sheets;
  std::ranges::stable_sort(by_size, std::greater<>{},
                           [&](const Sheet& sheet) { return sheet.is_hidden ? 0 : zip.files().at(sheet.file); });
  for (const Sheet& sheet : by_size) {
    if (sheet.is_hidden || request.column.empty() || names.size() == 1) continue;
    if (const SheetText cells = read(sheet); cells.has_wanted_column()) return use(sheet, cells);
  }
  use(by_size.front(), read(by_size.front()));
}

}  // namespace

void unpack_zip(const TextRequest& request, TextInMemory& text) {
  const std::string& path = text.path();
  const ZipArchive zip{path};
  if (zip.files().contains(kWorkbookFile)) return unpack_workbook(zip, request, text);
  std::vector<std::string> tables;
  for (const auto& [name, bytes] : zip.files()) {
    if (name == "content.xml" || name == "xl/workbook.bin" || name.ends_with(".iwa"))
      refuse_file_kind(path, "a spreadsheet in the format ods, xlsb or Numbers", "save it as CSV or xlsx");
    if (name.ends_with(".npy"))
      refuse_file_kind(path, "an archive of NumPy arrays (npz)",
                       R"(make CSV of them in Python: arrays = numpy.load(FILE); )"
                       R"(pandas.DataFrame(arrays["X"]).assign(label=arrays["y"]).to_csv("rows.csv", index=False))");
    if (name.ends_with("data.pkl"))
      refuse_file_kind(path, "a file of PyTorch",
                       R"(make CSV of it in Python: pandas.DataFrame(torch.load(FILE).numpy()).to_csv("rows.csv"))");
    if (!name.ends_with('/') && !name.starts_with("__MACOSX/")) tables.push_back(name);
  }
  if (tables.size() != 1)
    refuse_file_kind(path, fmt::format("a zip archive of {} files", tables.size()), "unpack it, and name one table");
  text.reserve(zip.files().at(tables.front()));
  zip.read(tables.front(), [&](std::string_view piece) { text.append(piece); });
}

}  // namespace stakemine::config
