// SPDX-License-Identifier: Apache-2.0
/// Reads the files in a zip archive, and the XML in them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

/// Describes an opening tag. Names are without their namespace.
struct XmlTag {
  std::string_view name;
  const char* const* attributes = nullptr;  ///< names and values in turn, then null

  /// Returns an empty text if the tag does not have the attribute.
  [[nodiscard]] std::string_view attribute(std::string_view wanted) const;
};

struct XmlHandlers {
  std::function<void(const XmlTag&)> open;
  /// Gets the tag's name, and the text since the last opening tag.
  std::function<void(std::string_view name, std::string_view text)> close{};
};

/// The tags of an XML file may nest this deep. CsvLimits::kFieldBytes limits the size of a tag and of a text.
inline constexpr std::size_t kDeepestXmlNesting = 64;

/// Files are known by their plain_name(). All functions throw UserError if the archive is damaged or passes a limit.
class ZipArchive {
 public:
  explicit ZipArchive(const std::string& path);

  /// Returns the name in small letters, with "/" for each backslash, because programs differ in both.
  [[nodiscard]] static std::string plain_name(std::string_view name);

  [[nodiscard]] const std::string& path() const { return path_; }
  [[nodiscard]] std::vector<std::string> names() const;
  [[nodiscard]] bool has(const std::string& name) const { return files_.contains(name); }
  /// Returns the unpacked size of a file that the archive has.
  [[nodiscard]] std::uint64_t bytes_of(const std::string& name) const { return files_.find(name)->second.bytes; }
  /// Passes on the bytes of a file in pieces. A file of more than kMostUnpackedBytes is refused.
  void read(const std::string& name, const std::function<void(std::string_view)>& take) const;
  void read_xml(const std::string& name, const XmlHandlers& handlers) const;

  [[noreturn]] void refuse_damage() const;
  /// \param what such as "more than 64 nested tags".
  [[noreturn]] void refuse_limit(std::string_view what) const;

 private:
  struct Entry {
    std::uint64_t bytes = 0;
    std::uint64_t offset = 0, index = 0;  // in the archive's directory
  };

  std::string path_;
  std::shared_ptr<void> archive_;
  std::multimap<std::string, Entry> files_;
};

}  // namespace stakemine::config
