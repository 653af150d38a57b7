// SPDX-License-Identifier: Apache-2.0
#include "input/table/zip_archive.hpp"

#include "input/table/csv.hpp"
#include "input/text/file_kinds.hpp"
#include "input/text/text_in_memory.hpp"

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
  const ZipArchive& zip;
  const XmlHandlers& handlers;
  XML_Parser parser;
  std::string text{};
  std::size_t depth = 0;
  std::size_t unfinished_bytes = 0;  // of the whole pieces in which no tag or text has ended
  std::exception_ptr error{};

  template <class Work>
  static void guard(void* data, const Work& work) noexcept {
    auto& state = *static_cast<XmlState*>(data);
    try {
      state.unfinished_bytes = 0;
      if (!state.error) work(state);
    } catch (...) {
      state.error = std::current_exception();
      XML_StopParser(state.parser, XML_FALSE);
    }
  }
  static void on_open(void* data, const char* name, const char** attributes) {
    guard(data, [&](XmlState& state) {
      if (++state.depth > kDeepestXmlNesting)
        state.zip.refuse_limit(fmt::format("more than {} nested tags", kDeepestXmlNesting));
      state.text.clear();
      state.handlers.open({without_namespace(name), attributes});
    });
  }
  static void on_close(void* data, const char* name) {
    guard(data, [&](XmlState& state) {
      --state.depth;
      if (state.handlers.close) state.handlers.close(without_namespace(name), state.text);
      state.text.clear();
    });
  }
  static void on_text(void* data, const char* text, int length) {
    guard(data, [&](XmlState& state) {
      state.text.append(text, static_cast<std::size_t>(length));
      if (state.text.size() > CsvLimits::kFieldBytes)
        state.zip.refuse_limit(fmt::format("a text of more than {} bytes", CsvLimits::kFieldBytes));
    });
  }
  // The format forbids these declarations, whose entities could expand without limit.
  static void on_document_type(void* data, const char*, const char*, const char*, int) {
    guard(data, [](XmlState& state) { state.zip.refuse_damage(); });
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
    unz64_file_pos position{};
    if (unzGetFilePos64(opened, &position) != UNZ_OK) refuse_damage();
    std::string plain = plain_name(name.data());
    plain.erase(0, plain.find_first_not_of('/'));
    files_.emplace(std::move(plain),
                   Entry{info.uncompressed_size, static_cast<std::uint64_t>(position.pos_in_zip_directory),
                         static_cast<std::uint64_t>(position.num_of_file)});
  }
}

std::string ZipArchive::plain_name(std::string_view name) {
  std::string plain{name};
  for (char& byte : plain) {
    if (byte == '\\') byte = '/';
    if (byte >= 'A' && byte <= 'Z') byte = static_cast<char>(byte - 'A' + 'a');
  }
  return plain;
}

std::vector<std::string> ZipArchive::names() const {
  std::vector<std::string> all;
  for (const auto& [name, entry] : files_) all.push_back(name);
  return all;
}

void ZipArchive::refuse_limit(std::string_view what) const {
  throw UserError(
      fmt::format("{}: has {}, which is beyond the limit for workbooks; save the table as CSV", path_, what));
}

void ZipArchive::refuse_damage() const {
  refuse_file_kind(path_, "an xlsx workbook or a zip archive that is damaged or has a password",
                   "copy it again, or save the table as CSV");
}

void ZipArchive::read(const std::string& name, const std::function<void(std::string_view)>& take) const {
  const auto file = files_.find(name);
  if (file == files_.end()) refuse_damage();
  const Entry& entry = file->second;
  TextInMemory{path_, std::numeric_limits<double>::infinity()}.check_size(entry.bytes);
  unzFile archive = archive_.get();
  unz64_file_pos position{};  // The types of its members differ between the two kinds of minizip.
  position.pos_in_zip_directory = static_cast<decltype(position.pos_in_zip_directory)>(entry.offset);
  position.num_of_file = static_cast<decltype(position.num_of_file)>(entry.index);
  if (unzGoToFilePos64(archive, &position) != UNZ_OK || unzOpenCurrentFile(archive) != UNZ_OK) refuse_damage();
  std::vector<char> piece(std::size_t{1} << 16);
  std::uint64_t total = 0;
  for (;;) {
    interruption_point();
    const int count = unzReadCurrentFile(archive, piece.data(), static_cast<unsigned>(piece.size()));
    if (count == 0) break;
    total += static_cast<std::uint64_t>(std::max(count, 0));
    if (count < 0 || total > entry.bytes) refuse_damage();
    take({piece.data(), static_cast<std::size_t>(count)});
  }
  // Closing tests the checksum, but only if the stated size was read.
  if (total != entry.bytes || unzCloseCurrentFile(archive) != UNZ_OK) refuse_damage();
}

void ZipArchive::read_xml(const std::string& name, const XmlHandlers& handlers) const {
  const std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> parser{XML_ParserCreate(nullptr), &XML_ParserFree};
  if (!parser) throw std::bad_alloc{};
  XmlState state{*this, handlers, parser.get()};
  XML_SetUserData(parser.get(), &state);
  XML_SetElementHandler(parser.get(), &XmlState::on_open, &XmlState::on_close);
  XML_SetCharacterDataHandler(parser.get(), &XmlState::on_text);
  XML_SetStartDoctypeDeclHandler(parser.get(), &XmlState::on_document_type);
  const auto parse = [&](std::string_view piece) {
    state.unfinished_bytes += piece.size();
    const auto status = XML_Parse(parser.get(), piece.data(), static_cast<int>(piece.size()), piece.empty() ? 1 : 0);
    if (state.error) std::rethrow_exception(state.error);
    if (status != XML_STATUS_OK) refuse_damage();
    // Expat keeps an unfinished tag in memory, and reads it again with each piece.
    if (state.unfinished_bytes > CsvLimits::kFieldBytes)
      refuse_limit(fmt::format("a tag of more than {} bytes", CsvLimits::kFieldBytes));
  };
  read(name, parse);
  parse({});
}

}  // namespace stakemine::config
