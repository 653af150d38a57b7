// SPDX-License-Identifier: Apache-2.0
// The coordinator hands out chunks to the workers that are free (docs/network/work-stealing.md).
// A worker is a miner or a core. A miner has at most one outage, so it never fails often enough to be blamed.
#include "system/round/reference/queues.hpp"

#include <algorithm>
#include <deque>
#include <list>
#include <map>

namespace reference {
namespace {

constexpr double kSameTime_s = 1e-10;

class ChunkRound {
 public:
  ChunkRound(const Network& network, std::size_t round)
      : network_(network), round_(round), caller_(network), queues_(network, round) {
    std::size_t most_cores = 1;
    for (const Node& miner : network.miners) {
      if (network.per_core) most_cores = std::max(most_cores, miner.cores);
      expect_notices(miner);
    }
    for (std::size_t core = 0; core < most_cores; ++core)
      for (const std::size_t index : network.drawn[round - 1])
        if (const Node& miner = network.miners[index]; core < miner.cores)
          workers_.push_back({workers_.size(), &miner, std::make_shared<Machine>(network.per_core ? 1 : miner.cores)});
  }

  void run() {
    hand_out_first_chunks();
    while (!queues_.is_settled() && (awaits_something() || fall_back_on_suspects())) {
      const auto overdue = std::ranges::min_element(open_, {}, [this](const Copy& copy) {
        return std::pair{copy.due_s, network_.prefetch > 0 && copy.chunk != nullptr ? 1 + copy.worker->number : 0};
      });
      const auto notice = std::ranges::min_element(notices_, {}, &Notice::time_s);
      const double due_s = overdue == open_.end() ? kNever : overdue->due_s;
      const double notice_s = notice == notices_.end() ? kNever : notice->time_s;
      if (!has_response()) caller_.next_response(std::min(due_s, notice_s));
      // The turns of a busy coordinator can end exactly at a deadline. Such a response is late.
      if (due_s <= now_s() + kSameTime_s) {
        give_up(*overdue->worker);
      } else if (has_response()) {
        take_response();
      } else if (notice_s <= now_s() + kSameTime_s) {
        take_notice(notice);
      }
    }
    for (const Copy& copy : open_) end_calls({copy.call}, "not_needed");
    for (const auto& call : calls_) {
      for (const sg::ActorPtr& actor : call->actors) actor->kill();
      if (!call->ranges.empty()) print_row(network_, round_, *call->node, call->ranges.front(), *call);
    }
  }

 private:
  struct Worker {
    std::size_t number = 0;
    const Node* miner = nullptr;
    std::shared_ptr<Machine> machine;
    bool is_overdue = false, is_missed = false;  // is_missed: there was work for it while it was away
    std::size_t missed_chunks = 0, missed_probes = 0;
  };
  struct Copy {
    std::shared_ptr<Call> call;
    Chunk* chunk = nullptr;  // null: a probe
    Worker* worker = nullptr;
    double due_s = kNever;
    bool is_awaited = true;
  };
  struct Notice {
    enum Kind { has_left, is_present, has_restarted };
    double time_s = 0;
    const Node* miner = nullptr;
    Kind kind = has_left;
  };

