// SPDX-License-Identifier: Apache-2.0
#include "input/text/cell_text.hpp"

#include "core/printable.hpp"
#include "input/json/quoted.hpp"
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

std::string from_windows_1252(std::string_view text) {
  // These are the characters 0x80 to 0x9F of Windows-1252. All others have the same numbers as in Unicode.
  constexpr std::u32string_view kOwn = U"€\uFFFD‚ƒ„…†‡ˆ‰Š‹Œ\uFFFDŽ\uFFFD\uFFFD‘’“”•–—˜™š›œ\uFFFDžŸ";
  static_assert(kOwn.size() == 32);
  std::string converted;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    append_utf8(byte >= 0x80 && byte < 0xA0 ? kOwn[byte - 0x80U] : char32_t{byte}, converted);
  }
  return converted;
}

// Returns the small letter without its accent.
char32_t plain_letter(char32_t letter) {
  // These are the plain forms of the letters U+00C0 to U+017F. A space stands for a letter that has none.
  constexpr std::string_view kLatin =
      "aaaaaa ceeeeiiii nooooo ouuuuy  aaaaaa ceeeeiiii nooooo ouuuuy y"
      "aaaaaaccccccccddddeeeeeeeeeegggggggghhhhiiiiiiiiii  jjkk lllllll"
      "lllnnnnnn   oooooo  rrrrrrssssssssttttttuuuuuuuuuuuuwwyyyzzzzzz ";
  static_assert(kLatin.size() == 0x180 - 0xC0);
  letter = narrow_form(letter);
  if (letter >= 0xC0 && letter < 0x180 && kLatin[letter - 0xC0] != ' ')
    return static_cast<char32_t>(kLatin[letter - 0xC0]);
  if ((letter >= U'A' && letter <= U'Z') || (letter >= U'Α' && letter <= U'Ω') || (letter >= U'А' && letter <= U'Я'))
    letter += 0x20;
  if (letter == U'й') return U'и';
  return letter == U'ё' || letter == U'Ё' ? U'е' : letter;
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

bool is_utf8(std::string_view text) {
  while (!text.empty()) {
    if (static_cast<unsigned char>(text.front()) < 0x80) {
      text.remove_prefix(1);
      continue;
    }
    // A valid character is written in the one way in which append_utf8() writes it.
    const std::string_view from = text;
    const char32_t point = take_code_point(text);
    std::string written;
    append_utf8(point, written);
    const bool is_surrogate = point >= 0xD800 && point < 0xE000;
    if (is_surrogate || point > 0x10FFFF || written != from.substr(0, from.size() - text.size())) return false;
  }
  return true;
}

std::string clean_text(std::string_view text) {
  text = trimmed(text);
  return is_utf8(text) ? std::string{text} : std::string{trimmed(from_windows_1252(text))};
}

std::string spelling_key(std::string_view text) {
  std::string key;
  while (!text.empty()) {
    const char32_t letter = take_code_point(text);
    const bool is_accent = letter >= 0x300 && letter < 0x370;
    const bool is_direction_mark = (letter >= 0x200B && letter <= 0x200F) || (letter >= 0x202A && letter <= 0x202E) ||
                                   (letter >= 0x2066 && letter <= 0x2069);
    if (!is_accent && !is_direction_mark) append_utf8(letter == 0xA0 ? U' ' : plain_letter(letter), key);
  }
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
