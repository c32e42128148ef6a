// Tests that settings and node inputs cross the host boundary and reach the engine.
#include "engine/host/settings.hpp"

#include <gtest/gtest.h>

#include "tests/engine/host/group.hpp"
#include "tests/engine/host/requests.hpp"

namespace drover::host {
namespace {

using google::protobuf::FieldDescriptor;

// Sets each number to a non-default value, and each boolean to `flag`.
void set_every_field(google::protobuf::Message& message, bool flag) {
    const auto& access = *message.GetReflection();
    for (int i = 0; i < message.GetDescriptor()->field_count(); ++i) {
        const FieldDescriptor* const field = message.GetDescriptor()->field(i);
        const auto value = static_cast<std::uint16_t>(7001 + i);
        if (field->type() == FieldDescriptor::TYPE_BOOL) access.SetBool(&message, field, flag);
        if (field->type() == FieldDescriptor::TYPE_INT32) access.SetInt32(&message, field, value);
        if (field->type() == FieldDescriptor::TYPE_INT64) access.SetInt64(&message, field, value);
        if (field->type() == FieldDescriptor::TYPE_UINT32) access.SetUInt32(&message, field, value);
        if (field->type() == FieldDescriptor::TYPE_UINT64) access.SetUInt64(&message, field, value);
    }
}

// A boolean is written only if it differs from its default, so both values are tried.
template <class Config, class Wire>
void expect_every_setting_to_cross() {
    Wire written;
    for (const bool flag : {false, true}) {
        Wire given;
        set_every_field(*given.mutable_settings(), flag);
        Config config;
        ASSERT_TRUE(read_settings(given, config));
        write_settings(config, written);
    }
    std::vector<const FieldDescriptor*> set;
    written.settings().GetReflection()->ListFields(written.settings(), &set);
    EXPECT_EQ(static_cast<int>(set.size()), written.settings().GetDescriptor()->field_count());
}

TEST(HostSettings, every_field_sets_a_member_and_comes_back) {
    expect_every_setting_to_cross<server::Config, wire::ServerConfig>();
    expect_every_setting_to_cross<client::Config, wire::ClientConfig>();
}

TEST(HostSettings, defaults_are_left_to_the_other_release) {
    wire::ServerConfig written;
    write_settings(server::Config{}, written);
    EXPECT_EQ(written.settings().ByteSizeLong(), 0U);
}

TEST(HostSettings, an_impossible_value_is_rejected_by_name) {
    server::Config config;
    wire::ServerConfig given;
    given.mutable_settings()->set_garbage_interval(-1);
    auto read = read_settings(given, config);
    ASSERT_FALSE(read);
    EXPECT_TRUE(read.error().message.starts_with("garbage_interval is -1"));
    given.clear_settings();
    given.add_time_zones()->set_name("Europe/Berlin");
    read = read_settings(given, config);
    ASSERT_FALSE(read);
    EXPECT_TRUE(read.error().message.starts_with("time zone \"Europe/Berlin\""));
}

TEST(HostSettings, servers_with_access_control_deny_an_anonymous_write) {
    wire::ServerConfig config;
    config.mutable_settings()->set_acl_enabled(true);
    Group group{3, config};
    group.run_for(5000 * millisecond);
    group.ask(0, 1, registration("web"));
    group.run_for(1000 * millisecond);
    ASSERT_NE(group.answer(1), nullptr);
    EXPECT_EQ(group.answer(1)->failure().code(),
              static_cast<std::uint32_t>(Errc::permission_denied));
}

TEST(HostInputs, a_changed_template_runs_its_script_and_requests_are_answered) {
    Group group{1};
    group.run_for(5000 * millisecond);
    group.add_agent();
    group.ask(0, 1, registration("web"));
    group.run_for(10000 * millisecond);
    ASSERT_EQ(group.started.size(), 1U);
    wire::Inputs inputs;
    inputs.set_now(group.now);
    inputs.set_wall(wall_start + group.now);
    auto& change = *inputs.add_client()->mutable_task_files_changed();
    *change.mutable_key() = group.started[0].start_task().key();
    change.add_scripts()->set_command("/bin/reload");
    inputs.add_client()->mutable_garbage_asked()->set_ask(7);
    inputs.add_client()->mutable_pause_asked()->set_ask(8);
    const std::string bytes = inputs.SerializeAsString();
    drover_step step{};
    ASSERT_EQ(group.table.step(group.agent(), borrow(bytes), &step, nullptr), DROVER_OK);
    wire::Effects effects;
    ASSERT_TRUE(effects.ParseFromArray(step.effects.data, static_cast<int>(step.effects.size)));
    group.table.free_step(&step);
    std::set<std::string> seen;
    for (const wire::ClientEffect& effect : effects.client()) {
        if (effect.has_run_scripts()) seen.insert(effect.run_scripts().scripts(0).command());
        if (effect.has_answer()) seen.insert(std::to_string(effect.answer().ask()));
    }
    EXPECT_EQ(seen, (std::set<std::string>{"/bin/reload", "7", "8"}));
}

}  // namespace
}  // namespace drover::host
