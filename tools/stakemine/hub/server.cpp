// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/server.hpp"

#include "stakemine/core/error.hpp"

#include <chrono>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>
#include <boost/beast/websocket.hpp>
#include <fmt/core.h>
#include <sys/socket.h>

namespace stakemine::tools::hub {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = beast::http;
namespace websocket = beast::websocket;
using asio::ip::tcp;
using boost::system::error_code;
using HttpRequest = http::request<http::string_body>;

// Browsers send the cookies of all programs on this host. Chromium keeps up to 180 of 4 kB each.
constexpr std::uint32_t kMostHeaderBytes = 1 << 20;
constexpr std::uint32_t kMostFieldBytes = 8 << 10;
constexpr std::string_view kContinue = "HTTP/1.1 100 Continue\r\n\r\n";
constexpr std::size_t kMostConnections = 64;
constexpr std::size_t kAnsweringThreads = 8;
constexpr std::chrono::seconds kPatience{30};

constexpr std::pair<const char*, const char*> kHeaders[] = {
    {"Content-Security-Policy",
     "default-src 'self'; img-src 'self' data:; frame-ancestors 'none'; base-uri 'none'; form-action 'none'"},
    {"X-Content-Type-Options", "nosniff"},
    {"Referrer-Policy", "no-referrer"},
    {"Cache-Control", "no-store"},
    {"Server", "stakemine"}};

std::string text_of(beast::string_view text) {
  return {text.data(), text.size()};
}

Request read_request(const HttpRequest& message) {
  Request request;
  request.method = text_of(message.method_string());
  request.target = text_of(message.target());
  request.host = text_of(message[http::field::host]);
  request.authorization = text_of(message[http::field::authorization]);
  request.page_token = text_of(message["X-Stakemine-Token"]);
  request.accepts_html = message[http::field::accept].find("text/html") != beast::string_view::npos;
  request.content_type = text_of(message[http::field::content_type]);
  if (message.count(http::field::origin) > 0) request.origin = text_of(message[http::field::origin]);
  request.body = message.body();
  request.is_upgrade = websocket::is_upgrade(message);
  return request;
}

// Whether a header that decides about access is there twice: which one counts would be a matter of taste.
bool is_ambiguous(const HttpRequest& message) {
  return message.count(http::field::host) != 1 || message.count(http::field::origin) > 1;
}

}  // namespace

// Skips cookies, and limits all other fields. Beast throws an exception if it must store a field beyond 64 kB.
class RequestParser final : public http::request_parser<http::string_body> {
  void on_field_impl(http::field field, beast::string_view name, beast::string_view value, error_code& error) override {
    if (field == http::field::cookie) return;
    if (name.size() + value.size() > kMostFieldBytes) {
      error = http::error::header_limit;
    } else {
      get().insert(field, name, value);
    }
  }
};

// A client that follows running simulations.
class Follower : public std::enable_shared_from_this<Follower> {
 public:
  Follower(tcp::socket socket, std::shared_ptr<void> place) : stream_(std::move(socket)), place_(std::move(place)) {}

  void begin(const HttpRequest& request) {
    // Without an answer to a ping, the connection ends after this time.
    stream_.set_option(websocket::stream_base::timeout{kPatience, kPatience, true});
    stream_.read_message_max(kMostFieldBytes);
    // The client confirms each message before it gets the next one. Otherwise the system would store many for it.
    stream_.control_callback([this](websocket::frame_type kind, beast::string_view) {
      if (kind != websocket::frame_type::pong || !awaits_pong_) return;
      awaits_pong_ = false;
      send_next();
    });
    stream_.async_accept(request, [self = shared_from_this()](error_code error) {
      if (error) return;
      self->is_open_ = true;
      self->read();
      self->send_next();
    });
  }

  void tell(const std::string& topic, const std::string& message) {
    waiting_[topic] = message;
    send_next();
  }

 private:
  void read() {
    stream_.async_read(incoming_, [self = shared_from_this()](error_code error, std::size_t) {
      self->incoming_.clear();
      self->is_open_ = !error;
      if (!error) self->read();
    });
  }

  void send_next() {
    if (!is_open_ || is_sending_ || awaits_pong_ || waiting_.empty()) return;
    auto next = waiting_.upper_bound(topic_);  // topics take turns, so that a slow client hears of all runs
    if (next == waiting_.end()) next = waiting_.begin();
    topic_ = next->first;
    sent_ = std::move(next->second);
    waiting_.erase(next);
    is_sending_ = awaits_pong_ = true;
    stream_.async_write(asio::buffer(sent_), [self = shared_from_this()](error_code error, std::size_t) {
      if (error) return;
      self->stream_.async_ping({}, [self](error_code) {
        self->is_sending_ = false;
        self->send_next();
      });
    });
  }

