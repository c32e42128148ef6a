// Tests that every request, entry and table is classified, and has the code that handles it.
#include "engine/schema/objects/declarations.hpp"

#include <gtest/gtest.h>

#include <set>

#include "engine/base/strings.hpp"
#include "engine/server/writes/writes.hpp"
#include "engine/state/apply/apply.hpp"
#include "engine/state/global_kinds.hpp"

namespace drover::server {
namespace {

std::multiset<int> field_numbers(const schema::OneofFields& fields) {
    std::multiset<int> numbers;
    for (const auto* const field : fields) numbers.insert(field->number());
    return numbers;
}

TEST(Declarations, every_request_has_a_reach_and_metrics) {
    for (const auto& fields : {schema::write_fields(), schema::query_fields()}) {
        for (const auto* const field : fields) {
            SCOPED_TRACE(field->full_name());
            const auto& declared = field->options().GetExtension(schema::call);
            EXPECT_NE(declared.reach(), schema::CallOptions::UNCLASSIFIED);
            EXPECT_NE(declared.rate(), "");
            EXPECT_TRUE(declared.rate() != "-" || declared.timer().empty());
        }
    }
}

TEST(Declarations, every_entry_has_a_release_a_timer_and_an_event_type) {
    for (const auto* const field : schema::entry_fields()) {
        SCOPED_TRACE(field->full_name());
        const auto& declared = field->options().GetExtension(schema::entry_type);
        const auto level = state::level_of_entry_type(static_cast<std::uint32_t>(field->number()));
        EXPECT_EQ(declared.since(), level == state::rehearsal_level
                                        ? "next"
                                        : state::find_feature_level(level)->release);
        EXPECT_NE(declared.timer(), "");
        EXPECT_NE(declared.event(), "");
    }
}

TEST(Declarations, every_entry_has_one_applier) {
    std::multiset<int> handled{schema::Entry::kRestoreState};  // it replaces the whole state
    for (const auto appliers : state::appliers_by_subject) {
        for (const state::Applier& one : appliers()) handled.insert(one.type);
    }
    EXPECT_EQ(handled, field_numbers(schema::entry_fields()));
}

TEST(Declarations, every_write_has_one_row) {
    // These two change nothing.
    std::multiset<int> handled{schema::Request::kPlanJob, schema::Request::kHostCall};
    for (const auto writes : writes_by_subject) {
        for (const Write& one : writes()) handled.insert(one.body);
    }
    EXPECT_EQ(handled, field_numbers(schema::write_fields()));
}

TEST(Declarations, queries_and_tables_agree_on_the_search_contexts) {
    std::multiset<std::string_view> of_queries, of_tables{"scaling_policy"};
    for (const schema::SearchContext& context : schema::search_contexts()) {
        of_queries.insert(context.name());
        EXPECT_EQ(context.options->position(), of_queries.size());
        EXPECT_TRUE(schema::listed_ids(context, schema::Response{}).empty());  // checks the path
    }
    state::for_each_kind([&]<class Kind>(Kind) { of_tables.insert(Kind::traits.search_context); });
    of_tables.erase("");
    EXPECT_EQ(of_queries, of_tables);
}

TEST(Declarations, every_list_of_global_rows_has_one_kind_with_a_position_of_its_own) {
    std::set<const google::protobuf::FieldDescriptor*> lists;
    std::set<std::size_t> positions;
    state::for_each_global_kind([&]<class Kind>(Kind) {
        EXPECT_TRUE(lists.insert(state::global_list_of(Kind::Row::descriptor())).second);
        EXPECT_TRUE(positions.insert(Kind::replication.position).second) << Kind::name;
    });
    EXPECT_EQ(std::ssize(lists), schema::GlobalRows::descriptor()->field_count());
}

// A window with declared columns shows whole rows, and lets a filter test every field.
void expect_no_secret(const google::protobuf::Descriptor& type, std::set<std::string>& seen) {
    if (!seen.insert(type.full_name()).second) return;
    for (int i = 0; i < type.field_count(); ++i) {
        const auto& field = *type.field(i);
        EXPECT_FALSE(field.options().GetExtension(schema::secret)) << field.full_name();
        if (field.message_type() != nullptr) expect_no_secret(*field.message_type(), seen);
    }
}

TEST(Declarations, every_view_has_a_right_and_declared_columns_show_no_secret) {
    for (const auto* const kind : schema::view_kinds()) {
        SCOPED_TRACE(kind->name());
        const auto& declared = kind->options().GetExtension(schema::view_type);
        EXPECT_NE(declared.needs().rule_case(), schema::Needs::RULE_NOT_SET);
        if (declared.columns().empty()) continue;
        const auto* const row =
            kind->file()->pool()->FindMessageTypeByName("drover.schema." + declared.message());
        ASSERT_NE(row, nullptr);
        std::set<std::string> seen;
        expect_no_secret(*row, seen);
    }
}

TEST(Declarations, every_imported_table_has_an_allowlist) {
    std::vector<const google::protobuf::Descriptor*> rows;
    state::for_each_plain_kind([&]<class Kind>(Kind) {
        if (Kind::traits.imported != state::Import::omitted)
            rows.push_back(Kind::Row::descriptor());
    });
    for (const auto* const row : rows)
        EXPECT_TRUE(row->options().HasExtension(schema::imported_fields)) << row->name();
}

void expect_known_fields(const google::protobuf::Descriptor& type, std::set<std::string>& seen) {
    if (!seen.insert(type.full_name()).second) return;
    const std::string names = type.options().GetExtension(schema::imported_fields) + " " +
                              type.options().GetExtension(schema::ranking_ignores);
    for (const std::string& name : split<std::string>(names, ' ', EmptyParts::skip))
        EXPECT_NE(type.FindFieldByName(name), nullptr) << type.name() << "." << name;
    for (int i = 0; i < type.field_count(); ++i) {
        if (const auto* const block = type.field(i)->message_type())
            expect_known_fields(*block, seen);
    }
}

TEST(Declarations, message_options_name_only_fields_that_exist) {
    std::set<std::string> seen;
    expect_known_fields(*schema::Entry::descriptor(), seen);
    state::for_each_plain_kind(
        [&]<class Kind>(Kind) { expect_known_fields(*Kind::Row::descriptor(), seen); });
}

}  // namespace
}  // namespace drover::server
