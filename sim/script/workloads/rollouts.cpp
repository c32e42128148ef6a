#include "sim/script/workloads/rollouts.hpp"

#include <vector>

#include "engine/base/sometimes.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/state/rules/scheduler_configuration.hpp"
#include "engine/state/view.hpp"
#include "sim/script/workloads/cluster_import.hpp"
#include "sim/script/workloads/job_builder.hpp"
#include "sim/script/workloads/workload.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration patience = std::chrono::seconds{10};
constexpr Duration retry = std::chrono::milliseconds{500};

bool has_count(const World& world, const std::string& id, std::int64_t count) {
    const ServerProcess* const server = world.most_advanced();
    const auto job = server == nullptr ? nullptr : server->view().job(world.key_of(id));
    return job && job->task_groups(0).count() == count;
}

bool is_refusal(const World& world, const Answer& answer) {
    if (!answer.response || !answer.response->has_failure()) return false;
    const auto code = static_cast<Errc>(answer.response->failure().code());
    // A later round may be the one that raises the feature level.
    if (code == Errc::unsupported) return world.scenario.has_job_files;
    return code == Errc::invalid_argument || code == Errc::not_found || code == Errc::conflict ||
           code == Errc::permission_denied;
}

}  // namespace

void Rollouts::wish(World& world, server::RequestPtr request, MarkName mark, const std::string& job,
                    std::optional<Duration> release_after) {
    const bool scales = request->has_scale_job() && !request->scale_job().only_note();
    const auto count = static_cast<std::uint32_t>(request->scale_job().count());
    begin(world, {std::move(request), mark, world.key_of(job).namespace_, scales ? job : "", count,
                  false, release_after});
}

void Rollouts::wish_eligibility(World& world, std::uint32_t node, bool eligible) {
    begin(world, {eligibility_request(world.nodes[node].id(), eligible),
                  eligible ? MarkName{"node.eligible"} : MarkName{"node.ineligible"},
                  "default",
                  {},
                  0});
}

std::string Rollouts::refusals_text() const {
    std::string text;
    for (const auto& [mark, error] : errors_)
        text += "\n  the servers have refused a step (" + mark + "): " + error;
    return text;
}

void Rollouts::poll(World& world) {
    if (!has_unanswered_hold_ || !is_released_ || !settled()) return;
    const ServerProcess* const server = world.most_advanced();
    if (server == nullptr || !state::is_held(server->view())) return;
    if (!world.part<ClusterImport>().settled()) return;
    SOMETIMES("workloads.late_hold_released");
    release(world);
}

void Rollouts::release(World& world) {
    is_released_ = true;
    begin(world, {hold_request(false), "cluster.released", "default", {}});
}

void Rollouts::begin(World& world, Wish wish) {
    if (wish.request->set_scheduler_configuration().configuration().held()) is_released_ = false;
    open_.insert_or_assign(++wishes_, std::move(wish));
    ask(world, wishes_);
}

void Rollouts::ask(World& world, std::uint64_t number) {
    std::vector<std::uint32_t> running;
    for (const auto& one : world.servers) {
        if (one.runs()) running.push_back(one.number());
    }
    if (running.empty()) return answered(world, number, {nullptr, true});
    const std::uint32_t server = running[prng_.below(running.size())];
    auto request = std::make_shared<schema::Request>(*open_.at(number).request);
    request->set_namespace_(open_.at(number).namespace_);
    request->set_request_id(Uuid::mint(world.wall(), prng_).raw());
    world.requests.ask(world, std::nullopt, server, std::move(request), patience,
                       [number](World& later, const Answer& answer) {
                           later.part<Rollouts>().answered(later, number, answer);
                       });
}

void Rollouts::answered(World& world, std::uint64_t number, const Answer& answer) {
    Wish& wish = open_.at(number);
    const bool granted = answer.response && !answer.response->has_failure();
    if (granted && wish.request->has_upsert_quota()) {  // the job's namespace gets it next
        auto next = std::make_shared<schema::Request>();
        next->mutable_upsert_namespace()->set_name(wish.namespace_);
        next->mutable_upsert_namespace()->set_quota(wish.request->upsert_quota().name());
        wish.request = std::move(next);
        return ask(world, number);
    }
    if (granted || is_refusal(world, answer)) {
        world.marks.add_decision(wish.mark, !granted);
        if (!granted) note_refusal(wish.mark, answer.response->failure().message());
        // An unanswered attempt may still hold the cluster, although its retry was refused.
        if ((granted || wish.repeated) && wish.release_after) {
            has_unanswered_hold_ = has_unanswered_hold_ || wish.repeated;
            world.after(*wish.release_after,
                        [](World& later) { later.part<Rollouts>().release(later); });
        }
        if (granted) world.notify(&Observer::write_acknowledged, *answer.response);
        // A try without an answer may have worked, and its rollout then refuses the repetition.
        const bool done =
            granted || (wish.repeated && has_count(world, wish.scaled_job, wish.count));
        if (done && !wish.scaled_job.empty()) {
            // Answers may overtake each other: the later entry has the last word.
            std::uint64_t& latest = scaled_at_[wish.scaled_job];
            if (!granted || answer.response->index() >= latest) {
                world.part<Workload>().scaled(wish.scaled_job, wish.count);
            }
            if (granted) latest = std::max(latest, answer.response->index());
        }
        open_.erase(number);
        return;
    }
    wish.repeated = true;
    world.after(retry, [number](World& later) { later.part<Rollouts>().ask(later, number); });
}

}  // namespace drover::sim
