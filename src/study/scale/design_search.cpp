// SPDX-License-Identifier: Apache-2.0
#include "study/scale/design_search.hpp"

#include "stakemine/core/error.hpp"

#include "study/scale/dispatch_designs.hpp"
#include "study/scale/graph_candidates.hpp"
#include "study/scale/model_designs.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <limits>
#include <map>
#include <span>
#include <string>
#include <utility>

namespace stakemine::study {
namespace {

Candidates with_addition(Candidates change, const Candidates& addition) {
  for (const Candidate& field : addition)
    if (std::ranges::count(change, field.path, &Candidate::path) == 0) change.push_back(field);
  return change;
}

// Sets the number of aggregators or the fan-in to a round value near nodes^(twelfths / 12). For a tree of two levels,
// the square root gives every parent equally many children.
Candidate balanced(Candidate number, std::uint64_t nodes, int twelfths) {
  const double value = std::pow(static_cast<double>(nodes), twelfths / 12.0);
  number.target = std::max(number.field->range.minimum, std::round(round_number(step_at_most(1.1 * value))));
  return number;
}

// Calls a part for each element, with a list of its own to add to, and joins the lists in order.
template <class Item>
std::vector<Item> gather_together(const auto& elements, const auto& add) {
  std::vector<Item> all;
  const auto items_of = [&](const auto& element) {
    std::vector<Item> items;
    add(element, items);
    return items;
  };
  for (std::vector<Item>& items : map_together(elements, items_of)) std::ranges::move(items, std::back_inserter(all));
  return all;
}

class DesignSearch {
 public:
  DesignSearch(const experiment::ExperimentConfig& config, ChangeJudge& judge, ReliefSearch& reliefs)
      : config_(config), judge_(judge), reliefs_(reliefs) {}

  std::vector<Change> run() {
    constexpr std::array kSources{&DesignSearch::add_settings,    &DesignSearch::add_servers,
                                  &DesignSearch::add_tree,        &DesignSearch::add_wait,
                                  &DesignSearch::add_compression, &DesignSearch::add_quorum};
    options_ = gather_together<DesignOption>(kSources, [this](auto add, Options& options) { (this->*add)(options); });
    std::vector<Change> found;
    std::size_t best = 0, best_option = 0;
    // Of two changes that gain about the same, the one that loses less is combined with others.
    const auto merit = [&](const Change& one) { return one.gain * (1 - judge_.lost_share(one.moderate)); };
    const auto tried = map_together(options_, [this](DesignOption& option) { return try_alone(option); });
    for (std::size_t index = 0; index < options_.size(); ++index) {
      const std::optional<Change>& alone = tried[index];
      if (!alone) continue;
      found.push_back(*alone);
      if (found.size() > 1 && merit(*alone) <= merit(found[best])) continue;
      best = found.size() - 1;
      best_option = index;
    }
    if (found.empty()) return found;
    options_.erase(options_.begin() + static_cast<std::ptrdiff_t>(best_option));
    Change combined = found[best];
    for (int parts = 2; parts <= 3 && add_best_option(combined); ++parts) found.push_back(combined);
    return found;
  }

  // Chunks do the job of several other changes. They are not combined with those, so that both ways are advised.
  std::vector<Change> try_chunks(double most_chunks, SizeLimits& size) {
    const Options options = dispatch_designs(config_, joined_changes(reliefs_.limits()), judge_, most_chunks, size);
    return gather_together<Change>(options, [this](const DesignOption& one, std::vector<Change>& found) {
      if (judge_.gain(one.relieves) >= kLeastGain) offer(one, found);
    });
  }

  // A ring leaves the sum with the miners, so it suits only those that train a model themselves. It has no use
  // for servers or aggregators, and is not combined with other changes.
  void try_ring(std::vector<Change>& found) {
    static const config::FieldOptions kRing{
        .relief = config::becomes("all_reduce", name_of(Limit::hub),
                                  "Miners must reach and trust each other, and one that fails breaks the ring.")};
    const Candidates ring{Candidate{.path = {"exchange", "type"}, .field = &kRing}};
    const bool miners_train = config_.task.make()->miners_hold_data() || has_sharded_batch(config_);
    // Pieces in a ring take no `message_time`, so the ring would gain that for nothing.
    if (!averages_at_hub() || !miners_train || config_.protocol.message_time_s > 0) return;
    DesignOption option{.variants = {ring}, .relieves = limit_named(name_of(Limit::hub))};
    if (has_sharded_batch(config_)) option.variants.push_back(with_addition(ring, accumulation(config_)));
    if (!option.relieves.empty() && may_help(option)) offer(option, found);
  }