  [[nodiscard]] std::size_t patience() const { return network_.probes ? network_.reassign + 2 : 1; }
  [[nodiscard]] std::size_t open_of(const Worker* worker) const {
    return static_cast<std::size_t>(std::ranges::count(open_, worker, &Copy::worker));
  }
  [[nodiscard]] bool shards_differ() const {
    const auto differ = [](const auto& amounts) { return std::ranges::min(amounts) != std::ranges::max(amounts); };
    return differ(network_.shard_flops) || differ(network_.shard_bytes);
  }
  [[nodiscard]] bool exceeds_deadline(const Worker& worker, Range shards, double speed_flops) const {
    const Node& miner = *worker.miner;
    const auto bits = static_cast<double>(8 * (bytes_of(network_, {shards}) + network_.update_bytes));
    const double compute_s = flop_of_busiest_core(network_, {shards}, worker.machine->cores) / speed_flops;
    return 2 * miner.latency_s + bits / miner.bandwidth_bps + compute_s >= network_.deadline_s;
  }
  [[nodiscard]] bool is_too_slow(const Worker& worker, Range shards) const {
    return !shards_differ() && exceeds_deadline(worker, shards, worker.miner->speed_flops);
  }
  [[nodiscard]] bool is_long_task(const Worker& worker, Range shards) const {
    std::vector<double> speeds;
    for (const Node& miner : network_.miners) speeds.push_back(miner.speed_flops);
    std::ranges::sort(speeds);
    return shards_differ() && exceeds_deadline(worker, shards, speeds[speeds.size() / 2]);
  }
  [[nodiscard]] std::set<const Node*> usable_miners() const {
    std::set<const Node*> miners;
    for (const Worker& worker : workers_)
      if (!worker.is_overdue && !worker.is_missed && !suspects_.contains(worker.miner)) miners.insert(worker.miner);
    return miners;
  }
  [[nodiscard]] bool has_response() const {
    return std::ranges::any_of(open_, [](const Copy& copy) { return copy.call->arrived_s != kNever; });
  }
  [[nodiscard]] bool awaits_a_return() const {
    return std::ranges::any_of(notices_, [](const Notice& notice) { return notice.miner->down_s <= now_s(); });
  }

  [[nodiscard]] bool awaits_something() const {
    return std::ranges::any_of(open_, &Copy::is_awaited) || awaits_a_return();
  }
  [[nodiscard]] bool has_several_workers(const Node& miner) const { return network_.per_core && miner.cores > 1; }
  [[nodiscard]] bool has_chunks(const Node& miner) const {
    return std::ranges::any_of(open_, [&](const Copy& copy) { return copy.call->node == &miner && copy.chunk; });
  }
  [[nodiscard]] bool is_suspicious(const Node& miner) const {
    if (!has_missed_deadline_ || !has_several_workers(miner) || !has_chunks(miner)) return false;
    return now_s() - awaited_since_s_.at(&miner) >= network_.deadline_s / 2;
  }

  // Suspects that are not probed get the work that nobody else can do. Returns whether the round goes on.
  bool fall_back_on_suspects() {
    for (const std::size_t index : network_.drawn[round_ - 1]) {
      const Node& miner = network_.miners[index];
      const bool is_probed = std::ranges::any_of(open_, [&](const Copy& copy) { return copy.call->node == &miner; });
      if (!is_probed && suspects_.erase(&miner) > 0) queue_again(miner);
    }
    employ_waiting_workers();
    return awaits_something();
  }

  void expect_notices(const Node& miner) {
    const auto expect = [&](double time_s, Notice::Kind kind) {
      if (time_s > now_s() && time_s != kNever) notices_.push_back({time_s, &miner, kind});
    };
    const bool is_noticed = miner.leaves && network_.notices_leave;
    if (is_noticed) expect(miner.down_s + miner.latency_s, Notice::has_left);
    if (miner.leaves) expect(miner.up_s, Notice::is_present);
    if (!is_noticed) expect(miner.up_s + miner.latency_s, Notice::has_restarted);
  }

  void hand_out_first_chunks() {
    for (std::size_t depth = 0; depth <= network_.prefetch; ++depth)
      for (const bool may_steal : {false, true})
        for (Worker& worker : workers_)
          if (open_of(&worker) == depth && (may_steal || queues_.has_own_shards(*worker.miner))) give_work(worker);
    for (Worker& worker : workers_) waiting_.push_back(&worker);
    employ_waiting_workers();
  }

  void miss(Worker& worker) {
    worker.is_missed = true;
    queues_.abandon(*worker.miner);
  }

