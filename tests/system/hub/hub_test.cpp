// SPDX-License-Identifier: Apache-2.0
/// Tests the hub's answers without sockets. server_test.cpp tests the sockets, pages_test.mjs the pages.
#include "stakemine/hub/hub.hpp"

#include "stakemine/report/run_job.hpp"

#include "support/program.hpp"

#include <condition_variable>
#include <filesystem>
#include <mutex>
#include <vector>

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace stakemine::tools::hub::hub_test {
namespace {

using nlohmann::json;
using test::ScratchFolder;
using testing::HasSubstr;

constexpr const char* kNetwork = R"({"description": "a <b>small</b> network", "seed": 3, "rounds": 12,
  "task": {"type": "learning", "model": "softmax_regression", "training": {"type": "distributed_gradient", "learning_rate": 0.5},
           "data": {"type": "make_classification", "n_samples": 200, "n_features": 4}},
  "miners": [{"name": "a", "count": 5}], "network": {"hub": {"bandwidth": "1 Gbit/s"}}})";

class HubTest : public testing::Test {
 protected:
  HubTest()
      : hub_(folder_.path(), 1, [this](const std::string&, const std::string& message) {
          const std::scoped_lock lock{mutex_};
          messages_.push_back(json::parse(message));
          changed_.notify_all();
        }) {}

  std::string token() const {
    const std::string link = hub_.access().link(1);
    return link.substr(link.find('=') + 1);
  }
  Request request(const std::string& method, const std::string& target, const std::string& body = "") const {
    Request made{.method = method,
                 .target = target,
                 .host = "localhost:1",
                 .authorization = "Bearer " + token(),
                 .content_type = "application/json",
                 .origin = std::nullopt};
    made.body = body;
    return made;
  }
  Response get(const std::string& target) { return hub_.respond(request("GET", target)); }
  Response get_as_browser(const std::string& target) {
    Request made = request("GET", target);
    made.authorization = "";
    made.accepts_html = true;
    return hub_.respond(made);
  }
  Response post(const std::string& target, const json& body) {
    return hub_.respond(request("POST", target, body.dump()));
  }
  void store(const std::string& id, const std::vector<config::Override>& changes = {}) const {
    const auto config = experiment::read_config_text(kNetwork, "network", ".", changes);
    report::RunJobOptions options;
    options.out = folder_ / id;
    (void)report::RunJob{config, options}.run();
  }
  // Waits for a message with this state about a run, and returns it.
  json wait_for(const std::string& run, const std::string& state) {
    std::unique_lock lock{mutex_};
    for (;;) {
      for (const json& message : messages_)
        if (message["run"] == run && message["state"] == state) return message;
      changed_.wait(lock);
    }
  }

  ScratchFolder folder_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<json> messages_;
  Hub hub_;
};

TEST_F(HubTest, RefusesEverybodyExceptItsUser) {
  const auto status = [&](const std::function<void(Request&)>& change, const std::string& method = "GET") {
    Request forged = request(method, "/api/runs", "{}");
    change(forged);
    return hub_.respond(forged).status;
  };
  EXPECT_EQ(status([](Request&) {}), 200);
  for (const char* host : {"localhost", "127.0.0.1", "[::1]", "localhost:80", "127.0.0.1:65535", "[::1]:8765"})
    EXPECT_EQ(status([&](Request& forged) { forged.host = host; }), 200) << host;
  for (const char* host :
       {"", "evil.example", "localhost.evil.example", "localhost:", "localhost:80x", "localhost:123456",
        "127.0.0.1.nip.io", "127.0.0.2", "xlocalhost", "localhost@evil", "LOCALHOST"})
    EXPECT_EQ(status([&](Request& forged) { forged.host = host; }), 403) << host;
  for (const char* origin : {"http://localhost:2", "https://localhost:1", "http://localhost", "http://127.0.0.1:1",
                             "null", "", "http://evil.example"})
    EXPECT_EQ(status([&](Request& forged) { forged.origin = origin; }), 403) << origin;
  EXPECT_EQ(status([](Request& forged) { forged.origin = "http://localhost:1"; }), 200);
  EXPECT_EQ(status([](Request& forged) { forged.authorization = ""; }), 401);
  EXPECT_EQ(status([](Request& forged) { forged.authorization.back() ^= 1; }), 401);
  EXPECT_EQ(status([](Request& forged) { forged.authorization.pop_back(); }), 401);
  for (const char* type : {"", "text/plain", "application/x-www-form-urlencoded", "application/jsonx"})
    EXPECT_EQ(status([&](Request& forged) { forged.content_type = type; }, "POST"), 415) << type;
  EXPECT_EQ(status([](Request&) {}, "DELETE"), 405);
}

