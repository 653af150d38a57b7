// SPDX-License-Identifier: Apache-2.0
/// Keeps results as private as the files that they were made from.
#pragma once

#include <filesystem>

namespace stakemine {

/// Says who may read a file besides its owner: everybody, one group, or nobody. An audience only takes rights away,
/// so the umask still applies. It is enough to close a folder, because that hides all files in it.
class Audience {
 public:
  /// Admits everybody.
  Audience() = default;
  /// Returns those who can read `source` by its mode, its access control list, and all folders above it. Symbolic links
  /// are followed. A pipe, and a path that cannot be examined, give nobody.
  [[nodiscard]] static Audience of(const std::filesystem::path& source);

  [[nodiscard]] bool is_everybody() const { return kind_ == Kind::everybody; }
  /// Keeps only those who also belong to `other`.
  void narrow_to(const Audience& other);

  /// Returns the part of `mode` with which a new file or folder at `path` admits only this audience.
  [[nodiscard]] unsigned mode_for_new(const std::filesystem::path& path, unsigned mode) const;
  /// Takes the rights of all others from a folder, if it exists. \throws UserError if its mode cannot be changed.
  void close_folder(const std::filesystem::path& folder) const;
  /// Does the same for an open file, unless it is a pipe or a device. \param name is used in the error message.
  void close_file(int descriptor, const std::filesystem::path& name) const;

 private:
  enum class Kind { everybody, group, nobody };
  explicit Audience(Kind kind, unsigned group = 0) : kind_(kind), group_(group) {}
  [[nodiscard]] static Audience with_right(const std::filesystem::path& path, unsigned right);
  [[nodiscard]] unsigned without_others(unsigned mode, unsigned group, bool has_control_list) const;

  Kind kind_ = Kind::everybody;
  unsigned group_ = 0;  // is used only with Kind::group
};

}  // namespace stakemine
