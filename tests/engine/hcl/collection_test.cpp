// Tests the HCL functions on lists and objects, including corner cases.
#include "tests/engine/hcl/evaluated.hpp"

namespace drover::hcl {
namespace {

TEST(Collections, members_by_position_or_name) {
    expect_values({
        {R"(index(["a", "b", "c"], 1))", R"("b")"},
        {R"(index({a = 1, b = 2}, "b"))", "2"},
        {R"(index(["a"], 1))",
         "error: index: argument 2 is outside the list: it counts from 0, and the list has a size "
         "of 1"},
        {R"(index(["a", "b"], "b"))",
         "error: index: argument 2 must be a position, counted from 0; contains() looks for a "
         "value"},
        {R"(index({a = 1}, "b"))", "error: index: argument 2 is no key of the object"},
        {R"(element(["a", "b", "c"], 4))", R"("b")"},
        {R"(element(["a", "b", "c"], -1))", R"("c")"},
        {"element([], 0)", "error: element: argument 1 must not be empty"},
    });
}

TEST(Collections, a_string_among_numbers_converts_all_to_strings) {
    expect_values({
        {R"(true ? 1 : "a")", R"("1")"},
        {R"(false ? "a" : true)", R"("true")"},
        {"true ? 1 : null", "1"},
        {R"(coalesce(null, 2, "a"))", R"("2")"},
        {R"(distinct([1, "1"]))", R"(["1"])"},
        {R"(compact([1, ""]))", R"(["1"])"},
        {R"(setunion([1, 2], ["1"]))", R"(["1","2"])"},
        {R"(setintersection([1, 2], ["1"]))", R"(["1"])"},
        {"setunion([10, 9, 2, 33])", "[2,9,10,33]"},
        {R"(concat([1], ["b"]))", R"([1,"b"])"},
        {R"(contains([1, 2], "1"))", "false"},
    });
}

TEST(Collections, text_that_means_true) {
    expect_values({
        {R"(convert("1", bool))", "true"},
        {R"(convert("0", bool))", "false"},
        {R"(convert("true", bool))", "true"},
        {R"(convert("yes", bool))", "error: convert: a bool is needed, not a string"},
    });
}

}  // namespace
}  // namespace drover::hcl
