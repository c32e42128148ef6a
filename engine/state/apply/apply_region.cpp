// Applies a change of the Region row, with a batch of objects from the authoritative region. The
// authority has validated them, so a row is skipped only if it conflicts with something local.
#include "engine/state/apply/apply.hpp"
#include "engine/state/rules/global_rows.hpp"
#include "engine/state/rules/names.hpp"

namespace drover::state {
namespace {

template <class Kind>
void remove_replicated(Context& context, const std::string& key) {
    if constexpr (std::is_same_v<typename Kind::Key, Uuid>) {
        context.write.erase<Kind>(to_uuid(key));
    } else if (check_name_unused(context.tables(), Kind::table, key)) {
        context.write.erase<Kind>(key);
    }
}

template <class Kind>
void put_replicated(Context& context, const typename Kind::Row& received) {
    if (!Kind::is_sound(received)) return;
    if constexpr (std::is_same_v<Kind, AclTokens>) {
        const Uuid* const owner =
            context.tables().derived.accessors_by_secret.find(received.secret_id());
        if (owner != nullptr && *owner != Kind::key(received)) return;
    }
    context.upsert<Kind>(received);
}

}  // namespace

Result<void> apply_body(Context& context, const schema::RegionChange& body) {
    const schema::Region* const stored = region_row(context.tables());
    if (body.region().modify_index() != (stored != nullptr ? stored->modify_index() : 0))
        return fail(Errc::conflict, "the region's replication state has changed; try again");
    for_each_global_kind([&]<class Kind>(Kind) {
        for (const schema::TableKeys& removals : body.removals()) {
            if (removals.table() != static_cast<std::uint32_t>(Kind::table)) continue;
            for (const std::string& key : removals.keys()) remove_replicated<Kind>(context, key);
        }
        for (const auto* row : global_rows_of<Kind>(body.rows()))
            put_replicated<Kind>(context, *row);
    });
    // Without this row, a replica that becomes the authority would accept a second ACL bootstrap.
    if (!body.rows().tokens().empty() && !context.find<AclBootstraps>(OnlyRow::only))
        context.put<AclBootstraps>({});
    context.put<OwnRegion>(body.region());
    return {};
}

std::span<const Applier> region_appliers() {
    static constexpr std::array table{
        applier<&schema::Entry::change_region>(schema::Entry::kChangeRegion),
    };
    return table;
}

}  // namespace drover::state
