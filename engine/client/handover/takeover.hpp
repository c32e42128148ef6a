// Follows a node that was taken over from Nomad until its cluster is released, and compares the
// allocations that it has adopted with those that the servers list.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>

#include "engine/base/uuid.hpp"
#include "engine/schema/client_state.pb.h"
#include "engine/schema/request.pb.h"

namespace drover::client {

// `operator migrate status` reads these node attributes. The last two list allocation IDs.
inline constexpr const char* takeover_unchecked_attribute = "unique.takeover.unchecked";
inline constexpr const char* takeover_missing_attribute = "unique.takeover.missing";
inline constexpr const char* takeover_unlisted_attribute = "unique.takeover.unlisted";

class Takeover {
public:
    explicit Takeover(const schema::ClientAgentRecord& stored) : stage_{stored.takeover()} {}
    void store(schema::ClientAgentRecord& record) const { record.set_takeover(stage_); }
    // Returns true once after each change that must be stored.
    [[nodiscard]] bool take_change() { return std::exchange(has_changed_, false); }
    [[nodiscard]] bool awaits_release() const { return stage_ == Record::HELD; }

    // Call this first for each list. It returns true if the allocations that were withheld may
    // start now, which needs a complete list.
    [[nodiscard]] bool begin_list(const schema::AllocationList& list);
    // The servers list an allocation that the node lacks. If Nomad runs it, its processes were not
    // adopted, and a start would run them twice.
    [[nodiscard]] bool withholds(const Uuid& id, const schema::Allocation& allocation);
    // The node runs an allocation that the servers lack.
    void note_unlisted(const Uuid& id);
    [[nodiscard]] std::map<std::string, std::string> attributes() const;

private:
    using Record = schema::ClientAgentRecord;

    Record::Takeover stage_;
    bool has_changed_{};
    std::set<Uuid> missing_, unlisted_;
};

}  // namespace drover::client
