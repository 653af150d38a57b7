// SPDX-License-Identifier: Apache-2.0
/// Reads the members of a request's JSON.
#pragma once

#include "stakemine/input/value.hpp"

#include <stdexcept>
#include <string>
#include <string_view>

namespace stakemine::tools::hub {

/// A request that lacks something. Becomes status 400.
class BadRequest final : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// These functions throw BadRequest.
[[nodiscard]] const config::Value& member(const config::Value& object, std::string_view key);
/// \return `usual` if the member is absent.
[[nodiscard]] double number_in(const config::Value& body, std::string_view key, double usual, double least,
                               double most);
/// \return an empty text if the member is absent.
[[nodiscard]] std::string text_in(const config::Value& body, std::string_view key);

}  // namespace stakemine::tools::hub
