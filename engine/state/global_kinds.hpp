// The kinds of objects that regions replicate from their authority, and their lists in
// schema::GlobalRows. A kind is one of them if its row in kinds.hpp has a `replication`.
#pragma once

#include <cstddef>
#include <vector>

#include "engine/base/ensure.hpp"
#include "engine/state/kinds.hpp"
#include "engine/state/rows.hpp"

namespace drover::state {

template <class Kind>
concept GlobalKind = Plain<Kind> && (Kind::replication.position != 0);

inline constexpr std::size_t global_kind_count = []<class... Each>(KindList<Each...>) {
    return (std::size_t{GlobalKind<Each>} + ...);
}(Kinds{});

// Calls `visit(kind)` in the order of replication.
template <class Visit>
void for_each_global_kind(Visit&& visit) {
    for (std::size_t position = 1; position <= global_kind_count; ++position) {
        for_each_kind([&]<class Each>(Each kind) {
            if constexpr (GlobalKind<Each>) {
                static_assert(Each::replication.position <= global_kind_count);
                if (Each::replication.position == position) visit(kind);
            }
        });
    }
}

[[nodiscard]] inline const google::protobuf::FieldDescriptor* global_list_of(
    const google::protobuf::Descriptor* row) {
    const auto& lists = *schema::GlobalRows::descriptor();
    int at = 0;
    while (at < lists.field_count() && lists.field(at)->message_type() != row) ++at;
    ENSURE(at < lists.field_count());
    return lists.field(at);
}

template <GlobalKind Kind>
[[nodiscard]] std::vector<const typename Kind::Row*> global_rows_of(const schema::GlobalRows& all) {
    const auto* const list = global_list_of(Kind::Row::descriptor());
    const auto& reflection = *schema::GlobalRows::GetReflection();
    std::vector<const typename Kind::Row*> rows;
    for (int i = 0; i < reflection.FieldSize(all, list); ++i) {
        const auto& row = reflection.GetRepeatedMessage(all, list, i);
        rows.push_back(static_cast<const typename Kind::Row*>(&row));
    }
    return rows;
}

inline void add_global_row(schema::GlobalRows& all, const google::protobuf::Message& row) {
    const auto* const list = global_list_of(row.GetDescriptor());
    schema::GlobalRows::GetReflection()->AddMessage(&all, list)->CopyFrom(row);
}

}  // namespace drover::state
