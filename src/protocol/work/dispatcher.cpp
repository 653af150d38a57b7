// SPDX-License-Identifier: Apache-2.0
#include "protocol/work/dispatcher.hpp"

#include "protocol/shared_metrics.hpp"
#include "protocol/transport/planned_updates.hpp"
#include "protocol/work/chunk_queues.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace stakemine::protocol {
namespace {

std::uint64_t workers_of_miner(const RunParts& parts, MinerIndex miner) {
  const double cores = parts.population.groups[parts.population.group[miner]].host.cores;
  return workers_of(*parts.setup.protocol.dispatch, cores, parts.workload.shards());
}

std::uint32_t count_workers(const RunParts& parts, std::span<const MinerIndex> miners) {
  std::uint64_t workers = 0;
  for (const MinerIndex miner : miners) workers += workers_of_miner(parts, miner);
  return static_cast<std::uint32_t>(workers);
}

}  // namespace

Dispatcher::Dispatcher(RunParts& parts, RoundState& round, DispatchTotals& totals, std::vector<MinerIndex> miners)
    : parts_(parts),
      round_(round),
      totals_(totals),
      rules_(*parts.setup.protocol.dispatch),
      deadline_(parts.setup.protocol.deadline()),
      depth_(1 + rules_.prefetch),
      miners_(std::move(miners)),
      book_(parts, round,
            {.places = static_cast<std::uint32_t>(miners_.size()),
             .workers = count_workers(parts, miners_),
             .depth = depth_}) {
  const Reputations* const reputations = parts.reputations_for(AppliesTo::allocation);
  workers_.reserve(miners_.size());
  std::vector<std::uint32_t> latest;  // the worker of each miner that gets a further one
  for (std::uint32_t place = 0; place < miners_.size(); ++place) {
    const MinerIndex miner = miners_[place];
    workers_.push_back(
        {.miner = miner, .place = place, .is_trusted = reputations == nullptr || reputations->is_trusted(miner)});
    if (rules_.per_core) latest.push_back(place);
  }
  for (std::uint64_t core = 1; !latest.empty(); ++core) {
    std::erase_if(latest, [&](std::uint32_t index) { return workers_of_miner(parts, workers_[index].miner) == core; });
    for (std::uint32_t& index : latest) {
      const Worker same_miner = workers_[index];
      workers_.push_back(same_miner);
      const auto added = static_cast<std::uint32_t>(workers_.size() - 1);
      workers_[std::exchange(index, added)].next_of_miner = added;
    }
  }
  if (rules_.per_core) machines_.resize(miners_.size());
  for (const Worker& worker : workers_) count_change(worker);
  if (depth_ > 1 || parts.presence.miners_can_fail()) timings_.resize(workers_.size());
  offers_.resize(workers_.size() * depth_);
  largest_chunk_ = largest_chunk();
}

void Dispatcher::count_change(const Worker& worker) {
  const auto count = [&worker](auto& workers) { worker.is_usable() ? ++workers : --workers; };
  count(usable_);
  if (worker.is_trusted) count(trusted_);
  if (rules_.per_core) count(machines_[worker.place].usable);
}

bool Dispatcher::others_can_work(std::span<const std::uint32_t> places) const {
  std::size_t others = trusted_ > 0 ? trusted_ : usable_;
  for (const std::uint32_t place : places) {
    const Worker& first = workers_[place];
    if (trusted_ > 0 && !first.is_trusted) continue;
    others -= rules_.per_core ? machines_[place].usable : static_cast<std::uint32_t>(first.is_usable());
  }
  return others > 0;
}

bool Dispatcher::is_available(std::uint32_t place, VirtualTime now) const {
  if (rules_.per_core && machines_[place].is_silent) return false;
  for (std::uint32_t index = place; index != kNoWorker; index = workers_[index].next_of_miner)
    if (!workers_[index].is_overdue) return !parts_.presence.has_left(miners_[place], now);
  return false;
}

Request Dispatcher::hand_out(WorkQueue& queue, std::uint64_t most_chunks, VirtualTime now, Scheduler* sizes) {
  queue_ = &queue;
  sizes_ = sizes;
  passed_over_.clear();
  if (sizes != nullptr) sizes->begin_chunks(miners_);
  book_.begin(most_chunks, now);
  return {.conversation = this};
}

bool Dispatcher::enter(Post& post, VirtualTime now) {
  post_ = &post;
  now_ = now;
  return now < parts_.faults.leader_fails();
}

