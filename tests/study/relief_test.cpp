// SPDX-License-Identifier: Apache-2.0
// Every field that can hold a run back must say what relieves it, or `scale` would never try it.
#include "stakemine/config/description.hpp"
#include "stakemine/experiment/config.hpp"

#include <set>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::study::relief_test {
namespace {

using config::Dimension;
using Kind = config::Relief::Kind;

class Fields {
 public:
  explicit Fields(const config::ObjectDescription& root) { visit(root); }

  std::vector<std::string> silent;
  std::set<std::string_view> limits;

 private:
  void visit(const config::FamilyBase* family) {
    for (std::size_t index = 0; family != nullptr && index < family->size(); ++index)
      visit(*family->info(index).options);
  }

  void visit(const config::ObjectDescription& object) {
    if (!seen_.insert(&object).second) return;
    visit(object.inline_choice().family);
    for (const auto& field : object.fields()) {
      const config::FieldOptions& options = field->options();
      if (!options.relief.limit.empty()) limits.insert(options.relief.limit);
      if (options.relief.kind != Kind::unstated) continue;
      if (options.dimension == Dimension::duration || options.dimension == Dimension::bandwidth ||
          options.dimension == Dimension::speed || (options.dimension == Dimension::share && field->name() == "rate"))
        silent.push_back(object.name() + "/" + field->name());
      if (field->nested() != nullptr) visit(*field->nested());
      visit(field->family());
    }
  }

  std::set<const config::ObjectDescription*> seen_;
};

TEST(Relief, IsStatedByEveryFieldOfTimeRateOrSpeed) {
  EXPECT_THAT(Fields{experiment::ExperimentConfig::description()}.silent, testing::IsEmpty())
      << "give each of them a .relief (config/relief.hpp)";
}

TEST(Relief, NamesTheLimitsThatTablesHave) {
  EXPECT_THAT(Fields{experiment::ExperimentConfig::description()}.limits,
              testing::IsSupersetOf({"unequal stake", "the coordinator's link", "the nodes' links", "latency",
                                     "the coordinator's audits", "faults", "the validators' evaluation"}));
}

struct Forgetful {
  double pause_s = 0;
};

TEST(Relief, IsMissedInAFieldThatSaysNothing) {
  const auto described = config::Description<Forgetful>("forgetful", "")
                             .field("pause", &Forgetful::pause_s, "", {.dimension = Dimension::duration});
  EXPECT_THAT(Fields{described}.silent, testing::ElementsAre("forgetful/pause"));
}

}  // namespace
}  // namespace stakemine::study::relief_test
