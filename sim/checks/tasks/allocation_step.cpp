#include "sim/checks/tasks/allocation_step.hpp"

#include "engine/client/service_instance.hpp"
#include "engine/schema/request.pb.h"
#include "sim/model/tasks/changes.hpp"
#include "sim/model/tasks/decisions.hpp"
#include "sim/model/tasks/events.hpp"
#include "sim/model/tasks/health.hpp"
#include "sim/model/tasks/launch.hpp"
#include "sim/model/tasks/migration.hpp"
#include "sim/model/tasks/reports.hpp"
#include "sim/model/tasks/services.hpp"
#include "sim/model/tasks/stops.hpp"

namespace drover::sim {
namespace task_model {
namespace {

class AllocationStep {
public:
    AllocationStep(const AgentStep& step, const Uuid& id,
                   const client::AllocationProgress& progress, Allocation& allocation,
                   StepContext& context)
        : step_{step},
          id_{id},
          progress_{progress},
          allocation_{allocation},
          context_{context},
          now_{context.now} {}

    // The checks and the reports of a step reflect its stops, so they are judged after those.
    bool judge() {
        for (const client::Input& input : step_.inputs)
            std::visit([this](const auto& one) { take(one); }, input);
        if (!is_tracked_) return false;
        follow_silence(allocation_, context_);
        follow_volume_plugins(allocation_, context_);
        for (Check& check : allocation_.checks) check.history.time_out(context_);
        std::vector<Claim> claims;
        for (const auto& task : progress_.tasks)
            claims.push_back({task.attempt, task.is_dead, task.has_failed, task.is_paused,
                              task.is_lost, task.is_leaving});
        judge_claims(allocation_, claims, context_);
        for (const client::Effect& effect : step_.effects)
            std::visit([this](const auto& one) { judge(one); }, effect);
        follow_tasks(allocation_, context_);
        for_each<client::RunProbe>([this](const auto& probe) { judge_probe_of(probe); });
        follow_health(allocation_, context_);
        judge_consul_services();
        for_each<client::SendRequest>([this](const client::SendRequest& sent) {
            for (const auto& report : sent.request->update_allocations().allocations()) {
                if (report.id() == allocation_.row->id())
                    judge_report(allocation_, report, context_);
            }
        });
        return true;
    }

private:
    template <class Effect>
    void for_each(const auto& visit) const {
        for (const client::Effect& effect : step_.effects) {
            if (const auto* const one = std::get_if<Effect>(&effect)) visit(*one);
        }
    }

    // Returns null unless the key names the latest attempt at a task of this allocation.
    Task* task_at(const client::TaskKey& key) {
        Task* const task = key.allocation == id_ ? allocation_.find(key.task) : nullptr;
        return task != nullptr && task->attempt == key.attempt ? task : nullptr;
    }
    Task* task_at(const client::TaskKey& key, Phase phase) {
        Task* const task = task_at(key);
        return task != nullptr && task->phase == phase ? task : nullptr;
    }
    // A restarted agent hears of an earlier start only once it has asked the driver for it.
    Task* launched_task(const client::TaskKey& key) {
        Task* const task = task_at(key, Phase::starting);
        return task != nullptr && task->process.is_launched ? task : nullptr;
    }

    // ---- the servers and the machine

    void take(const auto& /*other*/) {}

    void take(const client::ResponseReceived& input) {
        if (allocation_.migration.lookups.erase(input.ticket.value()) != 0)
            source_looked_up(allocation_, *input.response);
        if (&input.response->allocations() != step_.list) return;
        follow_claims(allocation_, step_.list->csi(), now_);
        follow_host_volumes(allocation_, *step_.list, now_);
        const auto& rows = step_.list->allocations();
        const auto row = std::ranges::find(rows, allocation_.row->id(), &schema::Allocation::id);
        if (row == rows.end()) {
            if (!step_.list->changes_only())
                allow_abrupt_end(allocation_, StopOrder::Kind::unlisted, now_);
            return;
        }
        listed(allocation_, row->client_status(), now_);
        // After a restore, the agent ignores the lists that have only changes.
        if (row->alloc_modify_index() != progress_.modify_index) return;
        // New servers may give a later change the index that an earlier one had.
        if (row->alloc_modify_index() == allocation_.row->alloc_modify_index() &&
            row->deployment_id() == allocation_.row->deployment_id() &&
            row->desired_status() == allocation_.row->desired_status())
            return;
        const auto job = listed_job(*step_.list, *row);
        is_tracked_ = job && updated(allocation_, *row, job, now_);
    }

