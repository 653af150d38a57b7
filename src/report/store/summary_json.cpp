// SPDX-License-Identifier: Apache-2.0
/// Writes summary.json, and lists the paths that its numbers can have.
#include "stakemine/experiment/judgement.hpp"

#include "report/store/result_figures.hpp"
#include "report/store/result_members.hpp"
#include "report/store/tables.hpp"

#include <type_traits>
#include <utility>

namespace stakemine::report {
namespace {

// Lists the members that follow from the others. Readers skip them.
template <class Io>
void judgement_members_of(Io& summary, const experiment::Summary& run) {
  const experiment::Judgement judgement = experiment::judge(run);
  summary("round_s", experiment::round_s(run));
  summary("lost_share", experiment::lost_share(run));
  const auto rate_of = [&](const std::optional<double>& work) {
    return work && run.virtual_time_s > 0 ? std::optional{*work / run.virtual_time_s} : std::nullopt;
  };
  summary("useful_rate", rate_of(run.useful_shards));
  summary("useful_flop_rate", rate_of(run.useful_flop));
  const auto miners = static_cast<double>(run.miners);
  summary("efficiency", run.speed_up && miners > 0 ? std::optional{*run.speed_up / miners} : std::nullopt);
  summary.group("judgement", [&](Io& io) {
    io("outcome", std::string{name_of(judgement.outcome)});
    io.unless_empty("cause", judgement.cause);
    io("usable", judgement.is_usable());
    io("measure", std::string{path_of(judgement.measure)});
    io("value", judgement.value);
    io("low", judgement.interval ? std::optional{judgement.interval->low} : std::nullopt);
    io("high", judgement.interval ? std::optional{judgement.interval->high} : std::nullopt);
    io("guess", judgement.guess);
  });
}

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

void write_summary(config::JsonWriter& json, const experiment::Summary& summary) {
  MembersWriter io{json};
  json.begin_object();
  members_of(io, summary);
  judgement_members_of(io, summary);
  json.end_object();
}

void write_summary_json(std::ostream& out, const experiment::Summary& summary) {
  config::JsonTextWriter json{out, config::Layout::indented};
  write_summary(json, summary);
  out << '\n';
}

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
