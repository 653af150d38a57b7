// SPDX-License-Identifier: Apache-2.0
#include "input/table/workbook.hpp"
#include "input/text/file_kinds.hpp"

namespace stakemine::config {

std::shared_ptr<const Sheet> unpack_zip(const TextRequest&, TextInMemory& text) {
  refuse_file_kind(text.path(), "an xlsx workbook or another zip archive",
                   "save the table as CSV, or build stakemine with the libraries minizip and Expat");
}

}  // namespace stakemine::config