    void take(const client::DataProgress& input) {
        if (input.allocation == id_) data_arriving(allocation_, input.bytes, now_);
    }
    void take(const client::DataFetched& input) { end_fetch(input.allocation, true); }
    void take(const client::DataFetchFailed& input) { end_fetch(input.allocation, input.for_good); }
    void end_fetch(const Uuid& allocation, bool is_final) {
        if (allocation != id_) return;
        allocation_.migration.is_fetching = false;
        if (is_final) allocation_.migration.is_over = true;
    }

    void take(const client::GroundPrepared& input) {
        if (input.allocation != id_) return;
        prepared(allocation_, now_);
        if (input.network) allocation_.address = input.network->address();
    }
    void take(const client::GroundFailed& input) {
        if (input.allocation == id_)
            allow_abrupt_end(allocation_, StopOrder::Kind::setup_failed, now_);
    }
    void take(const client::TaskStarted& input) {
        if (Task* const task = launched_task(input.key)) task_runs(allocation_, *task, now_);
    }
    void take(const client::TaskProgress& input) {
        Task* const task = launched_task(input.key);
        if (task != nullptr && input.event_type.empty())
            task->expect_event("Driver or Downloading Artifacts");
        if (task != nullptr && input.message.starts_with("Missing: "))
            task->process.lacks_data_since = std::min(task->process.lacks_data_since, now_);
    }
    void take(const client::SetupStepEnded& input) {
        if (Task* const task = launched_task(input.key)) task->process.lacks_data_since = never;
    }
    void take(const client::TaskRecovered& input) {
        if (Task* const task = task_at(input.key, Phase::recovering))
            task_runs(allocation_, *task, now_);
    }
    void take(const client::TaskRecoveryFailed& input) {
        if (Task* const task = task_at(input.key, Phase::recovering)) task->phase = Phase::lost;
    }
    void take(const client::TaskStartFailed& input) {
        Task* const task = launched_task(input.key);
        if (task == nullptr) return;
        // A start that the agent itself has given up has no reason.
        if (!input.reason.empty()) task->expect_event("Driver Failure or Failed Artifact Download");
        start_failed(allocation_, *task, input.recoverable, now_);
    }
    void take(const client::TaskExited& input) {
        if (Task* const task = task_at(input.key))
            task_exited(allocation_, *task, input.status.exit_code == 0 && input.status.signal == 0,
                        now_);
    }
    void take(const client::IdentityFetched& input) {
        if (Task* const task = task_at(input.key))
            identity_received(*task, input.name, input.received, context_);
    }

    void take(const client::TaskFilesChanged& input) {
        Task* const task = task_at(input.key);
        if (task == nullptr) return;
        // The step `change-templates` also hits the groups of a job that have no rolling template.
        const auto rolls = [](const Task& one) {
            return std::ranges::any_of(one.block->templates(), &schema::Template::rolling);
        };
        if (input.rolling && !allocation_.any_task(rolls)) is_tracked_ = false;
        Change change{input.splay, input.restart, input.rolling, input.signals};
        // Two scripts with one command both run if their other settings differ.
        for (const client::ScriptPtr& script : input.scripts)
            change.actions.push_back(script->ShortDebugString());
        files_changed(*task, change, now_);
    }

    void take(const client::ScriptEnded& input) {
        if (Task* const task = task_at(input.key))
            script_ended(allocation_, *task, *input.script, !input.failure.empty(), now_);
    }

