// Tests that HCL arithmetic gives exact decimal results.
#include "tests/engine/hcl/evaluated.hpp"

namespace drover::hcl {
namespace {

TEST(Numbers, tenths_are_tenths) {
    expect_values({
        {"0.1 + 0.2", "0.3"},
        {"100 * 1.1", "110"},
        {"1.1 * 1.1", "1.21"},
        {"19.99 * 100", "1999"},
        {"1.005 * 1000", "1005"},
        {"0.3 - 0.1", "0.2"},
        {"0.7 + 0.1", "0.8"},
        {"4.35 * 100", "435"},
        {"0.1 * 3 == 0.3", "true"},
        {"1 - 0.9 == 0.1", "true"},
        {"0.3 % 0.1", "0"},
        {"5.5 % 2", "1.5"},
        {"-5.5 % 2", "-1.5"},
        {"-7 % 3", "-1"},
        {"7 % -3", "1"},
    });
}

TEST(Numbers, division_then_multiplication_is_exact) {
    expect_values({
        {"1 / 3 * 3", "1"},
        {"2 / 3 + 1 / 3", "1"},
        {"1024 / 3 * 3", "1024"},
        {"1 / 49 * 49", "1"},
        {"7 / 3 - 1 / 3", "2"},
        {"1 / 3 + 1 / 3 + 1 / 3", "1"},
        {"(2 / 3 - 1 / 3) * 3", "1"},
        {"10 / 4", "2.5"},
        {"22 / 7 == 22 / 7", "true"},
        {"1 / 3 < 0.3333", "false"},
        {"100 / 7 * 7 / 100", "1"},
    });
}

TEST(Numbers, size_is_no_limit_in_a_job_file) {
    expect_values({
        {"9223372036854775807 + 1", "9223372036854775808"},
        {"100000000000000000000 + 1", "100000000000000000001"},
        {"12345678901234567890.5", "12345678901234567890.5"},
        {"-9223372036854775807 - 2", "-9223372036854775809"},
        {"123456789012345678901234567890 % 97", "52"},
        {R"("${1e30}")", "1000000000000000000000000000000"},
        {"1e-7", "0.0000001"},
        {"1.50", "1.5"},
        {"1e308 > 1e307", "true"},
        {"1e309", "syntax: number 1e309 is out of range"},
        {"1e300 * 1e300", "error: the result is out of range"},
        {"1e-300 * 1e-300", "0"},
    });
}

TEST(Numbers, rounding) {
    expect_values({
        {"ceil(5.1)", "6"},
        {"ceil(-5.1)", "-5"},
        {"ceil(5)", "5"},
        {"floor(5.9)", "5"},
        {"floor(-5.1)", "-6"},
        {"ceil(100 * 1.1)", "110"},
        {"floor(0.29 * 100)", "29"},
        {"abs(-5.5)", "5.5"},
        {R"(abs("-5"))", "5"},
        {"signum(-0.5)", "-1"},
        {"signum(0)", "0"},
    });
}

TEST(Numbers, powers_and_logarithms) {
    expect_values({
        {"pow(3, 2)", "9"},
        {"pow(4, 0.5)", "2"},
        {"pow(2, -1)", "0.5"},
        {"pow(2, 64)", "18446744073709551616"},
        {"pow(1.1, 2)", "1.21"},
        {"pow(0, 0)", "1"},
        {"pow(0, -1)", "error: pow: the result is out of range"},
        {"pow(10, 400)", "error: pow: the result is out of range"},
        {"pow(-8, 0.5)", "error: pow: the result is out of range"},
        {"log(50, 10)", "1.6989700043360185"},
        {"log(16, 2)", "4"},
        {"log(1000, 10)", "3"},
        {"log(0.25, 2)", "-2"},
        {"log(0, 10)", "error: log: the result is out of range"},
        {"log(10, 1)", "error: log: the result is out of range"},
    });
}

TEST(Numbers, digits_of_any_base) {
    expect_values({
        {R"(parseint("FF", 16))", "255"},
        {R"(parseint("-ff", 16))", "-255"},
        {R"(parseint("+12", 10))", "12"},
        {R"(parseint("1011", 2))", "11"},
        {R"(parseint("aA", 62))", "656"},
        {R"(parseint("99999999999999999999", 10))", "99999999999999999999"},
        {R"(parseint("12", 2))", "error: parseint: argument 1 is no number of base 2"},
        {R"(parseint("", 10))", "error: parseint: argument 1 is empty"},
        {R"(parseint("1", 63))", "error: parseint: argument 2 must be between 2 and 62"},
        {R"(parseint("1_000", 10))", "error: parseint: argument 1 is no number of base 10"},
    });
}

TEST(Numbers, ranges) {
    expect_values({
        {"range(3)", "[0,1,2]"},
        {"range(1, 4, 0.5)", "[1,1.5,2,2.5,3,3.5]"},
        {"range(0, 1, 0.1)", "[0,0.1,0.2,0.3,0.4,0.5,0.6,0.7,0.8,0.9]"},
        {"range(4, 1)", "[4,3,2]"},
        {"range(10, 5, -2)", "[10,8,6]"},
        {"range(-3)", "[0,-1,-2]"},
        {"range(5, 1, 1)", "error: range: argument 3 leads away from the end of the range"},
        {"range(1025)", "error: range: more than 1024 numbers"},
        {R"(max("3", 2))", "3"},
        {"min(1.5, 5, 3)", "1.5"},
    });
}

}  // namespace
}  // namespace drover::hcl
