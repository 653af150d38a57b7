// SPDX-License-Identifier: Apache-2.0
/// A family of random processes that define when something is out of service: a node, the connection of a group to the
/// hub, or the hub. Each process is a sequence of outages in simulated time, and a pure function of seed and key.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/core/time.hpp"
#include "stakemine/input/input_file.hpp"
#include "stakemine/input/table_format.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::network {

/// Out of service in [from, until). from = kNever: no more outages; until = kNever: permanently.
struct Outage {
  VirtualTime from = kNever, until = kNever;

  [[nodiscard]] bool operator==(const Outage&) const = default;
  /// The part from this time on; it may be empty.
  [[nodiscard]] Outage rest_from(VirtualTime time) const { return {from < time ? time : from, until}; }
  /// Whether it is not empty, and at least so long.
  [[nodiscard]] bool lasts(Duration least) const { return from < until && until >= later(from, least); }
};

/// Identifies a process: `stream` distinguishes the processes of a config, `node` the nodes that they affect.
struct OutageKey {
  std::uint64_t seed = 0, stream = 0, node = 0;
};

/// Immutable; thread-safe.
class OutageProcess {
 public:
  virtual ~OutageProcess() = default;
  [[nodiscard]] static const config::Family<OutageProcess>& family();

  /// Returns outage number `index`, from 0, given that the previous one ended at `up_since` (for the first: time 0). It
  /// starts at `up_since` or later and lasts at least 1 ns; `from` is kNever if there are no more outages.
  [[nodiscard]] Outage next(const OutageKey& key, std::uint64_t index, VirtualTime up_since) const;

 private:
  [[nodiscard]] virtual Outage do_next(const OutageKey& key, std::uint64_t index, VirtualTime up_since) const = 0;
};

/// One outage at [from, until), the same for all nodes.
class WindowOutage final : public OutageProcess {
 public:
  struct Options {
    double from_s = 0;              ///< ≥ 0
    std::optional<double> until_s;  ///< > from_s; absent: permanently
    static const config::ObjectDescription& description();
  };
  explicit WindowOutage(const Options& options) : options_(options) {}

 private:
  [[nodiscard]] Outage do_next(const OutageKey& key, std::uint64_t index, VirtualTime up_since) const override;
  Options options_;
};

/// The state at time 0 of a process that alternates between up and down.
enum class OutageStart {
  steady_state,  ///< as after a long time: down with probability down / (up + down), and amid its uptime or downtime
  up,            ///< at the beginning of an uptime, as in a new cluster
};
[[nodiscard]] std::span<const std::pair<std::string_view, OutageStart>> enum_names(OutageStart);

/// Alternates between up and down for exponentially distributed times with the given means.
class ExponentialOutages final : public OutageProcess {
 public:
  struct Options {
    double up_s = 3600, down_s = 60;  ///< means, ≥ 1 ms
    OutageStart start = OutageStart::steady_state;
    static const config::ObjectDescription& description();
  };
  explicit ExponentialOutages(const Options& options) : options_(options) {}

 private:
  [[nodiscard]] Outage do_next(const OutageKey& key, std::uint64_t index, VirtualTime up_since) const override;
  Options options_;
};

/// Alternates between up and down for Weibull distributed times: P(T > t) = exp(−(t / λ)^k) with shape k and mean λ·Γ(1
/// + 1/k).
class WeibullOutages final : public OutageProcess {
 public:
  struct Options {
    double up_s = 3600, down_s = 60;        ///< means, ≥ 1 ms
    double up_shape = 0.5, down_shape = 1;  ///< in [0.1, 10]; below 1, a long uptime makes a failure less likely
    OutageStart start = OutageStart::steady_state;
    static const config::ObjectDescription& description();
  };
  explicit WeibullOutages(const Options& options);

 private:
  [[nodiscard]] Outage do_next(const OutageKey& key, std::uint64_t index, VirtualTime up_since) const override;
  Options options_;
  double up_scale_s_, down_scale_s_;
};

/// Permanent failure after an exponentially distributed lifetime with the given mean.
class LifetimeOutage final : public OutageProcess {
 public:
  struct Options {
    double mean_s = 3600;  ///< ≥ 1 ms
    static const config::ObjectDescription& description();
  };
  explicit LifetimeOutage(const Options& options) : options_(options) {}

 private:
  [[nodiscard]] Outage do_next(const OutageKey& key, std::uint64_t index, VirtualTime up_since) const override;
  Options options_;
};

/// Recorded outages from a CSV file with the columns miner (index), down_from and up_at (times since the start; an
/// empty up_at means permanently). One row per outage, in any order; the outages of one miner must not overlap.
/// If a group has grown beyond its recorded count, the added miners repeat its recorded outages, shifted in time.
class TraceOutages final : public OutageProcess {
 public:
  struct Options {
    config::InputFile path;
    std::optional<config::TableFormat> format{};
    std::optional<std::string> unit{};  ///< of times that have none; absent: that in the column's name, or seconds
    /// The names of the miners by index, which the file may use; null: they have none. Not a field of the config.
    std::shared_ptr<const std::vector<std::string>> names{};
    std::optional<bool> renumber{};     ///< true: the file's miners get the indices in the order of their first rows
    std::optional<bool> shift_times{};  ///< true: the run starts at the file's earliest time
    /// The numbers of miners that the groups had when the file was recorded; absent: those that they have now.
    std::optional<std::vector<std::uint64_t>> recorded_counts{};
    /// The numbers that they have now; needed only beside `recorded_counts`. Not a field of the config.
    std::vector<std::uint64_t> present_counts{};
    static const config::ObjectDescription& description();
  };
  /// \throws UserError `file:line: …` for the first invalid row.
  explicit TraceOutages(const Options& options);

  /// One more than the largest index in the file; 0 if it is empty.
  [[nodiscard]] std::uint64_t node_count() const { return nodes_.empty() ? 0 : nodes_.back() + 1; }
  /// When the earliest outage begins; kNever if there is none.
  [[nodiscard]] VirtualTime first_begin() const;
  /// The outages of all recorded nodes.
  [[nodiscard]] const std::vector<Outage>& outages() const { return outages_; }

 private:
  [[nodiscard]] Outage do_next(const OutageKey& key, std::uint64_t index, VirtualTime up_since) const override;
  /// The recorded outages of a node.
  [[nodiscard]] std::span<const Outage> outages_of(std::uint64_t node) const;

  /// A group that has more miners than the trace has recorded.
  struct GrownGroup {
    std::uint64_t first = 0, recorded = 0, count = 0;
  };
  std::vector<GrownGroup> grown_;
  VirtualTime end_{};                 // the latest time in the file
  std::vector<std::uint64_t> nodes_;  // indices in the file, ascending
  std::vector<std::uint64_t> first_;  // index of each node's first outage; one more entry than nodes_
  std::vector<Outage> outages_;
};

}  // namespace stakemine::network
