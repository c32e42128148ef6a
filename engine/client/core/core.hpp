// The parts of a node agent and how news travels between them.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/client/allocation/allocation_runner.hpp"
#include "engine/client/allocation/data_migrations.hpp"
#include "engine/client/client.hpp"
#include "engine/client/core/allocation_watch.hpp"
#include "engine/client/deadlines.hpp"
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
#include "engine/client/records/job_store.hpp"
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

    [[nodiscard]] std::vector<AllocationSummary> allocations(bool is_brief) const;
    [[nodiscard]] std::optional<AllocationProgress> progress(const Uuid& allocation) const;
    [[nodiscard]] bool has_task_ended(const Uuid& allocation, const std::string& task) const;
    [[nodiscard]] std::optional<std::vector<CheckSummary>> checks(const Uuid& allocation) const;
    [[nodiscard]] bool registered() const { return registration_.registered(); }
    [[nodiscard]] Conditions conditions() const;
    [[nodiscard]] bool refuses_starts() const { return journal_.failure().has_value(); }

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    using Runners = std::map<Uuid, AllocationRunner>;
    // A GarbageAsked that waits for the removal of its allocations.
    struct GarbageRequest {
        AskId ask;
        std::vector<Uuid> allocations;
        Instant deadline;
    };

    void take_over(const NodeChanged& news);
    void begin(Turn& turn);
    AllocationRunner& restore_runner(const records::StoredAllocation& stored, Instant now);
    void on(const TimePassed& news, Turn& turn);
    void on(const ResponseReceived& news, Turn& turn);
    void on(const RequestFailed& news, Turn& turn);
    void on(const GroundPrepared& news, Turn& turn);
    void on(const GroundFailed& news, Turn& turn);
    void on(const TaskStarted& news, Turn& turn);
    void on(const TaskProgress& news, Turn& turn);
    void on(const TaskFilesChanged& news, Turn& turn);
    void on(const ScriptEnded& news, Turn& turn);
    void on(const ProbeEnded& news, Turn& turn);
    void on(const TaskStartFailed& news, Turn& turn);
    void on(const TaskExited& news, Turn& turn);
    void on(const TaskRecovered& news, Turn& turn);
    void on(const TaskRecoveryFailed& news, Turn& turn);
    void on(const StateWritten& news, Turn& turn);
    void on(const StateWriteFailed& news, Turn& turn);
    void on(const NodeChanged& news, Turn& turn);
    void on(const RestartAsked& news, Turn& turn);
    void on(const SignalAsked& news, Turn& turn);
    void on(const DisksMeasured& news, Turn& turn);
    void on(const GarbageAsked& news, Turn& turn);
    void on(const HoursAsked& news, Turn& turn);
    void on(const DiskSpaceMeasured& news, Turn& turn);
    void on(const AbandonClusterAsked& news, Turn& turn);
    void on(const TaskDestroyed& input, Turn& turn);
    void on(const NetworkEnded& input, Turn& turn);
    void on(const GroundDestroyed& input, Turn& turn);
    void on(const SetupStepEnded& input, Turn& turn);
    void on(const IdentityFetched& input, Turn& turn);
    void on(const IdentityFetchFailed& input, Turn& turn);
    void on(const NodeIdentityAsked& input, Turn& turn) { identity_.on(input, turn); }
    void on(const VolumePluginEnded& input, Turn& turn) { volumes_.on(input, turn); }
    void on(const CsiCallEnded& input, Turn& turn) { csi_.on(input, turn); }
    void on(const PluginObserved& input, Turn& turn) { plugins_.on(input, turn); }
    void on(const DataFetched& news, Turn& turn) { data_moves_.on(news, turn); }
    void on(const DataFetchFailed& news, Turn& turn) { data_moves_.on(news, turn); }
    void on(const DataProgress& news, Turn& turn) { data_moves_.on(news, turn); }
    template <class News>
    void on_task(const News& news, Turn& turn);

    // Those whose end the servers know, the oldest first.
    [[nodiscard]] std::vector<Uuid> ended() const;
    void remove_ended(std::size_t count, Turn& turn);
    void bound_ended(Turn& turn);
    void remove_leftovers(Turn& turn);
    [[nodiscard]] bool may_collect(const AllocationRunner& runner) const;
    void collect_requested(Turn& turn);
    void answer_garbage_requests(Turn& turn);

    void node_unknown(Turn& turn);
    bool on_registration(const ResponseReceived& news, Turn& turn);
    void take_list(const schema::AllocationList& list, Turn& turn);
    void reconcile_list(const schema::AllocationList& list, Turn& turn);
    void drop_unlisted(const schema::AllocationList& list, Turn& turn);
    // set_aside.cpp
    void drop(AllocationRunner& runner, const schema::AllocationList& list, Turn& turn);
    void add_stand_in(const schema::Allocation& allocation, SharedJobPtr job,
                      const std::string& reason, Turn& turn);
    // conditions.cpp
    [[nodiscard]] std::string disk_problem() const;
    void publish_disk_problem(Turn& turn);
    [[nodiscard]] NodeRegistration::Facts registration_facts() const;

    void update(AllocationRunner& runner, const schema::Allocation& allocation, SharedJobPtr job,
                Turn& turn);
    void add(const schema::Allocation& allocation, SharedJobPtr job, Turn& turn);
    void advance_plugins(bool had_lease, Turn& turn);
    void store_agent(Turn& turn);
    void store_jobs_apart(Turn& turn);
    void refuse(const schema::Allocation& allocation, const std::string& reason, Turn& turn);
    void report_as_absent(const schema::Allocation& allocation, const SharedJobPtr& job,
                          Turn& turn);

    [[nodiscard]] AllocationRunner* touch(const Uuid& id);
    [[nodiscard]] bool is_clear(AllocationRunner& runner, Turn& turn);
    [[nodiscard]] bool has_its_data(const AllocationRunner& runner, Turn& turn);
    void tell_of_data_moves(Turn& turn);
    [[nodiscard]] std::optional<Instant> reach_limit(const AllocationRunner& runner) const;
    void watch_for_suspension(Turn& turn);
    void watch_for_clock_step(const Turn& turn);
    void store_last_contact(Turn& turn);
    void touch_due(Turn& turn);
    void touch_all();
    void touch_offers();
    void probe_due(Turn& turn);
    void offer_report(AllocationRunner& runner, const Turn& turn);
    [[nodiscard]] bool is_reported(const Uuid& id) const {
        return reports_.is_end_told(id) && !unstored_ends_.contains(id);
    }
    void settle(Turn& turn);
    void settle_one(Runners::iterator runner, Turn& turn);

    std::shared_ptr<const Config> config_;
    Prng prng_;
    bool begun_{};
    WallTime stored_contact_;  // 0 while no live allocation has stop_on_client_after
    WallTime boot_time_{};     // by the wall clock of the last step
    Instant next_suspension_check_;
    Instant heartbeat_awaited_until_ = Instant::min();  // after a suspension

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
    std::vector<GarbageRequest> garbage_requests_;  // the oldest first
    Runners runners_;
    JobStore jobs_;
    bool jobs_apart_;  // on disk
    std::size_t starting_bytes_{};
    Deadlines deadlines_;     // of the runners themselves
    Deadlines probes_;        // of their checks
    std::set<Uuid> bounded_;  // runners that are to end for want of servers
    std::set<Uuid> refused_;  // reported as ended, and never retried
    std::set<Uuid> listed_;   // what the servers have for this node
    // Removed since the last list. The next list may predate their end, and must not start them.
    std::set<Uuid> collected_;
    std::set<Uuid> revived_;                      // wanted again, but their removal must end first
    std::map<Uuid, StateWriteId> unstored_ends_;  // their reports wait for these writes
    std::set<Uuid> awaiting_disk_;
    std::set<Uuid> awaiting_registration_;   // of their groups' services
    std::set<Uuid> orphaned_, quarantined_;  // runners, as of when each was last settled
    std::vector<std::pair<std::string, StoredBytes>> repairs_;  // of the state, for the first step
    std::string disk_shortage_;                                 // as last measured; empty: none
    std::string published_disk_problem_;                        // what registrations say
    std::set<Uuid> touched_;  // something happened to them in this step
};

}  // namespace drover::client
