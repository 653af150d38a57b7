// SPDX-License-Identifier: Apache-2.0
// An ordinary form of a table gives the rows of the clean file. An ambiguous one gets a message.
#include "input/table/table_reader.hpp"

#include "stakemine/core/random.hpp"

#include "input/json/json.hpp"
#include "input/packed_bytes.hpp"
#include "input/text/file_kinds.hpp"
#include "support/input_lines.hpp"

#include <array>
#include <fstream>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::config::table_reader_test {
namespace {

using std::string_literals::operator""s;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using Texts = std::vector<std::vector<std::string>>;

class Tables : public ::testing::Test {
 protected:
  // The header and the rows, without empty columns. Numbers are in their shortest form.
  Texts read(const std::string& bytes, const TextRequest& request = {}) {
    TableReader table{input.write(bytes), {.text = request}};
    Texts all(1);
    std::vector<std::size_t> columns;
    for (std::size_t column = 0; column < table.header().size(); ++column)
      if (!table.is_empty_column(column)) columns.push_back(column);
    for (const std::size_t column : columns) all[0].push_back(table.header()[column]);
    while (table.next()) {
      all.emplace_back();
      for (const std::size_t column : columns)
        all.back().push_back(table.parse(column, table.text(column)) ? fmt::format("{}", table.number(column))
                                                                     : std::string{table.text(column)});
    }
    return all;
  }
  std::string error(const std::string& bytes, const TextRequest& request = {}) {
    return test::InputLines::error_of([&] { return read(bytes, request); });
  }

