// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/page_parts.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/content_hash.hpp"
#include "stakemine/core/digest.hpp"

#include "report/page_data/hub_page.hpp"
#include "report/store/written_files.hpp"

#include <string>

#include <fmt/core.h>

// The assembler embeds the files in the library as they are. StakemineWeb.cmake writes page_files.inc, which names
// them, and recompiles this source when one of them changes.
#define STAKEMINE_EMBED(name, file)                                                                             \
  __asm__(".section .rodata\n.global stakemine_report_" #name "\nstakemine_report_" #name ":\n.incbin \"" file  \
          "\"\n.global stakemine_report_" #name "_end\nstakemine_report_" #name "_end:\n.byte 0\n.previous\n"); \
  extern "C" const char stakemine_report_##name[], stakemine_report_##name##_end[]

#include "page_files.inc"

namespace stakemine::report {
namespace {

#define STAKEMINE_EMBEDDED(name)             \
  (std::string_view{stakemine_report_##name, \
                    static_cast<std::size_t>(stakemine_report_##name##_end - stakemine_report_##name)})

std::string escaped(std::string_view text) {
  std::string markup;
  for (const char character : text) {
    switch (character) {
      case '<':
        markup += "&lt;";
        break;
      case '>':
        markup += "&gt;";
        break;
      case '&':
        markup += "&amp;";
        break;
      default:
        markup += character;
    }
  }
  return markup;
}

std::string licenses() {
  if (STAKEMINE_EMBEDDED(echarts_dist_echarts_min_js).empty()) return "This page contains no software of others.";
  std::string text = "Apache ECharts, which draws the charts of this page\n\n";
  text += STAKEMINE_EMBEDDED(echarts_notice);
  text += '\n';
  text += STAKEMINE_EMBEDDED(echarts_license);
  text += "\nd3.js, parts of which are in Apache ECharts\n\n";
  text += STAKEMINE_EMBEDDED(echarts_licenses_license_d3);
  text += "\nZRender, which is in Apache ECharts\n\n";
  text += STAKEMINE_EMBEDDED(zrender_license);
  return escaped(text);
}

// The first line of each of our own files is its licence comment, which the page does not need.
std::string_view without_first_line(std::string_view text) {
  return text.substr(text.find('\n') + 1);
}

// Joins the files that pages.json lists for one slot of a page. If it lists none, those of a run's page apply.
std::string joined_files(PageKind kind, std::string_view slot) {
  struct PageFile {
    PageKind kind;
    std::string_view slot, text;
  };
#define STAKEMINE_PAGE_FILE(page, part, name) (PageFile{PageKind::page, #part, STAKEMINE_EMBEDDED(name)})
  static const PageFile files[] = {STAKEMINE_PAGE_FILES};
  std::string text;
  for (const PageFile& file : files)
    if (file.kind == kind && file.slot == slot) text += without_first_line(file.text);
  if (text.empty() && kind != PageKind::run) return joined_files(PageKind::run, slot);
  STAKEMINE_ASSERT(!text.empty(), "a template has a slot that nothing fills");
  return text;
}

}  // namespace

void assemble_page(std::ostream& out, PageKind kind, std::string_view data) {
  // The page's security policy runs only scripts with this nonce, which text from a config cannot predict. It is a hash
  // of the data, so that equal runs give equal pages.
  const std::string nonce = fmt::format("{:016x}", hash_text(data));
  ContentHash hash;
  const auto put = [&](std::string_view text) {
    hash.add(text);
    out << text;
  };
  const auto fill = [&](std::string_view slot) {
    if (slot == "nonce") return put(nonce);
    if (slot == "data") return put(data);
    if (slot == "echarts") return put(STAKEMINE_EMBEDDED(echarts_dist_echarts_min_js));
    return put(slot == "licenses" ? licenses() : joined_files(kind, slot));
  };
  const std::string frame = joined_files(kind, "frame");
  std::string_view rest = frame;
  for (std::size_t open = rest.find("{{"); open != std::string_view::npos; open = rest.find("{{")) {
    const std::size_t close = rest.find("}}", open);
    STAKEMINE_ASSERT(close != std::string_view::npos, "a template has a slot that doesn't close");
    put(rest.substr(0, open));
    fill(rest.substr(open + 2, close - open - 2));
    rest.remove_prefix(close + 2);
  }
  put(rest);
  out << last_line_of_page(hash.text());
}

const HubPage& hub_page() {
  static const HubPage page{.html = joined_files(PageKind::hub, "frame"),
                            .style = joined_files(PageKind::hub, "style"),
                            .script = joined_files(PageKind::hub, "script")};
  return page;
}

}  // namespace stakemine::report
