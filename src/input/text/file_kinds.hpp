// SPDX-License-Identifier: Apache-2.0
/// Tells from the first bytes of a file what it is.
#pragma once

#include <string>
#include <string_view>

namespace stakemine::config {

/// Returns whether the first line after any comments has a number, and then entries index:value.
[[nodiscard]] bool begins_like_libsvm(std::string_view text);
/// Works like begins_like_libsvm(), but accepts labels that are words, such as "benign". It needs two entries.
[[nodiscard]] bool begins_like_libsvm_with_names(std::string_view text);

/// \throws UserError that names the format and how to make CSV of it, if the file is Parquet, HDF5 or the like.
void refuse_known_binary_format(const std::string& path, std::string_view head);
/// \throws UserError if the bytes have too many control characters to be a text.
void refuse_binary_data(const std::string& path, std::string_view head);

/// \throws UserError like refuse_known_binary_format(), if the text is JSON, XML, ARFF or LIBSVM.
void refuse_other_text(const std::string& path, std::string_view head);

/// \throws UserError `PATH: is WHAT; REMEDY`
[[noreturn]] void refuse_file_kind(const std::string& path, std::string_view what, std::string_view remedy);

}  // namespace stakemine::config
