// How the agent merges the rows that a server sends with those that it has cached.
#include "agent/api/answers/row_texts.hpp"

#include <gtest/gtest.h>

namespace drover::agent {
namespace {

// A position counts the known rows from 1, and 0 stands for the next row of `sent`.
CachedListPtr merged_ids(const CachedListPtr& known, const std::vector<std::uint32_t>& positions,
                         const std::vector<std::string>& sent) {
    schema::Response response;
    for (const std::uint32_t position : positions)
        response.mutable_rows()->add_known_positions(position);
    for (const std::string& id : sent) response.mutable_jobs()->add_jobs()->set_id(id);
    return merge_rows(known, response,
                      {[](const schema::Response& one) { return one.jobs().jobs_size(); },
                       [](const schema::Response& one, int row, schema::JsonPrinter& out) {
                           out.raw(one.jobs().jobs(row).id());
                       }});
}

TEST(RowTexts, known_and_sent_rows_alternate) {
    const CachedListPtr known = merged_ids(nullptr, {0, 0, 0}, {"1", "22", "333"});
    const CachedListPtr changed = merged_ids(known, {1, 0, 3, 0}, {"4444", "5"});
    EXPECT_EQ(changed->body, "[1,4444,333,5]");
    EXPECT_EQ(merged_ids(changed, {2, 4}, {})->body, "[4444,5]");
}

TEST(RowTexts, an_earlier_release_sends_all_rows_without_positions) {
    EXPECT_EQ(merged_ids(merged_ids(nullptr, {0}, {"1"}), {}, {"2", "3"})->body, "[2,3]");
}

TEST(RowTexts, a_position_without_a_row_is_rejected) {
    const CachedListPtr known = merged_ids(nullptr, {0}, {"1"});
    EXPECT_EQ(merged_ids(nullptr, {1}, {}), nullptr);
    EXPECT_EQ(merged_ids(known, {2}, {}), nullptr);
    EXPECT_EQ(merged_ids(known, {0, 0}, {"2"}), nullptr);
}

}  // namespace
}  // namespace drover::agent