// Everybody gets a first chunk before anybody a second, and nobody steals before the owners have been served.
void Dispatcher::begin(Post& post, VirtualTime now) {
  idle_.assign(depth_, {});
  distrusted_.assign(depth_, {});
  awaited_ = 0;
  waited_for_leaver_ = {};
  is_complete_ = !enter(post, now);
  if (is_complete_) return;
  if (parts_.leadership) remind(Event::leader_given_up, 0, parts_.leadership->given_up_at());
  for (std::uint32_t index = 0; index < workers_.size(); ++index) {
    change_state(workers_[index], [](Worker& worker) { worker.is_away = worker.is_passed_over = false; });
    if (timings_.empty()) continue;
    const VirtualTime fails = std::exchange(timings_[index], {}).absence.fails;
    if (workers_[index].is_overdue) watch(index, fails);
  }
  for (std::uint32_t open = 0; open < depth_; ++open)
    for (const bool steals : {false, true})
      for (std::uint32_t index = 0; index < workers_.size(); ++index) {
        const Worker& worker = workers_[index];
        if (worker.open != open || !worker.is_usable()) continue;
        if (steals || has_own_shards(worker)) offer_work(index);
      }
  for (std::uint32_t index = 0; index < workers_.size(); ++index) list(index);
  employ_idle_workers();
  check_end();
}

void Dispatcher::on_response(const Errand& errand, Post& post, VirtualTime now) {
  const std::uint32_t index = errand.slot / depth_;
  Worker& worker = workers_[index];
  const bool is_probe = errand.kind == MessageKind::probe;
  if (!is_probe) book_.note_end(errand.slot, errand.really_done);
  if (!enter(post, now)) return;
  if (is_probe) {
    end_probe(worker);
  } else {
    --awaited_;
    --worker.open;
    worker.missed_chunks = 0;
    const WorkOutcome outcome = queue_->deliver(offers_[errand.slot], worker.place);
    book_.arrive(errand.slot, outcome, now);
    if (outcome == WorkOutcome::counted && offers_[errand.slot].source == WorkQueue::Source::piece)
      book_.note_piece(errand.slot);
    // With faults, a chunk may overtake one that was sent with it, but later ones must not keep a lost one open.
    if (depth_ > 1 && (worker.open == 0 || book_.sent(errand.slot) <= book_.sent(oldest_slot(index))))
      restart_deadline(index);
  }
  make_free(index);
  check_end();
}

void Dispatcher::check_end() {
  if (!passed_over_.empty()) ask_again();
  is_complete_ = queue_->is_settled() || (awaited_ == 0 && !expects_a_return());
  if (is_complete_) refuse_unsent_shards();
}

void Dispatcher::end(Post& post, VirtualTime now) {
  const bool has_leader = enter(post, now);
  for (std::uint32_t index = 0; index < workers_.size(); ++index) {
    Worker& worker = workers_[index];
    if (std::exchange(worker.is_probed, false)) (void)post.cancel(*this, index * depth_);
    for (; worker.open > 0; --worker.open) {
      const std::uint32_t slot = oldest_slot(index);
      book_.note_end(slot, post.cancel(*this, slot));
      if (!has_leader) book_.note_missing(slot, now);
      book_.stop_waiting(slot, WorkOutcome::not_needed, now);
    }
  }
  Shortfalls& shortfalls = parts_.exchange.shortfalls();
  shortfalls.waited_for_leavers_s += seconds(waited_for_leaver_);
  if (has_leader && !queue_->is_settled() && std::ranges::any_of(workers_, &Worker::is_overdue))
    shortfalls.stalled_shards += queue_->waiting_shards();
}

// A miner that is not trusted gets only its own work, as long as anybody else is left.
WorkQueue::Taker Dispatcher::taker(const Worker& worker) const {
  using enum WorkQueue::Reach;
  if (!worker.is_trusted && trusted_ > 0) return {worker.place, own};
  return {worker.place, worker.open == 0 ? everything : waiting};
}

bool Dispatcher::has_own_shards(const Worker& worker) const {
  return rules_.queue == QueueOrder::by_stake && queue_->has_work_for({worker.place, WorkQueue::Reach::own});
}

bool Dispatcher::offer_work(std::uint32_t index) {
  Worker& worker = workers_[index];
  if (queue_->is_settled() || !queue_->has_work_for(taker(worker))) return false;
  if (parts_.presence.has_left(worker.miner, now_)) {
    await_return(index);
  } else {
    const std::uint64_t most = size_of_chunk(worker);
    most > 0 ? send_chunk(index, most) : pass_over(index);
  }
  return true;
}

void Dispatcher::send_chunk(std::uint32_t index, std::uint64_t most) {
  using enum WorkQueue::Source;
  Worker& worker = workers_[index];
  std::uint32_t slot = index * depth_;
  while (book_.is_open(slot)) ++slot;
  const WorkQueue::Offer& offer = offers_[slot] = queue_->take(taker(worker), most);
  ++totals_.chunks;
  if (offer.source == stolen) totals_.stolen_shards += offer.shards.count;
  if (offer.source == backup || offer.source == piece) totals_.backup_shards += offer.shards.count;
  if (offer.source == returned) round_.record.metrics.add(kReassignedShards, offer.shards.count);

  Errand errand = book_.open(slot, {worker.miner, worker.place}, offer.shards, now_);
  // Stake is the first right to work: a miner takes its own shards before another one steals at the same moment.
  errand.rank = worker.place + (has_own_shards(worker) ? 0 : miners_.size());
  errand.may_be_cancelled = depth_ > 1;
  if (depth_ == 1) errand.timeout = deadline_;
  ++awaited_;
  worker.listed = 0;
  if (++worker.open == 1 && depth_ > 1) restart_deadline(index);
  post_->send(*this, {&errand, 1});
  if (!timings_.empty() && timings_[index].absence.fails == kNever) watch(index, now_);
}

