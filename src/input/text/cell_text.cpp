// SPDX-License-Identifier: Apache-2.0
#include "input/text/cell_text.hpp"

#include "core/printable.hpp"
#include "input/text/code_points.hpp"

#include <algorithm>
#include <array>

namespace stakemine::config {
namespace {

using std::string_view_literals::operator""sv;

// 0x1A ends the files of DOS.
constexpr std::array kBlanks{" "sv,      "\t"sv,     "\0"sv,     "\x1A"sv,   "\u00A0"sv, "\u2009"sv,
                             "\u200B"sv, "\u200E"sv, "\u200F"sv, "\u202F"sv, "\u3000"sv, "\uFEFF"sv};

constexpr std::array<std::string_view, 16> kUsualMissingTexts{
    "NA", "N/A", "n/a", "na", "NaN", "nan", "NULL", "null", "None", "#N/A", "?", "-", ".", "--", "k.A.", "n.a."};

// A German Excel writes the last four of these errors.
constexpr std::array<std::string_view, 14> kSpreadsheetErrors{"#N/A",  "#DIV/0!", "#VALUE!", "#REF!",  "#NAME?",
                                                              "#NUM!", "#NULL!",  "#SPILL!", "#CALC!", "#ERROR!",
                                                              "#NV",   "#WERT!",  "#BEZUG!", "#ZAHL!"};

bool is_visible_ascii(char byte) {
  return byte > ' ' && byte < 0x7F;
}

bool is_small_letter(char byte) {
  return byte >= 'a' && byte <= 'z';
}

bool is_capital_letter(char byte) {
  return byte >= 'A' && byte <= 'Z';
}

bool is_of_word(char byte) {
  return is_small_letter(byte) || is_capital_letter(byte) || (byte >= '0' && byte <= '9') ||
         static_cast<unsigned char>(byte) >= 0x80;
}

// Unicode does not decompose these letters.
char32_t without_stroke(char32_t letter) {
  constexpr std::u32string_view kStroked = U"łøđħıŧ", kPlain = U"lodhit";
  const std::size_t index = kStroked.find(letter);
  return index == std::u32string_view::npos ? letter : kPlain[index];
}

// Only these accents are dropped. Without their marks, different words of Japanese or Hindi would be equal.
bool is_accent(char32_t point) {
  return point >= 0x300 && point < 0x370;
}

std::string plain_letters(std::string_view text) {
  const std::string folded = folded_text(text);
  std::string plain;
  for (std::string_view rest = folded; !rest.empty();) {
    const char32_t letter = take_code_point(rest);
    if (!is_accent(letter)) append_utf8(without_stroke(letter), plain);
  }
  return plain;
}

// Gives the result of plain_letters() for ASCII, which nearly all cells are, at a tenth of the cost.
std::string small_letters(std::string_view ascii) {
  std::string small{ascii};
  for (char& byte : small)
    if (is_capital_letter(byte)) byte = static_cast<char>(byte - 'A' + 'a');
  return small;
}

}  // namespace

std::string_view trimmed(std::string_view text) noexcept {
  while (!text.empty() && !is_visible_ascii(text.front())) {
    const auto* const blank =
        std::ranges::find_if(kBlanks, [&](auto candidate) { return text.starts_with(candidate); });
    if (blank == kBlanks.end()) break;
    text.remove_prefix(blank->size());
  }
  while (!text.empty() && !is_visible_ascii(text.back())) {
    const auto* const blank = std::ranges::find_if(kBlanks, [&](auto candidate) { return text.ends_with(candidate); });
    if (blank == kBlanks.end()) break;
    text.remove_suffix(blank->size());
  }
  return text;
}

std::string spelling_key(std::string_view text) {
  std::string key = is_ascii(text) ? small_letters(text) : plain_letters(text);
  if (key.size() > 1 && key.back() == '.') key.pop_back();
  return key;
}

std::string name_key(std::string_view name) {
  std::string key = spelling_key(name);
  std::erase_if(key, [](char byte) { return !is_of_word(byte); });
  return key;
}

std::vector<std::string> words_of_name(std::string_view name) {
  std::vector<std::string> words;
  char before = ' ';
  for (const char byte : name) {
    if (is_of_word(byte)) {
      if (!is_of_word(before) || (is_small_letter(before) && is_capital_letter(byte))) words.emplace_back();
      words.back() += byte;
    }
    before = byte;
  }
  return words;
}

std::span<const std::string_view> usual_missing_texts() {
  return kUsualMissingTexts;
}

bool is_usual_missing_text(std::string_view text) {
  return std::ranges::find(kUsualMissingTexts, text) != kUsualMissingTexts.end() || is_spreadsheet_error(text);
}

bool is_spreadsheet_error(std::string_view text) {
  return text.starts_with('#') && std::ranges::find(kSpreadsheetErrors, text) != kSpreadsheetErrors.end();
}

std::optional<bool> truth_of(std::string_view text) {
  if (text == "true" || text == "True" || text == "TRUE") return true;
  if (text == "false" || text == "False" || text == "FALSE") return false;
  return std::nullopt;
}

std::string shown_text(std::string_view text) {
  constexpr std::size_t kShown = 40;
  std::size_t cut = std::min(kShown, text.size());
  while (cut > 0 && cut < text.size() && is_continuation_byte(text[cut])) --cut;
  const std::string shown = printable(text.substr(0, cut));
  return cut < text.size() ? shown + "…" : shown;
}

}  // namespace stakemine::config
