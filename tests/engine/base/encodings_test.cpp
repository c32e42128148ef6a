// Tests base64 and percent-encoding.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "engine/base/base64.hpp"
#include "engine/base/percent_encoding.hpp"

namespace drover {
namespace {

RC_GTEST_PROP(Encodings, decoding_reverses_encoding, (const std::string& bytes)) {
    RC_ASSERT(base64_decoded(base64_encoded(bytes), LineBreaks::refused).value() == bytes);
    std::string for_url = base64_for_url(base64_encoded(bytes));
    RC_ASSERT(for_url.find_first_of("+/") == std::string::npos);
    std::erase(for_url, '=');
    RC_ASSERT(base64_decoded(base64_from_url(for_url)).value() == bytes);
    RC_ASSERT(percent_decoded(percent_encoded(bytes)).value() == bytes);
}

TEST(Encodings, base64_must_be_padded_and_has_line_breaks_only_if_they_are_allowed) {
    EXPECT_EQ(base64_encoded("drover!"), "ZHJvdmVyIQ==");
    EXPECT_EQ(base64_decoded("ZHJv\r\ndmVy").value(), "drover");
    for (const char* const text : {"ZHJv\ndmVy", "IQ", "IQ=", "I===", "IQ==IQ==", "IQ-_"})
        EXPECT_FALSE(base64_decoded(text, LineBreaks::refused)) << text;
}

TEST(Encodings, a_malformed_escape_is_refused_or_kept) {
    EXPECT_EQ(percent_encoded("a b/\xC3\xA4~", "/"), "a%20b/%C3%A4~");
    for (const char* const text : {"%", "a%4", "%4g", "%-1", "%+1"}) {
        EXPECT_FALSE(percent_decoded(text)) << text;
        EXPECT_EQ(percent_decoded_leniently(text), text);
    }
    EXPECT_EQ(percent_decoded_leniently("%%41+"), "%A+");
}

}  // namespace
}  // namespace drover
