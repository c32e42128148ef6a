// Watches over active deployments: asks for the next batch when allocations become healthy,
// promotes where the job says so, has unhealthy allocations replaced, and fails a deployment that
// does not get on in time. It looks at a deployment when one of its rows changed or its time has
// come, but not more often than once a second: news from many clients is one piece of news.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/control/evaluations/lanes.hpp"
#include "engine/control/mint.hpp"
#include "engine/state/view.hpp"
#include "engine/state/watch.hpp"

namespace drover::control {

class Deployments {
public:
    void take_over(const state::StateView& view);
    void changed(const state::Changes& changes);
    // The entry with this request id was applied, or could not be proposed.
    void applied(const Uuid& request);
    void refused(const Uuid& request, Instant now);
    // At most one entry for each deployment at a time.
    [[nodiscard]] std::vector<EntryPtr> work(const state::StateView& applied, Moment moment,
                                             Prng& prng);
    [[nodiscard]] std::optional<Instant> next_deadline() const;
    [[nodiscard]] bool watches(const Uuid& id) const {
        return watches_.contains(id) || dirty_.contains(id);
    }

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    struct Watch {
        state::JobKey job;
        std::optional<Instant> look_again;
        bool in_flight = false;
        bool deadline_was_hit = false;  // from then on every failure is put down to the deadline
        std::optional<Instant> rests_until;
        std::pair<WallTime, std::int64_t> progress{};  // its deadline and its healthy allocations
        Instant progress_seen{};                       // when these last changed
        std::vector<std::string> awaited;  // the instances whose drain or restart it waits for
        std::optional<Instant> awaited_step_at;  // the latest step of those
        std::pair<std::uint64_t, std::int64_t> budget_use{};  // see state::UpdateWaits
        std::uint64_t budget_allowed_at{};                    // as of the last change of that use
        // The changes of `awaited` since the deployment's own last progress.
        std::set<std::pair<std::vector<std::string>, std::vector<std::string>>> awaited_steps;
    };
    static void note_awaited(const std::vector<state::AllocationPtr>& users, Watch& watch,
                             Instant now);
    // None: the progress deadline has passed.
    [[nodiscard]] static std::optional<Instant> progress_due(const schema::Deployment& deployment,
                                                             WallTime deadline, Watch& watch,
                                                             Moment moment);
    [[nodiscard]] EntryPtr examine(const schema::Deployment& deployment, Watch& watch,
                                   const state::StateView& view, Moment moment, const Mint& mint);
    void look_again(const Uuid& id, std::optional<Instant> at);
    // Whose entry it was; none where it was nobody's here.
    [[nodiscard]] std::optional<Uuid> end_flight(const Uuid& request);

    std::map<Uuid, Watch> watches_;
    std::map<Uuid, Uuid> flights_;  // deployments, by the requests that are under way for them
    std::set<Uuid> dirty_;
    // The deployments of jobs that had an earlier version. Any allocation of the job may free the
    // disruption budget for them.
    std::map<state::JobKey, Uuid> updating_;
    std::set<std::pair<Instant, Uuid>> timers_;
};

}  // namespace drover::control
