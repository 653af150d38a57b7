// SPDX-License-Identifier: Apache-2.0
#include "config/table/zip_archive.hpp"

#include "stakemine/config/csv.hpp"

#include "config/table/file_kinds.hpp"
#include "config/table/text_in_memory.hpp"

#include <array>
#include <exception>
#include <vector>

#include <expat.h>
#include <minizip/unzip.h>
#include <sys/stat.h>

namespace stakemine::config {
namespace {

std::string_view without_namespace(std::string_view name) {
  return name.substr(name.find(':') + 1);
}

// Expat is written in C, so an exception of a handler waits here until it has returned.
struct XmlState {
  const XmlHandlers& handlers;
  XML_Parser parser;
  std::string text{};
  std::exception_ptr error{};

  template <class Work>
  static void guard(void* data, const Work& work) noexcept {
    auto& state = *static_cast<XmlState*>(data);
    try {
      if (!state.error) work(state);
    } catch (...) {
      state.error = std::current_exception();
      XML_StopParser(state.parser, XML_FALSE);
    }
  }
  static void on_open(void* data, const char* name, const char** attributes) {
    guard(data, [&](XmlState& state) {
      state.text.clear();
      state.handlers.open({without_namespace(name), attributes});
    });
  }
  static void on_close(void* data, const char* name) {
    guard(data, [&](XmlState& state) {
      if (state.handlers.close) state.handlers.close(without_namespace(name), state.text);
    });
  }
  // A text beyond the limit of a field is cut behind that limit, so that the reader of the table refuses it.
  static void on_text(void* data, const char* text, int length) {
    guard(data, [&](XmlState& state) {
      if (state.text.size() <= CsvLimits::kFieldBytes) state.text.append(text, static_cast<std::size_t>(length));
    });
  }
};

}  // namespace

std::string_view XmlTag::attribute(std::string_view wanted) const {
  for (const char* const* pair = attributes; *pair != nullptr; pair += 2)
    if (without_namespace(pair[0]) == wanted) return pair[1];
  return {};
}

ZipArchive::ZipArchive(const std::string& path) : path_(path) {
  if (struct ::stat about{}; ::stat(path.c_str(), &about) != 0 || !S_ISREG(about.st_mode))
    refuse_file_kind(path, "a pipe with an xlsx workbook or another zip archive", "write it to a file first");
  unzFile opened = unzOpen64(path.c_str());
  if (opened == nullptr) refuse_damage();
  archive_.reset(opened, &unzClose);
  for (int status = unzGoToFirstFile(opened); status == UNZ_OK; status = unzGoToNextFile(opened)) {
    unz_file_info64 info{};
    std::array<char, 1024> name{};
    if (unzGetCurrentFileInfo64(opened, &info, name.data(), name.size() - 1, nullptr, 0, nullptr, 0) != UNZ_OK)
      refuse_damage();
    files_.emplace(name.data(), info.uncompressed_size);
  }
}

void ZipArchive::refuse_damage() const {
  refuse_file_kind(path_, "an xlsx workbook or a zip archive that is damaged or has a password",
                   "copy it again, or save the table as CSV");
}

void ZipArchive::read(const std::string& name, const std::function<void(std::string_view)>& take) const {
  const auto file = files_.find(name);
  if (file == files_.end()) refuse_damage();
  TextInMemory{path_, std::numeric_limits<double>::infinity()}.check_size(file->second);
  unzFile archive = archive_.get();
  // The arguments of unzLocateFile differ between the two kinds of minizip, so this searches the name itself.
  std::array<char, 1024> current{};
  for (int status = unzGoToFirstFile(archive);; status = unzGoToNextFile(archive)) {
    current.fill('\0');
    unz_file_info64 info{};
    if (status != UNZ_OK ||
        unzGetCurrentFileInfo64(archive, &info, current.data(), current.size() - 1, nullptr, 0, nullptr, 0) != UNZ_OK)
      refuse_damage();
    if (name == current.data()) break;
  }
  if (unzOpenCurrentFile(archive) != UNZ_OK) refuse_damage();
  std::vector<char> piece(std::size_t{1} << 16);
  for (std::uint64_t total = 0;;) {
    interruption_point();
    const int count = unzReadCurrentFile(archive, piece.data(), static_cast<unsigned>(piece.size()));
    if (count == 0) break;
    total += static_cast<std::uint64_t>(std::max(count, 0));
    if (count < 0 || total > file->second) refuse_damage();
    take({piece.data(), static_cast<std::size_t>(count)});
  }
  if (unzCloseCurrentFile(archive) != UNZ_OK) refuse_damage();  // tests the checksum
}

void ZipArchive::read_xml(const std::string& name, const XmlHandlers& handlers) const {
  const std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> parser{XML_ParserCreate(nullptr), &XML_ParserFree};
  if (!parser) throw std::bad_alloc{};
  XmlState state{handlers, parser.get()};
  XML_SetUserData(parser.get(), &state);
  XML_SetElementHandler(parser.get(), &XmlState::on_open, &XmlState::on_close);
  XML_SetCharacterDataHandler(parser.get(), &XmlState::on_text);
  const auto parse = [&](std::string_view piece) {
    const auto status = XML_Parse(parser.get(), piece.data(), static_cast<int>(piece.size()), piece.empty() ? 1 : 0);
    if (state.error) std::rethrow_exception(state.error);
    if (status != XML_STATUS_OK) refuse_damage();
  };
  read(name, parse);
  parse({});
}

}  // namespace stakemine::config
