// SPDX-License-Identifier: Apache-2.0
/// Says in plain words what people usually get wrong when they type or paste JSON.
#pragma once

#include <string>
#include <string_view>

namespace stakemine::config {

/// Returns the cause and the remedy if the parser has stopped at text that begins with the bytes `last`, or nothing.
[[nodiscard]] inline std::string_view mistake_of_unknown_literal(std::string_view last) {
  if (last.starts_with('\'')) return R"(single quotes; write names and texts in double quotes ("))";
  if (last.starts_with('#')) return "a comment with #; in a file, begin a comment with //";
  if (last.starts_with('/')) return "a comment, which only a file may have; remove it";
  if (last.starts_with('`')) return "a code fence (```); remove the lines with it";
  if (last.starts_with("\u00A0")) return "a no-break space, as web pages have them; replace it by an ordinary space";
  if (last == "NaN" || last == "Inf") return "NaN or Infinity, as Python writes them; write a number or null";
  if (last == "Tru" || last == "Fal" || last == "Non") return "a word of Python; write true, false or null";
  return {};
}

/// \param message of nlohmann's parser. \param token what it read last. \param upcoming the bytes after the token.
/// \return cause and remedy; empty for any other mistake.
[[nodiscard]] inline std::string_view usual_json_mistake(std::string_view message, std::string_view token,
                                                         std::string_view upcoming) {
  const auto has = [](std::string_view text, std::string_view part) { return text.find(part) != std::string::npos; };
  message = message.substr(0, message.find("; last read"));
  // The parser stops at the first byte of a character that it does not expect.
  const std::string last = token.empty() ? "" : token.back() + std::string{upcoming.substr(0, 2)};
  const bool is_unknown = has(message, "invalid literal"), is_in_text = has(message, "invalid string");
  for (const std::string_view quote : {"“", "”", "„", "‘", "’"})
    if ((is_unknown && last == quote) || (is_in_text && has(token, quote)))
      return R"(curly quotes, as a word processor writes them; replace them by straight quotes (") in a text editor)";
  if (has(message, "unexpected '}'; expected string literal") || has(message, "unexpected ']'; expected '[', '{'"))
    return "nothing follows the last comma before this bracket; remove that comma";
  // A parser that has read a whole value expects a bracket only if it finds no comma.
  if (message.ends_with("; expected '}'") || message.ends_with("; expected ']'"))
    for (const std::string_view value : {" literal;", "unexpected '{'", "unexpected '['"})
      if (has(message, value) && has(message, "unexpected"))
        return "a comma is missing before this key or value; add it";
  if (token.empty() && (has(message, "unexpected end of input") || has(message, "an empty input")))
    return "it is empty; if a command was to write it, see the error of that command";
  if (has(message, "ill-formed UTF-8")) return "a text that is not UTF-8; save the file with the encoding UTF-8";
  if (has(message, "after backslash") || has(message, "must be followed by 4 hex digits"))
    return R"(a backslash in a text; write it twice (\\), or write a path with "/")";
  return is_unknown ? mistake_of_unknown_literal(last) : std::string_view{};
}

}  // namespace stakemine::config
