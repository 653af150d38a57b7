// SPDX-License-Identifier: Apache-2.0
/// Tracks the current place in a config while it is read, and collects all errors of a file, so that the user sees them
/// at once.
#pragma once

#include "stakemine/config/relief.hpp"
#include "stakemine/input/input_file.hpp"
#include "stakemine/input/range.hpp"
#include "stakemine/input/units.hpp"
#include "stakemine/input/value.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::config {

/// Properties of a field besides its name, type and text.
struct FieldOptions {
  Dimension dimension = Dimension::none;
  Range range = {};
  bool required = false;
  bool null_is_absent = false;  ///< whether an optional field may be written as null
  Relief relief = {};
  bool may_follow_stake = false;  ///< whether a quantity may have the distribution "by_stake"
  /// Whether the value in this struct was not given, but follows from other keys. The resolved config then omits it.
  bool (*is_assumed)(const void* object) = nullptr;
};

class FamilyBase;
struct MemberInfo;

/// A choice of a member that is in no table, because a program or Python has set it in code.
struct UnlistedChoice {
  const FamilyBase* family = nullptr;
  const MemberInfo* member = nullptr;
  const void* row = nullptr;  ///< the Member that contains `member`
  std::shared_ptr<const void> options;
  bool is_replaced = false;  ///< whether an edit chooses the member at this place anew
};
/// By JSON pointer.
using UnlistedChoices = std::map<std::string, UnlistedChoice>;

struct Mistake {
  std::uint32_t line = 0;
  std::string pointer{};
  std::string text{};                 ///< the whole line of the error
  std::optional<Entry> respelled{};  ///< a misspelt key in its legal spelling, with its value
};

/// The current place in a document that is being read. Reading continues after errors. Not thread-safe.
class Reader {
 public:
  /// \param file name of the document in errors. \param directory folder against which relative paths are resolved.
  Reader(std::string file, std::string directory);

  /// Records the error `file:line: /pointer: message`, which must be one line. After 50 errors, further ones are only
  /// counted.
  void error(const Value& at, std::string_view message);
  /// Records an error for a key below the current place.
  void error_at(std::string_view key, const Value& at, std::string_view message);
  /// Notes the key that the last error's unknown key stands for.
  void respell(Entry entry);

  [[nodiscard]] std::size_t error_count() const { return error_count_; }
  /// \throws UserError with all recorded errors, in the order of the file, if there are any.
  void throw_if_errors() const;

  [[nodiscard]] const std::string& file() const { return file_; }
  [[nodiscard]] const std::string& directory() const { return directory_; }
  [[nodiscard]] const std::string& pointer() const { return pointer_; }

  /// Makes a key or an index the current place for the lifetime of the returned object.
  class [[nodiscard]] Step {
   public:
    Step(Reader& reader, std::string_view token);
    ~Step();
    Step(const Step&) = delete;
    Step& operator=(const Step&) = delete;

   private:
    Reader& reader_;
    std::size_t length_;
  };
  Step enter(std::string_view key) { return Step{*this, key}; }
  Step enter(std::size_t index) { return Step{*this, std::to_string(index)}; }

  /// The files that the document has named so far.
  std::vector<NamedFile> files;
  /// The pointers of the fields that the document has had so far. Of a list, only the first 100 elements count.
  std::vector<std::string> written;
  /// A required key of the root that the document may leave out, because the program has a value for it.
  std::string preset_key;
  /// Keys of the root whose lists have already been read element by element.
  std::vector<std::string> already_read;
  /// Whether `key` at the current place is one of them.
  [[nodiscard]] bool was_read(std::string_view key) const;

  /// The choices that the document's object had before it was written. The document may name these members too.
  UnlistedChoices unlisted;

  /// Options that fields of dimension `inherited` take from the surrounding field.
  FieldOptions inherited;
  /// Returns `inherited` for fields of dimension `inherited`, and the given options for others. If such a field has a
  /// lower bound of its own, it keeps its range.
  [[nodiscard]] FieldOptions resolve(const FieldOptions& options) const;

 private:
  std::string file_;
  std::string directory_;
  std::string pointer_;
  std::vector<Mistake> mistakes_;
  std::size_t error_count_ = 0;
};

}  // namespace stakemine::config
