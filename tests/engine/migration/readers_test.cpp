// The readers of MessagePack, Snappy and bbolt are exact, and bounded whatever a file claims.
#include <gtest/gtest.h>

#include "engine/migration/message_pack.hpp"
#include "engine/migration/nomad_node.hpp"
#include "engine/migration/snappy.hpp"
#include "tests/engine/source_file.hpp"

namespace drover::migration {
namespace {

using namespace std::string_literals;

TEST(MessagePack, is_read_in_pieces_of_any_size) {
    const std::string bytes = "\x81\xa1k\x96\xff\xd1\xfe\x00\xcd\x01\x00\xc0\xc3\xda\x00\x02hi"s;
    for (std::size_t size = 1; size <= bytes.size(); ++size) {
        MessagePackReader reader{[&, at = std::size_t{}]() mutable {
            return std::string_view{bytes}.substr(
                std::min(std::exchange(at, at + size), bytes.size()), size);
        }};
        EXPECT_EQ(schema::print_json(reader.next().value()),
                  R"({"k":[-1,-512,256,null,true,"hi"]})");
        EXPECT_FALSE(parse_message_pack(bytes.substr(0, size - 1)));
    }
}

TEST(MessagePack, refuses_false_sizes_and_deep_nesting) {
    for (const std::string& bytes :
         {"\xdd\xff\xff\xff\xff"s, "\xdf\xff\xff\xff\xff"s, "\xdb\xff\xff\xff\xff"s, "\xc1"s,
          std::string(100'000, '\x91') + '\1'})
        EXPECT_FALSE(parse_message_pack(bytes));
}

TEST(Snappy, copies_only_what_it_has_written) {
    EXPECT_EQ(snappy_decoded("\x08\x04xy\x09\x02", 8), "xyxyxyxy");
    EXPECT_FALSE(snappy_decoded("\x08\x04xy\x09\x02", 7));
    EXPECT_FALSE(snappy_decoded("\x08\x04xy\x09\x03", 8));
}

TEST(NomadNode, is_read_whole_or_not_at_all) {
    const std::string file = source_file("fuzz/corpus/nomad_node/one-task");
    EXPECT_EQ(read_nomad_node(file).value().allocations.at(0).tasks.at("app").pid, 42);
    for (std::size_t size = 0; size < file.size(); ++size)
        EXPECT_FALSE(read_nomad_node(file.substr(0, size))) << size;
}

}  // namespace
}  // namespace drover::migration
