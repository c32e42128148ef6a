// Tests every verb of format(), with flags, widths and precisions.
#include "tests/engine/hcl/evaluated.hpp"

namespace drover::hcl {
namespace {

TEST(Format, strings) {
    expect_values({
        {R"(format("%03s", 7))", R"("007")"},
        {R"(format("%-5s|", "ab"))", R"("ab   |")"},
        {R"(format("%5s|", "é"))", R"("    é|")"},
        {R"(format("%.2s", "hello"))", R"("he")"},
        {R"(format("%5.2s|", "hello"))", R"("   he|")"},
        {R"(format("%s", 1.5))", R"("1.5")"},
        {R"(format("%s", true))", R"("true")"},
        {R"(format("%s", 1e21))", R"("1000000000000000000000")"},
        {R"(format("%s", null))", "error: format: %s cannot show null"},
        {R"(format("%s", [1]))", "error: format: %s cannot show a list"},
        {R"(format("%10q|", "ab"))", R"("      \"ab\"|")"},
        {R"(format("%q", "a\"b"))", R"("\"a\\\"b\"")"},
    });
}

TEST(Format, whole_numbers) {
    expect_values({
        {R"(format("%03d", 7))", R"("007")"},
        {R"(format("%05d|", -5))", R"("-0005|")"},
        {R"(format("%+05d", 5))", R"("+0005")"},
        {R"(format("% d", 5))", R"(" 5")"},
        {R"(format("%-5d|", 5))", R"("5    |")"},
        {R"(format("%.3d|", 5))", R"("005|")"},
        {R"(format("%08.3d|", 5))", R"("     005|")"},
        {R"(format("%d", "12"))", R"("12")"},
        {R"(format("%d", 1.5))",
         "error: format: %d needs a whole number; use %f, or round it with floor()"},
        {R"(format("%d", 100 * 1.1))", R"("110")"},
        {R"(format("%x %X %#x", 255, 255, 255))", R"("ff FF 0xff")"},
        {R"(format("%x", -255))", R"("-ff")"},
        {R"(format("%o %#o %b %#b", 8, 8, 5, 5))", R"("10 010 101 0b101")"},
        {R"(format("%x", 123456789012345678901234567890))", R"("18ee90ff6c373e0ee4e3f0ad2")"},
    });
}

TEST(Format, fractions) {
    expect_values({
        {R"(format("%f", 1.5))", R"("1.500000")"},
        {R"(format("%.2f", 3.14159))", R"("3.14")"},
        {R"(format("%8.2f|", 3.14159))", R"("    3.14|")"},
        {R"(format("%08.2f|", -3.14159))", R"("-0003.14|")"},
        {R"(format("%-8.2f|", 3.14159))", R"("3.14    |")"},
        {R"(format("%+.2f", 3.14159))", R"("+3.14")"},
        {R"(format("%.0f %.0f %.0f", 0.5, 1.5, 2.5))", R"("0 2 2")"},
        {R"(format("%.1f", 9.96))", R"("10.0")"},
        {R"(format("%.2f", 0.001))", R"("0.00")"},
        {R"(format("%6.2f%%", 99.5))", R"(" 99.50%")"},
        {R"(format("%e", 12345.678))", R"("1.234568e+04")"},
        {R"(format("%.2E", 0.00012))", R"("1.20E-04")"},
        {R"(format("%e", 0))", R"("0.000000e+00")"},
        {R"(format("%g %g", 100000, 1000000))", R"("100000 1e+06")"},
        {R"(format("%g %G", 0.00001, 1e30))", R"("1e-05 1E+30")"},
        {R"(format("%.3g %.3g", 1234.5, 0.00012345))", R"("1.23e+03 0.000123")"},
        {R"(format("%10g|", 1.5))", R"("       1.5|")"},
    });
}

TEST(Format, anything) {
    expect_values({
        {R"(format("%v", "x"))", R"("x")"},
        {R"(format("%v", 1.5))", R"("1.5")"},
        {R"(format("%v", 1000000))", R"("1e+06")"},
        {R"(format("%v", true))", R"("true")"},
        {R"(format("%v", null))", R"("null")"},
        {R"(format("%v", [1, "a"]))", R"("[1,\"a\"]")"},
        {R"(format("%#v", "x"))", R"("\"x\"")"},
        {R"(format("%010v|", 5))", R"("0000000005|")"},
        {R"(format("%t", "true"))", R"("true")"},
    });
}

TEST(Format, which_value) {
    expect_values({
        {R"(format("%[2]s %[1]s", "a", "b"))", R"("b a")"},
        {R"(format("%[2]d %d", 1, 2, 3))", R"("2 3")"},
        {R"(format("%[1]s %s", "a", "b"))", R"("a b")"},
        {R"(format("%[1]5d %05[1]d", 7))", R"("    7 00007")"},
        {R"(format("%d %d", 1))", "error: format: argument 1 needs a value number 2"},
        {R"(format("%d", 1, 2))", "error: format: has more values than verbs"},
        {R"(format("%z", 1))", "error: format: argument 1 has an unknown verb %z"},
        {R"(format("%", 1))",
         "error: format: argument 1 ends within a verb; write %% for a plain %"},
        {R"(formatlist("%s-%d", ["a", "b"], 1))", R"(["a-1","b-1"])"},
        {R"(formatlist("%s", []))", "[]"},
        {R"(formatlist("%s-%s", ["a", "b"], ["c"]))",
         "error: formatlist: argument 3 has another length than the lists before"},
    });
}

}  // namespace
}  // namespace drover::hcl
