// SPDX-License-Identifier: Apache-2.0
// The coordinator hands out chunks to the miners that are free (docs/coordinator.md).
#include "round/reference/reference.hpp"

#include <algorithm>
#include <deque>
#include <list>

namespace reference {
namespace {

class ChunkRound {
 public:
  ChunkRound(const Network& network, std::size_t round) : network_(network), round_(round), caller_(network) {
    for (const std::size_t miner : network.drawn[round - 1])
      queues_.push_back({&network.miners[miner], network.miners[miner].shards, 0, network.steals});
  }

  void run() {
    for (Queue& own : queues_) give_work(own);
    while (std::ranges::any_of(open_, &Copy::is_awaited) && !is_settled()) {
      const auto first = std::ranges::min_element(open_, {}, &Copy::due_s);
      caller_.next_response(first->due_s) ? take_response() : give_up(first);
    }
    for (const Copy& copy : open_) end_calls({copy.call}, "not_needed");
    for (const auto& call : calls_) {
      for (const sg::ActorPtr& actor : call->actors) actor->kill();
      if (!call->ranges.empty()) print_row(network_, round_, *call->node, call->ranges.front(), *call);
    }
  }

 private:
  struct Queue {
    const Node* miner = nullptr;
    Range shards;
    std::size_t returns = 0;
    bool is_for_all = true;
    std::size_t missed_chunks = 0, missed_probes = 0;
  };
  struct Chunk {
    Range shards;
    std::size_t returns = 0, copies = 0;
    bool has_arrived = false;
  };
  struct Copy {
    std::shared_ptr<Call> call;
    Chunk* chunk = nullptr;  // null: a probe
    Queue* own = nullptr;
    double due_s = kNever;
    bool is_awaited = true;
  };

  static bool is_needed(const Copy& copy) { return copy.chunk != nullptr && !copy.chunk->has_arrived; }
  [[nodiscard]] bool is_settled() const { return !shards_wait() && std::ranges::none_of(open_, is_needed); }
  [[nodiscard]] std::size_t patience() const { return network_.probes ? network_.reassign + 2 : 1; }
  [[nodiscard]] bool is_too_slow(const Node& miner, std::uint64_t shards) const {
    const auto bits = static_cast<double>(8 * (shards * network_.shard_bytes + network_.update_bytes));
    const double compute_s = static_cast<double>(shards) * network_.shard_flop / miner.speed_flops;
    return 2 * miner.latency_s + bits / miner.bandwidth_bps + compute_s >= network_.deadline_s;
  }
  [[nodiscard]] bool is_open(const Chunk& chunk) const {
    return !chunk.has_arrived && std::ranges::count(open_, &chunk, &Copy::chunk) > 0;
  }
  [[nodiscard]] bool shards_wait() const {
    return std::ranges::any_of(queues_, [](const Queue& queue) { return queue.shards.count > 0; });
  }

  Chunk* next_chunk(Queue& own) {
    Queue* from = &own;
    for (Queue& other : queues_)
      if (own.shards.count == 0 && other.is_for_all && other.shards.count > from->shards.count) from = &other;
    if (const std::uint64_t count = std::min(network_.chunk, from->shards.count); count > 0) {
      from->shards.count -= count;
      chunks_.push_back({{from->shards.first + (from == &own ? 0 : from->shards.count), count}, from->returns});
      if (from == &own) own.shards.first += count;
      return &chunks_.back();
    }
    for (Chunk& chunk : chunks_)
      if (is_open(chunk) && chunk.copies <= network_.backups && !shards_wait()) return &chunk;
    return nullptr;
  }

  bool give_work(Queue& own) {
    Chunk* const chunk = next_chunk(own);
    if (chunk == nullptr) return false;
    ++chunk->copies;
    open_.push_back({calls_.emplace_back(caller_.call_miner(*own.miner, {chunk->shards})), chunk, &own,
                     now_s() + network_.deadline_s});
    return true;
  }

  void employ_idle_miners() {
    std::erase_if(idle_, [this](Queue* own) { return give_work(*own); });
  }

  void probe(Queue& own) {
    double limit_s = network_.deadline_s;
    for (std::size_t missed = patience(); missed <= own.missed_probes; ++missed) limit_s *= 2;
    const auto call = calls_.emplace_back(caller_.call(*own.miner, {}, [](Call&) { return true; }));
    open_.push_back({call, nullptr, &own, now_s() + limit_s, own.missed_probes < patience()});
  }

  void take_response() {
    const auto found = std::ranges::min_element(open_, {}, [](const Copy& one) { return one.call->arrived_s; });
    const Copy copy = *found;
    open_.erase(found);
    if (!is_needed(copy)) copy.call->outcome = "not_needed";
    copy.own->missed_probes = 0;
    if (copy.chunk != nullptr) {
      copy.chunk->has_arrived = true;
      copy.own->missed_chunks = 0;
    }
    if (!give_work(*copy.own)) idle_.push_back(copy.own);
    employ_idle_miners();
  }

  void give_up(std::list<Copy>::iterator overdue) {
    const Copy copy = *overdue;
    open_.erase(overdue);
    time_out(*copy.call);
    if (copy.chunk == nullptr) {
      ++copy.own->missed_probes;
      return probe(*copy.own);
    }
    copy.own->is_for_all = true;
    if (!is_needed(copy) && copy.call->outcome == "late") copy.call->outcome = "not_needed";
    if (is_needed(copy) && !is_open(*copy.chunk) && copy.chunk->returns < network_.reassign)
      queues_.push_back({nullptr, copy.chunk->shards, copy.chunk->returns + 1});
    employ_idle_miners();
    ++copy.own->missed_chunks;
    if (copy.own->missed_chunks < patience() && !is_too_slow(*copy.own->miner, copy.chunk->shards.count))
      probe(*copy.own);
  }

  const Network& network_;
  std::size_t round_;
  Caller caller_;
  std::deque<Queue> queues_;
  std::deque<Chunk> chunks_;
  std::list<Copy> open_;
  std::list<Queue*> idle_;
  Calls calls_;
};

}  // namespace

void run_dispatch(const Network& network) {
  for (std::size_t round = 1; round <= network.rounds; ++round) ChunkRound{network, round}.run();
}

}  // namespace reference