  // The steps of a ring grow with its members, and the slowest link delays each of them.
  void try_tree_instead_of_ring(std::vector<Change>& found) {
    constexpr std::string_view kLimit = "the ring";
    static const config::FieldOptions kType{
        .relief = config::becomes("tree", kLimit, "Further machines act as trusted coordinator and aggregators.")};
    static const config::FieldOptions kLink{.dimension = config::Dimension::bandwidth,
                                            .relief = config::balances(kLimit)};
    if (!config_.exchange.is_all_reduce() || !config_.aggregation.make()->is_weighted_mean()) return;
    // A ring does not use the hub's link, so the aggregators get that of the miners.
    const config::Quantity link_bps =
        config_.miners.front().bandwidth.value_or(config_.network.make()->link().bandwidth_bps);
    if (!link_bps.is_constant()) return;
    const Candidates tree{{.path = {"exchange", "type"}, .field = &kType},
                          {.path = {"exchange", "bandwidth"}, .field = &kLink, .target = link_bps.constant()}};
    if (!is_legal(tree)) return;
    DesignOption option;
    for (const Candidate& number : balanced_numbers_of(with_overrides(config_, overrides_of(tree))))
      for (const int twelfths : {6, 4})
        option.variants.push_back(with_addition(tree, {balanced(number, config_.miner_count(), twelfths)}));
    offer(option, found);
  }

  // Under a long deadline, `reassign` alone only adds another wait, and a shorter deadline alone leaves the work lost.
  void try_early_reassignment(std::vector<Change>& found) {
    constexpr std::string_view kLimit = "the wait for lost work";
    static const config::FieldOptions kDeadline{.dimension = config::Dimension::duration,
                                                .relief = config::falls(kLimit)};
    static const config::FieldOptions kTimes{
        .relief = config::becomes("3", kLimit, "Fewer nodes may need a longer deadline.")};
    const std::optional<double> deadline_s = config_.protocol.deadline_s;
    const double lost = judge_.base().lost_share;
    if (!deadline_s || config_.protocol.reassign > 0 || lost == 0 || judge_.is_stalled()) return;
    DesignOption option;
    for (const int steps : {4, 7, 10, 13, 16, 20}) {
      Candidates both{{.path = {"protocol", "deadline"},
                       .field = &kDeadline,
                       .target = round_number(step_at_most(*deadline_s) - steps)},
                      {.path = {"protocol", "reassign"}, .field = &kTimes}};
      if (!is_legal(both) || 4 * judge_.lost_share(both) > lost) break;
      option.variants.push_back(std::move(both));
    }
    offer(option, found);
  }

 private:
  using Options = std::vector<DesignOption>;

  void offer(const DesignOption& option, std::vector<Change>& found) {
    if (const Candidates* const chosen = option.variants.empty() ? nullptr : choose(option, {}, 1)) {
      const Candidates& complete = option.relieves.empty() ? *chosen : option.relieves;
      found.push_back({complete, *chosen, judge_.gain(*chosen), AdviceKind::design, complete.front().limit()});
    }
  }

  // Reading a config takes as long as a small run, and no other thread helps with it. So each answer is kept.
  [[nodiscard]] bool is_legal(const Candidates& change) {
    const std::vector<config::Override> set = overrides_of(change);
    const auto [known, is_new] = is_legal_.try_emplace(text_of_changes(set), true);
    try {
      if (is_new) (void)with_overrides(config_, set);
    } catch (const UserError&) {
      known->second = false;
    }
    return known->second;
  }
  [[nodiscard]] double gain_of(const Candidates& change) { return is_legal(change) ? judge_.gain(change) : 0; }

  // Any other rule would give other results in a tree or a ring.
  [[nodiscard]] bool averages_at_hub() const {
    return config_.exchange.is_hub() && config_.aggregation.make()->is_weighted_mean();
  }

