// Tests splitting, joining and trimming.
#include "engine/base/strings.hpp"

#include <gtest/gtest.h>

namespace drover {
namespace {

TEST(Strings, split_keeps_or_skips_empty_parts) {
    using Parts = std::vector<std::string_view>;
    EXPECT_EQ(split(",a,,b,", ','), (Parts{"", "a", "", "b", ""}));
    EXPECT_EQ(split(",a,,b,c", ',', EmptyParts::skip), (Parts{"a", "b", "c"}));
    EXPECT_EQ(split("", ','), Parts{""});
    EXPECT_EQ(split("", ',', EmptyParts::skip), Parts{});
}

TEST(Strings, joined_undoes_split) {
    for (const char* const text : {"", ",", "a", ",a,,b,"})
        EXPECT_EQ(joined(split(text, ','), ","), text);
    EXPECT_EQ(joined({"", "a", "", "b"}, ", ", EmptyParts::skip), "a, b");
}

TEST(Strings, trimming_leaves_the_middle) {
    EXPECT_EQ(trimmed(" \ta b\r\n"), "a b");
    EXPECT_EQ(trimmed("  "), "");
    EXPECT_EQ(trimmed_left(" a "), "a ");
    EXPECT_EQ(trimmed_right("/a /", "/"), "/a ");
}

}  // namespace
}  // namespace drover
