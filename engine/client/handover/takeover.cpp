#include "engine/client/handover/takeover.hpp"

#include "engine/schema/objects/statuses.hpp"

namespace drover::client {
namespace {

constexpr std::size_t listed_ids_max = 100;

std::string ids_text(const std::set<Uuid>& ids) {
    std::string text;
    for (std::size_t count = 0; const Uuid& id : ids) {
        if (++count > listed_ids_max) return text + ",and others";
        text += (text.empty() ? "" : ",") + id.text();
    }
    return text;
}

}  // namespace

bool Takeover::begin_list(const schema::AllocationList& list) {
    const bool frees_allocations = !list.is_held() && !missing_.empty();
    if (!list.is_held() || !list.changes_only()) {
        missing_.clear();
        unlisted_.clear();
    }
    if (stage_ != Record::ADOPTED && stage_ != Record::HELD) return false;
    // A machine that is also a server meets the empty cluster before the import.
    const bool is_imported = list.origin().restore_index() > 1;
    const Record::Takeover next = list.is_held() ? Record::HELD
                                  : is_imported  ? Record::RELEASED
                                                 : Record::ADOPTED;
    if (std::exchange(stage_, next) != next) has_changed_ = true;
    return frees_allocations;
}

bool Takeover::withholds(const Uuid& id, const schema::Allocation& allocation) {
    if (!awaits_release() || client_status_of(allocation) == schema::ClientStatus::pending)
        return false;
    missing_.insert(id);
    return true;
}

void Takeover::note_unlisted(const Uuid& id) { unlisted_.insert(id); }

std::map<std::string, std::string> Takeover::attributes() const {
    std::map<std::string, std::string> all;
    if (stage_ == Record::ADOPTED) all[takeover_unchecked_attribute] = "true";
    if (!missing_.empty()) all[takeover_missing_attribute] = ids_text(missing_);
    if (!unlisted_.empty()) all[takeover_unlisted_attribute] = ids_text(unlisted_);
    return all;
}

}  // namespace drover::client