void Dispatcher::make_free(std::uint32_t index) {
  Worker& worker = workers_[index];
  change_state(worker, [](Worker& own) { own.is_overdue = own.is_away = own.is_passed_over = false; });
  worker.missed_probes = 0;
  if (rules_.per_core) {
    machines_[worker.place].last_heard = now_;
    machines_[worker.place].is_silent = false;
  }
  queue_->welcome(worker.place);
  if (worker.open == 0 && !offer_work(index)) list(index);
  employ_idle_workers();
  if (depth_ == 1) return;
  while (worker.open < depth_ && worker.is_usable() && offer_work(index)) continue;
  list(index);
  employ_idle_workers();
}

void Dispatcher::list(std::uint32_t index) {
  Worker& worker = workers_[index];
  if (!worker.is_usable() || worker.open == depth_ || worker.listed == worker.open + 1) return;
  worker.listed = static_cast<std::uint8_t>(worker.open + 1);
  (worker.is_trusted ? idle_ : distrusted_)[worker.open].push_back({index, ++worker.listings});
}

// A worker is passed over if its miner has the chunk of which a further copy is wanted, or has failed it.
bool Dispatcher::employ_from(std::deque<Listing>& waiting, std::uint32_t open) {
  bool has_changed = false;
  for (auto next = waiting.begin(); next != waiting.end();) {
    const std::uint32_t index = next->worker;
    const Worker& worker = workers_[index];
    if (next->number != worker.listings || worker.listed != open + 1 || worker.open != open) {
      next = waiting.erase(next);
    } else if (offer_work(index)) {
      has_changed = true;
      next = waiting.erase(next);
      list(index);
    } else if (!queue_->is_settled() && queue_->has_spare_work(taker(worker).reach)) {
      ++next;
    } else {
      break;
    }
  }
  return has_changed;
}

void Dispatcher::call(std::uint32_t place) {
  for (std::uint32_t open = 0; open < depth_; ++open)
    for (std::uint32_t index = place; index != kNoWorker; index = workers_[index].next_of_miner)
      if (workers_[index].open == open && workers_[index].is_usable() && offer_work(index)) list(index);
}

void Dispatcher::employ_idle_workers() {
  for (bool has_changed = true; has_changed;) {
    has_changed = false;
    while (const std::optional<std::uint32_t> place = queue_->next_called()) call(*place);
    for (std::uint32_t open = 0; open < depth_; ++open) {
      has_changed |= employ_from(idle_[open], open);
      if (trusted_ == 0) has_changed |= employ_from(distrusted_[open], open);
    }
  }
}

std::optional<Duration> Dispatcher::serve(const Errand& errand, VirtualTime arrival) {
  return arrival < parts_.faults.leader_fails() ? book_.serve(errand, arrival) : std::nullopt;
}

std::uint64_t Dispatcher::response_bytes(const Errand& errand) const {
  return errand.kind == MessageKind::probe ? 0 : book_.response_bytes(errand.slot);
}

std::optional<network::TcpConnections> Dispatcher::connection(const Errand& errand) const {
  if (parts_.setup.tcp.config == nullptr || errand.kind == MessageKind::probe) return std::nullopt;
  return book_.connection(errand.slot);
}

void Dispatcher::prefetch(std::uint32_t slot) const {
  __builtin_prefetch(&workers_[slot / depth_]);
  __builtin_prefetch(&offers_[slot]);
  book_.prefetch(slot);
}

void Dispatcher::prefetch_rest(std::uint32_t slot, MessageKind kind) const {
  const Worker& worker = workers_[slot / depth_];
  __builtin_prefetch(&parts_.population.speed_flops[worker.miner]);
  if (kind != MessageKind::response) return;
  queue_->prefetch(offers_[slot], worker.place);
  book_.prefetch_entries(slot);
  if (sizes_ != nullptr) sizes_->prefetch(worker.miner);
}

Conversation::Computation Dispatcher::computation(const Errand& errand) {
  if (errand.kind == MessageKind::probe) return nullptr;
  return compute_planned(parts_.workload, round_.plan, book_.updates(errand.slot));
}

void Dispatcher::take_values(const Errand& errand, std::vector<double>& values) {
  deliver_planned(round_.updates, book_.updates(errand.slot), values);
}

}  // namespace stakemine::protocol
