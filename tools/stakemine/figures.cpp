// SPDX-License-Identifier: Apache-2.0
#include "stakemine/figures.hpp"

#include "stakemine/browser.hpp"
#include "stakemine/core/error.hpp"

#include "report/store/exported_files.hpp"

#include <fstream>
#include <iterator>
#include <map>

#include <fmt/core.h>
#include <unistd.h>

namespace stakemine::tools {
namespace {

using FigureFiles = std::map<std::string, std::string>;  // contents by name

std::string from_base64(std::string_view text) {
  constexpr std::string_view kDigits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  std::string bytes;
  std::size_t bits = 0, count = 0;
  for (const char digit : text.substr(0, text.find('='))) {
    bits = bits << 6 | kDigits.find(digit);
    count += 6;
    if (count >= 8) bytes += static_cast<char>(bits >> (count -= 8));
  }
  return bytes;
}

// Equal charts must give equal files. Spaces replace the dates, because a PDF file refers to its parts by position.
std::string without_dates(std::string pdf) {
  for (const char* key : {"/CreationDate (", "/ModDate ("}) {
    const std::size_t begin = pdf.find(key), end = pdf.find(')', begin);
    if (end != std::string::npos) pdf.replace(begin, end + 1 - begin, end + 1 - begin, ' ');
  }
  return pdf;
}

// A stored page may come from somebody else, so it does not decide where files are written.
const std::string& checked_figure_name(const std::string& name) {
  if (name.empty() || name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") != std::string::npos)
    throw RunError("the page gives a figure a name that is not legal");
  return name;
}

FigureFiles draw_figures(Browser& browser, const std::filesystem::path& page) {
  std::ifstream in{page, std::ios::binary};
  browser.show(std::string{std::istreambuf_iterator<char>{in}, {}});
  if (!browser.evaluate("typeof savedCharts === 'function'").boolean())
    throw UserError(fmt::format("{}: is missing or from an older version; repeat the study", page.string()));
  if (browser.evaluate("document.getElementById('no-charts') !== null").boolean())
    throw UserError(fmt::format("--figures: {} was written without the chart library; its first lines say how to get it",
                                page.string()));
  FigureFiles files;
  const auto text = [](const config::Entry& saved, std::size_t i) { return saved.value.array().at(i).string(); };
  const config::Value tables = browser.evaluate("savedTables()"), charts = browser.evaluate("savedCharts()");
  for (const config::Entry& table : tables.object()) {
    const std::string name = "tables/" + checked_figure_name(table.key);
    files[name + ".md"] = text(table, 0);
    files[name + ".tex"] = text(table, 1);
    files[name + ".csv"] = text(table, 2);
  }
  for (const config::Entry& chart : charts.object()) {
    const std::string& name = checked_figure_name(chart.key);
    files[name + ".svg"] = text(chart, 0);
    files[name + ".png"] = from_base64(text(chart, 1));
    files[name + ".csv"] = text(chart, 2);
    browser.show(text(chart, 3));
    files[name + ".pdf"] = without_dates(from_base64(browser.print()));
  }
  return files;
}

}  // namespace

FigureFolder::FigureFolder(std::filesystem::path folder) : folder_(std::move(folder)) {
  std::error_code error;
  std::filesystem::path existing = std::filesystem::absolute(folder_);
  while (!std::filesystem::exists(existing, error)) existing = existing.parent_path();
  if (!std::filesystem::is_directory(existing, error) || ::access(existing.c_str(), W_OK) != 0)
    throw UserError(
        fmt::format("--figures: {} is not a folder that you can write to; name another one", existing.string()));
  browser_ = find_browser();
}

std::optional<std::vector<std::filesystem::path>> FigureFolder::save(const std::filesystem::path& page,
                                                                     const std::stop_token& stop) const {
  FigureFiles files;
  try {
    Browser browser{browser_, stop};
    files = draw_figures(browser, page);
  } catch (const RunError&) {
    if (!stop.stop_requested()) throw;
    return std::nullopt;
  }
  return report::export_files(folder_, files, Audience::of(page));
}

}  // namespace stakemine::tools