  test::InputLines input;
};

const std::string kClean = "name,stake\nKöln,1712.5\nBonn,3\nUlm,-4.25\n";
const Texts kRows{{"name", "stake"}, {"Köln", "1712.5"}, {"Bonn", "3"}, {"Ulm", "-4.25"}};

TEST_F(Tables, ACleanFileNeedsNoNote) {
  EXPECT_EQ(read(kClean), kRows);
  EXPECT_EQ(input.notes(), "");
}

TEST_F(Tables, OrdinaryFormsGiveTheSameRowsAndSayWhatWasAssumed) {
  const std::vector<std::pair<std::string, std::string>> forms{
      {"name, stake \n \"Köln\" ,\u00A01712.5\n  \nBonn\t,+3\nUlm,−4.25", ""},
      {"name,stake,,\rKöln,\"1,712.5\",,\r,,,\rBonn,3\rUlm,-4.25,,\r", ""},
      {"name;stake\nKöln;1.712,5\nBonn;3\nUlm;-4,25\n", "decimal comma"},
      {"name\tstake\nKöln\t1 712,5\nBonn\t3\nUlm\t-4,25\n", "separated by tabs"},
      {"sep=|\nname|stake\nKöln|1'712.5\nBonn|３\nUlm|-4.25\n", R"(separated by "|")"},
      {"  name   stake\n Köln  1712.5\n Bonn 3 \n Ulm -4.25\n", "separated by spaces"},
      {"name,stake\nKöln,\"1712,5\"\nBonn,3\nUlm,\"-4,25\"\n", "decimal comma"},
      {"name,stake\nKöln,$1712.5\nBonn,$3\nUlm,-$4.25\n", R"(column "stake": its numbers are read without the "$")"},
      {"name,stake\nKöln,1712.5 %\nBonn,3%\nUlm,-4.25 %\n", R"(without the "%")"},
      {"Stakes of March,\n\n# exported\n" + kClean, "begins on line 4"},
      {"name,stake\n,TAO\nKöln,1712.5\nBonn,3\nUlm,-4.25\n", "line 2 is skipped"},
      {"name,stake\nKöln,1712.5\n\uFEFF\"name\",stake\nBonn,3\nUlm,-4.25\n", "lines that repeat the header"},
      {"```csv\n" + kClean + "```\n", "are skipped"},
      {test::in_utf_16(kClean), ""},
      {test::gzipped(kClean.substr(0, 9)) + test::gzipped(kClean.substr(9)), ""}};
  for (const auto& [bytes, note] : forms)
    for (const char* const column : {"", "stake"}) {
      EXPECT_EQ(read(bytes, {.column = column}), kRows) << bytes;
      EXPECT_THAT(input.notes(), HasSubstr(note)) << bytes;
    }
}

TEST_F(Tables, AnEncodingWithoutAMarkMustBeStated) {
  const std::vector<std::pair<std::string, std::string>> forms{{test::in_latin_1(kClean), "windows-1252"},
                                                               {test::in_utf_16(kClean).substr(2), "UTF-16LE"}};
  for (const auto& [bytes, encoding] : forms) {
    EXPECT_THAT(error(bytes), HasSubstr("--format encoding=" + encoding));
    EXPECT_EQ(read(bytes, {.format = {.encoding = encoding}}), kRows);
  }
}

TEST_F(Tables, AQuoteInsideAFieldIsText) {
  EXPECT_THAT(read("disk,price\n5\" floppy,1\n3\",2\n"),
              ElementsAre(testing::_, ElementsAre("5\" floppy", "1"), ElementsAre("3\"", "2")));
}

TEST_F(Tables, ATableWithoutAHeaderKeepsItsFirstRow) {
  EXPECT_THAT(read("0.0,0.0,a\n1,2,b\n"), ElementsAre(ElementsAre("column_1", "column_2", "column_3"),
                                                      ElementsAre("0", "0", "a"), ElementsAre("1", "2", "b")));
  EXPECT_THAT(input.notes(), HasSubstr("line 1 looks like a row"));
  EXPECT_EQ(read("x,s\nb,s\nx,y\n").size(), 4U);
  for (const char* const text : {"land,2019,2020\nFiji,3,4\n", "0,1,2\n5,6,7\n", ",a\n1,2\n", "a,b\nc,d\n"}) {
    EXPECT_EQ(read(text).size(), 2U) << text;
    EXPECT_EQ(input.notes(), "") << text;
  }
}

TEST_F(Tables, TheFormatOverridesEachFinding) {
  EXPECT_THAT(read("7,8\n1,2\n", {.format = {.header_line = 1}}).front(), ElementsAre("7", "8"));
  EXPECT_EQ(read("a,b\n1,2\n", {.format = {.header_line = 0}}).size(), 3U);
  EXPECT_THAT(read("a,b\nc,d\n1,2\n", {.format = {.header_line = 2}}).front(), ElementsAre("c", "d"));
  EXPECT_THAT(read("a;b,c\n1;2,3\n", {.format = {.separator = TableSeparator::comma}}).front(),
              ElementsAre("a;b", "c"));
  EXPECT_THAT(read("a,b\n\xC4\xE0,1\n", {.format = {.encoding = "CP1251"}}).back(), ElementsAre("Да", "1"));
  EXPECT_THAT(read("a;b\nx;1.234\n", {.format = {.decimal_comma = true}}).back(), ElementsAre("x", "1234"));
  EXPECT_EQ(input.notes().find("warning"), std::string::npos);
  EXPECT_THAT(error("a\n1\n", {.format = {.encoding = "none"}}), HasSubstr(R"(the encoding "none" is unknown)"));
}

TEST_F(Tables, AnAmbiguousNumberFollowsItsColumnOrIsRefused) {
  EXPECT_THAT(read("a;b\nx;1.234\ny;2,5\n")[1], ElementsAre("x", "1234"));
  EXPECT_EQ(input.notes().find("warning"), std::string::npos);
  EXPECT_THAT(error("a,b\nx,\"1,234\"\n"), HasSubstr(R"("1,234" is ambiguous)"));
  EXPECT_THAT(error("a;b\nx;1.234\n"), HasSubstr(R"("1.234" is ambiguous)"));
  EXPECT_THAT(read("a,b\nx,1.234\n")[1], ElementsAre("x", "1.234"));
  EXPECT_EQ(input.notes(), "");
}

TEST_F(Tables, AUnitOfOnlySomeNumbersIsNotDropped) {
  EXPECT_EQ(read("a\n1.2 M\n3 M\n950\n"), (Texts{{"a"}, {"1.2 M"}, {"3 M"}, {"950"}}));
}

TEST_F(Tables, AnUnquotedSeparatorIsRefused) {
  EXPECT_THAT(error("a,b,c\n1,2,\n3,4,\n1,234,5,\n"), HasSubstr(":4: 4 fields, but the header has 3"));
  EXPECT_THAT(error("a,b\nx,1,5\ny,2,5\nz,3,5\n"), HasSubstr(":2: 3 fields, but the header has 2"));
}

TEST_F(Tables, ColumnsAreFoundInAnotherCase) {
  const TableReader table{input.write("Miner,Down From,x,X\n1,2,3,4\n")};
  EXPECT_EQ(table.column_index("down_from"), 1U);
  EXPECT_THAT(input.notes(), HasSubstr(R"(column "Down From" is taken for "down_from")"));
  EXPECT_EQ(table.column_index(" X"), 3U);
}

TEST_F(Tables, AKnownLayoutRepeatsItsNotesAndFollowsTheFile) {
  const std::string path = input.write("Stakes in May\n\nname;stake\nUlm;1,5\nBonn;2,5\n");
  EXPECT_THAT(TableReader{path}.header(), ElementsAre("name", "stake"));
  const std::string notes = input.notes();
  ASSERT_NE(notes, "");

  std::string repeated;
  const InputListener listener{[&](const std::string& line) { repeated += line + "\n"; }};
  EXPECT_THAT(TableReader{path}.header(), ElementsAre("name", "stake"));
  EXPECT_EQ(repeated, notes);

  std::ofstream{path} << "town,speed\nUlm,1\n";
  EXPECT_THAT(TableReader{path}.header(), ElementsAre("town", "speed"));
}

TEST_F(Tables, OtherFormatsAreNamed) {
  for (const auto& [bytes, name] : std::vector<std::pair<std::string, std::string>>{
           {"PAR1\x15\x04", "Parquet file; make CSV"},
           {"\x80\x04\x95", "pickle"},
           {"\x93NUMPY\x01", "NumPy"},
           {"BZh91AY&SY", "bzip2"},
           {"[\n [1, 2]]", "JSON"},
           {"<!DOCTYPE html>", "HTML"},
           {"% iris\n@RELATION iris\n", "ARFF"},
           {"+1 1:0.5 3:2\n", "LIBSVM"},
           {std::string(100, '\0'), "binary data"},
           {test::gzipped(kClean).substr(0, 30), "gzip file that ends early"},
           {test::zipped({{"X.npy", ""}}), "archive"}})
    EXPECT_THAT(error(bytes), HasSubstr(name));
}

TEST_F(Tables, ReadsTheSheetOfAWorkbookThatHasTheColumn) {
  const std::string bytes = test::zipped(
      {{"xl/workbook.xml", R"(<workbook><sheet name="Notes" r:id="a"/><sheet name="Data" r:id="b"/></workbook>)"},
       {"xl/_rels/workbook.xml.rels",
        R"(<R><R Id="a" Target="a.xml"/><R Id="b" Target="/xl/b.xml"/><R Id="t" Type="x/sharedStrings" Target="t.xml"/>
           <R Id="s" Type="x/styles" Target="s.xml"/></R>)"},
       {"xl/t.xml", "<sst><si><t>seen</t></si><si><r><t>a, </t></r><r><t>\"b\"</t></r><rPh><t>x</t></rPh></si></sst>"},
       {"xl/s.xml", R"(<s><numFmt numFmtId="164" formatCode="0.0 &quot;days&quot;"/>
                       <cellXfs><xf numFmtId="164"/><xf numFmtId="22"/></cellXfs></s>)"},
       {"xl/a.xml", R"(<w><row><c t="str"><v>remark</v></c></row></w>)"},
       {"xl/b.xml", R"(<w><row r="2"><c r="B2" t="s"><v>0</v></c><c t="inlineStr"><is><t>x</t></is></c>
                       <c t="str"><v>y</v></c></row>
                       <row r="3"><c r="B3" s="1"><v>45382.5</v></c><c r="D3" t="s"><v>1</v></c></row>
                       <row r="5"><c r="B5" s="1"><v>25569</v></c><c s="0"><f>A1</f><v>2.5</v></c></row></w>)"}});
  if (error(bytes).find("build stakemine with") != std::string::npos) GTEST_SKIP() << "needs minizip and Expat";
  EXPECT_EQ(read(bytes),
            (Texts{{"seen", "x", "y"}, {"2024-03-31 12:00:00", "", "a, \"b\""}, {"1970-01-01", "2.5", ""}}));
  EXPECT_THAT(input.notes(), HasSubstr(R"(the sheet "Data" is read)"));
  EXPECT_EQ(read(bytes, {.column = "remark"}), Texts{{"remark"}});
  EXPECT_EQ(read(bytes, {.format = {.sheet = "Notes"}}), Texts{{"remark"}});
  EXPECT_THAT(error(bytes, {.format = {.sheet = "Other"}}), HasSubstr(R"(expected "Notes" or "Data")"));
  EXPECT_THAT(error(bytes.substr(0, 200)), HasSubstr("damaged"));
  EXPECT_EQ(read(test::zipped({{"stakes.csv", kClean}})), kRows);
}

TEST_F(Tables, RefusesFilesBeyondTheLimits) {
  EXPECT_THAT(error("a" + std::string(CsvLimits::kColumns, ',') + "\n"), HasSubstr("more than 65536 columns"));
  const std::string member = test::gzipped(std::string(std::size_t{4} << 20, '\n'));
  std::string huge;
  for (int i = 0; i < 700; ++i) huge += member;
  EXPECT_THAT(error(huge), HasSubstr("more than 1073741824 bytes of text"));
  EXPECT_THAT(error(member, {.memory_bytes = 1e6}), HasSubstr("GB of memory"));
}

// Writes one table in a form that the seed chooses.
class RandomForm {
 public:
  explicit RandomForm(std::uint64_t seed) : random_(seed, Purpose{}, 0, 0) {
    const std::uint64_t columns = 2 + random_.below(5), rows = 3 + random_.below(90);
    separator_ = ",;\t|"[random_.below(4)];
    has_commas_ = flip();
    has_thousands_ = flip();
    quotes_all_ = flip();
    padding_ = flip() ? " " : "";
    end_ = std::string(flip() ? 1 : 0, separator_) + std::array{"\n", "\r\n", "\r"}.at(random_.below(3));
    for (std::uint64_t row = 0; row <= rows; ++row) {
      table.emplace_back();
      for (std::uint64_t column = 0; column < columns; ++column) add_cell(row, column);
      text_ += end_;
      if (random_.below(20) == 0) text_ += end_;
    }
    if (flip()) text_.insert(0, "Export" + end_);
    const std::uint64_t encoding = random_.below(4);
    bytes = text_;
    if (encoding == 0) bytes = test::in_latin_1(text_);
    if (encoding == 0) format.encoding = "windows-1252";
    if (encoding == 1) bytes = test::in_utf_16(text_);
    if (encoding == 2) bytes.insert(0, "\uFEFF");
    if (flip()) bytes = test::gzipped(bytes);
  }

  Texts table;
  std::string bytes;
  TableFormat format;

 private:
  bool flip() { return random_.below(2) == 0; }

  void add_cell(std::uint64_t row, std::uint64_t column) {
    constexpr std::array kTexts{"Köln", "a, b", "x;y", "say \"hi\"", "two\nlines", "St. Mary", "a|b"};
    std::string cell = row == 0 ? fmt::format("größe {}", column) : kTexts.at(random_.below(kTexts.size()));
    table.back().push_back(cell);
    if (row > 0 && column % 2 == 1) {
      const std::uint64_t whole = random_.below(5000), cents = 1 + random_.below(99);
      table.back().back() = fmt::format("{}", std::stod(fmt::format("{}.{:02}", whole, cents)));
      cell = std::to_string(whole);
      if (has_thousands_ && whole >= 1000) cell.insert(1, has_commas_ ? "." : ",");
      cell += fmt::format("{}{:02}", has_commas_ ? ',' : '.', cents);
    }
    if (column > 0) text_ += separator_ + padding_;
    if (!quotes_all_ && cell.find_first_of("\"\n"s + separator_) == std::string::npos) {
      text_ += cell;
      return;
    }
    text_ += '"';
    for (const char byte : cell) text_.append(byte == '"' ? 2 : 1, byte);
    text_ += '"';
  }

  KeyedRandom random_;
  char separator_ = ',';
  bool has_commas_ = false, has_thousands_ = false, quotes_all_ = false;
  std::string padding_, end_, text_;
};

TEST_F(Tables, ARandomTableInARandomFormReadsBackAsItself) {
  for (std::uint64_t seed = 0; seed < 400; ++seed) {
    const RandomForm form{seed};
    ASSERT_EQ(read(form.bytes, {.format = form.format, .column = seed % 2 == 0 ? "" : "größe 1"}), form.table)
        << "seed " << seed;
    ASSERT_EQ(input.notes().find("warning"), std::string::npos) << "seed " << seed << ": " << input.notes();
  }
}

TEST_F(Tables, AConfigMayHaveCommentsAndBeUtf16) {
  const std::string text = "// five\n{\"a\": /* or 6 */ 5, \"b\": \"ö//\"}";
  for (const std::string& bytes : {text, "\uFEFF" + text, test::in_utf_16(text)}) {
    const Value value = parse_commented_json(input.write(bytes));
    EXPECT_EQ(to_json(value), to_json(parse_json(R"({"a": 5, "b": "ö//"})", "")));
    EXPECT_EQ(value.find("a")->line, 2U);
  }
}

TEST_F(Tables, MistakesInAConfigAreNamedInPlainWords) {
  for (const auto& [text, words] :
       std::vector<std::pair<std::string, std::string>>{{"{\"a\": 1,}", "remove that comma"},
                                                        {"[1,]", "remove that comma"},
                                                        {"{“a”: 1}", "curly quotes"},
                                                        {"{\"a\": \"b”\n}", "curly quotes"},
                                                        {"{'a': 1}", "single quotes"},
                                                        {"[True]", "Python"},
                                                        {R"(["C:\data"])", "backslash"},
                                                        {"[\"K\xF6ln\"]", "not UTF-8"}}) {
    const std::string file = input.write(text);
    EXPECT_THAT(test::InputLines::error_of([&] { return parse_commented_json(file); }),
                AllOf(HasSubstr(":1: not JSON: "), HasSubstr(words)));
  }
}

}  // namespace
}  // namespace stakemine::config::table_reader_test
