// What a group asks of a node's own configuration: volumes, host networks, and where secrets come
// from.
#include <gtest/gtest.h>

#include <set>

#include "tests/engine/scheduler/harness.hpp"

namespace drover::scheduler::testing {
namespace {

void add_volume(schema::Node& node, const std::string& name, bool read_only = false) {
    auto& volume = *node.add_host_volumes();
    volume.set_name(name);
    volume.set_read_only(read_only);
}

schema::VolumeRequest& ask_volume(schema::Job& job, const std::string& source) {
    auto& request = *group_of(job).add_volumes();
    request.set_name("data");
    request.set_type("host");
    request.set_source(source);
    return request;
}

TEST(HostVolume, suits_a_group_that_does_not_want_more_of_it_than_it_gives) {
    struct Row {
        const char* why;
        std::function<void(schema::Node&)> offer;
        std::function<void(schema::VolumeRequest&)> ask;
        bool placed;
    };
    const auto as_it_is = [](schema::VolumeRequest&) {};
    const Row rows[]{
        {"one of that name", [](auto& node) { add_volume(node, "data"); }, as_it_is, true},
        {"none", [](auto&) {}, as_it_is, false},
        {"one of another name", [](auto& node) { add_volume(node, "data2"); }, as_it_is, false},
        {"may only be read", [](auto& node) { add_volume(node, "data", true); }, as_it_is, false},
        {"and is only read", [](auto& node) { add_volume(node, "data", true); },
         [](auto& request) { request.set_read_only(true); }, true},
        {"follows nobody", [](auto& node) { add_volume(node, "data"); },
         [](auto& request) { request.set_sticky(true); }, false},
        {"of another kind", [](auto& node) { add_volume(node, "data"); },
         [](auto& request) { request.set_type("csi"); }, false},
    };
    for (const auto& row : rows) {
        Harness harness;
        auto node = make_node(1);
        row.offer(node);
        harness.add(std::move(node));
        auto job = make_job("db", 1);
        row.ask(ask_volume(job, "data"));
        harness.run(job);
        EXPECT_EQ(harness.live("db").size(), row.placed ? 1U : 0U) << row.why;
    }
}

TEST(HostVolume, of_its_own_is_known_by_the_number_of_an_allocation) {
    Harness harness;
    harness.batches = true;
    for (std::uint32_t number = 1; number <= 6; ++number) {
        auto node = make_node(number);
        if (number > 3) add_volume(node, "data[" + std::to_string(number - 4) + "]");
        harness.add(std::move(node));
    }
    auto job = make_job("db", 3);
    ask_volume(job, "data").set_per_alloc(true);
    harness.run(job);
    ASSERT_EQ(harness.live("db").size(), 3U);
    for (std::uint32_t index = 0; index < 3; ++index) {
        const auto row = harness.named("db", "db.web[" + std::to_string(index) + "]");
        EXPECT_EQ(row->node_id, node_id(index + 4)) << index;
    }
    // What only servers look at changes nothing about that.
    job.set_priority(70);
    EXPECT_EQ(desired(harness.run(job)).in_place_update(), 3U);
    group_of(job).set_count(4);
    const auto output = harness.run(job);
    ASSERT_EQ(output.evaluation().failed_tg_allocs_size(), 1);
    EXPECT_EQ(to_map(output.evaluation().failed_tg_allocs(0).value().constraint_filtered()),
              (std::map<std::string, std::int64_t>{{"missing compatible host volumes", 6}}));
}

TEST(HostVolume, that_may_only_be_read_makes_another_class) {
    auto one = make_node(1), other = make_node(2);
    add_volume(one, "data");
    add_volume(other, "data", true);
    EXPECT_NE(computed_class(one), computed_class(other));
}

void add_address(schema::Node& node, const std::string& alias, const std::string& ip) {
    auto& address = *node.mutable_node_resources()->add_node_networks()->add_addresses();
    address.set_alias(alias);
    address.set_address(ip);
}

TEST(HostNetwork, may_be_named_by_what_the_node_has) {
    for (const char* target : {"${meta.net}", "${meta.unique.net}"}) {
        Harness harness;
        for (std::uint32_t number = 1; number <= 3; ++number) {
            auto node = make_node(number);
            const std::string octet = std::to_string(number);
            add_address(node, "default", "10.0.0." + octet);
            add_address(node, "inside", "10.1.0." + octet);
            add_address(node, "outside", "10.2.0." + octet);
            const std::string key{std::string{target}.substr(7, std::string{target}.size() - 8)};
            if (number < 3) set_meta(node, key, number == 1 ? "inside" : "outside");
            harness.add(std::move(node));
        }
        auto job = make_job("api", 3);
        add_constraint(job, "", "distinct_hosts", "true");
        add_static_port(job, "http", 80).set_host_network(target);
        harness.run(job);
        std::set<std::string> addresses;
        for (const auto& row : harness.live("api")) {
            const auto resources = row->body.allocated_resources();
            addresses.insert(resources.shared().ports(0).host_ip());
        }
        EXPECT_EQ(addresses, (std::set<std::string>{"10.1.0.1", "10.2.0.2"})) << target;
    }
}

TEST(Secrets, come_from_nodes_that_know_their_provider) {
    Harness harness;
    harness.add_nodes(2);
    auto knows = make_node(3);
    set_attribute(knows, "plugins.secrets.safe.version", "1.0.0");
    harness.add(std::move(knows));
    auto job = make_job("api", 2);
    group_of(job).mutable_tasks(0)->add_secrets()->set_provider("safe");
    harness.run(job);
    ASSERT_EQ(harness.live("api").size(), 2U);
    for (const auto& row : harness.live("api")) EXPECT_EQ(row->node_id, node_id(3));
}

}  // namespace
}  // namespace drover::scheduler::testing
