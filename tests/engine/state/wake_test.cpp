// Checks, for every kind of entry and every kind of query, that a blocking query is woken whenever
// its index rises.
#include <google/protobuf/descriptor.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>

#include "engine/schema/request.pb.h"
#include "engine/state/query/query.hpp"
#include "tests/engine/state/entries.hpp"
#include "tests/engine/state/fixture.hpp"
#include "tests/engine/state/random_entries.hpp"

namespace drover::state {
namespace {

using namespace testing;
using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

bool is_for_the_state(const FieldDescriptor& kind) {
    schema::Query query;
    schema::Response response;
    if (kind.message_type() != nullptr) {
        query.GetReflection()->MutableMessage(&query, &kind);
    } else {
        query.GetReflection()->SetString(&query, &kind, "x");
    }
    state::query(StateView{}, "default", query, response);
    return response.failure().code() != static_cast<std::uint32_t>(Errc::unsupported);
}

// Returns all names and IDs that the random entries use, plus an unused one. Each is tried in every
// field, because a value of the wrong kind simply matches nothing.
std::vector<std::string> subjects() {
    std::vector<std::string> all{"a", "b", "c", "a/1", "a/2", "x", "y", "default", "all", "never"};
    for (std::uint32_t i = 0; i < 12; ++i) {
        for (const Uuid& id : {allocation_id(i), node_id(i), evaluation_id(i), deployment_id(i)}) {
            all.push_back(id.raw());
        }
    }
    return all;
}

bool set_subject(Message& message, const std::string& subject) {
    for (int i = 0; i < message.GetDescriptor()->field_count(); ++i) {
        const FieldDescriptor* field = message.GetDescriptor()->field(i);
        if (field->cpp_type() != FieldDescriptor::CPPTYPE_STRING || field->is_repeated()) continue;
        message.GetReflection()->SetString(&message, field, subject);
        return true;
    }
    return false;
}

std::vector<schema::Query> all_questions() {
    std::vector<schema::Query> questions;
    const auto* kinds = schema::Query::descriptor()->FindOneofByName("kind");
    for (int i = 0; i < kinds->field_count(); ++i) {
        const FieldDescriptor* kind = kinds->field(i);
        if (!is_for_the_state(*kind)) continue;
        for (const std::string& subject : subjects()) {
            schema::Query query;
            const auto* reflection = query.GetReflection();
            if (kind->message_type() == nullptr) {
                reflection->SetString(&query, kind, subject);
                questions.push_back(query);
            } else if (set_subject(*reflection->MutableMessage(&query, kind), subject)) {
                questions.push_back(query);
            } else {
                questions.push_back(query);
                break;  // this kind of query has no subject
            }
        }
    }
    return questions;
}

RC_GTEST_PROP(Wake, EveryIndexChangeWakesTheBlockingQuery, (std::uint64_t seed)) {
    static const std::vector<schema::Query> questions = all_questions();
    Dice dice{seed};
    World world;
    for (int step = 0; step < 60; ++step) {
        const StateView before = world.state.view();
        const schema::Entry entry = entry_of_any_kind(dice, world.state);
        const std::set<WatchKey> touched = world.apply(entry).changes.keys();
        const StateView after = world.state.view();
        for (const schema::Query& question : questions) {
            if (watch_index(after, "default", question) <=
                watch_index(before, "default", question)) {
                continue;
            }
            const auto keys = watch_keys(before, "default", question);
            const bool woken =
                std::ranges::any_of(keys, [&](const auto& key) { return touched.contains(key); });
            if (!woken)
                RC_LOG() << question.DebugString() << "sleeps through " << entry.DebugString();
            RC_ASSERT(woken);
        }
    }
}

TEST(Wake, every_kind_of_entry_is_tried) {
    Dice dice{1};
    World world;
    std::set<int> tried;
    for (int i = 0; i < 3000; ++i) {
        const schema::Entry entry = entry_of_any_kind(dice, world.state);
        tried.insert(entry.body_case());
        world.apply(entry);
    }
    const auto* kinds = schema::Entry::descriptor()->FindOneofByName("body");
    for (int i = 0; i < kinds->field_count(); ++i) {
        // A restore replaces the whole state, and engine/server then answers all blocking queries.
        if (kinds->field(i)->number() == schema::Entry::kRestoreStateFieldNumber) continue;
        EXPECT_TRUE(tried.contains(kinds->field(i)->number())) << kinds->field(i)->name();
    }
}

TEST(Wake, tagging_an_older_version_wakes_the_versions_query) {
    World world;
    world.apply(entries::level_change(2));
    world.register_job(make_job("a", 1));
    world.register_job(make_job("a", 2));
    schema::Query versions;
    versions.set_job_versions("a");
    const auto keys = watch_keys(world.state.view(), "default", versions);
    const std::uint64_t before = watch_index(world.state.view(), "default", versions);
    schema::Entry tagging;
    tagging.mutable_tag_job_version()->set_namespace_("default");
    tagging.mutable_tag_job_version()->set_job_id("a");
    tagging.mutable_tag_job_version()->mutable_tag()->set_name("good");
    const std::set<WatchKey> touched = world.apply(tagging).changes.keys();
    EXPECT_GT(watch_index(world.state.view(), "default", versions), before);
    EXPECT_TRUE(std::ranges::any_of(keys, [&](const auto& key) { return touched.contains(key); }));
}

}  // namespace
}  // namespace drover::state
