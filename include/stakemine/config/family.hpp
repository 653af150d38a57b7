// SPDX-License-Identifier: Apache-2.0
/// Families: small abstract classes whose members are chosen by "type" in a config. A member is one file, one row of
/// its family's table and one test:
///
///     class Aggregator { … static const config::Family<Aggregator>& family(); };
///     class TrimmedMean final : public Aggregator {
///      public:
///       struct Options { double fraction = 0.1; static const config::ObjectDescription& description(); };
///       explicit TrimmedMean(const Options& options);
///     };
///     const config::Family<Aggregator>& Aggregator::family() {
///       static const config::Family<Aggregator> all{"aggregation", "Rules that combine updates.", {
///           config::member<Mean, Aggregator>("mean", "The weighted mean.", "McMahan et al. 2017"),
///           config::member<TrimmedMean, Aggregator>("trimmed_mean", "…", "Yin et al. 2018"),
///       }};
///       return all;
///     }
///
/// A program adds its own members with add_member() of stakemine/members.hpp.
///
/// A config struct holds a Choice<Aggregator>: the chosen member with its options. This header includes little, because
/// every header with a family or a choice includes it; a source file that describes options includes description.hpp.
#pragma once

#include "stakemine/config/forward.hpp"
#include "stakemine/core/assert.hpp"

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <typeinfo>
#include <utility>
#include <vector>

namespace stakemine::config {

/// Options of a member without options.
struct NoOptions {
  static const ObjectDescription& description();
};

/// A row of a family's table, without the function that creates the member.
struct MemberInfo {
  std::string name;     ///< describes what the member does; used in configs
  std::string summary;  ///< one line
  std::string source;   ///< author, year, title or DOI
  const ObjectDescription* options = nullptr;
  std::shared_ptr<void> (*new_options)() = nullptr;
  const std::type_info* options_type = nullptr;
  const std::type_info* type = nullptr;  ///< the member's class
  /// Null if the options cannot be copied.
  std::shared_ptr<void> (*copy_options)(const void* options) = nullptr;
  bool is_built_in = false;  ///< whether the family's table has had the class from the beginning, under any name
};

/// A member of a family and its options, type-erased.
struct ChosenMember {
  const MemberInfo* member = nullptr;
  const void* options = nullptr;
  const FamilyBase* family = nullptr;
  const void* row = nullptr;  ///< the Member that contains `member`
  const std::shared_ptr<const void>* shared_options = nullptr;
};

/// Type-erased description of a family. Thread-safe, except for Family::add().
class FamilyBase {
 public:
  FamilyBase(std::string name, std::string summary) : name_(std::move(name)), summary_(std::move(summary)) {}
  virtual ~FamilyBase() = default;

  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] const std::string& summary() const { return summary_; }
  [[nodiscard]] virtual std::size_t size() const = 0;
  [[nodiscard]] virtual const MemberInfo& info(std::size_t index) const = 0;

  [[nodiscard]] std::vector<std::string_view> names() const;
  /// Index of the member with that name; size() if there is none.
  [[nodiscard]] std::size_t index_of(std::string_view name) const;
  /// Whether this very row is in the table. A member that a program only sets in code is not.
  [[nodiscard]] bool lists(const MemberInfo& member) const;

 protected:
  static constexpr std::size_t kMostAdded = 100;
  /// Completes a row that a program adds. \throws UserError if its name is taken or illegal, or if there is no room.
  void admit(MemberInfo& member, std::size_t room) const;
  /// Like index_of(). \throws UserError if there is no such member.
  [[nodiscard]] std::size_t required_index(std::string_view name) const;

 private:
  std::string name_, summary_;
};

template <class Base>
struct Member {
  MemberInfo info;
  std::unique_ptr<Base> (*make)(const void* options) = nullptr;
};

namespace members_detail {

/// Remembers the name under which a user's class runs, for the errors that it causes. Thread-safe.
void note_name(const MemberInfo& member);
/// Throws the current exception again; as a MemberError if it comes from a user's class.
[[noreturn]] void rethrow_from_member(const FamilyBase& family, const std::type_info& type);
/// Returns `options`, which then also keep `owner` alive.
[[nodiscard]] std::shared_ptr<const void> also_owning(std::shared_ptr<const void> options,
                                                      std::shared_ptr<const void> owner);

template <class Options>
void describe_options(MemberInfo& info) {
  info.options = &Options::description();
  info.new_options = []() -> std::shared_ptr<void> { return std::make_shared<Options>(); };
  info.options_type = &typeid(Options);
  if constexpr (std::is_copy_constructible_v<Options>)
    info.copy_options = [](const void* options) -> std::shared_ptr<void> {
      return std::make_shared<Options>(*static_cast<const Options*>(options));
    };
}

}  // namespace members_detail

