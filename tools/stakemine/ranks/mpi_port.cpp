// SPDX-License-Identifier: Apache-2.0
// The plug-in: the only source that uses MPI.
#include "stakemine/ranks/message_port.hpp"

#include <algorithm>
#include <map>
#include <mutex>
#include <set>
#include <utility>
#include <vector>

#include <mpi.h>

namespace stakemine::tools {
namespace {

// MPI counts bytes in an int, so a message travels in pieces. The first shorter piece, possibly empty, is its last.
constexpr std::size_t kPieceBytes = std::size_t{4} << 20;

class MpiPort final : public MessagePort {
 public:
  MpiPort() {
    int thread_level = 0, rank = 0, ranks = 0, ranks_on_machine = 0;
    MPI_Init_thread(nullptr, nullptr, MPI_THREAD_SERIALIZED, &thread_level);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &ranks);
    MPI_Comm machine{};
    MPI_Comm_split_type(MPI_COMM_WORLD, MPI_COMM_TYPE_SHARED, 0, MPI_INFO_NULL, &machine);
    MPI_Comm_size(machine, &ranks_on_machine);
    MPI_Comm_free(&machine);
    MPI_Comm_set_errhandler(MPI_COMM_WORLD, MPI_ERRORS_RETURN);  // The watchdog reports a lost rank.
    place_ = {static_cast<std::size_t>(rank), static_cast<std::size_t>(ranks),
              static_cast<std::size_t>(ranks_on_machine)};
  }

  [[nodiscard]] Place place() const override { return place_; }

  void send(std::size_t rank, Channel channel, std::shared_ptr<const std::string> message) override {
    const std::scoped_lock lock{mutex_};
    for (std::size_t begin = 0; begin <= message->size(); begin += kPieceBytes) {
      Outgoing& piece = outgoing_[channel].emplace_back(Outgoing{rank, message, MPI_REQUEST_NULL});
      check(rank,
            MPI_Isend(message->data() + begin, static_cast<int>(std::min(kPieceBytes, message->size() - begin)),
                      MPI_BYTE, static_cast<int>(rank), static_cast<int>(channel), MPI_COMM_WORLD, &piece.request));
    }
  }

  bool is_sending(Channel channel) override {
    const std::scoped_lock lock{mutex_};
    std::vector<Outgoing>& pieces = outgoing_[channel];
    for (Outgoing& piece : pieces)
      if (has_completed(piece.rank, piece.request)) piece.message = nullptr;
    std::erase_if(pieces, [](const Outgoing& piece) { return piece.message == nullptr; });
    return !pieces.empty();
  }

  std::optional<std::string> receive(std::size_t rank, Channel channel) override {
    const std::scoped_lock lock{mutex_};
    Incoming& incoming = incoming_[{rank, channel}];
    while (has_completed(rank, incoming.request)) {
      int is_waiting = 0, bytes = 0;
      if (std::exchange(incoming.is_last_piece, false)) return std::exchange(incoming.message, {});
      MPI_Message piece{};
      MPI_Status status{};
      MPI_Improbe(static_cast<int>(rank), static_cast<int>(channel), MPI_COMM_WORLD, &is_waiting, &piece, &status);
      if (is_waiting == 0) break;
      MPI_Get_count(&status, MPI_BYTE, &bytes);
      const std::size_t before = incoming.message.size();
      incoming.message.resize(before + static_cast<std::size_t>(bytes));
      incoming.is_last_piece = static_cast<std::size_t>(bytes) < kPieceBytes;
      check(rank, MPI_Imrecv(incoming.message.data() + before, bytes, MPI_BYTE, &piece, &incoming.request));
    }
    return std::nullopt;
  }

  std::optional<std::size_t> lost_rank() override {
    const std::scoped_lock lock{mutex_};
    return lost_.empty() ? std::nullopt : std::optional{*lost_.begin()};
  }

  void close() override {
    const std::scoped_lock lock{mutex_};
    MPI_Finalize();
  }

 private:
  // After an error, nothing more is received from that rank.
  void check(std::size_t rank, int code) {
    if (code != MPI_SUCCESS) lost_.insert(rank);
  }
  bool has_completed(std::size_t rank, MPI_Request& request) {
    int is_done = 0;
    check(rank, MPI_Test(&request, &is_done, MPI_STATUS_IGNORE));
    return is_done != 0 && !lost_.contains(rank);
  }

  struct Outgoing {
    std::size_t rank;
    std::shared_ptr<const std::string> message;
    MPI_Request request;
  };
  struct Incoming {
    std::string message;  // the pieces so far
    MPI_Request request = MPI_REQUEST_NULL;
    bool is_last_piece = false;
  };

  Place place_;
  std::set<std::size_t> lost_;  // ranks
  std::mutex mutex_;
  std::map<Channel, std::vector<Outgoing>> outgoing_;
  std::map<std::pair<std::size_t, Channel>, Incoming> incoming_;
};

}  // namespace

MessagePort* stakemine_open_port() {
  static MpiPort port;
  return &port;
}

}  // namespace stakemine::tools