TEST_F(HubTest, TellsItsPageWhetherTheLinkIsValid) {
  EXPECT_THAT(get_as_browser("/?token=" + token()).body, HasSubstr("data-screen=\"link\""));
  EXPECT_THAT(get_as_browser("/?token=0" + token()).body, HasSubstr("data-screen=\"runs\""));
  EXPECT_THAT(get_as_browser("/?token=" + token()).headers, testing::IsEmpty());
  EXPECT_EQ(get_as_browser("/api/runs?token=" + token()).status, 403);
}

TEST_F(HubTest, AcceptsATicketOnceAndForOnePath) {
  store("run");
  const std::string target = "/api/runs/run/summary.json?ticket=7";
  Request of_page = request("POST", target);
  of_page.authorization = "Basic of a proxy";
  EXPECT_EQ(hub_.respond(of_page).status, 401);
  EXPECT_THAT(get_as_browser(target).body, HasSubstr("src=\"./../../../hub.js\""));
  of_page.page_token = token();
  EXPECT_EQ(hub_.respond(of_page).status, 201);
  of_page.page_token = "";
  EXPECT_EQ(hub_.respond(of_page).status, 401);
  for (const char* other : {"summary.json", "summary.json?ticket=8", "config.json?ticket=7"})
    EXPECT_EQ(get_as_browser(std::string{"/api/runs/run/"} + other).status, 403) << other;
  EXPECT_EQ(get_as_browser(target).status, 200);
  EXPECT_EQ(get_as_browser(target).status, 403);
}

TEST(HubAccess, AcceptsTheOneProxyThatItWasToldOf) {
  const Access access{"https://Lab.example:443/user/ann/proxy/8765"};
  const std::string link = access.link(8765), token = link.substr(link.find('=') + 1);
  EXPECT_EQ(link, "https://Lab.example:443/user/ann/proxy/8765/?token=" + token);
  const auto status = [&](const char* host, const char* origin) {
    Request request;
    request.host = host;
    request.origin = origin;
    return access.refuse(request).value_or(Response{}).status;
  };
  for (const char* host : {"lab.example", "localhost:8765"}) {
    EXPECT_EQ(status(host, "https://lab.example"), 200);
    for (const char* origin : {"http://lab.example", "https://lab.example:8443", "https://other.example", ""})
      EXPECT_EQ(status(host, origin), 403) << origin;
  }
  EXPECT_EQ(status("lab.example.org", "https://lab.example"), 403);
  for (const char* url : {"lab.example", "ftp://lab.example/", "https://", "https://*.example/", "http://a/?b"})
    EXPECT_THROW(Access{url}, UserError) << url;
}