  [[nodiscard]] Candidates limit_named(std::string_view name) const {
    return of_limit(joined_changes(reliefs_.limits()), name);
  }

  void add_settings(Options& options) {
    const auto is_switch = [](const Candidate& one) { return one.kind() == config::Relief::Kind::becomes; };
    options = gather_together<DesignOption>(reliefs_.limits(), [&](const Candidates& limit, Options& own) {
      if (advice_kind_of(limit) != AdviceKind::design) return;
      if (judge_.gain(limit) >= kLeastGain) {
        own.push_back({.variants = {reliefs_.smallest(limit, std::numeric_limits<double>::infinity()).moderate},
                       .relieves = limit});
      } else if (std::ranges::all_of(limit, is_switch)) {
        own.push_back({.variants = {limit}});  // Another limit may hide this one.
      }
    });
    std::ranges::move(balance_designs(config_, judge_.base()), std::back_inserter(options));
    std::ranges::move(model_designs(config_, joined_changes(reliefs_.limits()), judge_), std::back_inserter(options));
  }

  void add_servers(Options& options) {
    for (Candidate parts : multipliers_of(config_)) {
      DesignOption option{.variants = {}, .sample = 2, .relieves = limit_named(parts.limit())};
      for (const double factor : {2, 4, 10}) {
        parts.target = std::min(factor * parts.current, parts.field->range.maximum);
        option.variants.push_back({parts});
      }
      options.push_back(std::move(option));
    }
  }

  // New aggregators get the link of the coordinator or of a miner, whichever is faster. With their default, a tree
  // would hide a purchase in a slow network, and be useless in a fast one.
  [[nodiscard]] Candidates new_tree() const {
    static const config::FieldOptions kType{
        .relief = config::becomes("tree", name_of(Limit::hub), "Further machines act as trusted aggregators.")};
    static const config::FieldOptions kLink{.dimension = config::Dimension::bandwidth,
                                            .relief = config::balances(name_of(Limit::hub))};
    std::map<std::string, double> of_hub;
    for (const Candidate& one : limit_named(name_of(Limit::hub))) of_hub[one.path.back()] = one.current;
    const Candidate tree{.path = {"exchange", "type"}, .field = &kType};
    if (of_hub.empty()) return {tree};
    Candidate link{.path = {"exchange", "bandwidth"}, .field = &kLink};
    for (const char* const way : {"upload", "download"})
      link.target = std::max(link.target, of_hub[of_hub.contains(way) ? way : "bandwidth"]);
    for (const Candidate& one : limit_named(name_of(Limit::links)))
      if (one.path == std::vector<std::string>{"network", "link", "bandwidth"})
        link.target = std::max(link.target, one.current);
    return {tree, link};
  }

  // Lists of stakes are often sorted, and then a few aggregators would get all the miners that work.
  [[nodiscard]] Candidates miners_in_turn() const {
    static const config::FieldOptions kAssignment{.relief = config::becomes("round_robin", "the shape of the tree")};
    const auto is_listed = [](const experiment::MinerGroup& group) { return group.stake.value_or(1).length() > 1U; };
    if (std::ranges::none_of(config_.miners, is_listed)) return {};
    return {{.path = {"exchange", "assignment"}, .field = &kAssignment}};
  }

  // A tree sends one sum for each aggregator across the border of a region, so one aggregator there sends least.
  void relieve_regions(const Candidates& tree, const Candidates& numbers, DesignOption& option) {
    Candidates borders = limit_named(name_of(Limit::links));
    std::erase_if(borders, [](const Candidate& one) { return limit_of_link(one) != Limit::regions; });
    const double other_gain = option.relieves.empty() ? 0 : judge_.gain(option.relieves);
    if (borders.empty() || judge_.gain(borders) < std::max(kLeastGain, other_gain)) return;
    option.relieves = std::move(borders);
    for (Candidate number : numbers) {
      if (number.path.back() != "aggregators") continue;
      number.target = 1;
      option.variants.insert(option.variants.begin(), with_addition(tree, {number}));
      option.sample = 0;
    }
  }

