// SPDX-License-Identifier: Apache-2.0
/// The files in a zip archive, and the XML in them.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace stakemine::config {

/// An opening tag. Names are without their namespace.
struct XmlTag {
  std::string_view name;
  const char* const* attributes = nullptr;  ///< names and values in turn, then null

  /// Empty if the tag does not have it.
  [[nodiscard]] std::string_view attribute(std::string_view wanted) const;
};

struct XmlHandlers {
  std::function<void(const XmlTag&)> open;
  /// Gets the tag's name, and the text since the last opening tag.
  std::function<void(std::string_view name, std::string_view text)> close{};
};

/// All functions throw UserError if the archive is damaged.
class ZipArchive {
 public:
  explicit ZipArchive(const std::string& path);

  /// The names of the files, with their unpacked sizes.
  [[nodiscard]] const std::map<std::string, std::uint64_t>& files() const { return files_; }
  /// Passes on the bytes of a file in pieces. A file of more than kMostUnpackedBytes is refused.
  void read(const std::string& name, const std::function<void(std::string_view)>& take) const;
  void read_xml(const std::string& name, const XmlHandlers& handlers) const;

  [[noreturn]] void refuse_damage() const;

 private:
  std::string path_;
  std::shared_ptr<void> archive_;
  std::map<std::string, std::uint64_t> files_;
};

}  // namespace stakemine::config
