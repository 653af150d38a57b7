// SPDX-License-Identifier: Apache-2.0
/// The round of the manual, written plainly for SimGrid. It includes nothing of stakemine.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <simgrid/s4u.hpp>

namespace reference {

namespace sg = simgrid::s4u;

inline constexpr double kNever = std::numeric_limits<double>::infinity();

[[nodiscard]] inline double now_s() {
  return sg::Engine::get_clock();
}

struct Range {
  std::uint64_t first = 0, count = 0;
};

struct Node {
  double speed_flops = 1, latency_s = 0, bandwidth_bps = 0;
  double down_s = kNever, up_s = kNever;  ///< its one outage
  Range shards;                           ///< of a miner; their number is also its stake
  std::size_t cores = 1;
  bool leaves = false;  ///< otherwise it crashes
  sg::Host* host = nullptr;

  /// The first time from `from_s` on at which it is down.
  [[nodiscard]] double fails_s(double from_s) const { return from_s < up_s ? std::max(from_s, down_s) : kNever; }
  [[nodiscard]] bool has_left() const { return leaves && fails_s(now_s()) <= now_s(); }
};

struct Network {
  std::string way;  ///< hub, tree, ring, asynchronous or dispatch
  /// If it is false, the transfers of a miner that is down keep their share of the links, and fail when they end.
  /// It must be false with dispatch, which stops such transfers itself.
  bool switches_off = false;
  std::size_t rounds = 1, copies = 1, reassign = 0, buffer = 1;
  double quorum = 1, deadline_s = kNever, wait_s = kNever;
  std::uint64_t update_bytes = 0;
  std::vector<double> shard_flops;
  std::vector<std::uint64_t> shard_bytes;
  Node hub;
  std::vector<Node> miners;
  std::vector<std::vector<Node>> levels;  ///< of aggregators, from the lowest
  double round_began_s = 0;               ///< in a tree
  double message_s = 0;
  std::size_t chunk = 1, backups = 0, prefetch = 0;
  bool steals = true, probes = false, per_core = false, shares_queue = false, notices_leave = false;
  bool has_plain_retries = false, has_whole_retries = false;
  std::vector<std::vector<std::size_t>> drawn;  ///< with dispatch, for each round: the miners in the order for ties
  std::vector<std::vector<double>> shuffles;  ///< with unequal shards, for each round: the draws that order the ranges
};

struct Times {
  double sent_s = kNever, began_s = kNever, done_s = kNever, arrived_s = kNever, ended_s = kNever;
  std::string outcome;  ///< empty until it has ended
};

struct Call;
using Calls = std::vector<std::shared_ptr<Call>>;

/// A request to a node, its work, and its response. An actor at each end sends and receives the two messages.
struct Call : Times {
  const Node* node = nullptr;
  std::vector<Range> ranges;
  std::uint64_t response_bytes = 0;
  double handled_s = 0;  ///< its response waits for a busy coordinator until then
  std::vector<sg::ActorPtr> actors;
  std::vector<sg::ActorPtr> senders;  ///< the actors with which its transfers end
  bool is_stopped = false;            ///< its transfers have left the links
  Calls below;                        ///< those that an aggregator has made for it
};

/// Cores that compute one call at a time, in the order of arrival.
struct Machine {
  std::size_t cores = 1;
  double free_s = 0;
};

/// One direction of a connection that carries its messages one after another. It is free after the latest of them.
using Connection = sg::SemaphorePtr;

/// Makes calls from the current actor, and waits for their responses.
class Caller {
 public:
  /// It runs on the called node, and returns whether that responds.
  using Work = std::function<bool(Call&)>;

  explicit Caller(const Network& network) : network_(network) {}
  std::shared_ptr<Call> call(const Node& node, const std::vector<Range>& ranges, const Work& work);
  std::shared_ptr<Call> call_miner(const Node& miner, const std::vector<Range>& ranges);
  std::shared_ptr<Call> call_miner(const Node& miner, const std::vector<Range>& ranges,
                                   const std::shared_ptr<Machine>& machine);
  /// Waits for one more response. Returns false if none comes before that time.
  bool next_response(double until_s);
  /// Drops the messages that it has not handled yet.
  void clear_queue() { *free_s_ = 0; }

 private:
  const Network& network_;
  std::map<const Node*, Connection> to_nodes_, from_nodes_;  // with prefetching
  sg::SemaphorePtr responses_ = sg::Semaphore::create(0);
  std::shared_ptr<double> free_s_ = std::make_shared<double>(0);  // when it will have handled its messages
};

/// Ends an asynchronous call. Its work stops, but a message that is on its way travels on, and is ignored.
void time_out(Call& call);
/// Nothing of the call is sent after this time, so its transfers leave the links one latency later.
void stop_transfers(const std::shared_ptr<Call>& call, double time_s);
/// Stops the transfers and the work of the calls that are still open. They get this outcome unless their node failed.
void end_calls(const Calls& calls, const std::string& outcome);

/// Divides the shards among the miners that are present, by the largest remainders of their stakes. \return [miners]
[[nodiscard]] std::vector<Range> allocate(const Network& network, std::size_t round);
[[nodiscard]] std::uint64_t bytes_of(const Network& network, const std::vector<Range>& ranges);
/// The cores take the shards in order, each when it is free.
[[nodiscard]] double flop_of_busiest_core(const Network& network, const std::vector<Range>& ranges, std::size_t cores);

/// Shards that have not arrived, and the miner that got them last.
using LostRange = std::pair<const Node*, Range>;
/// The ranges that a request gives to each miner.
using Assignments = std::map<const Node*, std::vector<Range>>;
/// Holds what the coordinator knows of a miner that may get a retry.
struct Helper {
  const Node* miner = nullptr;
  std::uint64_t allocation = 0;  ///< its own shards in this round
  double first_response_s = 0;   ///< its own or else the slowest one; 0 if nobody has responded
  bool has_failed = false;       ///< in this round
  bool is_unproven = false;      ///< it has not responded, and this is the last retry
  bool has_own_shards = true;    ///< false: `allocation` is its quota
};
/// Divides the lost shards among the helpers, the first of which are preferred. Leaves in `lost` what none can take.
[[nodiscard]] Assignments divide_retries(const Network& network, const std::vector<Helper>& helpers,
                                         std::vector<LostRange>& lost);

[[nodiscard]] sg::Mailbox* new_mailbox();
[[nodiscard]] std::size_t quorum_of(const Network& network, std::size_t asked);
/// The order in which the messages of a request are sent. \param request counts from 1.
[[nodiscard]] std::vector<std::size_t> sending_order(std::size_t request, std::size_t messages);
void print_row(const Network& network, std::size_t round, const Node& miner, const Range& range, const Times& times);

/// The coordinators. Each prints the history of its run.
void run_hub(const Network& network);
void run_asynchronously(const Network& network);
void run_tree(const Network& network);
void run_ring(const Network& network);
void run_dispatch(const Network& network);

}  // namespace reference
