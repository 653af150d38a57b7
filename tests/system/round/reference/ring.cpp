// SPDX-License-Identifier: Apache-2.0
// Miners add up their updates in a ring, piece by piece (docs/network/trees-and-rings.md).
#include "system/round/reference/reference.hpp"

#include <simgrid/Exception.hpp>

namespace reference {
namespace {

struct Member : Times {
  const Node* node = nullptr;
  double free_s = kNever;  // it has the result, and has sent its last piece
  [[nodiscard]] double fails_s() const { return node->fails_s(began_s); }
};

using Steps = std::vector<sg::Mailbox*>;

// A member sends a piece when it has received that of the step before, and its own has arrived.
void pass_pieces(Member& member, const Steps& in, const Steps& out, std::uint64_t bytes) {
  static Member* piece = nullptr;
  std::vector<sg::CommPtr> receiving;
  for (sg::Mailbox* step : in) receiving.push_back(step->get_async(&piece));
  sg::this_actor::sleep_until(member.done_s);
  for (std::size_t step = 0; step < in.size(); ++step) {
    out[step]->put(&member, bytes);
    receiving[step]->wait();
  }
  // It has the result with the last piece that it receives, while its own may still travel.
  const double result_s = in.empty() ? now_s() : receiving.back()->get_finish_time();
  if (result_s < member.fails_s()) member.arrived_s = result_s;
  member.free_s = now_s();
}

/// One attempt at the exchange. Each member begins when it has computed.
class RingAttempt {
 public:
  RingAttempt(const Network& network, const std::vector<Member*>& members) : open_(members.size()) {
    std::vector<Steps> boxes(open_, Steps(2 * (open_ - 1)));
    for (Steps& steps : boxes) std::ranges::generate(steps, new_mailbox);
    const std::uint64_t bytes = network.update_bytes / open_;
    for (std::size_t position = 0; position < open_; ++position) {
      Member* const member = members[position];
      member->arrived_s = kNever;
      const auto code = [=, in = boxes[position], out = boxes[(position + 1) % open_], finished = finished_] {
        try {
          pass_pieces(*member, in, out, bytes);
        } catch (const simgrid::NetworkFailureException&) {
          return;  // The attempt was stopped.
        }
        if (member->arrived_s != kNever) finished->release();
      };
      actors_.push_back(sg::Actor::create("member", member->node->host, code));
    }
  }

  bool finishes_by(double time_s) {
    for (; open_ > 0; --open_) {
      if (time_s == kNever) {
        finished_->acquire();
      } else if (time_s <= now_s() || finished_->acquire_timeout(time_s - now_s())) {
        return false;
      }
    }
    return true;
  }
  void stop() {
    for (const sg::ActorPtr& actor : actors_) actor->kill();
  }

 private:
  std::size_t open_;
  sg::SemaphorePtr finished_ = sg::Semaphore::create(0);
  std::vector<sg::ActorPtr> actors_;
};

// Removes the members that have crashed, or are still computing.
void remove_missing(std::vector<Member*>& members, const std::function<bool(const Member*)>& is_missing) {
  for (Member* member : members) {
    if (!is_missing(member)) continue;
    member->outcome = member->fails_s() <= now_s() ? "down" : "late";
    member->ended_s = now_s();
    member->arrived_s = kNever;
    if (member->done_s > std::min(now_s(), member->fails_s())) member->done_s = kNever;
    if (member->fails_s() == member->began_s) member->began_s = kNever;
  }
  std::erase_if(members, [](const Member* member) { return !member->outcome.empty(); });
}

// Returns the member whose crash breaks the ring, or null.
const Member* try_exchange(const Network& network, const std::vector<Member*>& members) {
  RingAttempt attempt{network, members};
  std::vector<Member*> by_crash = members;
  std::ranges::sort(by_crash, {}, &Member::fails_s);
  for (const Member* member : by_crash) {
    if (attempt.finishes_by(member->fails_s())) break;
    if (member->arrived_s != kNever) continue;
    attempt.stop();
    return member;
  }
  return nullptr;
}

void run_round_of_ring(const Network& network, std::vector<Member*> members) {
  // A ring with a missing member cannot finish, so its pieces are left out here.
  const double deadline_s = now_s() + network.deadline_s;
  const auto is_missing = [&](const Member* member) {
    return member->done_s > std::min(deadline_s, member->fails_s());
  };
  if (std::ranges::any_of(members, is_missing)) {
    sg::this_actor::sleep_until(deadline_s);
    remove_missing(members, is_missing);
  }
  while (!members.empty()) {
    const Member* const crashed = try_exchange(network, members);
    if (crashed == nullptr) break;
    sg::this_actor::sleep_until(crashed->fails_s() + network.deadline_s);
    remove_missing(members, [&](const Member* member) { return member == crashed; });
  }
  for (Member* member : members) {
    member->ended_s = member->arrived_s;
    member->outcome = "counted";
  }
}

}  // namespace

void run_ring(const Network& network) {
  std::vector<Member> all(network.miners.size());
  for (std::size_t round = 1; round <= network.rounds; ++round) {
    std::vector<Member*> members;
    for (Member& member : all) {
      // A member of the last ring has been computing since it was free.
      const double began_s = member.arrived_s == kNever ? now_s() : member.free_s;
      member = {};
      member.node = &network.miners[members.size()];
      member.sent_s = member.began_s = began_s;
      member.done_s = began_s + network.shard_flops.front() / member.node->speed_flops;
      members.push_back(&member);
    }
    run_round_of_ring(network, members);
    for (const Member& member : all) print_row(network, round, *member.node, member.node->shards, member);
  }
}

}  // namespace reference
