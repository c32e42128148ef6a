// Stores and removes quotas.
#include <array>

#include "engine/base/quoted.hpp"
#include "engine/state/apply/apply.hpp"
#include "engine/state/rules/names.hpp"

namespace drover::state {

Result<void> apply_body(Context& context, const schema::QuotaChange& body) {
    const std::string& name = body.has_quota() ? body.quota().name() : body.remove();
    const auto stored = borrowed_view(context.tables()).find<Quotas>(name);
    if (!body.has_quota()) {
        if (!stored) return fail(Errc::not_found, "quota " + drover::quoted(name) + " not found");
        return check_name_unused(context.tables(), Table::quotas, name).map([&] {
            context.write.erase<Quotas>(name);
        });
    }
    auto row = std::make_shared<schema::QuotaSpec>(body.quota());
    row->set_create_index(stored ? stored->create_index() : context.index());
    row->set_modify_index(context.index());
    context.write.put<Quotas>(std::move(row));
    return {};
}

std::span<const Applier> quota_appliers() {
    static constexpr std::array table{
        applier<&schema::Entry::change_quota>(schema::Entry::kChangeQuota)};
    return table;
}

}  // namespace drover::state
