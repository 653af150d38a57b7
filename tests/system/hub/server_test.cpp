// SPDX-License-Identifier: Apache-2.0
/// Tests the hub's server with plain sockets, as a program would that does not keep to the rules.
#include "stakemine/hub/server.hpp"

#include <atomic>
#include <chrono>
#include <string>
#include <thread>
#include <vector>

#include <arpa/inet.h>
#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

namespace stakemine::tools::hub::server_test {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

class Client {
 public:
  explicit Client(std::uint16_t port) : socket_(::socket(AF_INET, SOCK_STREAM, 0)) {
    constexpr int kSmallest = 1;  // the system rounds it up
    ::setsockopt(socket_, SOL_SOCKET, SO_RCVBUF, &kSmallest, sizeof kSmallest);
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    if (::connect(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
      throw std::runtime_error("cannot connect");
  }
  ~Client() { ::close(socket_); }
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  void send(const std::string& text) const { (void)::send(socket_, text.data(), text.size(), MSG_NOSIGNAL); }
  // Reads until the text contains `end`, or until the server closes the connection.
  std::string read(const std::string& end = "no such text") const {
    std::string text;
    char part[4096];
    while (text.find(end) == std::string::npos) {
      const ssize_t count = ::recv(socket_, part, sizeof part, 0);
      if (count <= 0) break;
      text.append(part, static_cast<std::size_t>(count));
    }
    return text;
  }

 private:
  int socket_;
};

class ServerTest : public testing::Test {
 protected:
  ServerTest() {
    thread_ = std::jthread([this](const std::stop_token& stop) {
      server_.run([this](const Request& request) { return respond(request); }, stop);
    });
  }
  Response respond(const Request& request) {
    if (request.target == "/wait") {
      is_waiting_ = true;
      while (!request.gone.stop_requested()) std::this_thread::sleep_for(std::chrono::milliseconds{1});
      was_abandoned_ = true;
    }
    if (request.is_upgrade) return {.status = 101};
    return {.body = fmt::format("<{}|{}|{}>", request.method, request.target, request.body.size())};
  }
  std::string exchange(const std::string& text) const {
    const Client client{server_.port()};
    client.send(text);
    return client.read();
  }

  std::atomic<bool> is_waiting_ = false, was_abandoned_ = false;
  Server server_{0};
  std::jthread thread_;
};

TEST_F(ServerTest, AnswersSeveralRequestsOfAConnection) {
  const Client client{server_.port()};
  client.send("GET /a HTTP/1.1\r\nHost: localhost\r\n\r\n");
  const std::string first = client.read(">");
  EXPECT_THAT(first, StartsWith("HTTP/1.1 200 OK\r\n"));
  EXPECT_THAT(first, HasSubstr("<GET|/a|0>"));
  for (const char* header :
       {"Content-Security-Policy: default-src 'self';", "frame-ancestors 'none'", "X-Content-Type-Options: nosniff",
        "Referrer-Policy: no-referrer", "Cache-Control: no-store"})
    EXPECT_THAT(first, HasSubstr(header));
  EXPECT_THAT(first, testing::Not(HasSubstr("Access-Control")));
  client.send("POST /b HTTP/1.1\r\nHost: localhost\r\nContent-Length: 3\r\nConnection: close\r\n\r\nabc");
  EXPECT_THAT(client.read(), HasSubstr("<POST|/b|3>"));
}

TEST_F(ServerTest, AnswersHeadWithoutABody) {
  const std::string response = exchange("HEAD /a HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
  EXPECT_THAT(response, HasSubstr("Content-Length: 11\r\n"));
  EXPECT_THAT(response, testing::EndsWith("\r\n\r\n"));
}

TEST_F(ServerTest, RefusesLargeRequestsBeforeTheyAreSent) {
  EXPECT_THAT(exchange("POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1048577\r\n\r\n"),
              StartsWith("HTTP/1.1 413 "));
  EXPECT_THAT(exchange("POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 99999999999999999999999\r\n\r\n"),
              StartsWith("HTTP/1.1 4"));
  EXPECT_THAT(exchange("GET / HTTP/1.1\r\nHost: localhost\r\nX: " + std::string(1 << 20, 'x')),
              StartsWith("HTTP/1.1 431 "));
  for (const std::size_t bytes : {9'000U, 70'000U})
    EXPECT_THAT(exchange("GET / HTTP/1.1\r\nHost: localhost\r\nX: " + std::string(bytes, 'x') + "\r\n\r\n"),
                StartsWith("HTTP/1.1 431 "));
  EXPECT_THAT(exchange("nonsense\r\n\r\n"), StartsWith("HTTP/1.1 400 "));
}

TEST_F(ServerTest, IgnoresLargeCookies) {
  const std::string cookies(std::size_t{180} * 4100, 'x');
  EXPECT_THAT(exchange("GET / HTTP/1.1\r\nHost: localhost\r\nCookie: " + cookies + "\r\nConnection: close\r\n\r\n"),
              StartsWith("HTTP/1.1 200 "));
}

TEST_F(ServerTest, AsksForTheBodyIfTheClientWaits) {
  const Client client{server_.port()};
  client.send("POST /b HTTP/1.1\r\nHost: localhost\r\nContent-Length: 3\r\nExpect: 100-continue\r\n\r\n");
  ASSERT_EQ(client.read("\r\n\r\n"), "HTTP/1.1 100 Continue\r\n\r\n");
  client.send("abc");
  EXPECT_THAT(client.read(">"), HasSubstr("<POST|/b|3>"));
}

TEST_F(ServerTest, RefusesAmbiguousHeaders) {
  EXPECT_THAT(exchange("GET / HTTP/1.1\r\nHost: localhost\r\nHost: evil\r\nConnection: close\r\n\r\n"),
              StartsWith("HTTP/1.1 400 "));
  EXPECT_THAT(exchange("GET / HTTP/1.1\r\nConnection: close\r\n\r\n"), StartsWith("HTTP/1.1 400 "));
}

TEST_F(ServerTest, AbandonsTheWorkForAClientThatLeaves) {
  {
    const Client client{server_.port()};
    client.send("GET /wait HTTP/1.1\r\nHost: localhost\r\n\r\n");
    while (!is_waiting_) std::this_thread::yield();
    EXPECT_FALSE(was_abandoned_);
  }
  while (!was_abandoned_) std::this_thread::yield();  // otherwise the test runs into its time limit
}

TEST_F(ServerTest, ClosesConnectionsBeyondItsLimit) {
  std::vector<std::unique_ptr<Client>> clients;
  for (int i = 0; i < 64; ++i) {
    clients.push_back(std::make_unique<Client>(server_.port()));
    clients.back()->send("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
    ASSERT_THAT(clients.back()->read(">"), HasSubstr("200 OK")) << i;
  }
  EXPECT_EQ(exchange("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"), "");
}

TEST_F(ServerTest, SendsAFollowerOnlyTheLatestMessages) {
  constexpr const char* kUpgrade =
      "GET /live HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: "
      "13\r\n"
      "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n";
  const Client client{server_.port()};
  client.send(kUpgrade);
  ASSERT_THAT(client.read("\r\n\r\n"), HasSubstr("101 Switching Protocols"));
  server_.tell("run", "[first]");
  EXPECT_THAT(client.read("]"), HasSubstr("[first]"));
  // The client has not answered the server's ping, so these messages must wait, and only the last one may remain.
  for (int i = 0; i < 10'000; ++i) server_.tell("run", fmt::format("[message {}]", i));
  (void)exchange("GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");  // answered after the messages
  client.send(std::string{"\x8A\x80\0\0\0\0", 6});                                   // a pong
  EXPECT_THAT(client.read("]"), HasSubstr("[message 9999]"));
  const Client late{server_.port()};
  late.send(kUpgrade);
  EXPECT_THAT(late.read("]"), HasSubstr("[message 9999]")) << "a page that opens later gets the last state";
}

TEST(Server, RefusesAPortThatIsTaken) {
  const Server first{0};
  EXPECT_THROW(Server{first.port()}, std::runtime_error);
}

}  // namespace
}  // namespace stakemine::tools::hub::server_test
