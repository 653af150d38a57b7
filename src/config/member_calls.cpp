// SPDX-License-Identifier: Apache-2.0
#include "config/member_calls.hpp"

#include "stakemine/core/error.hpp"

#include "core/interruption.hpp"
#include "core/printable.hpp"

#include <cstdlib>
#include <map>
#include <memory>
#include <mutex>
#include <new>
#include <optional>
#include <typeindex>

#include <cxxabi.h>

namespace stakemine::config {
namespace {

// An object does not know the row that has made it, so an error finds the name by the object's class.
struct NamesOfClasses {
  std::mutex mutex;
  std::map<std::type_index, std::string> latest;
};

NamesOfClasses& names_of_classes() {
  static NamesOfClasses names;
  return names;
}

std::string name_of_class(const std::type_info& type) {
  const std::unique_ptr<char, decltype(&std::free)> plain{abi::__cxa_demangle(type.name(), nullptr, nullptr, nullptr),
                                                          &std::free};
  return plain != nullptr ? plain.get() : type.name();
}

// Such as `your reward "equal_pay"`. Nothing for a class of this library.
std::optional<std::string> users_member(const FamilyBase& family, const std::type_info& type) {
  if (is_built_in_class(family, type)) return std::nullopt;
  NamesOfClasses& names = names_of_classes();
  const std::scoped_lock lock{names.mutex};
  if (const auto found = names.latest.find(type); found != names.latest.end())
    return fmt::format("your {} \"{}\"", family.name(), found->second);
  const std::string name = name_of_class(type);  // No choice has made the object.
  if (name.starts_with("stakemine::")) return std::nullopt;
  return fmt::format("your {} `{}`", family.name(), name);
}

}  // namespace

bool is_built_in_class(const FamilyBase& family, const std::type_info& type) {
  for (std::size_t index = 0; index < family.size(); ++index)
    if (const MemberInfo& row = family.info(index); row.is_built_in && row.type != nullptr && *row.type == type)
      return true;
  return false;
}

void members_detail::note_name(const MemberInfo& member) {
  NamesOfClasses& names = names_of_classes();
  const std::scoped_lock lock{names.mutex};
  names.latest[*member.type] = member.name;
}

void members_detail::rethrow_from_member(const FamilyBase& family, const std::type_info& type) {
  std::string what;
  try {
    throw;
  } catch (const Interrupted&) {
    throw;
  } catch (const UserError&) {
    throw;
  } catch (const MemberError&) {  // It comes from a member that this one has called.
    throw;
  } catch (const std::bad_alloc&) {
    throw;
  } catch (const std::exception& error) {
    what = error.what();
  } catch (const char* text) {
    what = text;
  } catch (...) {
    what = "it is no std::exception";
  }
  const std::optional<std::string> member = users_member(family, type);
  // Python's exceptions must reach the interpreter as they are.
  if (!member || name_of_class(type).starts_with("stakemine::python::")) throw;
  throw MemberError(fmt::format("{} threw an exception: {}", *member, printable(what)));
}

void refuse_result_of(const FamilyBase& family, const std::type_info& type, const std::string& problem) {
  const std::optional<std::string> member = users_member(family, type);
  if (!member) assertion_failed(name_of_class(type).c_str(), __FILE__, __LINE__, problem.c_str());
  throw MemberError(fmt::format("{} {}", *member, problem));
}

}  // namespace stakemine::config
