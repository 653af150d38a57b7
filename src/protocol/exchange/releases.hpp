// SPDX-License-Identifier: Apache-2.0
/// The one place that makes the releases of a private run. A release is anything with noise that leaves the party that
/// holds the data: a miner's update, or the sum of a round. Only this class hands out noise, each key of which it uses
/// once, and only this class charges the account. What a stage does with a release afterwards changes nothing.
///
///     noise by          a release is made              and charged
///     the miners        when a miner computes          when it leaves, with all unsent ones that it depends on
///     the coordinator   when the noise is added to it  at once
///
/// A miner cannot know who reads an update that has left it. So the update is charged even if it is lost, late or
/// stale, or if it is masked and its sum is given up. Copies of one message are one release.
///
/// Let w be a miner's aggregation weight, n its number of records, C the `clip`, b the `batch_share`, and z the noise
/// multiplier. With the unit `record`, an update is the sum of the clipped gradients of a batch, divided by b n. With
/// the unit `miner`, the whole update is clipped. One unit adds at most s to the weighted sum: s = w C / (b n) for a
/// record, and s = w C for a miner. Miners alone each add noise with the standard deviation z · s. The coordinator adds
/// z · max s, once, to the sum. With secure aggregation, each miner adds z · max s / √`noise_shares`. In the last two
/// cases, a miner's own noise multiplier is z · max s / s. `noise_shares` is the number of miners whose parts of the
/// noise add up to the full noise. This number excludes the miners that may drop out or collude.
///
/// With secure aggregation and the compression `quantize`, all miners use the same grid of values. Each miner adds its
/// noise to its weighted update w u, and then rounds each number up or down to the grid, at random. The range of the
/// grid covers the largest possible value of w u, plus six standard deviations of a miner's noise. With m miners, a
/// masked number must have room for the sum of m values, so it takes `bits` + ⌈log₂ m⌉ bits.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/protocol/workload.hpp"

#include "privacy/privacy_account.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::protocol {

class Releases {
 public:
  struct Setup {
    std::uint64_t seed = 0;
    std::size_t miners = 0;
    bool protects_single_updates = true;  ///< false: only sums have enough noise
    bool are_remembered = false;          ///< a miner's update depends on its earlier ones, even on unsent ones
    bool hides_participants = false;      ///< a sum costs every miner, at the rate at which it is drawn
    bool is_asynchronous = false;         ///< the updates of a miner are numbered, and not tied to rounds
    bool trusts_coordinator = false;      ///< it adds the noise, so only its sums are releases
  };
  /// The noise of a sum that has been charged.
  struct SumNoise {
    [[nodiscard]] KeyedRandom of_coordinator() const;
    /// The miner's share, if the miners add the noise together.
    [[nodiscard]] KeyedRandom of_miner(MinerIndex miner) const { return releases_->draws_of(miner).noise; }

   private:
    friend Releases;
    explicit SumNoise(const Releases& releases) : releases_(&releases) {}
    const Releases* releases_;
  };

  Releases(const Setup& setup, privacy::PrivacyAccount account);

  // The miners' side, called in parallel for different miners.
  /// The miner computes an update, at most once in a round. Every rank calls it, whichever computes the numbers.
  void make_update(MinerIndex miner);
  /// Replaces make_update() in an asynchronous run. \param number from order_update().
  void make_ordered_update(MinerIndex miner, Round number) { made_in_[miner] = number; }
  /// The draws of the update that the miner has made in this round.
  [[nodiscard]] ReleaseDraws draws_of(MinerIndex miner) const;

  // The coordinator's side, called on its thread.
  /// \param round larger than all earlier ones.
  void begin_round(Round round);
  /// In an asynchronous run, the miner is asked for an update. \return its number among those of the miner, from 1.
  [[nodiscard]] Round order_update(MinerIndex miner);
  [[nodiscard]] Round ordered_updates(MinerIndex miner) const { return ordered_[miner]; }
  /// The next sum has a further draw of this miner's records.
  void count_further_draw(MinerIndex miner) { account_.count(miner, 1); }
  /// The miner's latest update has left it. An asynchronous run may say so several times before end_order().
  void send_update(MinerIndex miner);
  /// In an asynchronous run, the coordinator waits no longer for the miner's latest update.
  void end_order(MinerIndex miner) { is_under_way_[miner] = 0; }
  /// Returns the noise for the sum of these miners' updates, at most once in a round. Charges the sum if the
  /// coordinator adds the noise.
  [[nodiscard]] SumNoise make_sum(std::span<const MinerIndex> miners);
  /// Ends a *publication*: a round that was not given up.
  void end_publication() { ++publications_; }
  [[nodiscard]] std::uint32_t publications() const { return publications_; }

  [[nodiscard]] const privacy::PrivacyAccount& account() const { return account_; }
  /// The account after one more round, if all miners send an update in it.
  /// \param amounts has s (see above) for each miner, as for set_amounts().
  [[nodiscard]] privacy::PrivacyAccount account_after_next_round(std::span<const double> amounts) const;
  void set_amounts(std::span<const double> amounts) { account_.set_amounts(amounts); }
  void set_noise_multiplier(double multiplier) { account_.set_noise_multiplier(multiplier); }
  void serialize(Archive& archive);

 private:
  Setup setup_;
  privacy::PrivacyAccount account_;
  std::vector<Round> made_in_;              // [miners] the round of the latest update; its number if asynchronous
  std::vector<std::uint32_t> uncharged_;    // [miners] releases that the next update will reveal; empty if none can
  std::vector<Round> ordered_;              // [miners] in an asynchronous run; else empty
  std::vector<std::uint8_t> is_under_way_;  // like ordered_: the latest update is charged, and still awaited
  Round round_ = 0;
  Round summed_in_ = 0;  // the round of the latest sum
  std::uint32_t publications_ = 0;
};

}  // namespace stakemine::protocol