  void add_tree(Options& options) {
    constexpr int kFewest = 3, kUsual = 6, kMost = 9;
    DesignOption option;
    Candidates type;
    if (averages_at_hub() && is_legal(new_tree())) {
      type = with_addition(new_tree(), miners_in_turn());
      option.sample = kUsual - kFewest;
      option.relieves =
          strongest_of({name_of(Limit::hub), name_of(Limit::messages)}, joined_changes(reliefs_.limits()), judge_);
    }
    const Candidates numbers =
        balanced_numbers_of(type.empty() ? config_ : with_overrides(config_, overrides_of(type)));
    for (const Candidate& number : numbers)
      // Few aggregators are the mildest change, and a large fan-in gives few.
      for (int step = 0; step <= kMost - kFewest; ++step) {
        const int twelfths = number.path.back() == "fan_in" ? kMost - step : kFewest + step;
        option.variants.push_back(with_addition(type, {balanced(number, config_.miner_count(), twelfths)}));
      }
    // If a tree states its aggregators, a further level needs both numbers.
    if (config_.exchange.is_tree())
      for (const int twelfths : {kFewest + 1, kFewest}) {
        Candidates& both = option.variants.emplace_back();
        for (const Candidate& number : numbers)
          both.push_back(
              balanced(number, config_.miner_count(), number.path.back() == "fan_in" ? twelfths : 12 - twelfths));
      }
    if (!type.empty()) relieve_regions(type, numbers, option);
    if (!option.variants.empty()) options.push_back(std::move(option));
    if (config_.exchange.is_tree() && !miners_in_turn().empty()) options.push_back({.variants = {miners_in_turn()}});
  }

  // Without a wait, one lost message holds back all updates of its aggregator until the deadline.
  void add_wait(Options& options) {
    static const config::FieldOptions kWait{.dimension = config::Dimension::duration,
                                            .relief = config::shortens("time limits")};
    const Candidate wait{.path = {"exchange", "wait"}, .field = &kWait, .current = judge_.base().round_s.value_or(0)};
    if (!config_.exchange.is_tree() || judge_.base().lost_share == 0 || judge_.is_stalled() || wait.current <= 0 ||
        std::ranges::count(candidates_of(config_), wait.path, &Candidate::path) > 0)
      return;
    // Shorter waits are faster until they lose work, so the longest is the mildest.
    constexpr int kSteps = 16;
    DesignOption option;
    for (int step = 0; step < kSteps; ++step) {
      option.variants.push_back({wait});
      option.variants.back().front().target = round_number(step_at_most(wait.current) - step);
    }
    options.push_back(std::move(option));
  }

  void add_compression(Options& options) {
    constexpr std::string_view kLimit = "large messages";
    constexpr std::string_view kCaution = "Rounding changes what a model learns; only a task that learns shows how.";
    static const std::array kRoundings{
        config::FieldOptions{.relief = config::becomes(R"([{"type": "quantize", "bits": 16}])", kLimit, kCaution)},
        config::FieldOptions{.relief = config::becomes(R"([{"type": "quantize", "bits": 8}])", kLimit, kCaution)}};
    DesignOption option{.variants = {}, .sample = 1};
    for (const config::FieldOptions& rounding : kRoundings) {
      Candidates& both = option.variants.emplace_back();
      const Candidate up{.path = {"exchange", "compression"}, .field = &rounding};
      const Candidate down{.path = {"exchange", "download_compression"}, .field = &rounding};
      if (config_.exchange.compression.empty() && is_legal({up})) both.push_back(up);
      if (!config_.exchange.compresses_downloads() && is_legal({down})) both.push_back(down);
      if (both.empty()) return;
    }
    // Smaller messages relieve the link that holds them back most.
    double most = kLeastGain;
    for (const Candidates& limit : reliefs_.limits())
      if (limit.front().field->dimension == config::Dimension::bandwidth && judge_.gain(limit) > most) {
        most = judge_.gain(limit);
        option.relieves = limit;
      }
    options.push_back(std::move(option));
  }

