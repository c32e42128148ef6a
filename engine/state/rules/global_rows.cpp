#include "engine/state/rules/global_rows.hpp"

#include "engine/base/quoted.hpp"
#include "engine/schema/objects/declarations.hpp"

namespace drover::state {

const schema::Region* region_row(const Tables& tables) {
    const auto* const stored = tables.of<OwnRegion>().find(OnlyRow::only);
    return stored != nullptr ? stored->row.get() : nullptr;
}

bool is_newer(const schema::Authority& one, const schema::Authority& other) {
    if (one.epoch() != other.epoch()) return one.epoch() > other.epoch();
    return one.epoch() != 0 && one.region() > other.region();
}

bool is_global_change(const Tables& tables, const schema::AclChange& change) {
    switch (change.kind_case()) {
        case schema::AclChange::kPutToken:
            return change.put_token().global();
        case schema::AclChange::kRemoveToken: {
            const auto* const token = tables.of<AclTokens>().find(to_uuid(change.remove_token()));
            return token != nullptr && (*token)->global();
        }
        case schema::AclChange::kPutAuthMethod:
            return !change.reseal();  // each region has its own root keys
        case schema::AclChange::kPutOneTimeToken:
        case schema::AclChange::kExchangeOneTimeToken:
        case schema::AclChange::kRemoveExpired:
        case schema::AclChange::KIND_NOT_SET:
            return false;
        default:
            return true;
    }
}

Result<void> check_authority(const Tables& tables, const schema::Entry& entry) {
    const schema::Region* const region = region_row(tables);
    if (region == nullptr || region->authority().region() == region->name()) return {};
    if (!schema::declaration_of(entry).at_authority() &&
        !is_global_change(tables, entry.change_acl()))
        return {};
    return fail(Errc::conflict, "the authoritative region is now " +
                                    drover::quoted(region->authority().region()) +
                                    ", so nothing was written; send the request again");
}

}  // namespace drover::state
