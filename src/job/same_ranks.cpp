// SPDX-License-Identifier: Apache-2.0
#include "job/same_ranks.hpp"

#include "stakemine/core/archive.hpp"
#include "stakemine/core/digest.hpp"
#include "stakemine/core/error.hpp"

#include "core/platform/platform.hpp"

#include <string>

#include <fmt/core.h>

namespace stakemine::report {

void check_same_ranks(Ranks& ranks, std::vector<NamedHash> hashes) {
  hashes.push_back({"program file", hash_file(platform::program_file())});
  hashes.push_back({"processor", fmt::format("{:016x}", hash_text(platform::processor_model()))});
  hashes.push_back({"C library", fmt::format("{:016x}", hash_text(platform::c_library_version()))});
  ranks.share([&](std::size_t rank, Archive& archive) {
    std::string identity = join_hashes(hashes);
    archive(identity);
    if (const std::string part = changed_part(parse_hashes(identity), hashes); !part.empty())
      throw UserError(
          fmt::format("rank {} has another {} than rank {}; all ranks need the same program, processor, "
                      "config and data. For independent runs, set STAKEMINE_MPI=off",
                      rank, part, ranks.own()));
  });
}

}  // namespace stakemine::report
