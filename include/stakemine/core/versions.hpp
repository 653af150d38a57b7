// SPDX-License-Identifier: Apache-2.0
/// The versions of stored formats and of results. They decide what a release does with the files of another one;
/// docs/reference/upgrading.md has the rules.
#pragma once

#include "stakemine/core/content_hash.hpp"
#include "stakemine/core/error.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine {

enum class StoredFormat {
  folder,      ///< the tables and JSON files of a run or study; manifest.json has the number
  journal,     ///< trials.journal
  checkpoint,  ///< checkpoints, and the state in them
  model,       ///< model.json
};

/// The version that this release writes.
[[nodiscard]] std::uint32_t format_version(StoredFormat format);
/// The oldest version of checkpoints whose state this release can restore.
[[nodiscard]] std::uint32_t oldest_restorable_checkpoint();
/// Rises only if a change alters the numbers that some config and seed give.
[[nodiscard]] std::uint32_t results_version();

/// A newer release wrote the file. Nothing was changed.
class NewerFormat : public UserError {
 public:
  using UserError::UserError;
};

/// \throws NewerFormat if `version` is above the one that this release writes. \param file is named in the message.
void refuse_newer(StoredFormat format, std::uint64_t version, std::string_view file);

/// Says why numbers with this version of results must not be mixed with new ones. Empty if they may.
[[nodiscard]] std::string describe_other_results(std::uint64_t version);

/// An identity lists the hashes of everything that stored numbers depend on. This part of it names the build.
inline constexpr std::string_view kBuildPart = "build of stakemine";
/// The parts of an identity that say how this process computes numbers.
[[nodiscard]] std::vector<NamedHash> results_identity();

struct IdentityMatch {
  enum class Kind {
    same,           ///< the stored numbers may be continued
    other_input,    ///< the user has changed something
    other_results,  ///< the stored numbers must be computed again
  };
  Kind kind = Kind::same;
  std::string reason = {};  ///< other_input: the changed part, if it is known. other_results: a clause that says why.
  bool has_other_config = false;  ///< other_input: whether the config is the changed part
};

/// Compares two identities, each as one word (join_hashes). The stored one may come from any release.
[[nodiscard]] IdentityMatch match_identity(std::string_view stored, std::string_view current);

/// The version of the results that were stored with this identity.
[[nodiscard]] std::uint64_t results_version_of(const std::vector<NamedHash>& identity);

}  // namespace stakemine