  void add_quorum(Options& options) {
    constexpr std::string_view kLimit = "the last miners";
    constexpr std::string_view kCaution = "The work of the slowest miners is lost, with any data that only they hold.";
    static const config::FieldOptions kQuorum{.relief = config::becomes("1", kLimit, kCaution)};
    if (judge_.is_stalled()) return;
    DesignOption option{.variants = {}, .sample = 2};
    for (const double share : {0.99, 0.95, 0.9})
      option.variants.push_back({Candidate{.path = {"protocol", "quorum"}, .field = &kQuorum, .target = share}});
    options.push_back(std::move(option));
  }

  bool may_help(const DesignOption& option) {
    return option.relieves.empty() || judge_.is_stalled() || judge_.gain(option.relieves) >= kLeastGain;
  }

  // Whether the sampled variant shows that an option is useless. A gain of 0 means that the variant is illegal or
  // harmful, and then a milder one may still help.
  bool fails_in_sample(const DesignOption& option, const Candidates& change, double gain) {
    const double sampled = option.sample ? gain_of(with_addition(change, option.variants[*option.sample])) : 0;
    return sampled > 0 && sampled < kLeastGain * gain;
  }

  // Returns the variant to add to a change, which has this gain; null if none helps.
  const Candidates* choose(const DesignOption& option, const Candidates& change, double gain) {
    constexpr double kKeptByMilder = 0.9;
    const auto gain_with = [&](const Candidates& variant) { return gain_of(with_addition(change, variant)); };
    if (fails_in_sample(option, change, gain)) return nullptr;
    const std::vector<double> gains = map_together(option.variants, gain_with);
    const double wanted = std::max(kLeastGain * gain, part_of_gain(std::ranges::max(gains), kKeptByMilder));
    const auto mildest = std::ranges::find_if(gains, [&](double one) { return one >= wanted; });
    return mildest == gains.end() ? nullptr : &option.variants[static_cast<std::size_t>(mildest - gains.begin())];
  }

  // Whether the change counts as a limit of its own. Compression, for example, relieves all links at once, so it can
  // gain more than unlimited bandwidth on any one of them.
  bool is_own_limit(const Candidates& change, const Candidates& relieved) {
    if (relieved.empty()) return true;
    return change.front().limit() != relieved.front().limit() && !judge_.is_stalled() &&
           judge_.gain(change) >= kLeastGain * judge_.gain(relieved);
  }

  std::optional<Change> try_alone(DesignOption& option) {
    constexpr std::size_t kFewVariants = 3;
    std::optional<Change> alone;
    if (const Candidates* const chosen = may_help(option) ? choose(option, {}, 1) : nullptr) {
      const Candidates& complete = is_own_limit(*chosen, option.relieves) ? *chosen : option.relieves;
      alone = Change{complete, *chosen, judge_.gain(*chosen), AdviceKind::design, complete.front().limit()};
    }
    // To save runs, only one of many variants is later combined with other changes.
    if (option.variants.size() > kFewVariants) {
      Candidates kept = alone ? alone->moderate : option.variants[option.sample.value_or(kFewVariants)];
      option = {.variants = {std::move(kept)}};
    }
    return alone;
  }

  bool add_best_option(Change& combined) {
    constexpr double kWorthAnotherChange = 1.5;
    auto best_option = options_.end();
    Candidates best;
    double best_gain = kWorthAnotherChange * combined.gain;
    const auto variants =
        map_together(options_, [&](const DesignOption& one) { return choose(one, combined.moderate, combined.gain); });
    for (auto option = options_.begin(); option != options_.end(); ++option) {
      const Candidates* const chosen = variants.begin()[option - options_.begin()];
      if (chosen == nullptr) continue;
      Candidates change = with_addition(combined.moderate, *chosen);
      if (judge_.gain(change) < best_gain) continue;
      best_gain = judge_.gain(change);
      best = std::move(change);
      best_option = option;
    }
    if (best_option == options_.end()) return false;
    options_.erase(best_option);
    combined.moderate = std::move(best);
    combined.gain = best_gain;
    return true;
  }

