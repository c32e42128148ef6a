#include "engine/regions/context.hpp"

namespace drover::regions {
namespace {

schema::Authority first_authority(const std::string& region) {
    schema::Authority authority;
    authority.set_region(region);
    authority.set_origin(region);
    return authority;
}

}  // namespace

const schema::Region* Context::region() const {
    const schema::Region* const row = state::region_row(view->tables());
    return row != nullptr && row->name() == config.region ? row : nullptr;
}

schema::Authority Context::configured_authority() const {
    return first_authority(config.authoritative_region.empty() ? config.region
                                                               : config.authoritative_region);
}

schema::Authority Context::authority() const {
    if (const schema::Region* const row = region()) return row->authority();
    return awaits_upgrade() ? first_authority(config.region) : configured_authority();
}

bool Context::is_federated() const {
    return state::region_row(view->tables()) != nullptr ||
           directory.regions().size() > directory.regions().count(config.region) ||
           configured_authority().region() != config.region;
}

}  // namespace drover::regions
