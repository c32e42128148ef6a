// Tests that truncated text stays valid UTF-8, and that saturating arithmetic clamps its results.
#include "engine/base/text.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/base/time.hpp"

namespace drover {
namespace {

// Generates characters of every length. With `damaged`, also generates fragments and invalid forms.
std::string any_text(bool damaged) {
    std::vector<std::string> parts{"a", "12345678", "\n", "\x1b", "é", "サ", "😀", "\xc2\x9b"};
    if (damaged)
        parts.insert(parts.end(), {"\xe9", "\x82", "\xe3\x82", "\xed\xa0\x80", "\xc0\xaf"});
    std::string text;
    for (const auto& part :
         *rc::gen::container<std::vector<std::string>>(rc::gen::elementOf(parts)))
        text += part;
    return text;
}

RC_GTEST_PROP(Text, a_cut_keeps_whole_characters_and_as_many_as_fit, ()) {
    const std::string text = any_text(false);
    const auto limit = *rc::gen::inRange<std::size_t>(0, text.size() + 2);
    for (const std::string_view part : {cut_text(text, limit), tail_text(text, limit)}) {
        RC_ASSERT(is_utf8(part));
        RC_ASSERT(part.size() <= limit);
        RC_ASSERT(part.size() + 3 >= std::min(limit, text.size()));
    }
    RC_ASSERT(text.starts_with(cut_text(text, limit)));
    RC_ASSERT(text.ends_with(tail_text(text, limit)));
}

RC_GTEST_PROP(Text, any_bytes_become_valid_text, ()) {
    const std::string bytes = any_text(true);
    const auto limit = *rc::gen::inRange<std::size_t>(0, bytes.size() + 2);
    RC_ASSERT(is_utf8(repaired_utf8(bytes)));
    RC_ASSERT((repaired_utf8(bytes) == bytes) == is_utf8(bytes));
    RC_ASSERT(is_utf8(clean_text(bytes, limit)));
    RC_ASSERT(clean_text(bytes, limit).size() <= limit);
    RC_ASSERT(is_utf8(drover::quoted(bytes)));
    const std::string shown = escaped_for_terminal(bytes);
    RC_ASSERT(is_utf8(shown));
    RC_ASSERT(shown.find_first_of("\n\x1b") == std::string::npos);
    RC_ASSERT(!shown.contains("\xc2\x9b"));
}

TEST(Text, the_first_invalid_byte_is_found_and_replaced) {
    EXPECT_EQ(first_invalid_utf8("a long name of a caf\xe9"), 20U);
    EXPECT_EQ(repaired_utf8("caf\xe9!"), "caf\xef\xbf\xbd!");
}

TEST(Text, a_terminal_gets_escapes_in_place_of_controls) {
    EXPECT_EQ(escaped_for_terminal("é\x1b[2J\r\n\xe9\xe2\x80\xa8"), R"(é\x1b[2J\r\n\xe9\u2028)");
    EXPECT_EQ(escaped_for_terminal("a\tb\n\a", Lines::keep), "a\tb\n\\x07");
}

TEST(Saturating, results_stop_at_the_ends_of_the_range) {
    EXPECT_EQ(saturating_add(Duration::max(), Duration{1}), Duration::max());
    EXPECT_EQ(saturating_sub(Duration::min(), Duration{1}), Duration::min());
    EXPECT_EQ(saturating_mul(Duration::max(), -2), Duration::min());
    EXPECT_EQ(saturating_mul(Duration{3}, 4), Duration{12});
    EXPECT_EQ(saturating_add(Instant{Duration{5}}, Duration::max()), Instant::max());
    EXPECT_EQ((WallTime{5} + Duration::max()).value(), Duration::max().count());
}

}  // namespace
}  // namespace drover