  websocket::stream<tcp::socket, false> stream_;  ///< without compression; it has its own time limits
  std::shared_ptr<void> place_;
  beast::flat_buffer incoming_;
  std::map<std::string, std::string> waiting_;  ///< the latest message of each topic
  std::string topic_, sent_;                    ///< the message that was sent last
  bool is_open_ = false, is_sending_ = false, awaits_pong_ = false;
};

struct Server::State {
  class Connection;

  Respond respond;
  std::stop_token stop;
  std::size_t connections = 0;
  std::list<std::weak_ptr<Follower>> followers;
  std::map<std::string, std::string> latest;  ///< the last message of each topic, for new followers
  asio::io_context io{1};
  std::vector<tcp::acceptor> acceptors;
  asio::thread_pool answering{kAnsweringThreads};

  /// \return whether the port is free on all loopback addresses.
  bool listen(std::uint16_t port);
  void accept(tcp::acceptor& acceptor);
  void tell(const std::string& topic, const std::string& message);
};

// A connection that sends requests.
class Server::State::Connection : public std::enable_shared_from_this<Connection> {
 public:
  Connection(State& server, tcp::socket socket, std::shared_ptr<void> place)
      : server_(server), stream_(std::move(socket)), place_(std::move(place)) {}

  void read() {
    parser_.emplace();
    parser_->header_limit(kMostHeaderBytes);
    parser_->body_limit(kMostBodyBytes);
    stream_.expires_after(kPatience);
    http::async_read_header(stream_, buffer_, *parser_, [self = shared_from_this()](error_code error, std::size_t) {
      error ? self->has_read(error) : self->ask_for_body();
    });
  }

 private:
  // A request that is being answered. It is abandoned if the client disconnects or the server ends.
  struct Work {
    explicit Work(std::stop_token server) : end(std::move(server), [this] { gone.request_stop(); }) {}
    std::stop_source gone;
    std::stop_callback<std::function<void()>> end;
  };
  enum class Next { read, close };

  void ask_for_body() {
    const HttpRequest& head = parser_->get();
    constexpr unsigned kHttp11 = 11;
    if (head.version() < kHttp11 || !beast::iequals(head[http::field::expect], "100-continue")) return read_body();
    asio::async_write(stream_, asio::buffer(kContinue.data(), kContinue.size()),
                      [self = shared_from_this()](error_code error, std::size_t) {
                        if (!error) self->read_body();
                      });
  }

  void read_body() {
    http::async_read(stream_, buffer_, *parser_,
                     [self = shared_from_this()](error_code error, std::size_t) { self->has_read(error); });
  }

  void has_read(error_code error) {
    if (!error) {
      answer();
    } else if (error == http::error::body_limit) {
      send(error_response(413, "the request is larger than 1 MB"), Next::close);
    } else if (error == http::error::header_limit || error == http::error::buffer_overflow) {
      send(error_response(431, "a header is larger than 8 kB, or all headers and cookies exceed 1 MB"), Next::close);
    } else if (error.category() == error_code{http::error::bad_method}.category() &&
               error != http::error::end_of_stream && error != http::error::partial_message) {
      send(error_response(400, "the request is not HTTP"), Next::close);
    }
  }

  void answer() {
    message_ = parser_->release();
    is_head_ = message_.method() == http::verb::head;
    const Next next = message_.keep_alive() ? Next::read : Next::close;
    if (is_ambiguous(message_)) return send(error_response(400, "expected one Host and at most one Origin"), next);
    const auto work = std::make_shared<Work>(server_.stop);
    Request request = read_request(message_);
    request.gone = work->gone.get_token();
    stream_.expires_never();
    watch(work);
    asio::post(server_.answering, [self = shared_from_this(), work, next, request = std::move(request)] {
      auto response = std::make_shared<Response>(self->server_.respond(request));
      asio::post(self->server_.io, [self, next, response] {
        error_code ignored;
        self->stream_.socket().cancel(ignored);  // ends watch()
        response->status == 101 ? self->follow() : self->send(std::move(*response), next);
      });
    });
  }

  void watch(const std::shared_ptr<Work>& work) {
    stream_.socket().async_wait(tcp::socket::wait_read, [self = shared_from_this(), work](error_code error) {
      char next = 0;
      if (!error && ::recv(self->stream_.socket().native_handle(), &next, 1, MSG_PEEK | MSG_DONTWAIT) <= 0)
        work->gone.request_stop();
    });
  }

