// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/result_figures.hpp"
#include "stakemine/report/result_members.hpp"

#include "report/store/judgement_members.hpp"

#include <type_traits>
#include <utility>

namespace stakemine::report {
namespace {

// The third visitor of members_of(), beside the writer and the reader. It enters every optional part and every list,
// and collects the paths of the numbers.
class PatternLister {
 public:
  template <class T>
  using Of = const T;

  PatternLister(std::string prefix, std::vector<std::string>& patterns)
      : prefix_(std::move(prefix)), patterns_(&patterns) {}

  template <class Member>
  void operator()(std::string_view key, const Member& member) {
    if constexpr (std::is_arithmetic_v<Member> || std::is_same_v<Member, incentive::Money>) {
      patterns_->push_back(prefix_ + std::string{key});
    } else if constexpr (!std::is_same_v<Member, std::string>) {
      group(key, [&](PatternLister& inner) { members_of(inner, member); });
    }
  }
  template <class Member>
  void operator()(std::string_view key, const std::optional<Member>& /*member*/) {
    (*this)(key, Member{});
  }
  template <class Member>
  void operator()(std::string_view key, const std::vector<Member>& /*list*/) {
    (*this)(std::string{key} + "/*", Member{});
  }
  template <class List>
  void unless_empty(std::string_view key, const List& list) {
    (*this)(key, list);
  }
  template <class Report>
  void only_if(bool /*flag*/, std::string_view key, const Report& report) {
    (*this)(key, report);
  }
  template <class Members>
  void group(std::string_view key, Members members) {
    PatternLister inner{prefix_ + std::string{key} + "/", *patterns_};
    members(inner);
  }
  void write_only(std::string_view /*key*/, const char* /*text*/) {}
  void write_only(std::string_view key, bool flag) { (*this)(key, flag); }

 private:
  std::string prefix_;
  std::vector<std::string>* patterns_;
};

}  // namespace

const std::vector<std::string>& summary_patterns() {
  static const std::vector<std::string> kPatterns = [] {
    std::vector<std::string> patterns;
    PatternLister lister{"", patterns};
    members_of(lister, experiment::Summary{});
    judgement_members_of(lister, experiment::Summary{});
    return patterns;
  }();
  return kPatterns;
}

}  // namespace stakemine::report
