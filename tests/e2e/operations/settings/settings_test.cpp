// Tests the agent's configuration keys, flags, logging, configuration reloads and regions.
#include <gtest/gtest.h>

#include <atomic>
#include <filesystem>
#include <fstream>
#include <set>

#include "agent/config/config.hpp"
#include "agent/config/diff.hpp"
#include "agent/debug/paced_answer.hpp"
#include "agent/log/subscription.hpp"
#include "engine/membership/federation.hpp"
#include "tests/e2e/harness/job_file.hpp"
#include "tests/e2e/harness/test_agent.hpp"
#include "tests/e2e/security/tls/rig.hpp"

namespace drover::agent::tls_setup {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;
using cluster::content_of;
using cluster::items;
using cluster::Json;
using cluster::text;
using Names = std::vector<std::string>;

Config merged(const Names& files, Config config = {}) {
    for (const std::string& file : files) {
        const auto read = merge_text(config, "agent.hcl", file);
        EXPECT_TRUE(read) << read.error().message;
    }
    return config;
}

std::string error_in(const std::string& file) {
    Config config = dev_config();
    auto outcome = merge_text(config, "agent.hcl", file);
    if (outcome) outcome = check(config);
    return outcome ? "" : outcome.error().message;
}

TEST(Keys, of_jobs_events_and_searches_are_read_without_a_warning) {
    const Config config = merged({R"(
        disable_update_check = true
        disable_anonymous_signature = true
        server {
          job_default_priority = 60
          job_max_priority = 200
          job_max_source_size = "1.5 MB"
          enable_event_broker = false
          event_buffer_size = 7
          search {
            limit_query = 5
            limit_results = 0
          }
        })"});
    EXPECT_EQ(config.warnings, Names{});
    EXPECT_EQ(config.server.job_default_priority, 60);
    EXPECT_EQ(config.server.job_max_priority, 200);
    EXPECT_EQ(config.server.job_max_source_size, 1'500'000);
    EXPECT_FALSE(config.server.enable_event_broker);
    EXPECT_EQ(config.server.event_buffer_size, 7U);
    EXPECT_EQ(config.server.search.limit_query, 5);
    EXPECT_EQ(config.server.search.limit_results, 100);
    EXPECT_EQ(merged({R"(server { job_max_source_size = "2KiB" })"}).server.job_max_source_size,
              2048);
}

TEST(Keys, with_a_wrong_value_are_refused_by_name) {
    for (const auto& [file, words] : std::vector<std::pair<std::string, std::string>>{
             {R"(log_level = "LOUD")", "log_level \"LOUD\""},
             {R"(syslog_facility = "LOCAL9")", "syslog_facility \"LOCAL9\""},
             {"server { job_default_priority = 101 }", "above job_max_priority"},
             {"server { job_max_priority = 99 }", "server.job_max_priority"},
             {R"(server { job_max_source_size = "big" })", "\"big\" is not a size"},
             {R"(server { job_max_source_size = "1e300" })", "is not a size"},
             {"server { search { limit = 1 } }", "server.search.limit"}})
        EXPECT_TRUE(says(error_in(file), words));
}

TEST(Keys, without_effect_cause_a_warning_that_lists_nested_keys) {
    const auto warning_of = [](const char* file) { return merged({file}).warnings.at(0); };
    EXPECT_TRUE(says(warning_of("rpc { accept_backlog = 1 }"), "it holds accept_backlog"));
    EXPECT_TRUE(says(warning_of(R"(server { redundancy_zone = "a" })"), "Nomad Enterprise"));
    EXPECT_TRUE(says(warning_of("disable_update_check = false"), "disable_update_check = false"));
}

TEST(Keys, with_an_empty_value_keep_their_defaults) {
    const Config config =
        merged({R"({"region":"","log_level":"","server":{"bootstrap_expect":0}})"}, dev_config());
    EXPECT_EQ(config.region, "global");
    EXPECT_EQ(config.log_level, "DEBUG");
    EXPECT_EQ(config.server.bootstrap_expect, 1U);
}

TEST(Keys, count_as_changed_only_if_the_merged_value_changes) {
    const std::string servers = R"(client { servers = ["a"] })";
    const Config before = merged({R"(name = "a")", R"(name = "b")", servers, servers});
    const auto changes_to = [&](const Names& files) {
        return changed_keys(before.written, merged(files).written);
    };
    EXPECT_EQ(changes_to({R"({"name":"b"})", servers, servers}), Names{});
    EXPECT_EQ(changes_to({R"(region = "b")", servers}),
              (Names{"client.servers", "name", "region"}));
}

TEST(Folders, are_read_in_alphabetic_order_without_other_files) {
    const io::TemporaryDirectory folder;
    Config config;
    ASSERT_TRUE(merge_path(config, folder.path()));
    EXPECT_TRUE(says(config.warnings.at(0), "No configuration loaded from"));
    std::ofstream{folder.path() / "b.json"} << R"({"name":"b"})";
    std::ofstream{folder.path() / "a.hcl"} << R"(name = "a")";
    for (const char* name : {".#b.hcl", "c.hcl~", "README"})
        std::ofstream{folder.path() / name} << "}";
    fs::create_directory(folder.path() / "old.hcl");
    ASSERT_TRUE(merge_path(config, folder.path()));
    EXPECT_EQ(config.name, "b");
    EXPECT_EQ(config.files.size(), 2U);
}

TEST(Log, a_subscription_gets_lines_below_the_agents_level_and_counts_drops) {
    configure_log(LogLevel::off, false);
    int wakes = 0;
    LogSubscription plain{LogLevel::debug, false, [&] { ++wakes; }};
    LogSubscription json{LogLevel::warn, true};
    log(LogLevel::trace, "part", "unseen");
    log(LogLevel::debug, "part", "seen");
    log(LogLevel::warn, "part", "two\n\"lines\"");
    const std::string lines = plain.take();
    EXPECT_TRUE(says(lines, " [DEBUG] part: seen\n"));
    EXPECT_FALSE(says(lines, "unseen"));
    EXPECT_EQ(wakes, 1);
    const Json one = schema::parse_json(json.take()).value();
    EXPECT_EQ(text(one, {"@level"}), "warn");
    EXPECT_EQ(text(one, {"@message"}), "two\n\"lines\"");
    for (int i = 0; i < 5; ++i) log(LogLevel::info, "part", std::string(100'000, 'x'));
    EXPECT_TRUE(says(plain.take().substr(200'000), "dropped 3 logs"));
}

TEST(Log, a_full_file_is_rotated_and_the_oldest_files_are_deleted) {
    const io::TemporaryDirectory folder;
    Config config =
        merged({"log_json = true\nlog_include_location = true\nlog_rotate_bytes = 1\n"
                "log_rotate_max_files = 2\n"});
    config.log_outputs.file = folder.path().string() + "/";
    ASSERT_TRUE(configure_log(config));
    for (const char* word : {"one", "two", "three", "four"}) log(LogLevel::info, "part", word);
    config.log_outputs.file = (folder.path() / "nomad.log" / "below").string();
    EXPECT_FALSE(configure_log(config));
    log(LogLevel::info, "part", "five");
    ASSERT_TRUE(configure_log(Config{}));
    std::set<std::string> kept;
    for (const auto& file : fs::directory_iterator{folder.path()}) {
        const Json line = schema::parse_json(content_of(file.path())).value();
        kept.insert(text(line, {"@message"}));
        EXPECT_TRUE(says(text(line, {"@caller"}), "settings/settings_test.cpp:"));
    }
    EXPECT_EQ(kept, (std::set<std::string>{"three", "four", "five"}));
    EXPECT_TRUE(says(content_of(folder.path() / "nomad.log"), "five"));
}

TEST(Log, a_stalled_monitor_reports_how_many_lines_it_dropped) {
    configure_log(LogLevel::off, false);
    Poller rounds;
    std::atomic<bool> is_stalled{true}, has_refused{false};
    std::mutex mutex;
    std::string seen;
    const auto take = [&](const FileChunk& chunk) {
        has_refused = true;
        if (is_stalled) return ChunkResult::later;
        const std::lock_guard lock{mutex};
        seen += chunk.bytes;
        return ChunkResult::yes;
    };
    const auto reading = read_produced(rounds, log_monitor("info", false).value(),
                                       {take, [](const std::optional<Error>&) {}});
    const auto shows = [&](const std::string& part) {
        return eventually([&] {
            const std::lock_guard lock{mutex};
            return cluster::mentions(seen, part);
        });
    };
    ASSERT_TRUE(eventually([&] { return has_refused.load(); }));
    for (int i = 0; i < 9; ++i) log(LogLevel::info, "part", std::string(100'000, 'x'));
    is_stalled = false;
    EXPECT_TRUE(shows("[WARN]  monitor: Monitor dropped 7 logs"));
    log(LogLevel::info, "part", "afterwards");
    EXPECT_TRUE(shows("afterwards"));
}

TEST(Log, a_file_is_rotated_at_its_maximum_age_and_not_before) {
    const io::TemporaryDirectory folder;
    const auto rotate_at = [&](const std::string& age) {
        Config config = merged({"log_rotate_duration = \"" + age + "\"\n"});
        config.log_outputs.file = (folder.path() / "own.log").string();
        ASSERT_TRUE(configure_log(config));
    };
    rotate_at("1h");
    for (const char* word : {"one", "two"}) log(LogLevel::info, "part", word);
    EXPECT_EQ(std::distance(fs::directory_iterator{folder.path()}, {}), 1);
    rotate_at("50ms");
    cluster::pause_for(60ms);
    log(LogLevel::info, "part", "three");
    ASSERT_TRUE(configure_log(Config{}));
    std::set<fs::path> files{fs::directory_iterator{folder.path()}, {}};
    ASSERT_EQ(files.size(), 2U);
    EXPECT_TRUE(says(files.begin()->filename(), "own-"));
    EXPECT_TRUE(says(content_of(*files.begin()), "two"));
    const std::string current = content_of(folder.path() / "own.log");
    EXPECT_TRUE(says(current, "three") && !says(current, "two"));
}

TEST(Log, the_file_of_an_agent_is_exported_whole) {
    const cluster::ScratchFolder folder;
    std::string earlier;
    for (int i = 0; i < 20'000; ++i) earlier += "line " + std::to_string(i) + "\n";
    const std::string file = folder.write("nomad.log", earlier);
    const cluster::TestAgent agent{"log_file = \"" + folder.path().string() + "/\"\n" +
                                   cluster::server_block()};
    ASSERT_TRUE(agent.await_leader());
    const std::string target = "/v1/agent/monitor/export?on_disk=true&server_id=leader";
    const std::string plain = agent.send("GET", target + "&plain=true").body;
    EXPECT_GT(plain.size(), earlier.size());
    EXPECT_TRUE(content_of(file).starts_with(plain) && plain.ends_with('\n'));
    EXPECT_TRUE(says(agent.send("GET", target).body.substr(0, 200), R"("Data":"bGluZSAwCmxp)"));
}

std::string submit(const cluster::TestAgent& agent, const std::string& id, int priority = 0) {
    Json body = cluster::job(id, 0);
    if (priority != 0) body.find("Job")->set("Priority", priority);
    body.set("Submission", Json::Object{{"Format", "hcl2"}, {"Source", std::string(2000, '#')}});
    const io::HttpResponse answer = agent.send("PUT", "/v1/jobs", schema::print_json(body));
    return std::to_string(answer.status) + " " + answer.body;
}

TEST(Keys, of_jobs_events_and_searches_take_effect) {
    const cluster::TestAgent agent{cluster::server_block(R"(
        job_default_priority = 60
        job_max_priority     = 200
        job_max_source_size  = "1KB"
        event_buffer_size    = 2
        search {
          min_term_length = 4
          limit_results   = 2
        })")};
    const cluster::TestAgent bare{
        cluster::server_block("enable_event_broker = false\nsearch { fuzzy_enabled = false }")};
    ASSERT_TRUE(agent.await_leader() && bare.await_leader());
    EXPECT_TRUE(says(submit(agent, "site-1"), "exceeds maximum of 1.0 kB"));
    EXPECT_EQ(cluster::number(agent.json("GET", "/v1/job/site-1"), {"Priority"}), 60U);
    EXPECT_EQ(agent.send("GET", "/v1/job/site-1/submission?version=0").status, 404U);
    EXPECT_TRUE(says(submit(agent, "site-2", 201), "between 1 and 200"));
    for (const char* id : {"site-2", "site-3", "site-4"})
        EXPECT_TRUE(submit(agent, id, 200).starts_with("200 ")) << id;
    EXPECT_TRUE(says(submit(bare, "site-1", 101), "between 1 and 100"));

    const std::string search = R"({"Text":"site","Context":"jobs"})";
    const Json found = agent.json("POST", "/v1/search/fuzzy", search);
    EXPECT_EQ(items(cluster::at(found, {"Matches", "jobs"})).size(), 2U);
    EXPECT_EQ(cluster::at(found, {"Truncations", "jobs"}), Json{true});
    EXPECT_TRUE(says(agent.send("POST", "/v1/search/fuzzy", R"({"Text":"sit"})").body, "least 4"));
    EXPECT_TRUE(says(bare.send("POST", "/v1/search/fuzzy", search).body, "not enabled"));

    EXPECT_TRUE(says(bare.send("GET", "/v1/event/stream").body, "event broker not enabled"));
    std::string events;
    (void)agent.connect()->stream("GET", "/v1/event/stream?index=1", {},
                                  [&](std::string_view chunk) {
                                      events += chunk;
                                      return !cluster::mentions(events, "site-4");
                                  });
    EXPECT_TRUE(says(events, "site-4"));
    EXPECT_FALSE(says(events, "site-1"));
}

class OneFederation : public testing::Test {
protected:
    static membership::Card card_of(std::uint8_t number, const std::string& region) {
        membership::Card card;
        card.id.bytes[0] = number;
        card.name = card.join_address = region + std::to_string(number);
        card.region = region;
        return card;
    }
    // Advances the federation, and returns the addresses that it sent messages to.
    Names step(Duration later, const membership::Input& input) {
        std::vector<membership::Effect> effects;
        now = now + later;
        federation.step(now, input, {}, effects);
        Names greeted;
        for (const auto& effect : effects) {
            if (const auto* sent = std::get_if<membership::SendMessage>(&effect))
                greeted.push_back(sent->address);
        }
        return greeted;
    }
    Names hear(const membership::Card& from, std::vector<membership::Card> known = {}) {
        return step(0s,
                    membership::MessageReceived{membership::Hello{from, std::move(known), false}});
    }

    Instant now{};
    membership::Federation federation{card_of(1, "home"), {}, now};
};

TEST_F(OneFederation, contacts_gossiped_servers_and_lists_only_those_that_sent_a_hello) {
    EXPECT_EQ(hear(card_of(2, "home")), Names{});
    EXPECT_FALSE(federation.next_deadline());
    EXPECT_EQ(hear(card_of(3, "east"), {card_of(4, "west"), card_of(5, "home")}),
              (Names{"east3", "west4"}));
    EXPECT_EQ(hear(card_of(3, "east"), {card_of(4, "west")}), Names{}) << "that would never end";
    ASSERT_EQ(federation.servers().size(), 1U);
    EXPECT_TRUE(federation.servers()[0].is_alive);
}

TEST_F(OneFederation, marks_a_silent_server_as_failed_and_later_removes_it) {
    hear(card_of(3, "east"));
    EXPECT_EQ(step(membership::Federation::failed_after, membership::TimePassed{}), Names{"east3"});
    EXPECT_FALSE(federation.servers().at(0).is_alive);
    EXPECT_EQ(step(membership::Federation::forgotten_after, membership::TimePassed{}), Names{});
    EXPECT_TRUE(federation.servers().empty());
}

// ---- tests with real agents

// Fetches a list from the API and returns its strings, sorted. For a list of objects, `member`
// selects the field to return.
Names listed(const Machine& machine, const std::string& path, const char* list = nullptr,
             const char* member = nullptr) {
    const Json answer = machine.get(path);
    Names names;
    for (const Json& one : items(list == nullptr ? answer : cluster::at(answer, {list})))
        names.push_back(member == nullptr ? text(one, {}) : text(one, {member}));
    std::ranges::sort(names);
    return names;
}

bool lists_regions(const Machine& machine, const Names& regions) {
    return eventually([&] { return listed(machine, "/v1/regions") == regions; });
}

TEST(Regions, global_means_the_own_region_until_a_region_of_that_name_has_joined) {
    Rig rig;
    Machine& west = rig.add_server("region = \"west\"");
    Machine& node = rig.add_node("region = \"west\"", west.rpc());
    Machine& global = rig.add_server("");
    for (Machine* machine : {&west, &node, &global}) ASSERT_TRUE(machine->boot());
    const std::string jobs = "/v1/jobs?region=global";
    ASSERT_TRUE(eventually([&] { return node.send("GET", jobs).status == 200; }));
    (void)west.send("PUT", "/v1/agent/join?address=" + global.serf());
    ASSERT_TRUE(lists_regions(node, {"global", "west"}));
    for (const Machine* machine : {&west, &node}) {
        EXPECT_TRUE(
            says(machine->send("GET", "/v1/status/leader?region=global").body, global.rpc()));
    }
    EXPECT_TRUE(
        says(node.send("GET", "/v1/client/metadata?region=east").body, "No path to region"));
}

TEST(Regions, that_joined_list_each_other_everywhere_and_keep_their_own_clusters) {
    Rig rig;
    Machine& first = rig.add_server("region = \"a\"", 2);
    Machine& second = rig.add_server("region = \"a\"", 2);
    Machine& other = rig.add_server("region = \"b\"\ndatacenter = \"far\"");
    Machine& node = rig.add_node("region = \"b\"", other.rpc());
    for (Machine* machine : {&first, &second, &other, &node}) ASSERT_TRUE(machine->boot());
    const auto peers_of = [](const Machine& one) { return listed(one, "/v1/status/peers"); };
    ASSERT_TRUE(
        eventually([&] { return peers_of(first).size() == 2 && !peers_of(other).empty(); }));
    EXPECT_EQ(listed(first, "/v1/regions"), Names{"a"});

    EXPECT_TRUE(says(other.send("PUT", "/v1/agent/join?address=" + first.serf()).body,
                     R"({"num_joined":1,"error":"","warning":""})"));
    for (const Machine* machine : {&first, &second, &other, &node})
        EXPECT_TRUE(lists_regions(*machine, {"a", "b"})) << machine->name();
    const Names all{"agent-1.a", "agent-2.a", "agent-3.b"};
    const auto members_of = [](const Machine& one) {
        return listed(one, "/v1/agent/members", "Members", "Name");
    };
    for (const Machine* server : {&first, &second, &other})
        EXPECT_TRUE(eventually([&] { return members_of(*server) == all; })) << server->name();
    EXPECT_TRUE(says(first.send("GET", "/v1/agent/members").body, R"("dc":"far")"));
    EXPECT_EQ(peers_of(first),
              (Names{std::min(first.rpc(), second.rpc()), std::max(first.rpc(), second.rpc())}));
    EXPECT_EQ(peers_of(other), Names{other.rpc()});
    EXPECT_TRUE(says(first.send("GET", "/v1/status/leader?region=b").body, other.rpc()));

    first.kill();
    second.kill();
    ASSERT_TRUE(other.boot());
    EXPECT_EQ(members_of(other), all) << "they are remembered";
    EXPECT_EQ(listed(other, "/v1/regions"), Names{"b"});
    ASSERT_TRUE(eventually([&] { return !peers_of(other).empty(); }));
    for (const std::string name : {"agent-1.a", "agent-2.a", "nope"})
        EXPECT_EQ(other.send("PUT", "/v1/agent/force-leave?prune=true&node=" + name).status, 200U);
    EXPECT_TRUE(eventually([&] { return members_of(other) == Names{"agent-3.b"}; }));
}

TEST(Regions, join_by_retry_join_with_the_certificates_of_one_authority) {
    Rig rig;
    const auto in_region = [&](const std::string& region) {
        return "region = \"" + region + "\"\n" +
               tls_block(rig.authority.issue("server." + region + ".nomad"), strict_rpc);
    };
    Machine& east = rig.add_server(in_region("east"));
    Machine& west =
        rig.add_server(in_region("west") + "server { retry_join = [\"" + east.serf() + "\"] }");
    for (Machine* machine : {&east, &west}) ASSERT_TRUE(machine->boot());
    for (const Machine* machine : {&east, &west}) {
        EXPECT_TRUE(lists_regions(*machine, {"east", "west"}));
        EXPECT_TRUE(eventually(
            [&] { return listed(*machine, "/v1/status/peers") == Names{machine->rpc()}; }));
    }
}

TEST(Reload, applies_log_and_header_changes_warns_of_others_and_survives_a_bad_file) {
    Rig rig;
    Machine& server = rig.add_server("log_level = \"INFO\"\n");
    ASSERT_TRUE(server.boot());
    const auto has_colour_header = [&] {
        return std::ranges::any_of(server.send("GET", "/v1/regions").headers,
                                   [](const auto& header) { return header.second == "blue"; });
    };
    EXPECT_FALSE(has_colour_header());
    const std::string file = rig.root() + "/own.log";
    server.amend("log_file = \"" + file +
                 "\"\nhttp_api_response_headers { X-Colour = \"blue\" }\n"
                 "server { heartbeat_grace = \"11s\" }\n");
    server.ask_to_reload();
    ASSERT_TRUE(server.await_log("the configuration is reloaded"));
    EXPECT_TRUE(has_logged(server, "server.heartbeat_grace has changed; restart the agent"));
    EXPECT_FALSE(has_logged(server, "log_file has changed"));
    EXPECT_TRUE(has_colour_header());

    server.amend("log_level = \"OFF\"\nbogus = 1\n");
    EXPECT_EQ(server.send("PUT", "/v1/agent/reload").status, 500U);
    EXPECT_TRUE(has_colour_header());
    EXPECT_TRUE(says(content_of(file), "bogus: unexpected key"));
    EXPECT_TRUE(says(content_of(file), "[DEBUG] http: request: method=GET path=/v1/regions"));

    server.amend("log_level = \"OFF\"\n");
    EXPECT_EQ(server.send("GET", "/v1/agent/reload").status, 405U);
    EXPECT_EQ(server.send("PUT", "/v1/agent/reload").status, 200U);
    const std::string before = server.logged();
    EXPECT_FALSE(has_colour_header());
    EXPECT_EQ(server.logged(), before);
}

TEST(ServerFolder, holds_the_state_and_is_rejected_if_the_state_is_elsewhere) {
    Rig rig;
    const auto in_folder = [&](const char* name) {
        return "server { data_dir = \"" + rig.root() + "/" + name + "\" }\n";
    };
    Machine& server = rig.add_server(in_folder("fast"));
    ASSERT_TRUE(server.boot());
    EXPECT_TRUE(fs::exists(rig.root() + "/fast/raft/store"));
    server.amend(in_folder("faster"));
    EXPECT_FALSE(server.boot());
    EXPECT_TRUE(has_logged(server, "move the files from there"));
    const std::string id = content_of(rig.root() + "/fast/node-id");
    fs::rename(rig.root() + "/fast", rig.root() + "/faster");
    ASSERT_TRUE(server.boot());
    EXPECT_EQ(content_of(server.directory() / "data/server/node-id"), id);

    server.kill();
    fs::rename(rig.root() + "/faster", rig.root() + "/unmounted");
    EXPECT_FALSE(server.boot());
    EXPECT_TRUE(has_logged(server, "which is missing"));
}

TEST(ServerFolder, leaves_state_in_the_default_folder_in_use_and_refuses_the_folder_of_nomad) {
    Rig rig;
    const std::string nomads = rig.root() + "/nomad";
    fs::create_directories(nomads + "/raft");
    for (const char* name : {"/node-id", "/raft/raft.db"}) std::ofstream{nomads + name} << "x";
    const std::string key = "server { data_dir = \"" + nomads + "\" }\n";
    Machine& server = rig.add_server(key);
    EXPECT_FALSE(server.boot());
    EXPECT_TRUE(has_logged(server, "it holds other files"));

    server.amend("");
    ASSERT_TRUE(server.boot());
    const std::string id = content_of(server.directory() / "data/server/node-id");
    server.amend(key);
    ASSERT_TRUE(server.boot());
    EXPECT_TRUE(has_logged(server, "server.data_dir has no effect while"));
    EXPECT_EQ(content_of(server.directory() / "data/server/node-id"), id);
    EXPECT_FALSE(fs::exists(nomads + "/raft/store"));
}

TEST(DevAgent, starts_and_registers_with_the_configuration_of_nomads_client_tests) {
    const io::TemporaryDirectory folder;
    const std::string file = (folder.path() / "nomad123456").string();
    std::ofstream{file} << R"({"disable_update_check":true,"log_level":"ERROR",
        "server":{"enabled":true,"bootstrap_expect":1,"raft_protocol":3},"vault":{"enabled":false},
        "acl":{"enabled":false},"telemetry":{"prometheus_metrics":true},
        "client":{"enabled":false,"node_max_allocs":3,"default_ineligible":true,
          "nomad_service_discovery":false,
          "options":{"test.tighten_network_timeouts":"true","driver.allowlist":"raw_exec"}}})";
    Machine dev{"dev", folder.path(), "", {"-config", file, "-dev", "-network-speed=77"}};
    dev.start();
    ASSERT_TRUE(dev.wait_until_ready());
    const std::string id = listed(dev, "/v1/nodes", nullptr, "ID").at(0);
    const std::string node = dev.send("GET", "/v1/node/" + id).body;
    for (const char* part : {R"("SchedulingEligibility":"ineligible")", R"("NodeMaxAllocs":3)",
                             R"("nomad.service_discovery":"false")", R"("MBits":77)"})
        EXPECT_TRUE(says(node, part));

    dev.cli({"node", "eligibility", "-enable", id});
    const cluster::JobFile web{.id = "web",
                               .script = "true",
                               .in_group = "service {\nname = \"web\"\nprovider = \"nomad\"\n}"};
    const std::string plan = dev.cli({"job", "plan", dev.write("web.hcl", web.hcl())}, 1);
    EXPECT_TRUE(says(plan, "nomad.service_discovery"));
    EXPECT_EQ(dev.stop(), 0);
}

TEST(CommandLine, validates_configurations_and_refuses_flags_by_name) {
    const Rig rig;
    std::ofstream{rig.root() + "/base"} << "data_dir = \"/nowhere\"\neventlog {}\n";
    std::ofstream{rig.root() + "/role"} << R"({"server":{"enabled":true}})";
    const auto whole = rig.type({"config", "validate", "base", "role"});
    EXPECT_EQ(whole.code, 0);
    EXPECT_TRUE(says(whole.output, "Configuration is valid!"));
    EXPECT_TRUE(says(whole.output, "eventlog is accepted"));
    const auto part = rig.type({"config", "validate", "role"});
    EXPECT_EQ(part.code, 1);
    EXPECT_TRUE(says(part.output, "Configuration is invalid"));
    for (const std::string flag : {"-dev-connect", "-dev-consul", "-dev-vault"})
        EXPECT_TRUE(says(rig.type({"agent", flag}).output, flag + " is not supported"));
    EXPECT_TRUE(says(rig.type({"agent", "-rejoin"}).output, "-rejoin has no effect"));
    EXPECT_TRUE(says(rig.type({"agent", "-client", "-data-dir=/nowhere", "-servers=127.0.0.1",
                               "-consul-address=ftp://127.0.0.1"})
                         .output,
                     "address \"ftp://127.0.0.1\""));
}

}  // namespace
}  // namespace drover::agent::tls_setup
