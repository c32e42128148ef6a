// What becomes of an allocation by its own state and its node's: every combination against the
// rules as they are written down (semantics 3.5), one below the other.
#include "engine/scheduler/reconcile/classify.hpp"

#include <gtest/gtest.h>

#include <utility>

#include "engine/schema/node.pb.h"
#include "tests/engine/scheduler/rows.hpp"

namespace drover::scheduler::testing {
namespace {

constexpr WallTime now{1'700'000'000'000'000'000};

struct Case {
    std::string desired;
    std::string client;
    std::string unknown;  // "never", "recently" or "long ago"
    bool canary;
    bool migrates;
    bool keeps_slot;
    std::string node;  // "fine", "draining", "initializing", "disconnected", "down" or "gone"
    bool has_limit;    // lost_after of one hour; else none
    bool replaced;

    [[nodiscard]] std::string text() const {
        return "wanted " + desired + ", is " + client + ", unknown " + unknown + ", node " + node +
               (canary ? ", canary" : "") + (migrates ? ", migrates" : "") +
               (keeps_slot ? ", keeps its slot" : "") + (has_limit ? ", lost after an hour" : "") +
               (replaced ? "" : ", not replaced");
    }
};

using Bucket = AllocationSet Classes::*;

// The first rule that applies decides.
Bucket expected(const Case& one) {
    const bool may_return =
        one.client == "unknown" || one.client == "running" || one.client == "failed";
    const bool returns = may_return && one.unknown != "never";
    const bool stopped = one.desired != "run";
    const bool ended = one.client == "complete" || one.client == "failed" || one.client == "lost";
    const bool awaited = one.has_limit || !one.replaced;
    const bool expired =
        one.client == "unknown" &&
        (one.has_limit ? one.unknown == "long ago" : one.unknown != "never" && one.replaced);
    const bool usable = one.node == "fine" || one.node == "initializing" || one.node == "draining";
    const std::pair<bool, Bucket> rules[]{
        {returns && !stopped && one.client == "failed", &Classes::reconnecting},
        {one.keeps_slot && one.replaced && !ended && (one.node == "down" || one.node == "gone"),
         &Classes::lost},
        {stopped && one.keeps_slot && one.replaced && one.client == "lost", &Classes::ignore},
        {stopped && one.keeps_slot && one.client == "failed", &Classes::untainted},
        {stopped && !returns && one.keeps_slot, &Classes::untainted},
        {stopped && !returns, &Classes::ignore},
        {ended && !returns && one.canary && one.migrates, &Classes::migrate},
        {ended && !returns, &Classes::untainted},
        {expired, &Classes::expiring},
        {returns && one.client == "failed" && one.desired == "stop", &Classes::ignore},
        {one.node == "disconnected" && one.client == "unknown", &Classes::untainted},
        {one.node == "disconnected" && one.client == "pending", &Classes::lost},
        {one.node == "disconnected" && !awaited, &Classes::lost},
        {one.node == "disconnected", &Classes::disconnecting},
        {one.node == "gone" && one.client == "unknown", &Classes::lost},
        {one.node == "down" && one.client == "unknown" && one.replaced, &Classes::lost},
        {one.migrates, &Classes::migrate},
        {usable && returns, &Classes::reconnecting},
        {usable, &Classes::untainted},
        {one.node == "gone", &Classes::lost},
        {!one.replaced && one.client == "unknown", &Classes::untainted},
        {!one.replaced && one.client == "running", &Classes::disconnecting},
        {true, &Classes::lost},
    };
    for (const auto& [applies, bucket] : rules) {
        if (applies) return bucket;
    }
    return nullptr;
}

TaintedNodes nodes_of(const Case& one) {
    if (one.node == "fine" || one.node == "initializing") return {};
    if (one.node == "gone") return {{node_id(1), nullptr}};
    auto node = std::make_shared<schema::Node>(make_node(1));
    if (one.node == "draining") {
        node->mutable_drain_strategy();
    } else {
        node->set_status(one.node);
    }
    return {{node_id(1), node}};
}

state::AllocationPtr allocation_of(const Case& one) {
    auto job = make_job("api", 1);
    auto& disconnect = *group_of(job).mutable_disconnect();
    if (one.has_limit) disconnect.set_lost_after(minute.count() * 60);
    disconnect.set_replace(one.replaced);
    schema::Allocation allocation;
    allocation.set_desired_status(one.desired);
    allocation.set_client_status(one.client);
    allocation.mutable_desired_transition()->set_migrate(one.migrates);
    allocation.mutable_desired_transition()->set_migrate_disable_placement(one.keeps_slot);
    allocation.mutable_deployment_status()->set_canary(one.canary);
    if (one.unknown != "never") {
        add_state(allocation, "unknown", now + minute * (one.unknown == "recently" ? -5 : -60));
    }
    return row_of(std::move(allocation), job);
}

std::vector<Case> all_cases() {
    std::vector<Case> cases;
    for (const char* desired : {"run", "stop", "evict"}) {
        for (const char* client : {"pending", "running", "complete", "failed", "lost", "unknown"}) {
            for (const char* unknown : {"never", "recently", "long ago"}) {
                for (const char* node :
                     {"fine", "draining", "initializing", "disconnected", "down", "gone"}) {
                    for (int flags = 0; flags < 32; ++flags) {
                        cases.push_back({desired, client, unknown, (flags & 1) != 0,
                                         (flags & 2) != 0, (flags & 4) != 0, node, (flags & 8) != 0,
                                         (flags & 16) != 0});
                    }
                }
            }
        }
    }
    return cases;
}

TEST(Classes, follow_the_rules_in_their_order_and_each_allocation_is_in_one) {
    for (const Case& one : all_cases()) {
        const auto row = allocation_of(one);
        const auto classes = classify({{row->id, row}}, nodes_of(one), now);
        const Bucket bucket = expected(one);
        ASSERT_EQ((classes.*bucket).size(), 1U) << one.text();
        const std::size_t all = classes.untainted.size() + classes.migrate.size() +
                                classes.lost.size() + classes.disconnecting.size() +
                                classes.reconnecting.size() + classes.ignore.size() +
                                classes.expiring.size();
        ASSERT_EQ(all, 1U) << one.text();
    }
}

TEST(Classes, who_was_unknown_and_has_been_taken_back_is_like_any_other) {
    auto job = make_job("api", 1);
    schema::Allocation allocation;
    allocation.set_client_status("running");
    allocation.set_desired_status("run");
    add_state(allocation, "unknown", now + -minute);
    EXPECT_TRUE(needs_to_reconnect(*row_of(allocation, job)));
    add_state(allocation, "running", now);
    EXPECT_FALSE(needs_to_reconnect(*row_of(allocation, job)));
}

// ---- wishes about disconnects, old and new

TEST(DisconnectWishes, are_read_from_the_block_or_else_from_the_older_fields) {
    struct Row {
        const char* why;
        std::function<void(schema::TaskGroup&)> write;
        Duration lost_after;
        bool replaced;
    };
    const Row rows[]{
        {"nothing said", [](schema::TaskGroup&) {}, Duration{0}, true},
        {"a block", [](auto& group) { group.mutable_disconnect()->set_lost_after(5); }, Duration{5},
         true},
        {"a block that forbids replacements",
         [](auto& group) { group.mutable_disconnect()->set_replace(false); }, Duration{0}, false},
        {"max_client_disconnect", [](auto& group) { group.set_max_client_disconnect(7); },
         Duration{7}, true},
        {"prevent_reschedule_on_lost",
         [](auto& group) { group.set_prevent_reschedule_on_lost(true); }, Duration{0}, false},
        {"the block wins",
         [](auto& group) {
             group.mutable_disconnect();
             group.set_max_client_disconnect(7);
             group.set_prevent_reschedule_on_lost(true);
         },
         Duration{0}, true},
    };
    for (const auto& row : rows) {
        auto job = make_job("api", 1);
        row.write(group_of(job));
        const auto allocation = row_of({}, job);
        EXPECT_EQ(lost_after(*allocation), row.lost_after) << row.why;
        EXPECT_EQ(replaced_on_disconnect(*allocation), row.replaced) << row.why;
    }
}

}  // namespace
}  // namespace drover::scheduler::testing
