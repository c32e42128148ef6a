// The typed statuses mean exactly the strings that are stored, and an unknown string is in no
// group.
#include "engine/schema/objects/statuses.hpp"

#include <gtest/gtest.h>

#include <string>

namespace drover::schema {
namespace {

template <class Status, class Value>
concept Comparable = requires(Status status, Value value) { status == value; };
static_assert(Comparable<StoredEnum<NodeStatus>, NodeStatus>);
static_assert(!Comparable<StoredEnum<NodeStatus>, HostVolumeStatus>);
static_assert(!Comparable<StoredEnum<NodeStatus>, const char*>);

// Returns those of the enum's strings and of three unknown ones for which `holds` is true.
template <class Enum, class Message>
std::string statuses_where(bool (*holds)(const Message&)) {
    std::string found;
    const auto check = [&](const std::string& text) {
        Message message;
        message.set_status(text);
        if (holds(message)) found += "[" + text + "]";
    };
    for (const char* text : stored_texts<Enum>) check(text);
    for (const char* text : {"", "Failed", "failed "}) check(text);
    return found;
}

TEST(Statuses, each_group_has_its_strings_and_no_unknown_one) {
    EXPECT_EQ((statuses_where<NodeStatus, Node>(is_present)), "[initializing][ready]");
    EXPECT_EQ((statuses_where<NodeStatus, Node>(is_away)), "[down][disconnected]");
    EXPECT_EQ((statuses_where<EvaluationStatus, Evaluation>(is_waiting)), "[pending][blocked]");
    EXPECT_EQ((statuses_where<EvaluationStatus, Evaluation>(has_ended)),
              "[complete][failed][canceled]");
    EXPECT_EQ((statuses_where<DeploymentStatus, Deployment>(is_active)),
              "[initializing][pending][running][paused][blocked][unblocking]");
    EXPECT_EQ((statuses_where<DeploymentStatus, Deployment>(has_ended)),
              "[successful][failed][cancelled]");
}

TEST(Statuses, a_lost_allocation_is_terminal_but_not_final) {
    struct Row {
        const char* text;
        bool is_final, is_terminal;
    };
    for (const Row& row :
         {Row{"pending", false, false}, Row{"running", false, false}, Row{"complete", true, true},
          Row{"failed", true, true}, Row{"lost", false, true}, Row{"unknown", false, false},
          Row{"", false, false}}) {
        const StoredEnum<ClientStatus> status{row.text};
        EXPECT_EQ(is_final(status), row.is_final) << row.text;
        EXPECT_EQ(is_terminal(status), row.is_terminal) << row.text;
    }
}

// The state's rows read an empty field as "run" and "pending", and messages do not.
TEST(Statuses, an_empty_field_is_not_the_first_value) {
    const Allocation allocation;
    EXPECT_TRUE(desired_status_of(allocation) != DesiredStatus::run);
    EXPECT_TRUE(client_status_of(allocation) != ClientStatus::pending);
}

}  // namespace
}  // namespace drover::schema
