// SPDX-License-Identifier: Apache-2.0
/// Writing and reading JSON objects with one list of their members: `members_of(io, report)` calls io(key, member) for
/// each member, and `io` either writes it (MembersWriter) or reads it back (MembersReader).
#pragma once

#include "stakemine/incentive/ledger.hpp"
#include "stakemine/input/value.hpp"

#include "report/store/json_members.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

/// Writes members into the JSON object that is open.
class MembersWriter {
 public:
  template <class T>
  using Of = const T;

  explicit MembersWriter(config::JsonWriter& json) : json_(json), members_(json) {}

  void operator()(std::string_view key, const std::string& text) { members_.text(key, text); }
  void operator()(std::string_view key, bool flag) { members_.flag(key, flag); }
  void operator()(std::string_view key, std::uint64_t count) { members_.count(key, count); }
  void operator()(std::string_view key, std::uint32_t count) { members_.count(key, count); }
  void operator()(std::string_view key, double number) { members_.number(key, number); }
  void operator()(std::string_view key, const std::optional<double>& number) { members_.number(key, number); }
  /// Writes null if only the inner value is absent.
  void operator()(std::string_view key, const std::optional<std::optional<double>>& number);
  void operator()(std::string_view key, const std::vector<std::string>& texts) { members_.texts(key, texts); }
  void operator()(std::string_view key, const std::vector<double>& numbers) { members_.numbers(key, numbers); }
  void operator()(std::string_view key, const std::vector<std::uint64_t>& counts) { members_.counts(key, counts); }
  /// Writes the exact number: as a number if it fits 64 bits, otherwise as a string of digits.
  void operator()(std::string_view key, incentive::Money money);
  template <class Report>
  void operator()(std::string_view key, const Report& report) {
    group(key, [&](MembersWriter& inner) { members_of(inner, report); });
  }
  template <class Report>
  void operator()(std::string_view key, const std::optional<Report>& report) {
    if (report) (*this)(key, *report);
  }
  template <class Report>
  void operator()(std::string_view key, const std::vector<Report>& list) {
    json_.key(key);
    json_.begin_array();
    for (const Report& report : list) {
      json_.begin_object();
      members_of(*this, report);
      json_.end_object();
    }
    json_.end_array();
  }
  /// Writes a list or a text, and nothing if it is empty.
  template <class List>
  void unless_empty(std::string_view key, const List& list) {
    if (!list.empty()) (*this)(key, list);
  }
  /// Writes the report only if `flag` is true.
  template <class Report>
  void only_if(bool flag, std::string_view key, const Report& report) {
    if (flag) (*this)(key, report);
  }
  /// Writes an object that has no struct of its own.
  template <class Members>
  void group(std::string_view key, Members members) {
    json_.key(key);
    json_.begin_object();
    members(*this);
    json_.end_object();
  }
  /// Writes a value that is derived or constant. Reading ignores it.
  void write_only(std::string_view key, const char* text) { members_.text(key, text); }
  void write_only(std::string_view key, bool flag) { members_.flag(key, flag); }

 private:
  config::JsonWriter& json_;
  JsonMembers members_;
};

/// Sets members from a JSON object. Members whose keys are absent keep their values. \throws UserError if a value has
/// a kind that stakemine does not write.
class MembersReader {
 public:
  template <class T>
  using Of = T;

  /// \param file the name of the file, for error messages.
  MembersReader(const config::Value& object, const std::string& file) : object_(object), file_(file) {}

  void operator()(std::string_view key, std::string& text);
  void operator()(std::string_view key, bool& flag);
  void operator()(std::string_view key, std::uint64_t& count);
  void operator()(std::string_view key, std::uint32_t& count);
  void operator()(std::string_view key, double& number);
  void operator()(std::string_view key, std::optional<double>& number);
  void operator()(std::string_view key, std::optional<std::optional<double>>& number);
  void operator()(std::string_view key, std::vector<std::string>& texts);
  void operator()(std::string_view key, std::vector<double>& numbers);
  void operator()(std::string_view key, std::vector<std::uint64_t>& counts);
  void operator()(std::string_view key, incentive::Money& money);
  template <class Report>
  void operator()(std::string_view key, Report& report) {
    group(key, [&](MembersReader& inner) { members_of(inner, report); });
  }
  template <class Report>
  void operator()(std::string_view key, std::optional<Report>& report) {
    group(key, [&](MembersReader& inner) { members_of(inner, report.emplace(Report{})); });
  }
  template <class Report>
  void operator()(std::string_view key, std::vector<Report>& list) {
    for (MembersReader& item : objects(key)) members_of(item, list.emplace_back());
  }
  template <class List>
  void unless_empty(std::string_view key, List& list) {
    if (object_.find(key) != nullptr) (*this)(key, list);
  }
  template <class Report>
  void only_if(bool& flag, std::string_view key, Report& report) {
    flag = object_.find(key) != nullptr;
    (*this)(key, report);
  }
  template <class Members>
  void group(std::string_view key, Members members) {
    const config::Value* const value = object_.find(key);
    if (value == nullptr) return;
    MembersReader inner{expect(key, *value, value->is_object()), file_};
    members(inner);
  }
  template <class T>
  void write_only(std::string_view, const T&) {}

 private:
  const config::Value& expect(std::string_view key, const config::Value& value, bool good) const;
  [[nodiscard]] double number_of(std::string_view key, const config::Value& value) const;
  [[nodiscard]] std::vector<MembersReader> objects(std::string_view key) const;

  const config::Value& object_;
  const std::string& file_;
};

}  // namespace stakemine::report
