#include "sim/script/workloads/waits/commands.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <span>

#include "engine/base/strings.hpp"
#include "engine/state/rules/holding.hpp"
#include "sim/script/workloads/scheduler_settings.hpp"
#include "sim/world/servers/server_keys.hpp"

namespace drover::sim {
namespace {

// Thrown only inside this file.
struct CommandError {
    Error error;
};

[[noreturn]] void reject_usage(const std::string& problem) {
    throw CommandError{{Errc::unsupported, problem}};
}

[[noreturn]] void fail_command(Errc code, const std::string& problem) {
    throw CommandError{{code, problem}};
}

std::int64_t command_number(std::string_view text) {
    std::int64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc{} || end != text.data() + text.size())
        reject_usage("\"" + std::string{text} + "\" is no number");
    return number;
}

// The flags and arguments of one command. Whatever its translation does not take is an error.
class CommandInput {
public:
    CommandInput(std::span<const std::string> words, const state::StateView& state,
                 const std::string& own_region, const Uuid& id)
        : view{state}, region{own_region}, fresh_id{id} {
        while (!words.empty() && words.front().starts_with('-')) {
            const std::string& word = words.front();
            words = words.subspan(1);
            if (word == "--") break;
            const std::size_t sign = word.find('=');
            std::string& value = flags_[word.substr(1, sign - 1)];
            value = sign == std::string::npos ? "true" : word.substr(sign + 1);
            if ((word != "-node-pool" && word != "-namespace") || words.empty()) continue;
            value = words.front();
            words = words.subspan(1);
        }
        arguments_ = words;
    }

    std::string flag(const std::string& name, const std::string& absent = {}) {
        const auto found = flags_.extract(name);
        return found ? found.mapped() : absent;
    }
    bool is_on(const std::string& name) { return flag(name) == "true"; }
    [[nodiscard]] bool has_argument() const { return !arguments_.empty(); }
    const std::string& argument() {
        if (arguments_.empty()) reject_usage("an argument is missing");
        return std::exchange(arguments_, arguments_.subspan(1)).front();
    }
    Uuid id() {
        const std::string& text = argument();
        const std::optional<Uuid> parsed = Uuid::from_text(text);
        if (!parsed) reject_usage("\"" + text + "\" is no complete ID");
        return *parsed;
    }
    void finish() const {
        if (!flags_.empty()) reject_usage("the flag -" + flags_.begin()->first + " is unknown");
        if (has_argument()) reject_usage("the argument \"" + arguments_.front() + "\" is unknown");
    }

