// See scheduler_configuration.hpp; and the entry that changes it.
#include "engine/state/rules/scheduler_configuration.hpp"

#include "engine/schema/node_pool.pb.h"
#include "engine/state/apply/apply.hpp"
#include "engine/state/apply/apply_hold.hpp"
#include "engine/state/features.hpp"

namespace drover::state {

schema::SchedulerConfiguration effective_scheduler_configuration(const StateView& view) {
    if (const auto& set = view.scheduler_configuration()) return *set;
    schema::SchedulerConfiguration defaults;
    defaults.set_scheduler_algorithm("binpack");
    defaults.mutable_preemption_config()->set_system_scheduler_enabled(true);
    return defaults;
}

schema::SchedulerConfiguration effective_scheduler_configuration(const StateView& view,
                                                                 const std::string& node_pool) {
    auto configuration = effective_scheduler_configuration(view);
    const auto* pool = view.tables().of<NodePools>().find(node_pool);
    if (pool == nullptr) return configuration;  // built in: it says nothing
    const auto& own = (*pool)->scheduler_configuration();
    if (!own.scheduler_algorithm().empty()) {
        configuration.set_scheduler_algorithm(own.scheduler_algorithm());
    }
    if (own.has_memory_oversubscription_enabled()) {
        configuration.set_memory_oversubscription_enabled(own.memory_oversubscription_enabled());
    }
    return configuration;
}

bool is_held(const StateView& view) {
    return view.scheduler_configuration() && view.scheduler_configuration()->held();
}

bool allows_overlap_by_default(const StateView& view) {
    return view.scheduler_configuration() && view.scheduler_configuration()->allow_overlap();
}

Result<void> apply_body(Context& context, const schema::SchedulerConfigurationChange& body) {
    const auto& stored = context.tables().scheduler_configuration;
    const std::uint64_t stands_at = stored ? stored->modify_index() : 0;
    if (body.enforce_index() && body.modify_index() != stands_at) {
        return fail(Errc::conflict, "the scheduler's configuration was changed at index " +
                                        std::to_string(stands_at) + ", not at " +
                                        std::to_string(body.modify_index()) +
                                        ": read it again and decide anew");
    }
    auto row = std::make_shared<schema::SchedulerConfiguration>(body.configuration());
    if (stored && stored->held()) {
        if (!row->has_held()) row->set_held(true);
        for (const auto& job : context.tables().of<Jobs>().all()) context.touch_turns(key_of(*job));
    }
    if (context.tables().feature_level >= hold_deadlines_level)
        time_hold(context, stored.get(), *row);
    // A leader of release 0.5.0 stores the field without knowing it, and does not keep it.
    if (context.tables().feature_level >= overlap_level && stored && stored->allow_overlap() &&
        !row->has_allow_overlap())
        row->set_allow_overlap(true);
    row->set_create_index(stored ? stored->create_index() : context.index());
    row->set_modify_index(context.index());
    context.write.set_scheduler_configuration(std::move(row));
    return {};
}

}  // namespace drover::state
