// SPDX-License-Identifier: Apache-2.0
/// Detects changes of the files that configs name, so that a run never mixes old and new input.
#pragma once

#include "stakemine/core/audience.hpp"
#include "stakemine/core/content_hash.hpp"
#include "stakemine/input/input_file.hpp"

#include <map>
#include <string>
#include <vector>

namespace stakemine::config {

/// The hashes of the files that configs name. Const functions may be called from several threads at once.
class InputFiles {
 public:
  InputFiles() = default;
  explicit InputFiles(const std::vector<NamedFile>& files) { add(files); }

  /// Reads and hashes the files that were not added before. Ignores pipes, which can be read only once. \throws
  /// UserError if a file has changed since the config was read.
  void add(const std::vector<NamedFile>& files);
  /// \throws UserError if a file has changed since add().
  void check_unchanged() const;
  /// The hashes in ascending order of the names.
  [[nodiscard]] std::vector<NamedHash> hashes() const;

  /// Returns who may read the results of these inputs. That is everybody, until narrow_audience() is called.
  [[nodiscard]] const Audience& audience() const { return audience_; }
  void narrow_audience(const Audience& audience) { audience_.narrow_to(audience); }

 private:
  struct Content {
    NamedFile file;
    std::string hash;
  };
  std::map<std::string, Content> contents_;
  Audience audience_;
};

}  // namespace stakemine::config