  bool give_work(Worker& worker) {
    const std::size_t open = open_of(&worker);
    if (worker.is_overdue || worker.is_missed || open > network_.prefetch) return false;
    if (suspects_.contains(worker.miner)) return false;
    queues_.set_usable(usable_miners());
    if (worker.miner->has_left()) {
      if (Queues{queues_}.take(*worker.miner, 1, open) != nullptr) miss(worker);
      return false;
    }
    if (is_suspicious(*worker.miner)) {
      if (Queues{queues_}.take(*worker.miner, 1, open) != nullptr) suspects_.insert(worker.miner);
      return false;
    }
    Chunk* const chunk = queues_.take(*worker.miner, network_.chunk * worker.machine->cores, open);
    if (chunk == nullptr) return false;
    if (!has_chunks(*worker.miner)) awaited_since_s_[worker.miner] = now_s();
    open_.push_back({calls_.emplace_back(caller_.call_miner(*worker.miner, {chunk->shards}, worker.machine)), chunk,
                     &worker, open == 0 ? now_s() + network_.deadline_s : kNever});
    stop_transfers(calls_.back(), worker.miner->fails_s(now_s()));
    return true;
  }

  // Those with the fewest chunks come first, then those without a failure, and then the one that has waited longest.
  void employ_waiting_workers() {
    const std::size_t sent = calls_.size(), usable = usable_miners().size();
    for (std::size_t depth = 0; depth <= network_.prefetch; ++depth)
      for (const bool has_failed : {false, true})
        for (Worker* worker : std::list{waiting_})
          if (open_of(worker) == depth && failed_.contains(worker->miner) == has_failed && give_work(*worker)) {
            waiting_.remove(worker);
            waiting_.push_back(worker);
          }
    // A new chunk may have replicas, and a retry may have lost the last miner that had not failed it.
    if (calls_.size() > sent || usable_miners().size() < usable) employ_waiting_workers();
  }

  // The miner's waiting workers go to the end of the line.
  void queue_again(const Node& miner) {
    for (Worker& worker : workers_)
      if (worker.miner == &miner && waiting_.remove(&worker) > 0) waiting_.push_back(&worker);
  }

  void count_failure(const Node& miner) {
    if (!network_.has_plain_retries && network_.reassign > 0 && failed_.insert(&miner).second) queue_again(miner);
  }

  void make_free(Worker& worker) {
    if (suspects_.erase(worker.miner) > 0) queue_again(*worker.miner);
    awaited_since_s_[worker.miner] = now_s();
    worker.is_overdue = worker.is_missed = false;
    worker.missed_probes = 0;
    waiting_.remove(&worker);
    if (open_of(&worker) == 0) give_work(worker);
    employ_waiting_workers();
    while (give_work(worker)) continue;
    waiting_.push_back(&worker);
    employ_waiting_workers();
  }

  void probe(Worker& worker) {
    double limit_s = network_.deadline_s;
    for (std::size_t missed = patience(); missed <= worker.missed_probes; ++missed) limit_s *= 2;
    if (worker.miner->has_left()) {
      miss(worker);
      return;
    }
    const auto call = calls_.emplace_back(caller_.call(*worker.miner, {}, [](Call&) { return true; }));
    open_.push_back({call, nullptr, &worker, now_s() + limit_s, worker.missed_probes < patience()});
  }

  // A chunk that was sent later does not come before the oldest one.
  void start_next_deadline(const Worker& worker, double sent_s) {
    const auto oldest = std::ranges::find(open_, &worker, &Copy::worker);
    if (oldest == open_.end() || oldest->chunk == nullptr) return;
    if (sent_s <= oldest->call->sent_s) oldest->due_s = now_s() + network_.deadline_s;
  }

