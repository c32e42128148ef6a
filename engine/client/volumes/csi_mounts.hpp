// Stages and publishes CSI volumes for the allocations whose claims are granted, and undoes both
// when they have ended. A mount is on disk before the plugin is called, so the node cleans up after
// any crash, also when the servers have long revoked the claim.
#pragma once

#include <map>
#include <set>

#include "engine/base/invariant.hpp"
#include "engine/client/volumes/csi_plugins.hpp"
#include "engine/schema/client_state.pb.h"

namespace drover::client {

class CsiMounts {
public:
    explicit CsiMounts(const schema::ClientAgentRecord& stored);
    void store(schema::ClientAgentRecord& record) const;
    // Returns true once after each change of the stored mount records.
    [[nodiscard]] bool take_change() { return std::exchange(has_changed_, false); }
    void stored_by(StateWriteId write) { write_ = write; }

    void add_user(const Assignment& assignment);
    void observe(const AllocationRunner& runner);
    // A running task shows that the machine has not rebooted since its volumes were mounted.
    void note_running(const Uuid& allocation);
    // Returns false while the allocation must wait, and an error if its tasks must fail.
    [[nodiscard]] Result<bool> is_available(AllocationRunner& runner, Turn& turn);
    void wake(std::set<Uuid>& allocations);

    void take_work(const schema::CsiWork& work, const Turn& turn);
    void on(const CsiCallEnded& ended, Turn& turn);
    void advance(const CsiPlugins& plugins, CsiStep& step);
    void add_to_report(schema::CsiReport& report) const;

    // Nothing is mounted for the allocation while this is set.
    void hold_back(const Uuid& allocation, bool is_held_back);
    // The volumes that are mounted without any claim, except those that the node cannot unmount.
    [[nodiscard]] std::vector<Uuid> unclaimed() const;
    [[nodiscard]] bool empty() const { return mounts_.empty() && users_.empty(); }
    // Whether a volume of the plugin is about to leave this node. With `counts_all`, every one is.
    [[nodiscard]] bool has_leaving_volume(const std::string& plugin, bool counts_all) const;

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    struct Action {
        enum class Kind : std::uint8_t { stage, publish, expand, unpublish, unstage };
        Kind kind{};
        Uuid allocation{};
        std::int64_t bytes{};
    };
    struct Mount {
        // These four are stored. The volume may be staged, and may be published for the
        // allocations.
        std::string plugin, external_id;
        std::set<Uuid> allocations{};
        CsiPaths paths{};

        bool is_staged{};
        std::set<Uuid> published{};
        std::int64_t expanded_bytes{};
        CsiCaller caller{};
        Action action{};    // of the last call
        bool is_refused{};  // the plugin says that the last call can never succeed
        std::string error{};
        std::optional<Instant> unused_since{};
        bool is_stuck{};
    };
    // An allocation with CSI volumes that has not ended.
    struct User {
        std::map<Uuid, std::string> volumes{};  // their IDs, by UID
        bool is_stopping{}, is_served{}, is_held_back{};
        bool is_unstarted{};  // no task has had an attempt
        std::optional<Instant> fails_at{};
        std::string last_event{};
        // Its mounts are inspected before a task starts, because they can vanish at any time.
        std::optional<Instant> inspected_at{};
        bool needs_inspection{};
        std::map<std::uint64_t, Uuid> inspections{};  // the volumes, by call
    };
    struct Listed {
        schema::CsiVolume volume;
        schema::CsiAttachment attachment;
        std::map<Uuid, int> claim_positions{};  // by allocation
    };

    [[nodiscard]] const schema::CsiClaim* claim_of(const Uuid& volume,
                                                   const Uuid& allocation) const;
    [[nodiscard]] bool holds(const Uuid& volume, const Uuid& allocation) const;
    [[nodiscard]] bool uses(const Uuid& volume, const Uuid& allocation) const;
    [[nodiscard]] bool may_mount(const Uuid& volume, const Uuid& allocation) const;
    [[nodiscard]] bool may_release(const Uuid& volume, const Uuid& allocation) const;
    [[nodiscard]] Result<bool> is_mounted(const Uuid& volume, const Uuid& allocation) const;
    [[nodiscard]] static bool awaits_inspection(User& user, const AllocationRunner& runner,
                                                Instant now);
    void inspect(const Uuid& allocation, User& user, CsiStep& step) const;
    void end_inspection(const CsiCallEnded& ended, Turn& turn);
    [[nodiscard]] CsiRedaction redaction_for(const Uuid& volume, const Uuid& allocation) const;
    void record(const Uuid& volume, const Uuid& allocation);
    [[nodiscard]] std::vector<Action> open_actions(const Uuid& volume, const Mount& mount) const;
    void advance(const Uuid& volume, Mount& mount, const CsiEndpoint* plugin, CsiStep& step);
    [[nodiscard]] CallCsiPlugin call_for(const Uuid& volume, const Mount& mount,
                                         const CsiEndpoint& plugin) const;

    std::map<Uuid, Mount> mounts_;   // by the volume's UID, like the next
    std::map<Uuid, Listed> listed_;  // this node's attachments
    std::map<Uuid, User> users_;
    bool has_work_{}, has_changed_{}, wakes_all_{};
    StateWriteId write_{};
};

}  // namespace drover::client
