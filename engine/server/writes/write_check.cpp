#include "engine/server/writes/write_check.hpp"

#include "engine/state/rules/names.hpp"

namespace drover::server {
namespace {

Result<schema::WriteChecked> check_job_registration(const state::StateView& view,
                                                    state::StateConfig config,
                                                    schema::Entry entry) {
    schema::WriteChecked checked;
    schema::Job& job = *entry.mutable_register_job()->mutable_job();
    *checked.mutable_drafted() = entry.register_job();
    const state::JobPtr stored = view.job(state::key_of(job));
    if (stored) *checked.mutable_stored() = *stored;
    // Another rollout alone does not make the job differ.
    if (stored && job.has_multiregion())
        *job.mutable_multiregion()->mutable_rollout() = stored->multiregion().rollout();
    state::State trial = state::State::fork(view, config);
    if (auto result = trial.apply(view.applied_index() + 1, entry);
        result.outcome != state::Applied::done)
        return tl::unexpected{std::move(result.error)};
    checked.set_unchanged(stored &&
                          trial.view().job(state::key_of(job))->version() == stored->version());
    return checked;
}

}  // namespace

Result<schema::WriteChecked> check_write(const state::StateView& view, state::StateConfig config,
                                         schema::Entry entry) {
    schema::WriteChecked checked;
    const auto if_unused = [&](state::Table table, const std::string& name) {
        return state::check_name_unused(view.tables(), table, name).map([&] { return checked; });
    };
    switch (entry.body_case()) {
        case schema::Entry::kRegisterJob:
            return check_job_registration(view, config, std::move(entry));
        case schema::Entry::kDeregisterJob: {
            const schema::JobDeregistration& body = entry.deregister_job();
            if (const state::JobPtr job = view.job({body.namespace_(), body.job_id()}))
                *checked.mutable_stored() = *job;
            return checked;
        }
        case schema::Entry::kChangeNamespace:
            return if_unused(state::Table::namespaces, entry.change_namespace().remove());
        case schema::Entry::kChangeNodePool:
            return if_unused(state::Table::node_pools, entry.change_node_pool().remove());
        default:
            return checked;
    }
}

}  // namespace drover::server
