#include "engine/client/handover/restore_confirmation.hpp"

#include "engine/base/sometimes.hpp"

namespace drover::client {

void RestoreConfirmation::take_list(const schema::AllocationList& list, const CsiMounts& mounts) {
    if (std::exchange(restore_index_, list.unconfirmed_restore()) == list.unconfirmed_restore())
        return;
    allocations_.reset();
    volumes_ = mounts.unclaimed();
}

std::optional<schema::UpdateNodeStatusRequest> RestoreConfirmation::advance(
    const HeldResources& held, const CsiMounts& mounts) {
    if (confirmed_index_ == restore_index_) return std::nullopt;
    schema::UpdateNodeStatusRequest fields;
    if (restore_index_ != 0) {
        if (!allocations_) allocations_ = held.ending();
        std::erase_if(*allocations_, [&](const Uuid& id) { return !held.is_ending(id); });
        if (!allocations_->empty() || !mounts.unclaimed().empty()) return std::nullopt;
        SOMETIMES("client.restore_confirmed");
        fields.set_confirmed_restore(restore_index_);
        for (const Uuid& volume : volumes_) fields.add_unclaimed_volumes(volume.raw());
    }
    confirmed_index_ = restore_index_;
    return fields;
}

}  // namespace drover::client