TEST_F(HubTest, ListsRunsAndOnlyTheFieldsThatDiffer) {
  store("one");
  store("two", {{{"task", "training", "learning_rate"}, 0.25}, {{"miners", "0", "count"}, 6}});
  std::filesystem::create_directory(folder_ / "other");
  folder_.write("other/summary.json", "not JSON");
  const json table = json::parse(get("/api/runs").body);
  ASSERT_EQ(table["runs"].size(), 2U);
  EXPECT_EQ(table["runs"][0]["id"], "two") << "the newest run is first";
  EXPECT_EQ(table["runs"][0]["state"], "done");
  EXPECT_EQ(table["runs"][0]["rounds"], 12);
  EXPECT_EQ(table["runs"][0]["miners"], 6);
  ASSERT_EQ(table["fields"].size(), 2U) << table["fields"];
  const json& rate = table["fields"]["/task/training/learning_rate"];
  EXPECT_EQ(rate["values"], json({0.25, 0.5}));
  EXPECT_EQ(rate["of"], json({0, 1}));
  store("three", {{{"allocation"}, "webster"}});  // another process finishes a run
  EXPECT_EQ(json::parse(get("/api/runs").body)["runs"].size(), 3U);
  folder_.write("three/summary.json",
                R"({"digest": "0", "rounds": 3, "rounds_configured": 12, "failure": "no miner"})");
  EXPECT_EQ(json::parse(get("/api/runs").body)["runs"][0]["state"], "failed");
}

TEST_F(HubTest, ListsTheJudgementOfRunsAndTheStudiesBesideThem) {
  store("private", {config::Override::parse(R"(/privacy={"clip": 1, "budget": 2})"),
                    config::Override::parse("/task/placement=iid")});
  std::filesystem::create_directory(folder_ / "grid");
  (void)folder_.write("grid/sweep.json", R"({"description": "Which rule?"})");
  (void)folder_.write("grid/report.html", "");
  const json table = json::parse(get("/api/runs").body);
  ASSERT_EQ(table["runs"].size(), 1U);
  const json summary = json::parse(get("/api/runs/private/summary.json").body);
  EXPECT_EQ(table["runs"][0]["outcome"], summary["judgement"]["outcome"]);
  EXPECT_EQ(table["runs"][0]["test_auc"], summary["scores"]["auc"]);
  EXPECT_NEAR(table["runs"][0]["epsilon"].get<double>(), 2, 0.01);
  EXPECT_EQ(table["figures"]["test_auc"]["label"], "AUC");
  EXPECT_EQ(table["studies"],
            json::parse(R"([{"id": "grid", "kind": "sweep", "started": "", "description": "Which rule?"}])"));
}

TEST_F(HubTest, ListsStudiesWithoutAPageAndOpensPagesWithoutAFolder) {
  const std::string page = R"(<meta name="generator" content="stakemine"><title>stakemine what if</title>)";
  (void)folder_.write("a-whatif.html", page);
  (void)folder_.write("letter.html", "<p>of the user</p>");
  std::filesystem::create_symlink(folder_ / "a-whatif.html", folder_ / "link.html");
  std::filesystem::create_directory(folder_ / "killed");
  (void)folder_.write("killed/trials.journal", "stakemine-trials");
  (void)folder_.write("killed/scale.json", "{}");
  std::filesystem::create_directories(folder_ / "parted/parts/1-of-2");
  (void)folder_.write("parted/parts/1-of-2/trials.journal", "stakemine-trials");
  EXPECT_EQ(json::parse(get("/api/runs").body)["studies"], json::parse(R"([
      {"id": "a-whatif.html", "kind": "whatif", "started": "", "description": ""},
      {"id": "killed", "kind": "scale", "started": "", "description": "", "unfinished": true},
      {"id": "parted", "kind": "sweep", "started": "", "description": "", "unfinished": true}])"));
  EXPECT_EQ(get("/api/runs/a-whatif.html/report.html").body, page);
  EXPECT_EQ(get("/api/runs/letter.html/report.html").status, 404);
  EXPECT_EQ(get("/api/runs/link.html/report.html").status, 404);

  (void)folder_.write("killed/report.html", "");
  EXPECT_FALSE(json::parse(get("/api/runs").body)["studies"][1].contains("unfinished"));
}

