// SPDX-License-Identifier: Apache-2.0
#include "core/quoted_cells.hpp"

#include <array>
#include <string_view>

namespace stakemine {
namespace {

// The cells stand between the opening and the closing. The rewording replaces all three.
struct CellQuote {
  std::string_view opening;
  std::string_view closing;
  std::string_view rewording;
  std::string_view never_between{};  // These characters show that the opening belongs to another message.
};

// Keep a row if its message changes, because stored folders have the old wording.
constexpr auto kCellQuotes = std::to_array<CellQuote>({
    {R"(": )", " is so far from the other numbers", R"(": a number is so far from the other numbers)"},
    {R"(": )", " more are so far from the other numbers", R"(": several numbers are so far from the other numbers)"},
    {R"(": )", " is far from its other numbers", R"(": a number is far from its other numbers)"},
    {R"(": ")", R"(" count as two values, but)", R"(": two texts count as two values, but)"},
    {R"(" has the texts )", "; if they mean the same",
     R"(" has other texts than in the first file; if they mean the same)"},
    {R"(" has the median )", "; if 0 stands for", R"(" has another median than in the first file; if 0 stands for)"},
    {R"(" has the median )", "; if the units", R"(" has another median than in the first file; if the units)"},
    {"has no feature for ", ", and ignores this text", "has no feature for one of its texts, and ignores it"},
    {"does not list ", "; rows with an unlisted", "does not list all its texts; rows with an unlisted"},
    {"dates such as ", " fit several orders", "dates fit several orders"},
    {"two numbers in a field, such as ", ", and is taken for texts", "two numbers in a field, and is taken for texts"},
    {"times without a date, such as ", ", and is taken for texts", "times without a date, and is taken for texts"},
    {": ", " looks like a limit of measurement", ": a cell looks like a limit of measurement"},
    {R"( with ")", R"(" in ")", R"( with a missing value in ")", "\""},
    // A study stores the errors of its failed runs.
    {R"(: ")", R"(" is not a number)", ": a cell is not a number"},
    {R"(: ")", R"(" is not a finite number)", ": a cell is not a finite number"},
    {R"(: ")", R"(" is not a date)", ": a cell is not a date"},
    {R"(: ")", R"(" is not index:value)", ": a cell is not index:value"},
    {R"(: ")", R"(" is not a label; each)", ": the first word is not a label; each"},
    {R"(: ")", R"(" is ambiguous; beside)", ": a number is ambiguous; beside"},
    {"false} if it is ", " (`inspect`", "false}, or true (`inspect`"},
    {R"(": )", " has no log1p", R"(": a number has no log1p)"},
});

void reword_quotes(std::string& text, const CellQuote& quote) {
  std::size_t done = 0;
  for (std::size_t closing = text.find(quote.closing); closing != std::string::npos;
       closing = text.find(quote.closing, done)) {
    const std::size_t end = closing + quote.closing.size();
    const std::string_view before = std::string_view{text}.substr(done, closing - done);
    const std::size_t opening = before.rfind(quote.opening);
    if (opening == std::string_view::npos ||
        before.find_first_of(quote.never_between, opening + quote.opening.size()) != std::string_view::npos) {
      done = end;
      continue;
    }
    const std::size_t begin = done + opening;
    text.replace(begin, end - begin, quote.rewording);
    done = begin + quote.rewording.size();
  }
}

}  // namespace

std::string without_quoted_cells(std::string text) {
  for (const CellQuote& quote : kCellQuotes) reword_quotes(text, quote);
  return text;
}

}  // namespace stakemine
