// What each kind in kinds.hpp declares about events, search, import and replication.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace drover::state {

struct EventTopic {
    std::string_view name;
    std::string_view written{};  // the event type; empty means the type that the entry declares
    std::string_view removed{};  // empty means that a removal produces no event
};
inline constexpr EventTopic no_events{};

// The context in which a fuzzy search finds the rows. A list query must declare it `(searchable)`.
struct SearchedAs {
    std::string_view context;
};
inline constexpr SearchedAs no_search{};

// What happens to the rows when the simulator imports a cluster's snapshot.
enum class Import : std::uint8_t {
    omitted,
    copied,     // with the `(imported_fields)` of their message
    rewritten,  // by their own code in sim/scenario/import
};

// How regions replicate the kind from their authority. See global_kinds.hpp.
struct Replication {
    // The kinds are replicated in this order, from 1 and without gaps. A row may refer only to rows
    // of earlier kinds. At 0, each region has rows of its own.
    std::size_t position{};
    bool is_acl{};  // only regions with access control exchange the rows
};

// There are no defaults, so a kind that is not classified does not compile.
struct KindTraits {
    constexpr KindTraits(EventTopic events, SearchedAs searched, Import how)
        : topic{events}, search_context{searched.context}, imported{how} {}

    EventTopic topic;
    std::string_view search_context;
    Import imported;
};

}  // namespace drover::state
