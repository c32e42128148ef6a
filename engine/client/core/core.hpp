// The parts of a node agent and how news travels between them. Core routes the inputs and orders
// the parts. A part gets what it needs of the others as arguments and keeps no pointer to them, so
// a copy of Core is an independent agent.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/client/allocation/data_migrations.hpp"
#include "engine/client/client.hpp"
#include "engine/client/core/allocation_watch.hpp"
#include "engine/client/core/disconnect_timers.hpp"
#include "engine/client/core/disk_health.hpp"
#include "engine/client/core/garbage.hpp"
#include "engine/client/core/listed_allocations.hpp"
#include "engine/client/core/runner_table.hpp"
#include "engine/client/core/unstored_ends.hpp"
#include "engine/client/handover/data_handovers.hpp"
#include "engine/client/handover/finished_work.hpp"
#include "engine/client/handover/restore_confirmation.hpp"
#include "engine/client/handover/start_gate.hpp"
#include "engine/client/handover/takeover.hpp"
#include "engine/client/node/feature_level_watch.hpp"
#include "engine/client/node/node_identity.hpp"
#include "engine/client/node/node_registration.hpp"
#include "engine/client/node/ownership.hpp"
#include "engine/client/node/plugin_supervisor.hpp"
#include "engine/client/node/report_batch.hpp"
#include "engine/client/volumes/csi.hpp"
#include "engine/client/volumes/host_volumes.hpp"

namespace drover::client {

class Client::Core {
public:
    Core(std::shared_ptr<const Config> config,
         const std::vector<std::pair<std::string, std::string>>& durable,
         const records::Stored& stored, Instant now, Prng prng);

    void step(Instant now, WallTime wall, const std::vector<Input>& inputs,
              std::vector<Effect>& effects);
    [[nodiscard]] std::optional<Instant> next_deadline() const;

    [[nodiscard]] const RunnerTable& runners() const { return runners_; }
    [[nodiscard]] bool registered() const { return registration_.registered(); }
    [[nodiscard]] Conditions conditions() const;
    [[nodiscard]] bool refuses_starts() const { return journal_.failure().has_value(); }

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    // core.cpp: the order of a step
    void take_over(const NodeChanged& news);
    void begin(Turn& turn);
    void restore_volume_use(const AllocationRunner& runner, const schema::Allocation& allocation);
    void watch_for_clock_step(const Turn& turn);
    [[nodiscard]] NodeRegistration::Facts registration_facts() const;
    void advance_data_moves(Turn& turn);
    void advance_plugins(bool had_lease, Turn& turn);
    void store_agent(Turn& turn);
    void store_jobs_apart(Turn& turn);
    [[nodiscard]] Retention retention() const {
        const bool awaits_list = ownership_.state_replaced() && watch_.index() == 0;
        return {reports_, unstored_ends_, handovers_, awaits_list};
    }

    // core.cpp: the order in which the parts see a touched allocation
    void settle(Turn& turn);
    void settle_one(const Uuid& id, AllocationRunner& runner, Turn& turn);
    [[nodiscard]] bool is_clear(AllocationRunner& runner, Turn& turn);
    [[nodiscard]] bool has_its_data(const AllocationRunner& runner, Turn& turn);

    // inputs.cpp
    void dispatch(const Input& any, Turn& turn);
    template <class Event>
    void on_task(const Event& input, Turn& turn);
    void on(const ResponseReceived& input, Turn& turn);
    void on(const RequestFailed& input, Turn& turn);
    void on(const AbandonClusterAsked& input, Turn& turn);
    bool on_registration(const ResponseReceived& input, Turn& turn);
    void node_unknown(Turn& turn);

    // allocation_list.cpp
    void take_list(const schema::AllocationList& list, Turn& turn);
    void reconcile_list(const schema::AllocationList& list, Turn& turn);
    void drop_unlisted(const schema::AllocationList& list, Turn& turn);
    void add(const Uuid& id, const schema::Allocation& allocation, SharedJobPtr job, Turn& turn);

    std::shared_ptr<const Config> config_;
    Prng prng_;
    bool begun_{};
    WallTime boot_time_{};  // by the wall clock of the last step

    StateJournal journal_;
    Post post_;
    NodeRegistration registration_;
    Ownership ownership_;
    FinishedWork finished_;
    Takeover takeover_;
    FeatureLevelWatch levels_;
    AllocationWatch watch_;
    ReportBatch reports_;
    DataMigrations data_moves_;
    DataHandovers handovers_;
    Cleanups cleanups_;
    StartGate gate_;
    RestoreConfirmation confirmation_;
    NodeIdentity identity_;
    HostVolumes volumes_;
    Csi csi_;
    PluginSupervisor plugins_;
    DisconnectTimers disconnects_;
    DiskHealth disk_;
    GarbageRequests garbage_;
    ListedAllocations listed_;
    UnstoredEnds unstored_ends_;
    RunnerTable runners_;
    std::size_t starting_bytes_{};
    std::vector<std::pair<std::string, StoredBytes>> repairs_;  // of the state, for the first step
};

}  // namespace drover::client
