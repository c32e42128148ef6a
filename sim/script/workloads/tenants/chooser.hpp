// Draws the parts of a tenant's request: words, stored objects and indexes.
#pragma once

#include "engine/base/prng.hpp"
#include "engine/base/uuid.hpp"
#include "sim/model/access/store.hpp"

namespace drover::sim {

inline constexpr std::string_view tenant_spaces = "default default team-a team-b";
inline constexpr std::string_view tenant_pools = "pool-a pool-b default";
inline constexpr std::string_view tenant_paths = "app app/db app/web/db ops/db nomad/jobs";

struct Chooser {
    Prng& prng;
    const model::access::Store& store;
    WallTime now;
    bool has_cluster_rules;  // the feature level allows them

    [[nodiscard]] bool percent(std::uint64_t share) const { return prng.chance(share, 100); }
    // `words` has blanks between them.
    [[nodiscard]] std::string word(std::string_view words) const {
        const auto all = model::access::words_of(words);
        return std::string{all[prng.below(all.size())]};
    }
    // Mostly returns one of the words, and otherwise a name at the limits of what is valid.
    [[nodiscard]] std::string name(std::string_view words) const {
        if (percent(92)) return word(words);
        return percent(50) ? word("a_b a.b azAZ09") : std::string(around(128), 'n');
    }
    [[nodiscard]] Uuid new_id() const { return Uuid::mint(now, prng); }
    // Returns null if the table is empty.
    [[nodiscard]] const model::access::Row* row(std::string_view table) const {
        const auto& rows = store.rows(table);
        return rows.empty() ? nullptr : &rows[prng.below(rows.size())];
    }
    // Returns an empty object if the table is empty.
    template <class Object>
    [[nodiscard]] const Object& object(std::string_view table) const {
        const auto* const chosen = row(table);
        return chosen != nullptr ? chosen->as<Object>() : Object::default_instance();
    }
    // Mostly returns the raw UUID of a stored object, and otherwise one that names nothing.
    [[nodiscard]] std::string id_in(std::string_view table) const {
        const auto* const chosen = percent(90) ? row(table) : nullptr;
        return Uuid::from_text(chosen != nullptr ? chosen->id : "").value_or(new_id()).raw();
    }
    // Returns the number itself, or one of its neighbours, or 0.
    [[nodiscard]] std::uint64_t around(std::uint64_t number) const {
        if (percent(50)) return number;
        if (number == 0 || percent(33)) return number + 1;
        return percent(50) ? number - 1 : 0;
    }
};

}  // namespace drover::sim