  const experiment::ExperimentConfig& config_;
  ChangeJudge& judge_;
  ReliefSearch& reliefs_;
  std::vector<DesignOption> options_;
  std::map<std::string, bool> is_legal_;
};

// A later variant wins only with a better aim, with clearly more work, or with as much work in much less time.
bool is_better_remedy(ChangeJudge& judge, const Candidates& one, const Candidates& other) {
  constexpr double kMuchFaster = 1.25;
  const double more = judge.useful_share(one) - judge.useful_share(other);
  if (judge.aim(one) != judge.aim(other)) return judge.aim(one) < judge.aim(other);
  return more > kNotableLoss || (more >= 0 && judge.gain(one) > kMuchFaster * judge.gain(other));
}

void add_best_remedy(ChangeJudge& judge, const std::vector<Candidates>& variants, std::vector<Change>& found) {
  for_each_together(variants, [&](const Candidates& one) { (void)judge.aim(one); });
  Candidates best;
  for (const Candidates& one : variants)
    if (judge.aim(one) && (best.empty() || is_better_remedy(judge, one, best))) best = one;
  if (!best.empty()) found.push_back({best, best, judge.gain(best), AdviceKind::design});
}

void add_longer_time_limits(const experiment::ExperimentConfig& config, ChangeJudge& judge,
                            std::vector<Change>& found) {
  for (Candidate limit : of_limit(candidates_of(config), "time limits")) {
    if (limit.current <= 0) continue;
    std::vector<Candidates> longer;
    for (const int steps : {1, 2, 3, 5, 7, 10}) {
      limit.target = round_number(step_at_most(limit.current) + steps);
      longer.push_back({limit});
    }
    if (judge.useful_share(longer.back()) > judge.base().useful_share) add_best_remedy(judge, longer, found);
  }
}

}  // namespace

std::vector<Change> search_designs(const experiment::ExperimentConfig& config, ChangeJudge& judge,
                                   ReliefSearch& reliefs, double most_chunks, SizeLimits& size) {
  DesignSearch search{config, judge, reliefs};
  std::vector<Change> found, chunks, others;
  const auto try_others = [&] {
    search.try_ring(others);
    search.try_tree_instead_of_ring(others);
    search.try_early_reassignment(others);
  };
  together({[&] { found = search.run(); }, [&] { chunks = search.try_chunks(most_chunks, size); }, try_others});
  for (std::vector<Change>* const more : {&chunks, &others}) std::ranges::move(*more, std::back_inserter(found));
  return found;
}

std::vector<Change> search_remedies(const experiment::ExperimentConfig& config, ChangeJudge& judge,
                                    double most_chunks) {
  static const config::FieldOptions kLostWork{.relief = config::becomes("{}", "lost work")};
  const auto setting = [](std::vector<std::string> path, double number) {
    return Candidates{{.path = std::move(path), .field = &kLostWork, .target = number}};
  };
  std::vector<Change> found;
  const auto try_variants = [&](const std::vector<Candidates>& variants) { add_best_remedy(judge, variants, found); };
  const bool misses_target = judge.base().target_figure && !judge.base().time_to_target_s;
  const bool loses = 1 - judge.base().useful_share > (misses_target ? 0 : kNotableLoss);
  const auto times = static_cast<double>(config.protocol.reassign);
  const Candidates pieces = in_pieces(config), retries = setting({"protocol", "reassign"}, times + 3);
  const bool has_extra_work = times > 0 || checks_by_copies(config);
  if (config.faults.can_lose_messages() && !config.faults.loss.retransmit)
    try_variants({setting({"faults", "loss", "retransmit"}, 0)});
  if (has_extra_work && !pieces.empty()) try_variants({pieces});
  if (Candidates guided = guided_with_backups(config); (loses || has_extra_work || config.faults.any()) &&
                                                       !guided.empty() &&
                                                       affords_guided(config, judge.base(), most_chunks)) {
    guided = with_sums_if_faster(guided, config, judge);
    if (judge.lost_share(guided) > 0) guided = with_addition(guided, retries);
    try_variants({guided, checks_by_copies(config) ? with_addition(guided, pieces) : guided});
  }
  if (judge.is_stalled() || !loses) return found;
  if (config.protocol.accumulate) try_variants({without_accumulation()});
  try_variants({setting({"protocol", "reassign"}, times + 1), retries, with_addition(retries, pieces)});
  if (config.protocol.quorum && misses_target) try_variants({setting({"protocol", "quorum"}, 1)});
  add_longer_time_limits(config, judge, found);
  return found;
}

}  // namespace stakemine::study
