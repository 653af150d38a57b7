// SPDX-License-Identifier: Apache-2.0
#include "input/table/workbook_parts.hpp"

#include "input/table/csv.hpp"
#include "input/text/cell_text.hpp"

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <map>
#include <utility>

namespace stakemine::config {
namespace {

std::size_t whole_number_in(std::string_view text) {
  std::size_t number = 0;
  (void)std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

bool is_xml_true(std::string_view text) {
  return text == "1" || text == "true";
}

void check_entries(const ZipArchive& zip, std::size_t count, std::string_view what) {
  if (count > kMaxWorkbookEntries) zip.refuse_limit(fmt::format("more than {} {}", kMaxWorkbookEntries, what));
}

struct PartLink {
  std::string type, file;
};

// Returns the links of a part to files that exist, by their identifiers. \param part empty: the archive itself.
std::map<std::string, PartLink, std::less<>> links_of(const ZipArchive& zip, const std::filesystem::path& part) {
  std::map<std::string, PartLink, std::less<>> links;
  const std::filesystem::path folder = part.parent_path();
  const std::string list = (folder / "_rels" / part.filename()).string() + ".rels";
  if (!zip.has(list)) return links;
  const auto open = [&](const XmlTag& tag) {
    constexpr std::size_t kLongestName = 1024;
    const std::string_view id = tag.attribute("Id"), target = tag.attribute("Target"), type = tag.attribute("Type");
    if (std::max({id.size(), target.size(), type.size()}) > kLongestName) return;
    const std::filesystem::path whole = "/" / folder / ZipArchive::plain_name(target);
    std::string file = whole.lexically_normal().relative_path().string();
    if (zip.has(file)) links.emplace(id, PartLink{std::string{type.substr(type.rfind('/') + 1)}, std::move(file)});
    check_entries(zip, links.size(), "links between its parts");
  };
  zip.read_xml(list, {open});
  return links;
}

std::vector<NumberFormat> read_formats(const ZipArchive& zip, const std::string& file) {
  std::map<std::size_t, NumberFormat> custom_formats;
  std::vector<NumberFormat> formats;
  bool is_of_cells = false;
  const auto open = [&](const XmlTag& tag) {
    const std::size_t id = whole_number_in(tag.attribute("numFmtId"));
    if (tag.name == "numFmt") custom_formats.emplace(id, format_of_code(tag.attribute("formatCode")));
    if (tag.name == "xf" && is_of_cells)
      formats.push_back(custom_formats.contains(id) ? custom_formats.at(id) : built_in_format(id));
    is_of_cells = is_of_cells || tag.name == "cellXfs";
    check_entries(zip, custom_formats.size() + formats.size(), "formats");
  };
  const auto close = [&](std::string_view name, std::string_view) { is_of_cells = is_of_cells && name != "cellXfs"; };
  zip.read_xml(file, {open, close});
  return formats;
}

// A text is the sum of its pieces <t>, except those that tell its pronunciation.
class PiecedText {
 public:
  void clear() {
    text_.clear();
    is_pronunciation_ = false;
  }
  void open(std::string_view tag) { is_pronunciation_ = is_pronunciation_ || tag == "rPh"; }
  void close(std::string_view tag, std::string_view piece) {
    if (tag == "rPh") is_pronunciation_ = false;
    if (tag == "t" && !is_pronunciation_) text_ += without_escapes(piece);
  }
  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  std::string text_;
  bool is_pronunciation_ = false;
};

// \param cells how many the sheets can have at most.
SharedTexts read_shared_texts(const ZipArchive& zip, const std::string& file, std::uint64_t cells,
                              double memory_bytes) {
  TextInMemory all{zip.path(), memory_bytes};
  std::vector<std::uint32_t> ends;
  PiecedText current;
  const auto close = [&](std::string_view name, std::string_view piece) {
    current.close(name, piece);
    if (current.text().size() > CsvLimits::kFieldBytes)
      zip.refuse_limit(fmt::format("a text of more than {} bytes", CsvLimits::kFieldBytes));
    if (name != "si") return;
    if (ends.size() >= cells) check_entries(zip, ends.size() + 1, "texts, and fewer cells that could show them");
    all.check_size(all.view().size() + sizeof(std::uint32_t) * ends.size());
    all.append(current.text());
    ends.push_back(static_cast<std::uint32_t>(all.view().size()));
    current.clear();
  };
  zip.read_xml(file, {[&](const XmlTag& tag) { current.open(tag.name); }, close});
  return {all.take(), std::move(ends)};
}

// Both are counted from 1, and are 0 if the reference does not have them.
struct CellReference {
  std::size_t column = 0, row = 0;
};

// Reads a reference such as "AB12".
CellReference read_reference(std::string_view text) {
  constexpr std::size_t kMaxLetters = 4;
  CellReference reference;
  std::size_t letters = 0;
  for (; letters < std::min(kMaxLetters, text.size()) && text[letters] >= 'A' && text[letters] <= 'Z'; ++letters)
    reference.column = 26 * reference.column + static_cast<std::size_t>(text[letters] - 'A' + 1);
  reference.row = whole_number_in(text.substr(letters));
  return reference;
}

class SheetParser {
 public:
  SheetParser(const ZipArchive& zip, const Workbook& book, Sheet& sheet) : zip_(zip), book_(book), sheet_(sheet) {}

  void read(const std::string& file) {
    zip_.read_xml(file, {[this](const XmlTag& tag) { open(tag); },
                         [this](std::string_view name, std::string_view text) { close(name, text); }});
    // XlsxWriter computes nothing, saves 0 for every formula, and asks the next program to compute them.
    if (book_.must_be_calculated && !has_formula_with_result_)
      for (const std::size_t cell : formulas_with_zero_) sheet_.forget_value(cell);
    sheet_.finish(std::move(merged_));
  }

 private:
  void open(const XmlTag& tag) {
    if (tag.name == "c") {
      open_cell(tag);
      return;
    }
    if (tag.name == "row") {
      open_row(tag);
      return;
    }
    if (tag.name == "mergeCell") {
      add_merged(tag.attribute("ref"));
      return;
    }
    has_formula_ = has_formula_ || tag.name == "f";
    inline_.open(tag.name);
  }

  void open_row(const XmlTag& tag) {
    const std::size_t row = std::max<std::size_t>(whole_number_in(tag.attribute("r")), row_ + 1);
    if (row > Sheet::kMaxRows || is_in_cell_) zip_.refuse_damage();
    row_ = static_cast<std::uint32_t>(row);
    column_ = 0;
  }

  void open_cell(const XmlTag& tag) {
    const std::size_t column = std::max<std::size_t>(read_reference(tag.attribute("r")).column, column_ + 1);
    if (column > Sheet::kMaxColumns || row_ == 0 || is_in_cell_) zip_.refuse_damage();
    column_ = static_cast<std::uint32_t>(column);
    const std::size_t style = whole_number_in(tag.attribute("s"));
    format_ = style < book_.formats.size() ? book_.formats[style] : NumberFormat::plain;
    type_ = tag.attribute("t");
    value_.clear();
    inline_.clear();
    has_formula_ = has_value_ = false;
    is_in_cell_ = true;
  }

  // A value that is merged to the right stays in its first column, or a title would look like a header.
  void add_merged(std::string_view range) {
    const CellReference first = read_reference(range), last = read_reference(range.substr(range.find(':') + 1));
    if (first.column == 0 || first.column > Sheet::kMaxColumns || last.row <= first.row || last.row > Sheet::kMaxRows)
      return;
    merged_.push_back({.column = static_cast<std::uint32_t>(first.column - 1),
                       .first_row = static_cast<std::uint32_t>(first.row),
                       .last_row = static_cast<std::uint32_t>(last.row)});
    check_entries(zip_, merged_.size(), "merged ranges in a sheet");
  }

  void close(std::string_view name, std::string_view text) {
    if (!is_in_cell_) return;
    if (name == "c") {
      close_cell();
      return;
    }
    if (name == "v") {
      value_ = text;
      has_value_ = true;
    }
    inline_.close(name, text);
    if (inline_.text().size() > CsvLimits::kFieldBytes)
      zip_.refuse_limit(fmt::format("a cell of more than {} bytes in row {}", CsvLimits::kFieldBytes, row_));
  }

  void close_cell() {
    is_in_cell_ = false;
    const TypedText cell = typed_text();
    if (has_formula_ && book_.must_be_calculated) {
      if (value_ == "0") formulas_with_zero_.push_back(sheet_.cell_count());
      has_formula_with_result_ = has_formula_with_result_ || (value_ != "0" && !value_.empty());
    }
    if (!cell.text.empty() || cell.type == CellType::formula_without_value)
      sheet_.add(row_, column_ - 1, cell.type, cell.text);
  }

  [[nodiscard]] TypedText typed_text() const {
    if (!inline_.text().empty()) return {CellType::text, inline_.text()};  // Some programs repeat it in <v>.
    const bool is_empty_result = type_ == "str" && has_value_;
    if (value_.empty())
      return {has_formula_ && !is_empty_result ? CellType::formula_without_value : CellType::text, {}};
    if (type_.empty() || type_ == "n") return shown_number(value_, format_, book_.day_of_1970);
    if (type_ == "b") return {CellType::truth, is_xml_true(value_) ? "TRUE" : "FALSE"};
    if (type_ == "e") return {CellType::error, is_spreadsheet_error(value_) ? value_ : "#N/A"};
    if (type_ == "d") return {CellType::date, value_};
    if (type_ != "s") return {CellType::text, without_escapes(value_)};
    const std::size_t index = whole_number_in(trimmed(value_));
    if (index >= book_.texts.ends.size()) zip_.refuse_damage();
    return {CellType::text, std::string{book_.texts.at(index)}};
  }

  const ZipArchive& zip_;
  const Workbook& book_;
  Sheet& sheet_;
  std::vector<Sheet::MergedRows> merged_;
  std::vector<std::size_t> formulas_with_zero_;  // indices of cells
  bool has_formula_with_result_ = false;
  // The other members describe the current cell.
  std::uint32_t row_ = 0, column_ = 0;  // from 1
  NumberFormat format_ = NumberFormat::plain;
  std::string type_, value_;
  PiecedText inline_;
  bool is_in_cell_ = false, has_formula_ = false, has_value_ = false;
};

}  // namespace

std::optional<std::string> find_workbook_file(const ZipArchive& zip) {
  constexpr const char* kUsualFile = "xl/workbook.xml";
  for (const auto& [id, link] : links_of(zip, {}))
    if (link.type == "officeDocument" && link.file.ends_with(".xml")) return link.file;
  return zip.has(kUsualFile) ? std::optional<std::string>{kUsualFile} : std::nullopt;
}

Workbook read_workbook(const ZipArchive& zip, const std::string& file, double memory_bytes) {
  constexpr double kDayOf1970From1904 = 24'107;
  constexpr std::uint64_t kMinCellBytes = 16;
  const auto links = links_of(zip, file);
  Workbook book;
  std::map<std::string_view, std::uint64_t> bytes_of_sheets;
  bool is_workbook = false;
  const auto open = [&](const XmlTag& tag) {
    constexpr std::size_t kLongestName = 255;
    is_workbook = is_workbook || tag.name == "workbook";
    if (is_xml_true(tag.attribute("date1904"))) book.day_of_1970 = kDayOf1970From1904;
    if (is_xml_true(tag.attribute("fullCalcOnLoad"))) book.must_be_calculated = true;
    const auto link = links.find(tag.attribute("id"));
    if (tag.name != "sheet" || link == links.end()) return;
    const std::string& part = link->second.file;
    if (!bytes_of_sheets.emplace(part, zip.bytes_of(part)).second) zip.refuse_damage();
    const std::string_view state = tag.attribute("state");
    book.sheets.push_back({.name = std::string{trimmed(tag.attribute("name").substr(0, kLongestName))},
                           .file = part,
                           .is_hidden = !state.empty() && state != "visible"});
  };
  zip.read_xml(file, {open});
  if (!is_workbook)
    throw UserError(
        fmt::format("{}: is an Office document, but no workbook; save its table as CSV or xlsx", zip.path()));
  if (book.sheets.empty()) zip.refuse_damage();
  std::uint64_t cells = 0;
  for (const auto& [part, bytes] : bytes_of_sheets) cells += std::min(bytes, kMostUnpackedBytes) / kMinCellBytes;
  const auto part_of_type = [&](std::string_view type) {
    return std::ranges::find_if(links, [&](const auto& entry) { return entry.second.type == type; });
  };
  if (const auto texts = part_of_type("sharedStrings"); texts != links.end())
    book.texts = read_shared_texts(zip, texts->second.file, cells, memory_bytes);
  if (const auto styles = part_of_type("styles"); styles != links.end())
    book.formats = read_formats(zip, styles->second.file);
  return book;
}

std::shared_ptr<const Sheet> read_sheet(const ZipArchive& zip, const Workbook& book, const SheetPart& part,
                                        double memory_bytes) {
  auto sheet = std::make_shared<Sheet>(zip.path(), memory_bytes);
  SheetParser{zip, book, *sheet}.read(part.file);
  return sheet;
}

}  // namespace stakemine::config
