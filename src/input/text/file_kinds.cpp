// SPDX-License-Identifier: Apache-2.0
#include "input/text/file_kinds.hpp"

#include "stakemine/core/error.hpp"

#include "input/table/csv.hpp"
#include "input/text/cell_text.hpp"
#include "input/text/encoding.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include <fmt/format.h>

namespace stakemine::config {
namespace {

using std::string_view_literals::operator""sv;

struct FileKind {
  std::string_view begin, what, remedy;
};

constexpr std::string_view kSaveAsCsv = "open it in a spreadsheet program, and save it as CSV or xlsx";
constexpr std::string_view kFromPickle =
    R"(make CSV of it in Python: pandas.read_pickle(FILE).to_csv("rows.csv", index=False))";
constexpr std::string_view kFromR =
    R"(load it in R, and make CSV of it: write.csv(table, "rows.csv", row.names = FALSE))";

constexpr std::array kBinaryKinds{
    FileKind{"PAR1\x15", "a Parquet file",
             R"(make CSV of it in Python: pandas.read_parquet(FILE).to_csv("rows.csv", index=False))"},
    FileKind{"ARROW1\0"sv, "an Arrow or Feather file",
             R"(make CSV of it in Python: pandas.read_feather(FILE).to_csv("rows.csv", index=False))"},
    FileKind{"\x93NUMPY", "a NumPy array (npy)",
             R"(make CSV of it in Python: pandas.DataFrame(numpy.load(FILE)).to_csv("rows.csv", index=False))"},
    FileKind{"\x89HDF", "an HDF5 file",
             R"(make CSV of it in Python: pandas.read_hdf(FILE).to_csv("rows.csv", index=False))"},
    FileKind{"\x80\x02", "a Python pickle", kFromPickle},
    FileKind{"\x80\x03", "a Python pickle", kFromPickle},
    FileKind{"\x80\x04", "a Python pickle", kFromPickle},
    FileKind{"\x80\x05", "a Python pickle", kFromPickle},
    FileKind{"$FL2@", "an SPSS file",
             R"(make CSV of it in Python: pandas.read_spss(FILE).to_csv("rows.csv", index=False))"},
    FileKind{"<stata_dta>", "a Stata file",
             R"(make CSV of it in Python: pandas.read_stata(FILE).to_csv("rows.csv", index=False))"},
    FileKind{"\0\0\0\0\0\0\0\0\0\0\0\0\xC2\xEA\x81\x60"sv, "a SAS file",
             R"(make CSV of it in Python: pandas.read_sas(FILE).to_csv("rows.csv", index=False))"},
    FileKind{"MATLAB 5.0", "a MATLAB file", "load it in MATLAB, and make CSV of it with writetable"},
    FileKind{"MATLAB 7.3", "a MATLAB file", "load it in MATLAB, and make CSV of it with writetable"},
    FileKind{"RDX2\n", "a file of R", kFromR},
    FileKind{"RDX3\n", "a file of R", kFromR},
    FileKind{"X\n\0\0\0"sv, "a file of R", kFromR},
    FileKind{"SQLite format 3", "an SQLite database",
             R"(make CSV of a table: sqlite3 -header -csv FILE "SELECT * FROM name" > rows.csv)"},
    FileKind{"\xD0\xCF\x11\xE0", "an old Excel workbook (xls), or one with a password", kSaveAsCsv},
    FileKind{"%PDF-", "a PDF document", "export the table as CSV from the program that made it"},
    FileKind{"\xFD\x37zXZ", "compressed with xz", "unpack it first: unxz FILE"},
    FileKind{"\x28\xB5\x2F\xFD", "compressed with zstd", "unpack it first: unzstd FILE"},
    FileKind{"7z\xBC\xAF", "a 7z archive", "unpack it first: 7z x FILE"},
    FileKind{"Rar!\x1A", "a RAR archive", "unpack it first: unrar x FILE"},
    FileKind{"\0\0\x08"sv, "an IDX file", R"(read it with the data of "type": "idx")"}};

bool has_at(std::string_view text, std::size_t position, std::string_view part) {
  return position <= text.size() && text.substr(position).starts_with(part);
}

std::string_view after_white_space(std::string_view text) {
  return text.substr(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
}

bool begins_like_json(std::string_view text) {
  if (!text.starts_with('{') && !text.starts_with('[')) return false;
  const std::string_view rest = after_white_space(text.substr(1));
  return rest.starts_with('"') || rest.starts_with('{') || rest.starts_with('[') || has_at(text, 1, "\n");
}

bool is_libsvm_entry(std::string_view word) {
  const std::size_t colon = word.starts_with("qid") ? 3 : word.find_first_not_of("0123456789");
  return colon > 0 && has_at(word, colon, ":") &&
         word.find_first_not_of("+-.0123456789eE", colon + 1) == std::string_view::npos;
}

// Returns the label and the first entries of the first line after any comments. The result is empty if a word after the
// label is not an entry.
std::vector<std::string_view> first_words_of_libsvm(std::string_view text) {
  constexpr std::size_t kEnoughEntries = 8;  // The text may end within a long line.
  while (text.starts_with('#')) text = after_white_space(text.substr(std::min(text.find('\n'), text.size())));
  std::string_view line = text.substr(0, text.find_first_of("#\r\n"));
  if (line.starts_with('+')) line.remove_prefix(1);
  std::vector<std::string_view> words;
  while (words.size() <= kEnoughEntries && !line.empty()) {
    const std::string_view word = line.substr(0, line.find(' '));
    if (!words.empty() && !is_libsvm_entry(word)) return {};
    words.push_back(word);
    line = after_white_space(line.substr(word.size()));
  }
  return words;
}

}  // namespace

bool begins_like_libsvm(std::string_view text) {
  const std::vector<std::string_view> words = first_words_of_libsvm(text);
  double label = 0;
  return words.size() > 1 && parse_number(words.front(), label);
}

bool begins_like_libsvm_with_names(std::string_view text) {
  const std::vector<std::string_view> words = first_words_of_libsvm(text);
  if (words.size() < 3 || words.front().find_first_of(",;:\t") != std::string_view::npos) return false;
  // A table may have a time of day after a name, and such a time must not count as an entry.
  const auto may_be_clock = [](std::string_view word) { return word.size() <= 5 && word.find(':') + 3 == word.size(); };
  return !std::all_of(words.begin() + 1, words.end(), may_be_clock);
}

void refuse_file_kind(const std::string& path, std::string_view what, std::string_view remedy) {
  throw UserError(fmt::format("{}: is {}; {}", path, what, remedy));
}

void refuse_known_binary_format(const std::string& path, std::string_view head) {
  constexpr std::size_t kTarMark = 257;
  for (const FileKind& kind : kBinaryKinds)
    if (head.starts_with(kind.begin)) refuse_file_kind(path, kind.what, kind.remedy);
  if (head.starts_with("BZh") && has_at(head, 4, "1AY&SY"))
    refuse_file_kind(path, "compressed with bzip2", "unpack it first: bunzip2 FILE");
  if (has_at(head, kTarMark, "ustar") && head.substr(0, kTarMark).ends_with('\0'))
    refuse_file_kind(path, "a tar archive", "unpack it first: tar xf FILE");
}

void refuse_binary_data(const std::string& path, std::string_view head) {
  const auto controls = static_cast<std::size_t>(std::ranges::count_if(
      head, [](unsigned char byte) { return byte < 0x20 && byte != '\n' && byte != '\r' && byte != '\t'; }));
  if (controls > 4 && 16 * controls > head.size())
    refuse_file_kind(
        path, "binary data, not text",
        "export the rows as CSV from the program that made the file; if it is UTF-16 without a byte order mark, " +
            how_to_state_encoding("UTF-16LE"));
}

void refuse_other_text(const std::string& path, std::string_view head) {
  const std::string_view text = after_white_space(trimmed(head));
  if (begins_like_json(text))
    refuse_file_kind(path, "JSON, not a table",
                     R"(make CSV of it in Python: pandas.read_json(FILE).to_csv("rows.csv", index=False), )"
                     "with lines=True if each line is an object");
  if (text.starts_with("```") && begins_like_json(after_white_space(text.substr(text.find('\n') + 1))))
    refuse_file_kind(path, "JSON in a code fence of Markdown", "remove the lines with ```");
  const std::string begin = spelling_key(text.substr(0, 16));
  for (const std::string_view markup : {"<?xml", "<!doctype", "<html", "<table"})
    if (begin.starts_with(markup))
      refuse_file_kind(path, "HTML or XML, not a table", "download or export the rows as CSV");
  if (begin.starts_with("@relation") || (text.starts_with('%') && spelling_key(text).find("\n@relation") < text.size()))
    refuse_file_kind(path, "an ARFF file",
                     "make CSV of it: keep the lines after @data, and write the names of the attributes above them");
  if (begins_like_libsvm(text))
    refuse_file_kind(path, "a LIBSVM file, not a table", R"(read it with the data of "type": "libsvm")");
  if (text.starts_with("Topology: (") && text.find("Nodes: (") != std::string_view::npos)
    refuse_file_kind(path, "a topology of BRITE, which is not read",
                     R"(make a table of fields 2, 3, 5 and 6 of the lines after "Edges:", and name its columns )"
                     R"("from", "to", "latency_ms" and "bandwidth_mbps")");
  if (text.starts_with("version https://git-lfs"))
    refuse_file_kind(path, "a pointer of Git LFS, not the data", "fetch them first: git lfs pull");
}

}  // namespace stakemine::config
