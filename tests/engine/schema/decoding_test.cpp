// Tests the check and repair of serialised messages, with Protobuf's parser as the reference.
#include "engine/schema/wire/decoding.hpp"

#include <google/protobuf/stubs/logging.h>
#include <gtest/gtest.h>

#include <map>
#include <utility>

#include "engine/base/prng.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/schema/wire/wire_checks.hpp"

namespace drover::schema {
namespace {

// Generates short strings of UTF-8 boundary cases, about half of them valid.
std::string awkward_text(Prng& prng) {
    static const std::vector<std::string> parts{"a",
                                                "é",
                                                "\uFFFD",
                                                "\uFFFF",
                                                "\U0010FFFF",
                                                "\uD7FF",
                                                "\uE000",
                                                "\x7f",
                                                "b",
                                                "c",
                                                "d",
                                                "\xe9",
                                                "\xe8",
                                                "\xc0\x80",
                                                "\xed\xa0\x80",
                                                "\xf4\x90\x80\x80",
                                                "\xe3\x81",
                                                "\x80"};
    std::string text;
    for (auto left = prng.next() % 4; left > 0; --left) text += parts[prng.next() % parts.size()];
    return text;
}

std::string repaired_alone(const std::string& text) {
    StringPair pair;
    pair.set_key(text);
    repair_text(pair);
    return pair.key();
}

Entry entry_with(const std::vector<std::string>& texts, const std::string& payload) {
    Entry entry;
    entry.mutable_actor()->set_name(texts[0]);
    Job& job = *entry.mutable_register_job()->mutable_job();
    job.set_payload(payload);
    job.add_datacenters(std::string(120, 'x'));  // the repair grows a length prefix by a byte
    job.add_datacenters(texts[1]);
    job.add_task_groups()->add_tasks()->add_config()->set_key(texts[2]);
    entry.GetReflection()->MutableUnknownFields(&entry)->AddLengthDelimited(999, payload);
    return entry;
}

Request request_nested(int levels) {
    Request request;
    Job& job = *request.mutable_register_job()->mutable_job();
    Value* value = job.add_task_groups()->add_tasks()->add_config()->mutable_value();
    while (levels-- > 0) value = value->mutable_object()->add_fields()->mutable_value();
    return request;
}

TEST(Decoding, exactly_the_invalid_texts_change_and_different_ones_stay_different) {
    const google::protobuf::LogSilencer quiet;
    Prng prng{1};
    std::map<std::string, std::string> originals;
    int repaired = 0;
    for (int round = 0; round < 3000; ++round) {
        std::vector<std::string> texts{awkward_text(prng), awkward_text(prng), awkward_text(prng)};
        const std::string payload = awkward_text(prng);
        const std::string bytes = entry_with(texts, payload).SerializeAsString();
        Entry read;
        const bool parses = read.ParseFromString(bytes);
        ASSERT_EQ(find_defect(bytes, *Entry::descriptor()).has_value(), !parses);
        ASSERT_EQ(decode(bytes, read), parses ? Decoded::intact : Decoded::repaired);
        repaired += parses ? 0 : 1;
        for (std::string& text : texts) {
            const std::string before = std::exchange(text, repaired_alone(text));
            ASSERT_EQ(originals.emplace(text, before).first->second, before);
        }
        ASSERT_EQ(read.SerializeAsString(), entry_with(texts, payload).SerializeAsString());
        ASSERT_TRUE(Entry{}.ParseFromString(read.SerializeAsString()));
    }
    EXPECT_GT(repaired, 1000);
    EXPECT_LT(repaired, 2900);
    EXPECT_EQ(repaired_alone("caf\xe9 é\xe3\x81"), "caf\uFFFDE9 é\uFFFDE3\uFFFD81");
}

TEST(Decoding, the_quick_check_passes_only_what_protobuf_parses) {
    const google::protobuf::LogSilencer quiet;
    for (std::size_t size = 1; size < 20; ++size) {
        for (std::size_t at = 0; at < 3 * size; ++at) {
            std::vector<std::string> texts(3, std::string(size, 'a'));
            ASSERT_TRUE(
                is_plain(entry_with(texts, "\xe9").SerializeAsString(), *Entry::descriptor()));
            texts[at / size][at % size] = '\x80';
            ASSERT_FALSE(is_plain(entry_with(texts, "").SerializeAsString(), *Entry::descriptor()));
        }
    }
    EXPECT_TRUE(is_plain(request_nested(5).SerializeAsString(), *Request::descriptor()));
    EXPECT_FALSE(is_plain(request_nested(11).SerializeAsString(), *Request::descriptor()));
}

TEST(Decoding, a_repair_does_not_hide_that_bytes_are_cut_short) {
    const google::protobuf::LogSilencer quiet;
    Entry entry;
    entry.mutable_deregister_job()->set_namespace_("\xe9");
    entry.mutable_deregister_job()->set_job_id("caf\xe9");
    const std::string bytes = entry.SerializeAsString();
    for (std::size_t size = 1; size < bytes.size(); ++size)
        EXPECT_EQ(decode(bytes.substr(0, size), entry), Decoded::malformed) << size;
}

TEST(Decoding, a_request_is_rejected_with_its_field_also_after_it_was_sent) {
    const google::protobuf::LogSilencer quiet;
    Request request, received;
    Job& job = *request.mutable_register_job()->mutable_job();
    job.add_datacenters("é");
    EXPECT_TRUE(check_request_text(request));
    job.add_datacenters("caf\xe9");
    ASSERT_TRUE(parse_keeping_defect(request.SerializeAsString(), received));
    for (const Request& one : {request, received}) {
        const auto checked = check_request_text(one);
        ASSERT_FALSE(checked);
        EXPECT_EQ(checked.error().code, Errc::invalid_argument);
        EXPECT_EQ(checked.error().message,
                  "register_job.job.datacenters[1] is not valid UTF-8 (byte 0xE9 at offset 3); "
                  "send text as UTF-8");
    }
}

TEST(Decoding, deep_nesting_is_rejected_in_requests_and_read_where_it_was_stored) {
    EXPECT_TRUE(check_request_text(request_nested(25)));
    EXPECT_FALSE(check_request_text(request_nested(30)));
    for (int levels = 0; levels <= 128; ++levels) {
        const std::string bytes = request_nested(levels).SerializeAsString();
        Request read;
        const bool parses = read.ParseFromString(bytes);
        EXPECT_EQ(find_defect(bytes, *Request::descriptor()).has_value(), !parses) << levels;
        EXPECT_EQ(decode(bytes, read), parses ? Decoded::intact : Decoded::repaired) << levels;
        EXPECT_EQ(read.SerializeAsString(), bytes);
    }
    Request read;
    EXPECT_EQ(decode(request_nested(200).SerializeAsString(), read), Decoded::malformed);
}

}  // namespace
}  // namespace drover::schema