TEST_F(HubTest, OpensNothingOutsideItsFolder) {
  store("run");
  const ScratchFolder outside;
  outside.write("secret", "secret");
  outside.write("summary.json", "{}");
  std::filesystem::create_directory_symlink(outside.path(), folder_ / "link");
  std::filesystem::create_symlink(outside / "secret", folder_ / "run" / "linked.json");
  std::filesystem::create_directory(folder_ / "run" / "folder");
  EXPECT_EQ(get("/api/runs/run/summary.json").status, 200);
  for (const char* path : {"link/secret", "run/linked.json", "run/folder", "run/..%2frun%2fsummary.json",
                           "%2e%2e/secret", "./run", "../run/summary.json", "run/nothing", "run/summary.json%00",
                           "run%00x/summary.json", ".%2frun/summary.json", "run/", "/summary.json"})
    EXPECT_EQ(get(std::string{"/api/runs/"} + path).status, 404) << path;
  for (const char* target : {"/api/runs/%", "/api/runs/%zz", "http://localhost/", "*"})
    EXPECT_EQ(get(target).status, 400) << target;
  EXPECT_EQ(get("/api/config?from=link").status, 404);
  for (const std::string run : {"link", "..", "nothing"}) EXPECT_EQ(get("/api/curves?run=" + run).status, 404) << run;
  std::filesystem::rename(folder_ / "run", folder_ / "a+b");
  EXPECT_EQ(get("/api/runs/a+b/summary.json").status, 200);
}

TEST_F(HubTest, KeepsThePageOfARunApart) {
  store("run");
  const Response page = get("/api/runs/run/report.html");
  ASSERT_EQ(page.status, 200);
  ASSERT_EQ(page.headers.size(), 1U);
  EXPECT_EQ(page.headers[0].first, "Content-Security-Policy");
  EXPECT_THAT(page.headers[0].second, testing::StartsWith("sandbox allow-scripts"));
  EXPECT_THAT(page.headers[0].second, testing::Not(HasSubstr("allow-same-origin")));
  EXPECT_THAT(page.headers[0].second, HasSubstr("frame-ancestors 'none'"));
}

