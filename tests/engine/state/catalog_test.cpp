// Tests the service catalog and the slots of rolling restarts.
#include "engine/state/rules/catalog.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "engine/schema/objects/services.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/query/events.hpp"
#include "engine/state/query/query.hpp"
#include "tests/engine/state/entries.hpp"
#include "tests/engine/state/fixture.hpp"
#include "tests/engine/state/random_entries.hpp"

namespace drover::state {
namespace {

using namespace testing;
using Instance = schema::ServiceRegistration;

struct Shop : World {
    explicit Shop(std::uint32_t level = 3) {
        must(entries::level_change(level));
        schema::Job job = make_job("shop", 4);
        schema::TaskGroup& group = *job.mutable_task_groups(0);
        group.add_services()->set_provider("nomad");
        group.mutable_tasks(0)->add_templates()->set_rolling(true);
        group.mutable_update()->set_max_parallel(2);
        register_job(job);
        for (std::uint32_t i = 1; i <= 4; ++i) {
            register_node(i);
            place(make_allocation(i, "shop", i));
        }
    }

    void tell(std::uint32_t number, schema::ServiceReport services,
              const std::string& status = "running") {
        if (services.sequence() == 0) services.set_sequence(next);
        schema::Allocation told;
        *told.mutable_service_report() = std::move(services);
        report(number, status, told);
    }
    static schema::ServiceReport offer(std::uint32_t number, const std::string& name = "web",
                                       Instance::Health health = Instance::PASSING) {
        schema::ServiceReport services;
        Instance& one = *services.add_instances();
        one.set_id(schema::instance_id_prefix(allocation_id(number)) + name);
        one.set_service_name(name);
        one.add_tags("tag-" + std::to_string(number));
        one.set_health(health);
        return services;
    }
    void wish(std::uint32_t number, std::uint64_t wish, const std::string& status = "running") {
        schema::ServiceReport services;
        services.set_restart_wish(wish);
        tell(number, services, status);
    }
    void set_status(std::uint32_t node, const std::string& status) {
        must(entries::node_status_change(node_id(node), status));
    }
    [[nodiscard]] schema::Response service(const std::string& name = "web") const {
        schema::Query question;
        question.set_service(name);
        return ask(question);
    }
    [[nodiscard]] int count() const { return service().services().instances_size(); }
    [[nodiscard]] std::vector<std::uint32_t> granted() const {
        std::vector<std::uint32_t> numbers;
        for (std::uint32_t i = 1; i <= 4; ++i) {
            const AllocationPtr row = state.view().allocation(allocation_id(i));
            const std::uint64_t wish = row->body.restart_wish();
            if (wish != 0 && wish == row->body.restart_granted()) numbers.push_back(i);
        }
        return numbers;
    }
};

TEST(Catalog, the_servers_say_where_an_instance_belongs) {
    Shop shop;
    schema::ServiceReport services = Shop::offer(1);
    services.mutable_instances(0)->set_namespace_("other");
    services.mutable_instances(0)->set_job_id("other");
    services.MergeFrom(Shop::offer(2));  // belongs to another allocation
    shop.tell(1, services);
    const auto found = shop.service().services();
    ASSERT_EQ(found.instances_size(), 1);
    EXPECT_EQ(found.instances(0).job_id(), "shop");
    EXPECT_EQ(found.instances(0).datacenter(), "dc1");
    EXPECT_EQ(found.instances(0).node_id(), node_id(1).raw());
}

TEST(Catalog, the_entry_that_ends_an_allocation_or_its_node_removes_its_instances) {
    Shop shop;
    for (std::uint32_t i = 1; i <= 4; ++i) shop.tell(i, Shop::offer(i));
    shop.stop(1);
    EXPECT_EQ(shop.count(), 3);
    shop.report(2, "failed");
    EXPECT_EQ(shop.count(), 2);
    shop.set_status(3, "down");
    EXPECT_EQ(shop.count(), 1);
    shop.set_status(4, "disconnected");
    for (const std::uint32_t late : {1U, 3U, 4U}) shop.tell(late, Shop::offer(late));
    EXPECT_EQ(shop.count(), 0);
}

TEST(Catalog, a_node_that_was_down_learns_that_it_must_report_again) {
    Shop shop;
    const auto epoch = [&] {
        const StateView view = shop.state.view();
        return catalog_epoch(view.tables(), *view.node(node_id(1)));
    };
    const std::uint64_t before = epoch();
    shop.tell(1, Shop::offer(1));
    EXPECT_EQ(epoch(), before);
    shop.set_status(1, "down");
    shop.set_status(1, "ready");
    EXPECT_GT(epoch(), before);
}

TEST(Catalog, a_report_that_was_overtaken_changes_nothing) {
    Shop shop;
    schema::ServiceReport early = Shop::offer(1);
    early.set_sequence(1);
    shop.tell(1, {});
    shop.tell(1, early);
    EXPECT_EQ(shop.count(), 0);
}

TEST(Catalog, stores_nothing_below_its_feature_level) {
    Shop with{2};
    Shop without{2};
    with.tell(1, Shop::offer(1));
    without.report(1, "running");
    EXPECT_EQ(with.state.digest(), without.state.digest());
}

TEST(Catalog, the_index_of_a_service_moves_with_its_instances_alone) {
    Shop shop;
    shop.tell(1, Shop::offer(1));
    shop.tell(2, Shop::offer(2));
    const schema::Response first = shop.service();
    shop.tell(3, Shop::offer(3, "db"));
    shop.tell(1, Shop::offer(1));
    shop.tell(1, Shop::offer(1, "web", Instance::UNCHANGED));
    EXPECT_EQ(shop.service().index(), first.index());
    shop.tell(1, Shop::offer(1, "web", Instance::FAILING));
    const schema::Response failing = shop.service();
    EXPECT_GT(failing.index(), first.index());
    shop.stop(2);
    const schema::Response last = shop.service();
    EXPECT_GT(last.index(), failing.index());
    EXPECT_EQ(last.services().instances(0).modify_index(),
              last.services().instances(0).create_index());
}

TEST(Catalog, lists_have_all_tags_and_instances_come_in_pages) {
    Shop shop;
    for (std::uint32_t i = 1; i <= 3; ++i) shop.tell(i, Shop::offer(i));
    schema::Query question;
    question.mutable_list_services();
    const auto names = shop.ask(question).service_names();
    ASSERT_EQ(names.namespaces_size(), 1);
    ASSERT_EQ(names.namespaces(0).services_size(), 1);
    EXPECT_EQ(names.namespaces(0).services(0).tags_size(), 3);
    question.set_service("web");
    question.set_per_page(2);
    const schema::Response page = shop.ask(question);
    EXPECT_EQ(page.services().instances_size(), 2);
    question.set_next_token(page.next_token());
    EXPECT_EQ(shop.ask(question).services().instances_size(), 1);
    question.clear_next_token();
    question.set_filter(R"(Tags contains "tag-2")");
    EXPECT_EQ(shop.ask(question).services().instances_size(), 1);
}

RC_GTEST_PROP(Catalog, AnInstanceThatGoesChangesAtMostOneChoice, (std::uint8_t gone)) {
    const auto key = *rc::gen::arbitrary<std::string>();
    std::vector<Instance> all(9);
    std::vector<const Instance*> before;
    for (Instance& one : all) {
        one.set_id(std::to_string(before.size()));
        before.push_back(&one);
    }
    std::vector<const Instance*> after = before;
    const Instance* const left = &all[gone % all.size()];
    std::erase(after, left);
    schema::choose_instances(before, 3, key);
    schema::choose_instances(after, 3, key);
    RC_ASSERT(after.size() == 3U);
    for (const Instance* const one : before) {
        RC_ASSERT(one == left || std::ranges::count(after, one) == 1);
    }
}

RC_GTEST_PROP(Catalog, NoHistoryLeavesAnInstanceOfWhatHasEnded, (std::uint64_t seed)) {
    Dice dice{seed};
    Shop shop;
    for (int step = 0; step < 150; ++step) {
        shop.apply(entry_of_any_kind(dice, shop.state));
        const StateView view = shop.state.view();
        const auto& table = view.tables().of<Services>();
        RC_ASSERT(view.tables().derived.services_by_allocation.size() == table.size());
        for (const auto& one : table.all()) {
            const AllocationPtr row = view.allocation(to_uuid(one->alloc_id()));
            RC_ASSERT(row && !row->terminal());
        }
    }
}

TEST(RestartTurns, the_earliest_requests_get_max_parallel_slots) {
    Shop shop;
    shop.wish(1, 10);
    shop.wish(2, 20);
    shop.wish(3, 40);
    shop.wish(4, 30);
    EXPECT_EQ(shop.granted(), (std::vector{1U, 2U}));
    shop.wish(1, 0);
    EXPECT_EQ(shop.granted(), (std::vector{2U, 4U}));
    shop.stop(2, "lost");
    EXPECT_EQ(shop.granted(), (std::vector{2U, 3U, 4U}));
}

TEST(RestartTurns, an_update_in_place_keeps_a_turn) {
    Shop shop;
    shop.wish(1, 10);
    shop.place(make_allocation(1, "shop", 1));
    EXPECT_EQ(shop.granted(), (std::vector{1U}));
}

TEST(RestartTurns, a_slot_that_garbage_collection_frees_is_granted_with_an_event) {
    Shop shop{5};
    for (std::uint32_t i = 1; i <= 3; ++i) shop.wish(i, i);
    shop.wish(1, 1, "failed");
    schema::Entry entry;
    entry.mutable_reap()->add_allocation_ids(allocation_id(1).raw());
    const std::uint64_t index = shop.next;
    EventLog log{10};
    log.note(index, entry, shop.apply(entry).changes, 0);
    schema::Query question;
    auto& topic = *question.mutable_events()->add_topics();
    topic.set_name("Allocation");
    topic.set_key(allocation_id(3).text());
    question.set_min_index(index - 1);
    schema::Response response;
    fill_events(log.slice(question, index).value(), "*", question, nullptr, response);
    ASSERT_EQ(response.events().events_size(), 1);
    EXPECT_EQ(response.events().events(0).type(), "AllocationUpdated");
}

TEST(RestartTurns, a_failed_allocation_keeps_its_slot_until_its_replacement_is_healthy) {
    Shop shop;
    for (std::uint32_t i = 1; i <= 3; ++i) shop.wish(i, i);
    shop.wish(1, 1, "failed");
    schema::Allocation replacement = make_allocation(5, "shop", 1);
    replacement.set_previous_allocation(allocation_id(1).raw());
    shop.place(replacement);
    shop.stop(1);
    shop.report(5, "running");
    EXPECT_EQ(shop.granted(), (std::vector{1U, 2U}));
    schema::Entry entry;
    schema::Allocation& told = *entry.mutable_update_allocations()->add_allocations();
    told.set_id(replacement.id());
    told.set_client_status("running");
    told.mutable_deployment_status()->set_healthy(true);
    shop.must(entry);
    EXPECT_EQ(shop.granted(), (std::vector{1U, 2U, 3U}));
}

}  // namespace
}  // namespace drover::state