/// The table row for class M. M is constructed from M::Options, or without arguments if it has no Options.
template <class M, class Base>
[[nodiscard]] Member<Base> member(std::string name, std::string summary, std::string source) {
  Member<Base> row{.info = {.name = std::move(name), .summary = std::move(summary), .source = std::move(source)}};
  row.info.type = &typeid(M);
  if constexpr (requires { typename M::Options; }) {
    members_detail::describe_options<typename M::Options>(row.info);
    row.make = [](const void* options) -> std::unique_ptr<Base> {
      return std::make_unique<M>(*static_cast<const typename M::Options*>(options));
    };
  } else {
    members_detail::describe_options<NoOptions>(row.info);
    row.make = [](const void*) -> std::unique_ptr<Base> { return std::make_unique<M>(); };
  }
  return row;
}

template <class Base>
class Choice;

template <class Base>
class Family : public FamilyBase {
 public:
  Family(std::string name, std::string summary, std::vector<Member<Base>> members)
      : FamilyBase(std::move(name), std::move(summary)), members_(std::move(members)) {
    members_.reserve(members_.size() + kMostAdded);  // Choices point to rows, so the rows must never move.
    for (Member<Base>& row : members_) row.info.is_built_in = true;
  }

  [[nodiscard]] std::size_t size() const override { return members_.size(); }
  [[nodiscard]] const MemberInfo& info(std::size_t index) const override { return members_[index].info; }
  [[nodiscard]] const std::vector<Member<Base>>& members() const { return members_; }
  /// The member with that name, with its default options. \throws UserError if there is none.
  [[nodiscard]] Choice<Base> choose(std::string_view name) const;
  /// Appends a row. No other thread may use the family meanwhile. \throws UserError if the name is taken or illegal.
  void add(Member<Base> row) const {
    admit(row.info, members_.capacity() - members_.size());
    members_.push_back(std::move(row));
  }
  /// The same, but replaces a user's row of this name. No choice of that row may be left.
  void add_or_replace(Member<Base> row) const {
    const std::size_t index = index_of(row.info.name);
    if (index == size() || info(index).is_built_in) return add(std::move(row));
    members_[index] = std::move(row);
  }

 private:
  mutable std::vector<Member<Base>> members_;
};

/// A member of a family with its options. Empty until chosen. Copies share the options, which never change.
template <class Base>
class Choice {
 public:
  Choice() = default;
  Choice(const Member<Base>& chosen, std::shared_ptr<const void> options)
      : member_(&chosen), options_(std::move(options)) {}

  [[nodiscard]] explicit operator bool() const { return member_ != nullptr; }
  [[nodiscard]] const std::string& name() const { return row().info.name; }
  [[nodiscard]] const MemberInfo& info() const { return row().info; }
  [[nodiscard]] const void* options() const { return options_.get(); }
  /// Creates the member with these options. \throws UserError if a file that the options name is invalid.
  [[nodiscard]] std::unique_ptr<Base> make() const {
    if (info().is_built_in || info().type == nullptr) return row().make(options_.get());
    members_detail::note_name(info());
    try {
      return row().make(options_.get());
    } catch (...) {
      if constexpr (requires { Base::family(); }) members_detail::rethrow_from_member(Base::family(), *info().type);
      throw;
    }
  }
  /// Whether the chosen member has this class, whatever its name is.
  template <class M>
  [[nodiscard]] bool is() const {
    return member_ != nullptr && member_->info.type != nullptr && *member_->info.type == typeid(M);
  }
  /// The same member with other options, which must have the same type.
  [[nodiscard]] Choice with_options(std::shared_ptr<const void> options) const {
    // The options of a member that is in no table may own its row.
    if (!Base::family().lists(info())) options = members_detail::also_owning(std::move(options), options_);
    return {row(), std::move(options)};
  }
  /// Refers to this object.
  [[nodiscard]] ChosenMember chosen() const { return {&info(), options(), &Base::family(), member_, &options_}; }
  /// The options if the chosen member has options of this type, else a null pointer.
  template <class Options>
  [[nodiscard]] const Options* options_as() const {
    if (!member_ || *member_->info.options_type != typeid(Options)) return nullptr;
    return static_cast<const Options*>(options_.get());
  }

 private:
  [[nodiscard]] const Member<Base>& row() const {
    STAKEMINE_ASSERT(member_ != nullptr, "nothing was chosen");
    return *member_;
  }
  const Member<Base>* member_ = nullptr;
  std::shared_ptr<const void> options_;
};

template <class Base>
Choice<Base> Family<Base>::choose(std::string_view name) const {
  const std::size_t index = required_index(name);
  return {members_[index], members_[index].info.new_options()};
}

}  // namespace stakemine::config