TEST_F(HubTest, SummarisesCurvesInIntervals) {
  std::filesystem::create_directory(folder_ / "long");
  std::string rounds = "round,virtual_time_s,test_accuracy,digest\n";
  for (int round = 1; round <= 1000; ++round)
    rounds += fmt::format("{},{},{},x\n", round, round * 2, round % 10 == 5 ? 0.9 : round % 10 == 7 ? 0.1 : 0.5);
  rounds += "1001,2002,,x\n";
  folder_.write("long/rounds.csv", rounds);
  const json curve = json::parse(get("/api/curves?run=long&points=100").body)["curves"][0];
  ASSERT_EQ(curve["x"].size(), 100U);
  EXPECT_EQ(curve["x"][0], 20);
  EXPECT_EQ(curve["x"][99], 2000);
  EXPECT_EQ(curve["low"], json(std::vector<double>(100, 0.1)));
  EXPECT_EQ(curve["high"], json(std::vector<double>(100, 0.9)));
  EXPECT_EQ(get("/api/curves?run=long&points=0").status, 400);
  EXPECT_EQ(get("/api/curves?run=long&points=5x").status, 400);
  EXPECT_THAT(get("/api/curves?run=long&y=nothing").body, HasSubstr(R"("error":"long/rounds.csv:1: there is no col)"));
}

TEST_F(HubTest, AnswersAQuestionAndWritesNothing) {
  const json body{{"config", json::parse(kNetwork)}, {"target", 0.5}, {"within_s", 600}};
  const json answer = json::parse(post("/api/try", body).body);
  experiment::SimulateOptions options;
  options.target_accuracy = 0.5;
  const auto run = experiment::simulate(experiment::read_config_text(kNetwork, "network"), options);
  EXPECT_EQ(answer["digest"], run.summary.digest);
  EXPECT_EQ(answer["time_to_target_s"], **run.summary.time_to_target_s);
  EXPECT_EQ(answer["rounds"], 12);
  EXPECT_EQ(answer["interrupted"], false);
  EXPECT_EQ(answer["curve"]["x"].size(), 12U);
  EXPECT_TRUE(std::filesystem::is_empty(folder_.path()));

  json longer = body;
  longer["config"]["rounds"] = 100'000'000;
  longer["within_s"] = 2;
  const json part = json::parse(post("/api/try", longer).body);
  EXPECT_EQ(part["interrupted"], true);
  EXPECT_GT(part["rounds"], 0);
}

TEST_F(HubTest, NamesEachMistakeInAConfig) {
  json config = json::parse(kNetwork);
  config["network"]["hub"]["bandwidth"] = "fast";
  config["miners"][0]["cuont"] = 3;
  const Response refused = post("/api/try", {{"config", config}});
  EXPECT_EQ(refused.status, 422);
  const json answer = json::parse(refused.body);
  std::vector<std::string> pointers;
  for (const json& error : answer["errors"]) pointers.push_back(error["pointer"]);
  EXPECT_THAT(pointers, testing::UnorderedElementsAre("/network/hub/bandwidth", "/miners/0/cuont"));
  EXPECT_EQ(post("/api/runs", {{"config", config}}).status, 422);
  EXPECT_TRUE(std::filesystem::is_empty(folder_.path()));
  EXPECT_EQ(post("/api/try", {{"target", 1}}).status, 400);
  EXPECT_EQ(post("/api/try", {{"config", json::parse(kNetwork)}, {"target", 95}}).status, 400);
  EXPECT_EQ(hub_.respond(request("POST", "/api/try", "{")).status, 400);
}

TEST_F(HubTest, KeepsARunAndTellsAboutIt) {
  const Response started = post("/api/runs", {{"config", json::parse(kNetwork)}});
  ASSERT_EQ(started.status, 201);
  const std::string id = json::parse(started.body)["run"];
  EXPECT_EQ(wait_for(id, "done")["round"], 12);
  EXPECT_EQ(json::parse(get("/api/runs").body)["runs"][0]["id"], id);
  EXPECT_EQ(json::parse(get("/api/config?from=" + id).body)["config"]["description"], "a <b>small</b> network");
}

TEST_F(HubTest, StopsARunAndKeepsItsRounds) {
  json config = json::parse(kNetwork);
  config["rounds"] = 100'000'000;
  const std::string id = json::parse(post("/api/runs", {{"config", config}}).body)["run"];
  EXPECT_EQ(json::parse(get("/api/runs").body)["runs"][0]["state"], "running");
  EXPECT_EQ(json::parse(get("/api/runs").body)["runs"][0]["description"], config["description"]);
  EXPECT_EQ(post("/api/runs/other/stop", json::object()).status, 404);
  EXPECT_EQ(post("/api/runs/" + id + "/stop", json::object()).status, 202);
  (void)wait_for(id, "interrupted");
  EXPECT_EQ(post("/api/runs/" + id + "/stop", json::object()).status, 404);
}

TEST_F(HubTest, SavesAWhatIfPage) {
  const json body{{"config", json::parse(kNetwork)},
                  {"target", 0.8},
                  {"seeds", 2},
                  {"controls", {{{"pointer", "/network/hub/bandwidth"}, {"values", {"1 Mbit/s", "1 Gbit/s"}}}}}};
  const Response page = post("/api/share", body);
  ASSERT_EQ(page.status, 200) << page.body;
  EXPECT_THAT(page.headers.at(0).second, HasSubstr("attachment"));
  EXPECT_TRUE(page.body.find("\"pointer\":\"/network/hub/bandwidth\"") != std::string::npos);
}

TEST_F(HubTest, ServesSmallPagesWithoutInlineScripts) {
  const std::string html = get("/").body;
  EXPECT_THAT(get("/network?from=x").body, HasSubstr("data-screen=\"network\""));
  EXPECT_EQ(html.find("<script>"), std::string::npos);
  EXPECT_EQ(html.find("style="), std::string::npos);
  EXPECT_LT(html.size() + get("/hub.css").body.size() + get("/hub.js").body.size(), 100'000U);
  for (const char* maker : {"innerHTML", "outerHTML", "insertAdjacentHTML", "document.write", "eval("})
    EXPECT_EQ(get("/hub.js").body.find(maker), std::string::npos) << maker;
}

}  // namespace
}  // namespace stakemine::tools::hub::hub_test