    void take(const client::ProbeEnded& input) {
        constexpr std::array by_outcome{Probe::passed, Probe::warned, Probe::failed, Probe::refused,
                                        Probe::unanswered};
        if (input.key.allocation != id_) return;
        probe_ended(allocation_, input.key.check, input.key.number,
                    by_outcome.at(static_cast<std::size_t>(input.result.outcome)), context_);
    }

    // ---- operators

    static bool is_named(const auto& request, const Task& task) {
        return request.task.empty() || request.task == task.name();
    }

    bool is_accepted(const auto& request) {
        if (request.allocation != id_) return false;
        bool is_refused = false;
        for_each<client::Answer>([&](const client::Answer& answer) {
            if (answer.ask == request.ask) is_refused = answer.refusal.has_value();
        });
        const bool is_due =
            !allocation_.may_end(now_) && allocation_.any_task([&](const Task& task) {
                return is_named(request, task) && task.serves() && task.has_work();
            });
        context_.require(Rule::due, !is_refused || !is_due,
                         "an operator's request for a running task is refused");
        return !is_refused;
    }

    void take(const client::RestartAsked& request) {
        if (!is_accepted(request)) return;
        if (request.all_tasks && request.task.empty())
            return restart_of_all_requested(allocation_, now_);
        for (Task& task : allocation_.tasks) {
            if (is_named(request, task)) restart_requested(task, now_);
        }
    }

    void take(const client::HoursAsked& request) {
        constexpr std::array by_wish{Pause::paused, Pause::forced_to_run, Pause::by_schedule};
        if (!is_accepted(request)) return;
        for (Task& task : allocation_.tasks) {
            if (!is_named(request, task) || task.has_ended()) continue;
            if (task.process.script_failed_at != never) continue;  // it will not run again
            task.pause = by_wish.at(static_cast<std::size_t>(request.wish));
            set_paused(task, should_pause(task, context_.wall).value_or(task.is_paused), now_);
        }
    }

    void take(const client::SignalAsked& request) {
        if (request.allocation != id_) return;
        std::multiset<client::TaskKey> meant, signalled;
        for (Task& task : allocation_.tasks) {
            if (!is_named(request, task) || task.phase != Phase::running) continue;
            meant.insert({id_, task.name(), task.attempt});
            task.expect_event("Signaling");
        }
        for_each<client::SignalTasks>([&](const client::SignalTasks& effect) {
            if (effect.ask != request.ask || effect.signal != request.signal) return;
            for (const auto& [key, handle] : effect.tasks) signalled.insert(key);
        });
        context_.require(Rule::stop_cause, meant == signalled,
                         "an operator's signal does not reach exactly the tasks that it names");
    }

    // ---- the agent's effects

    void judge(const auto& /*other*/) {}