  void send(Response response, Next next) {
    const auto message = std::make_shared<http::response<http::string_body>>();
    message->result(static_cast<unsigned>(response.status));
    for (const auto& [name, value] : kHeaders) message->set(name, value);
    message->set(http::field::content_type, response.content_type);
    for (const auto& [name, value] : response.headers) message->set(name, value);
    message->keep_alive(next == Next::read);
    message->body() = std::move(response.body);
    message->prepare_payload();
    if (std::exchange(is_head_, false)) message->body().clear();  // Content-Length stays.
    stream_.expires_after(4 * kPatience);
    http::async_write(stream_, *message, [self = shared_from_this(), message, next](error_code error, std::size_t) {
      if (!error) next == Next::read ? self->read() : self->close();
    });
  }

  // Reads what the client still sends. Otherwise the system would reset the connection, and the response could be lost.
  void close() {
    error_code ignored;
    stream_.socket().shutdown(tcp::socket::shutdown_send, ignored);
    stream_.expires_after(std::chrono::seconds{2});
    discard();
  }
  void discard() {
    buffer_.clear();
    stream_.async_read_some(buffer_.prepare(kMostFieldBytes),
                            [self = shared_from_this()](error_code error, std::size_t) {
                              if (!error) self->discard();
                            });
  }

  void follow() {
    const auto follower = std::make_shared<Follower>(stream_.release_socket(), place_);
    follower->begin(message_);
    server_.followers.push_back(follower);
    for (const auto& [topic, text] : server_.latest) follower->tell(topic, text);
  }

  State& server_;
  beast::tcp_stream stream_;
  std::shared_ptr<void> place_;
  beast::flat_buffer buffer_{2 * kMostHeaderBytes};
  std::optional<RequestParser> parser_;
  HttpRequest message_;
  bool is_head_ = false;  // whether the next response answers HEAD
};

bool Server::State::listen(std::uint16_t port) {
  // Browsers try ::1 first for "localhost". If another program had this address, it would get the user's token.
  acceptors.clear();
  for (const asio::ip::address& address :
       {asio::ip::address{asio::ip::address_v4::loopback()}, asio::ip::address{asio::ip::address_v6::loopback()}}) {
    const tcp::endpoint endpoint{address, acceptors.empty() ? port : acceptors.front().local_endpoint().port()};
    tcp::acceptor acceptor{io};
    error_code error;
    acceptor.open(endpoint.protocol(), error);
    if (!error) acceptor.set_option(tcp::acceptor::reuse_address{true}, error);
    if (!error) acceptor.bind(endpoint, error);
    if (!error) acceptor.listen(asio::socket_base::max_listen_connections, error);
    if (error && (address.is_v4() || error == asio::error::address_in_use)) return false;
    if (!error) acceptors.push_back(std::move(acceptor));  // a machine without IPv6 has one address
  }
  return true;
}

void Server::State::accept(tcp::acceptor& acceptor) {
  acceptor.async_accept([this, &acceptor](error_code error, tcp::socket socket) {
    if (error == asio::error::operation_aborted) return;
    if (!error && connections < kMostConnections) {
      ++connections;
      socket.set_option(tcp::no_delay{true}, error);  // otherwise each ping waits 40 ms behind its message
      const std::shared_ptr<void> place{static_cast<void*>(nullptr), [this](void*) { --connections; }};
      std::make_shared<Connection>(*this, std::move(socket), place)->read();
    }
    accept(acceptor);
  });
}

void Server::State::tell(const std::string& topic, const std::string& message) {
  latest[topic] = message;
  std::erase_if(followers, [](const auto& follower) { return follower.expired(); });
  for (const auto& one : followers)
    if (const auto follower = one.lock()) follower->tell(topic, message);
}

Server::Server(std::uint16_t port) : state_(std::make_unique<State>()) {
  constexpr int kAttempts = 20;  // a free port of one address may be taken on the other
  for (int attempt = 0; !state_->listen(port); ++attempt)
    if (port != 0 || attempt == kAttempts)
      throw UserError(fmt::format("--port: {} is not available; name another one, or 0 for a free one", port));
}

Server::~Server() = default;

std::uint16_t Server::port() const {
  return state_->acceptors.front().local_endpoint().port();
}

void Server::run(const Respond& respond, const std::stop_token& stop) {
  state_->respond = respond;
  state_->stop = stop;
  for (tcp::acceptor& acceptor : state_->acceptors) state_->accept(acceptor);
  const std::stop_callback end{stop, [this] { state_->io.stop(); }};
  state_->io.run();
  state_->answering.join();
}

void Server::tell(const std::string& topic, std::string message) {
  asio::post(state_->io, [state = state_.get(), topic, message = std::move(message)] { state->tell(topic, message); });
}

}  // namespace stakemine::tools::hub
