// The printer that reads serialized bytes must agree with the codec that uses reflection.
#include "engine/schema/json/json_printer.hpp"

#include <gtest/gtest.h>

#include <set>

#include "engine/base/prng.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/request.pb.h"
#include "fuzz/message_filler.hpp"

namespace drover::schema {
namespace {

namespace pb = google::protobuf;

void collect_types(const pb::Descriptor& type, std::set<std::string>& names) {
    if (!names.insert(type.full_name()).second) return;
    for (int i = 0; i < type.field_count(); ++i) {
        if (const pb::Descriptor* inside = type.field(i)->message_type())
            collect_types(*inside, names);
    }
}

TEST(JsonPrinter, prints_random_messages_of_every_type_as_the_codec_does) {
    std::set<std::string> names;
    collect_types(*Response::descriptor(), names);
    const std::vector<std::string> words{"b", "a", "\"\\\n", "\xc3\xa9", std::string(16, 'x')};
    Prng prng{1};
    for (const std::string& name : names) {
        const pb::Message& prototype = *pb::MessageFactory::generated_factory()->GetPrototype(
            pb::DescriptorPool::generated_pool()->FindMessageTypeByName(name));
        const auto layout = make_json_layout(prototype);
        for (std::size_t round = 0; round < 60; ++round) {
            std::vector<std::uint8_t> bytes(round * 8);
            for (std::uint8_t& byte : bytes) byte = static_cast<std::uint8_t>(prng.next());
            fuzz::Reader in{bytes.data(), bytes.size()};
            const std::unique_ptr<pb::Message> message{prototype.New()};
            fuzz::Filler{in, words}.fill(*message);
            ASSERT_EQ(JsonPrinter{}.message(*layout, *message).take(), to_json(*message)) << name;
        }
    }
}

TEST(JsonPrinter, leaves_out_unknown_fields) {
    Job job;
    job.set_id("a");
    const std::string known = to_json(job);
    pb::UnknownFieldSet& unknown = *Job::GetReflection()->MutableUnknownFields(&job);
    unknown.AddVarint(Job::kTaskGroupsFieldNumber, 7);  // a known number with another type
    unknown.AddLengthDelimited(900, "later");
    EXPECT_EQ(JsonPrinter{}.message(job).take(), known);
}

TEST(JsonPrinter, separates_only_after_a_value) {
    JsonPrinter out;
    out.separate().raw("[").separate().text("[").separate().number(-1).separate().id("short").raw(
        "]");
    EXPECT_EQ(out.take(), R"(["[",-1,""])");
}

}  // namespace
}  // namespace drover::schema