  void take_response() {
    const auto found =
        std::ranges::min_element(open_, {}, [](const Copy& candidate) { return candidate.call->arrived_s; });
    const Copy copy = *found;  // NOLINT(performance-unnecessary-copy-initialization): the original is erased.
    open_.erase(found);
    if (copy.chunk != nullptr) {
      if (!queues_.deliver(*copy.chunk, *copy.call->node)) copy.call->outcome = "not_needed";
      copy.worker->missed_chunks = 0;
      if (failed_.erase(copy.call->node) > 0) queue_again(*copy.call->node);
    }
    start_next_deadline(*copy.worker, copy.call->sent_s);
    if (!queues_.is_settled()) make_free(*copy.worker);
  }

  // Ends the worker's messages that were sent before this time. Returns the chunk of the first; null if there is none.
  const Chunk* end_copies(Worker& worker, double before_s) {
    const Chunk* first = nullptr;
    open_.remove_if([&](const Copy& copy) {
      if (copy.worker != &worker || copy.call->sent_s >= before_s) return false;
      copy.call->arrived_s = kNever;
      time_out(*copy.call);
      stop_transfers(copy.call, now_s());
      if (copy.chunk == nullptr) return true;
      if (copy.chunk->has_arrived && copy.call->outcome == "late") copy.call->outcome = "not_needed";
      queues_.give_up(*copy.chunk, *worker.miner, first == nullptr || network_.has_plain_retries ? 1 : 0);
      if (first == nullptr) first = copy.chunk;
      return true;
    });
    if (first != nullptr) start_next_deadline(worker, 0);
    return first;
  }

  void give_up(Worker& worker) {
    const Chunk* const chunk = end_copies(worker, kNever);
    if (chunk == nullptr) {
      ++worker.missed_probes;
      probe(worker);
      return;
    }
    worker.machine->free_s = 0;
    worker.is_overdue = has_missed_deadline_ = true;
    if (has_several_workers(*worker.miner)) suspects_.insert(worker.miner);
    queues_.abandon(*worker.miner);
    employ_waiting_workers();
    if (!is_long_task(worker, chunk->shards)) ++worker.missed_chunks;
    if (network_.probes && worker.missed_chunks < patience() && !is_too_slow(worker, chunk->shards)) probe(worker);
  }

  void take_notice(std::list<Notice>::iterator due) {
    const Notice notice = *due;
    for (const auto& call : calls_)
      if (call->node == notice.miner && call->handled_s > now_s())
        due->time_s = std::max(due->time_s, call->handled_s + 1e-9);
    if (due->time_s > notice.time_s) return;
    notices_.erase(due);
    for (Worker& worker : workers_) {
      if (worker.miner != notice.miner) continue;
      if (notice.kind != Notice::is_present) {
        learn_of_absence(worker);
      } else if (worker.is_missed) {
        make_free(worker);
      }
    }
  }

  // The miner has nothing that was sent before its return.
  void learn_of_absence(Worker& worker) {
    if (worker.miner->has_left()) queues_.abandon(*worker.miner);
    const bool has_lost_work = end_copies(worker, worker.is_overdue ? kNever : worker.miner->up_s) != nullptr;
    if (has_lost_work) count_failure(*worker.miner);
    queues_.excuse(*worker.miner);
    if (!worker.is_missed && (has_lost_work || worker.is_overdue)) {
      make_free(worker);
    } else {
      employ_waiting_workers();
    }
  }

  const Network& network_;
  std::size_t round_;
  Caller caller_;
  Queues queues_;
  std::deque<Worker> workers_;
  std::list<Worker*> waiting_;
  std::set<const Node*> failed_;  // They are known to have lost work in an outage, and have delivered nothing since.
  std::list<Copy> open_;          // in the order of sending
  std::list<Notice> notices_;
  Calls calls_;
  std::set<const Node*> suspects_;  // Their cores get no chunk until one of them responds.
  std::map<const Node*, double> awaited_since_s_;
  bool has_missed_deadline_ = false;
};

}  // namespace

void run_dispatch(const Network& network) {
  for (std::size_t round = 1; round <= network.rounds; ++round) ChunkRound{network, round}.run();
}

}  // namespace reference
