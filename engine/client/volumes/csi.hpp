// The node's side of CSI. It connects the plugins, the mounts and the controller calls with the
// allocations, and reports to the servers whatever differs from their last list of work.
#pragma once

#include "engine/client/post.hpp"
#include "engine/client/volumes/csi_controller.hpp"
#include "engine/client/volumes/csi_mounts.hpp"

namespace drover::client {

class Csi {
public:
    explicit Csi(const schema::ClientAgentRecord& stored) : mounts_{stored} {}
    [[nodiscard]] CsiMounts& mounts() { return mounts_; }
    [[nodiscard]] const CsiMounts& mounts() const { return mounts_; }

    void add_allocation(const Assignment& assignment, const Config& config);
    void note_running(const TaskKey& key, bool is_recovered, Instant now);
    // Adds the allocations that must be settled in this step.
    void wake(Instant now, std::set<Uuid>& allocations);
    // Returns whether the allocation's volumes are mounted, or why its tasks must fail.
    [[nodiscard]] Result<bool> before_settling(AllocationRunner& runner, Turn& turn);
    void after_settling(const AllocationRunner& runner, const Turn& turn);

    void take_work(const schema::CsiWork& work, const Turn& turn);
    void on(const CsiCallEnded& ended, Turn& turn);
    // Returns true if the ticket is that of this class's report.
    bool on(const ResponseReceived& input, Turn& turn);
    // The servers may have given this node's controller calls to another node if it has missed a
    // heartbeat. So it starts such a call only while it `has_lease`, and with a list from that
    // lease. `listed` has the allocations that the servers list for this node.
    void advance(bool has_lease, const std::set<Uuid>& listed, Post& post, Turn& turn);
    void end_lease() { lease_ = Lease::none; }
    // Returns true once when a new lease needs such a list.
    [[nodiscard]] bool take_list_request() { return std::exchange(wants_list_, false); }
    [[nodiscard]] std::optional<Instant> deadline() const { return deadline_; }

private:
    enum class Lease : std::uint8_t { none, awaits_list, valid };

    [[nodiscard]] bool holds_stop(const AllocationRunner& runner, Instant now);
    void report(const std::set<Uuid>& listed, Post& post, CsiStep& step);

    CsiPlugins plugins_;
    CsiMounts mounts_;
    CsiController controller_;
    std::optional<schema::CsiWork> work_;
    std::map<Uuid, Instant> stops_by_;  // the plugin allocations that are stopping
    std::uint64_t last_call_{};
    Lease lease_{};
    bool wants_list_{};
    std::optional<Ticket> report_;
    std::string last_report_;  // since the last list
    std::uint32_t report_failures_{};
    Instant report_at_{};
    std::optional<Instant> deadline_;
};

}  // namespace drover::client