    void judge(const client::SendRequest& effect) {
        if (is_source_lookup(allocation_, *effect.request))
            allocation_.migration.lookups.insert(effect.ticket.value());
        for (const schema::CsiInfo& plugin : effect.request->report_csi().plugins()) {
            Task* const task = allocation_.find(plugin.task());
            if (plugin.healthy() && plugin.alloc_id() == allocation_.row->id() && task != nullptr)
                task->process.was_healthy_plugin = task->serves();
        }
    }
    void judge(const client::FetchData& effect) {
        if (effect.allocation == id_)
            judge_fetch(allocation_, effect.previous.raw(), effect.node.raw(), context_);
    }
    void judge(const client::AbandonData& effect) { end_fetch(effect.allocation, false); }
    void judge(const client::PrepareGround& effect) {
        if (effect.allocation == id_)
            judge_inheritance(allocation_, effect.heir_of ? effect.heir_of->raw() : "", context_);
    }
    void judge(const client::RunSetupStep& effect) {
        const client::StartTask& start = *effect.start;
        Task* const task = task_at(start.key);
        if (task == nullptr || effect.step != client::SetupStep::attach) return;
        task->process.is_launched = true;
        judge_launch(allocation_, *task, step_.node,
                     {*start.task, *start.allocation, start.environment, start.payload,
                      start.keeps_templates},
                     context_);
    }
    void judge(const client::StartTask& effect) {
        if (effect.key.allocation != id_) return;
        context_.require(Rule::restart, launched_task(effect.key) != nullptr, "task ",
                         effect.key.task, " goes to its driver without a cause");
    }
    void judge(const client::StopTask& effect) {
        Task* const task = task_at(effect.key, Phase::running);
        if (task != nullptr && !effect.handle.driver.empty())
            judge_stop(allocation_, *task, effect.signal, effect.kill_timeout, context_);
    }
    void judge(const client::DestroyTask& effect) {
        if (const Task* const task = task_at(effect.key))
            context_.require(Rule::stop, !task->has_process(), "task ", task->name(),
                             " is destroyed while it runs");
    }
    void judge(const client::SignalTasks& effect) {
        if (effect.ask != client::AskId{}) return;
        for (const auto& [key, handle] : effect.tasks) {
            if (Task* const task = task_at(key))
                judge_action(allocation_, *task, effect.signal, context_);
        }
    }
    void judge(const client::RunScripts& effect) {
        for (const client::ScriptPtr& script : effect.scripts) {
            if (Task* const task = task_at(effect.key))
                judge_action(allocation_, *task, script->ShortDebugString(), context_);
        }
    }
    void judge(const client::FetchIdentity& effect) {
        Task* const task = task_at(effect.key);
        if (task != nullptr && effect.kind == client::FetchIdentity::Kind::renew)
            judge_renewal(*task, effect.identity->name(), context_);
    }
    void judge(const client::AnnounceServices& effect) {
        if (effect.allocation != id_) return;
        allocation_.owners_in_consul.clear();
        for (const auto& instance : effect.instances) {
            allocation_.owners_in_consul.insert(instance->owner);
            judge_consul_service(allocation_, instance->owner, instance->service, instance->address,
                                 instance->port, context_);
        }
        context_.count(Rule::stop);
    }

    void judge_consul_services() {
        for (const std::string& owner : allocation_.owners_in_consul) {
            if (may_be_registered(allocation_, owner, now_)) continue;
            context_.require(
                Rule::stop, false,
                "a service stays in Consul although its task is stopping or has ended");
        }
    }

    void judge_probe_of(const client::RunProbe& probe) {
        if (probe.key.allocation != id_) return;
        const client::CheckTarget& target = *probe.target;
        context_.require(Rule::start, !target.id.empty(), "a check has no ID");
        const bool asks_consul = target.consul_cluster && target.check.type() != "script";
        judge_probe(allocation_,
                    {target.id, target.owner, target.service, target.check, probe.key.number,
                     asks_consul, target.address, target.port},
                    context_);
    }

    const AgentStep& step_;
    const Uuid& id_;
    const client::AllocationProgress& progress_;
    Allocation& allocation_;
    StepContext& context_;
    Instant now_;
    bool is_tracked_ = true;
};

}  // namespace
}  // namespace task_model

std::shared_ptr<const schema::Job> listed_job(const schema::AllocationList& list,
                                              const schema::Allocation& row) {
    if (row.has_job()) return std::make_shared<const schema::Job>(row.job());
    for (const schema::Job& job : list.jobs()) {
        if (job.id() == row.job_id() && job.namespace_() == row.namespace_() &&
            job.version() == row.job_version() && job.create_index() == row.job_create_index())
            return std::make_shared<const schema::Job>(job);
    }
    return nullptr;
}

bool judge_allocation_step(const AgentStep& step, const Uuid& id,
                           const client::AllocationProgress& progress,
                           task_model::Allocation& allocation, task_model::StepContext& context) {
    return task_model::AllocationStep{step, id, progress, allocation, context}.judge();
}

}  // namespace drover::sim
