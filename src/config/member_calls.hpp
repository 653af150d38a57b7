// SPDX-License-Identifier: Apache-2.0
/// Calls a member of a family, and turns a user's mistake in it into a MemberError that names it. A family's public
/// function uses both parts:
///
///     const double factor = config::call_member(*this, [&] { return do_factor(random); });
///     if (!(factor > 0)) config::refuse_result(*this, "gave the factor {}; expected a positive one", factor);
#pragma once

#include "stakemine/config/family.hpp"

#include <string>
#include <typeinfo>

#include <fmt/core.h>

namespace stakemine::config {

/// \throws MemberError if `call` throws and the member is a user's class. UserError, Interrupted and std::bad_alloc
/// pass.
template <class Base>
decltype(auto) call_member(const Base& member, const auto& call) {
  try {
    return call();
  } catch (...) {
    members_detail::rethrow_from_member(Base::family(), typeid(member));
  }
}

[[nodiscard]] bool is_built_in_class(const FamilyBase& family, const std::type_info& type);

/// Whether the family's table has had the member's class from the beginning.
template <class Base>
[[nodiscard]] bool is_built_in(const Base& member) {
  return is_built_in_class(Base::family(), typeid(member));
}

[[noreturn]] void refuse_result_of(const FamilyBase& family, const std::type_info& type, const std::string& problem);

/// The member has broken the contract of its family. \param problem continues a sentence whose subject is the member.
/// \throws MemberError if it is a user's member. A built-in one fails an assertion.
template <class Base, class... Numbers>
[[noreturn, gnu::cold, gnu::noinline]] void refuse_result(const Base& member, fmt::string_view problem,
                                                          Numbers... numbers) {
  refuse_result_of(Base::family(), typeid(member), fmt::vformat(problem, fmt::make_format_args(numbers...)));
}

}  // namespace stakemine::config