    const state::StateView& view;
    const std::string& region;
    const Uuid& fresh_id;

private:
    std::map<std::string, std::string> flags_;
    std::span<const std::string> arguments_;
};

// The real command finds an allocation only in the namespace that it was given.
Uuid find_allocation(CommandInput& input, CommandCall& call) {
    const state::AllocationPtr row = input.view.allocation(input.id());
    const std::string& space = call.request.namespace_();
    if (!row || (space != "*" && space != row->body.namespace_()))
        fail_command(Errc::not_found, "the namespace " + space + " has no such allocation");
    call.request.set_namespace_(std::string{row->body.namespace_()});
    return row->id;
}

void call_alloc_stop(CommandInput& input, CommandCall& call) {
    schema::StopAllocationRequest& stop = *call.request.mutable_stop_allocation();
    stop.set_force(input.is_on("force"));
    stop.set_allocation_id(find_allocation(input, call).raw());
    call.needs_nodes = stop.force();
}

void call_alloc_pause(CommandInput& input, CommandCall& call) {
    if (input.flag("state") != "run") reject_usage("only -state=run ends a wait");
    call.resumed = {find_allocation(input, call), input.flag("task")};
    call.needs_nodes = true;
}

void call_var_put(CommandInput& input, CommandCall& call) {
    schema::Variable& variable = *call.request.mutable_change_variable()->mutable_variable();
    variable.set_path(input.argument());
    if (!input.argument().contains('=')) reject_usage("an item needs a value");
    call.needs_nodes = true;
    for (const auto& key : input.view.tables().of<state::RootKeys>().all()) {
        if (key->state() != "active") continue;
        variable.set_key_id(key->id());
        return variable.set_sealed(key->id() + "1");
    }
    schema::RootKeyChange& change = *call.request.mutable_change_root_key();
    change.mutable_add()->set_id(input.fresh_id.raw());
    change.mutable_add()->set_material(std::string{plain_material});
    change.set_only_first(true);
    call.is_preparation = true;
}

void call_node_fence(CommandInput& input, CommandCall& call) {
    const Uuid id = call.switched_off.emplace(input.id());
    call.request.set_fence_node(id.raw());
    // "They refuse it for a node that is `ready`, unless a restore waits for that node."
    call.awaits_node_down =
        !state::is_away(input.view.tables(), id) && !input.view.find<state::UnconfirmedNodes>(id);
}

void call_node_drain(CommandInput& input, CommandCall& call) {
    if (!input.is_on("enable") || !input.is_on("force") || !input.is_on("yes"))
        reject_usage("only -enable -force -yes ends a wait without a question");
    call.request.mutable_update_node_drain()->set_node_id(input.id().raw());
    call.request.mutable_update_node_drain()->mutable_spec()->set_deadline(-1);
}

void call_volume_detach(CommandInput& input, CommandCall& call) {
    schema::CsiRequest& detach = *call.request.mutable_csi();
    detach.set_kind(schema::CsiRequest::DETACH);
    detach.mutable_volume()->set_namespace_(call.request.namespace_());
    detach.mutable_volume()->set_id(input.argument());
    detach.set_node_id(call.switched_off.emplace(input.id()).raw());
    call.needs_nodes = true;
}

void call_job_eval(CommandInput& input, CommandCall& call) {
    call.request.mutable_evaluate_job()->set_force_reschedule(input.is_on("force-reschedule"));
    call.request.mutable_evaluate_job()->set_job_id(input.argument());
}

void call_job_stop(CommandInput& input, CommandCall& call) {
    call.request.mutable_deregister_job()->set_job_id(input.argument());
}

void call_job_start(CommandInput& input, CommandCall& call) {
    const state::JobPtr job = input.view.job({call.request.namespace_(), input.argument()});
    if (!job) fail_command(Errc::not_found, "there is no such job");
    if (!job->stop()) fail_command(Errc::conflict, "the job has not been stopped");
    schema::RegisterJobRequest& start = *call.request.mutable_register_job();
    (*start.mutable_job() = *job).set_stop(false);
    start.set_enforce_index(true);
    start.set_job_modify_index(job->job_modify_index());
}

void call_job_revert(CommandInput& input, CommandCall& call) {
    schema::RevertJobRequest& revert = *call.request.mutable_revert_job();
    revert.set_job_id(input.argument());
    revert.set_version(static_cast<std::uint64_t>(command_number(input.argument())));
}

void call_job_scale(CommandInput& input, CommandCall& call) {
    schema::ScaleJobRequest& scale = *call.request.mutable_scale_job();
    scale.set_job_id(input.argument());
    scale.set_group(input.argument());
    scale.set_count(command_number(input.argument()));
}

template <schema::UpdateDeploymentRequest::Action action>
void call_deployment(CommandInput& input, CommandCall& call) {
    input.flag("detach");  // the simulator has no monitor
    call.request.mutable_update_deployment()->set_deployment_id(input.id().raw());
    call.request.mutable_update_deployment()->set_action(action);
}

void call_set_config(CommandInput& input, CommandCall& call) {
    if (input.flag("pause-eval-broker") != "false")
        reject_usage("only -pause-eval-broker=false ends a wait");
    edit_scheduler(input.view, call.request).set_pause_eval_broker(false);
}

void call_migrate_release(CommandInput& input, CommandCall& call) {
    edit_scheduler(input.view, call.request).set_held(false);
}

template <class List, class Name>
auto& named_or_added(List& list, const std::string& name, Name name_of) {
    const auto found = std::ranges::find(list, name, name_of);
    return found != list.end() ? *found : *list.Add();
}

void set_command_limit(schema::QuotaResources& limits, const std::string& setting) {
    constexpr std::string_view device_prefix = "device/";
    const std::size_t sign = setting.rfind('=');
    const std::string name = setting.substr(0, sign);
    const std::int64_t amount = command_number(std::string_view{setting}.substr(sign + 1));
    if (name == "cpu") return limits.set_cpu(amount);
    if (name == "cores") return limits.set_cores(amount);
    if (name == "memory") return limits.set_memory_mb(amount);
    if (name == "memory_max") return limits.set_memory_max_mb(amount);
    if (name == "secrets") return limits.set_secrets_mb(amount);
    if (!name.starts_with(device_prefix)) reject_usage("the limit \"" + name + "\" is unknown");
    const std::string device = name.substr(device_prefix.size());
    auto& limit = named_or_added(*limits.mutable_devices(), device, &schema::QuotaDevice::name);
    limit.set_name(device);
    limit.set_count(static_cast<std::uint32_t>(amount));
}

void call_quota_set(CommandInput& input, CommandCall& call) {
    const auto stored = input.view.find<state::Quotas>(input.argument());
    if (!stored) fail_command(Errc::not_found, "there is no such quota");
    schema::QuotaSpec& quota = *call.request.mutable_upsert_quota() = *stored;
    auto& own = named_or_added(*quota.mutable_limits(), input.region, &schema::QuotaLimit::region);
    own.set_region(input.region);
    schema::QuotaResources* limits = own.mutable_region_limit();
    if (const std::string pool = input.flag("node-pool"); !pool.empty()) {
        limits = &named_or_added(*limits->mutable_node_pools(), pool,
                                 &schema::QuotaResources::node_pool);
        limits->set_node_pool(pool);
    }
    set_command_limit(*limits, input.argument());
    while (input.has_argument()) set_command_limit(*limits, input.argument());
}

struct CommandForm {
    std::string_view name;
    void (*translate)(CommandInput&, CommandCall&);
};

constexpr CommandForm command_forms[]{
    {"drover alloc stop", call_alloc_stop},
    {"drover alloc pause", call_alloc_pause},
    {"drover var put", call_var_put},
    {"drover node fence", call_node_fence},
    {"drover node drain", call_node_drain},
    {"drover volume detach", call_volume_detach},
    {"drover job eval", call_job_eval},
    {"drover job stop", call_job_stop},
    {"drover job start", call_job_start},
    {"drover job revert", call_job_revert},
    {"drover job scale", call_job_scale},
    {"drover deployment fail", call_deployment<schema::UpdateDeploymentRequest::FAIL>},
    {"drover deployment resume", call_deployment<schema::UpdateDeploymentRequest::RESUME>},
    {"drover deployment promote", call_deployment<schema::UpdateDeploymentRequest::PROMOTE>},
    {"drover deployment unblock", call_deployment<schema::UpdateDeploymentRequest::UNBLOCK>},
    {"drover operator scheduler set-config", call_set_config},
    {"drover operator migrate release", call_migrate_release},
    {"drover quota set", call_quota_set},
};

}  // namespace

Result<CommandCall> call_of(const ShellWords& words, const state::StateView& view,
                            const std::string& region, const Uuid& fresh_id) {
    for (const CommandForm& form : command_forms) {
        const auto name = split(form.name, ' ', EmptyParts::skip);
        if (words.size() < name.size() || !std::equal(name.begin(), name.end(), words.begin()))
            continue;
        try {
            CommandInput input{std::span{words}.subspan(name.size()), view, region, fresh_id};
            CommandCall call;
            call.request.set_namespace_(input.flag("namespace", "default"));
            form.translate(input, call);
            input.finish();
            return call;
        } catch (const CommandError& thrown) {
            return tl::unexpected{thrown.error};
        }
    }
    return fail(Errc::unsupported, "the command is unknown");
}

}  // namespace drover::sim
