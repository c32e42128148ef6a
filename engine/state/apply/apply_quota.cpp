// Stores and removes quotas.
#include <array>

#include "engine/base/quoted.hpp"
#include "engine/state/apply/apply.hpp"
#include "engine/state/rules/names.hpp"

namespace drover::state {

Result<void> apply_body(Context& context, const schema::QuotaChange& body) {
    if (body.has_quota()) {
        context.upsert<Quotas>(body.quota());
        return {};
    }
    const std::string& name = body.remove();
    if (!context.find<Quotas>(name))
        return fail(Errc::not_found, "quota " + drover::quoted(name) + " not found");
    return check_name_unused(context.tables(), Table::quotas, name).map([&] {
        context.write.erase<Quotas>(name);
    });
}

std::span<const Applier> quota_appliers() {
    static constexpr std::array table{
        applier<&schema::Entry::change_quota>(schema::Entry::kChangeQuota)};
    return table;
}

}  // namespace drover::state
