// Makes the node's dynamic host volumes match the servers' list, and decides when an allocation may
// use them. Nothing is stored on the node: after each start of the agent, the plugin's idempotent
// `create` restores every listed volume. Data is deleted only on an explicit operation, never
// because a list lacks the volume.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/client/post.hpp"
#include "engine/schema/request.pb.h"

namespace drover::client {

class HostVolumes {
public:
    // Returns false if the list takes a volume as known that this node does not know.
    [[nodiscard]] bool take_list(const schema::AllocationList& list);
    void on(const VolumePluginEnded& ended, Turn& turn);
    // Returns true if the input belongs to a request that this class sent.
    bool on(const ResponseReceived& input, Turn& turn);
    // Runs the plugins that are due, and reports their results.
    void advance(Post& post, Turn& turn);
    [[nodiscard]] std::optional<Instant> deadline() const { return deadline_; }

    // ---- allocations; one without a dynamic volume is never held back

    void add_user(const Uuid& id, const schema::Allocation& allocation);
    void remove_user(const Uuid& id) { users_.erase(id); }
    // The stand-in of a quarantined allocation does not say which volumes its tasks use.
    void add_unknown_user(const Uuid& id) { users_[id].has_unknown_bindings = true; }
    // An active allocation has been allowed to start, and has not ended.
    void set_active(const Uuid& id, bool is_active);
    // A running task shows that the machine has not rebooted since its volumes were attached.
    void note_running_task(const Uuid& id);
    // Returns false while the allocation must wait for a volume, and an error if it must fail.
    [[nodiscard]] Result<bool> is_available(const Uuid& id) const;
    [[nodiscard]] std::optional<Uuid> other_writer(const Uuid& id) const;
    // Returns the allocations for which the last two results may have changed.
    [[nodiscard]] std::vector<Uuid> take_woken();

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    struct Volume {
        HostVolumePtr row;  // null if the servers no longer list it
        std::optional<RunVolumePlugin> running{};
        std::string handled_operation{};  // the operation's ID at the last call that has ended
        bool is_restored{};  // `outcome` is that of a later call, not of that operation
        schema::HostVolumeReport outcome{};
        std::uint32_t failures{};  // in a row
        Instant retry_at{};
        std::uint64_t reported_index{};

        [[nodiscard]] bool has_new_operation() const;
        [[nodiscard]] bool needs_report() const;
    };
    struct User {
        google::protobuf::RepeatedPtrField<schema::VolumeBinding> bindings;
        bool is_active{};
        bool has_run{};
        bool has_unknown_bindings{};
    };

    [[nodiscard]] bool is_in_use(const schema::HostVolume& volume) const;
    [[nodiscard]] bool is_due(Instant when, const Turn& turn);
    void run_plugin_if_due(Volume& volume, Turn& turn);
    void send_report(Post& post, Turn& turn);

    std::map<Uuid, Volume> volumes_;
    std::map<Uuid, User> users_;
    bool has_list_{};
    bool wakes_users_{};
    std::size_t plugins_running_{};
    std::optional<Ticket> report_;
    std::uint32_t report_failures_{};
    Instant report_at_{};
    std::optional<Instant> deadline_;
};

}  // namespace drover::client
