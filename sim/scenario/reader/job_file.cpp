#include "sim/scenario/reader/job_file.hpp"

#include "engine/base/quoted.hpp"
#include "engine/jobspec/connect/expansion.hpp"
#include "engine/schema/objects/disconnect.hpp"
#include "engine/schema/objects/services.hpp"
#include "sim/scenario/reader/job_source.hpp"
#include "sim/scenario/reader/vault_reader.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/scenario/suggestion.hpp"
#include "sim/scenario/task_environment.hpp"

namespace drover::sim {
namespace {

constexpr Duration default_run_time = std::chrono::seconds{2};
constexpr Duration time_to_crash = std::chrono::milliseconds{200};
constexpr Duration task_time_max = std::chrono::hours{24 * 365};

using Tasks = std::vector<schema::Task*>;

Tasks tasks_in(schema::Job& job) {
    Tasks tasks;
    for (schema::TaskGroup& group : *job.mutable_task_groups()) {
        for (schema::Task& task : *group.mutable_tasks()) tasks.push_back(&task);
    }
    return tasks;
}

Tasks main_tasks_in(schema::Job& job) {
    Tasks tasks = tasks_in(job);
    std::erase_if(tasks, std::mem_fn(&schema::Task::has_lifecycle));
    return tasks;
}

// Batch tasks and lifecycle hooks end by themselves. Services and sidecars run until stopped.
void set_default_behaviour(schema::Job& job) {
    for (schema::TaskGroup& group : *job.mutable_task_groups()) {
        for (schema::Task& task : *group.mutable_tasks()) {
            const bool ends = task.has_lifecycle() ? !task.lifecycle().sidecar() ||
                                                         task.lifecycle().hook() == "poststop"
                                                   : job.type().ends_with("batch");
            if (ends) set_variable(task, "SIM_RUN_FOR_NS", default_run_time.count());
            if (group.ephemeral_disk().migrate()) set_variable(task, "SIM_KEEPS_DATA", 1);
            if (!group.networks().empty() && group.networks(0).mode() == "bridge")
                set_variable(task, "SIM_BRIDGE", 1);
        }
    }
}

void never_exit(schema::Task& task) {
    auto& all = *task.mutable_env();
    for (const char* const name : {"SIM_RUN_FOR_NS", "SIM_EXIT_CODE"}) {
        const auto found = std::ranges::find(all, name, &schema::StringPair::key);
        if (found != all.end()) all.erase(found);
    }
    if (task.lifecycle().hook() == "prestart" && !task.lifecycle().sidecar())
        set_variable(task, blocks_start_key, 1);
}

void read_needed_variable(Section& section, const Tasks& tasks, const schema::Job& job) {
    const auto path = section.text("needs_variable");
    if (!path) return;
    if (path->empty() || path->find_first_of("@.${} ") != std::string::npos)
        section.refuse("needs_variable", "write a variable's path, such as nomad/jobs/web");
    for (schema::Task* const task : tasks) {
        if (task->templates().empty() || task->has_vault())
            section.refuse("needs_variable", "task " + drover::quoted(task->name()) +
                                                 " needs a template block, and no vault block");
        set_variable(*task, needed_variable_key, *path + "@" + job.namespace_());
    }
}

void make_crash(schema::Task& task) {
    if (variable_of(task, "SIM_RUN_FOR_NS").empty())
        set_variable(task, "SIM_RUN_FOR_NS", time_to_crash.count());
    set_variable(task, "SIM_EXIT_CODE", 1);
}

bool has_checks(const schema::TaskGroup& group) {
    const auto has_any = [](const auto& owner) {
        return std::ranges::any_of(owner.services(),
                                   [](const auto& service) { return !service.checks().empty(); });
    };
    return has_any(group) || std::ranges::any_of(group.tasks(), has_any);
}

// A task that runs is healthy unless a check says otherwise, so one without a check has to fail.
void make_unhealthy(schema::Task& task, const schema::Job& job) {
    const bool is_checked = std::ranges::any_of(job.task_groups(), [&](const auto& group) {
        return has_checks(group) &&
               std::ranges::any_of(group.tasks(), [&](const auto& one) { return &one == &task; });
    });
    if (!is_checked || !variable_of(task, "SIM_RUN_FOR_NS").empty()) return make_crash(task);
    set_variable(task, "SIM_HANGS_AFTER_NS", 0);
}

void read_failure(Section& section, const Tasks& tasks, const schema::Job& job) {
    const auto is_healthy = section.boolean("healthy");
    const bool is_broken = section.boolean("broken").value_or(false);
    if (is_healthy == false && (section.has("ready_after") || section.has("hangs_after")))
        section.refuse("healthy",
                       "such a task never passes a check; remove ready_after and hangs_after");
    for (schema::Task* const task : tasks) {
        if (is_broken) make_crash(*task);
        if (is_healthy == false) make_unhealthy(*task, job);
        const bool fails = variable_of(*task, "SIM_HANGS_AFTER_NS") == "0" ||
                           variable_of(*task, "SIM_EXIT_CODE") == "1";
        if (is_healthy == true && fails)
            section.refuse("healthy", "another key makes task " + drover::quoted(task->name()) +
                                          " fail; name only the tasks that fail, under tasks");
    }
}

void read_behaviour(Section& section, const Tasks& tasks, const schema::Job& job) {
    read_needed_variable(section, tasks, job);
    read_failure(section, tasks, job);
    for (const auto& [key, variable] : {std::pair{"run_for", "SIM_RUN_FOR_NS"},
                                        {"ready_after", "SIM_READY_AFTER_NS"},
                                        {"hangs_after", "SIM_HANGS_AFTER_NS"},
                                        {"stop_time", "SIM_STOP_NS"}}) {
        const bool is_never = section.text(key) == "never";
        if (is_never && key == std::string_view{"run_for"}) {
            for (schema::Task* const task : tasks) never_exit(*task);
            continue;
        }
        const auto time = is_never ? task_time_max : timer(section, key, task_time_max);
        if (!time) continue;
        for (schema::Task* const task : tasks) set_variable(*task, variable, time->count());
    }
    const auto code = section.number("exit_code", 0, 255);
    if (!code) return;
    for (schema::Task* const task : tasks) {
        if (variable_of(*task, "SIM_RUN_FOR_NS").empty())
            section.refuse("exit_code", "task " + drover::quoted(task->name()) +
                                            " never exits; set run_for, or write broken: true");
        set_variable(*task, "SIM_EXIT_CODE", static_cast<std::int64_t>(*code));
    }
}

void read_behaviours(Section& section, schema::Job& job) {
    set_default_behaviour(job);
    read_behaviour(section, main_tasks_in(job), job);
    section.each("tasks", [&](const YAML::Node& item) {
        Section one{item, section.path() + ".tasks"};
        const std::string name = one.required_text("name");
        Tasks named;
        std::vector<std::string> names;
        for (schema::Task* const task : tasks_in(job)) {
            names.push_back(task->name());
            if (task->name() == name) named.push_back(task);
        }
        if (named.empty())
            one.refuse("name",
                       "the job has no task " + drover::quoted(name) + suggest(name, names));
        read_behaviour(one, named, job);
        one.finish();
    });
}

// The simulated world has one region, one time zone, one Consul and one Vault.
void localize(schema::Job& job, std::vector<std::string>& warnings) {
    const auto replace = [&](const char* field, std::string* value, const char* only) {
        if (value->empty() || *value == only) return;
        warnings.push_back(std::string{field} + " " + drover::quoted(*value) + " is simulated as " +
                           only);
        *value = only;
    };
    const auto localize_consul = [&](auto& owner) {
        if (owner.has_consul())
            replace("cluster", owner.mutable_consul()->mutable_cluster(), "default");
        for (schema::Service& service : *owner.mutable_services())
            replace("cluster", service.mutable_cluster(), "default");
    };
    replace("region", job.mutable_region(), "global");
    if (job.has_periodic())
        replace("time_zone", job.mutable_periodic()->mutable_time_zone(), "UTC");
    for (schema::TaskGroup& group : *job.mutable_task_groups()) localize_consul(group);
    for (schema::Task* const task : tasks_in(job)) {
        localize_consul(*task);
        if (task->has_vault())
            replace("cluster", task->mutable_vault()->mutable_cluster(), "default");
        if (task->schedule().has_cron())
            replace("timezone", task->mutable_schedule()->mutable_cron()->mutable_timezone(),
                    "UTC");
    }
}

template <class Owner>
void summarize_services(const Owner& owner, JobLoad& load) {
    if (owner.services().empty() && !owner.has_consul()) return;
    if (!load.service) load.service.emplace();
    load.service->is_in_consul |= owner.has_consul();
    for (const schema::Service& service : owner.services())
        load.service->is_in_consul |= service.provider() != "nomad";
}

void summarize_task(const schema::Task& task, JobLoad& load) {
    summarize_services(task, load);
    if (task.has_vault()) load.vault.emplace();
    load.devices += static_cast<std::uint32_t>(task.resources().devices_size());
    load.cores += static_cast<std::uint32_t>(task.resources().cores());
    for (const schema::WorkloadIdentity& identity : task.identities()) {
        const std::string& mode = identity.change_mode();
        if (mode == "signal" || mode == "restart") load.identity_change = mode;
    }
}

}  // namespace

JobLoad job_summary(const schema::Job& job) {
    JobLoad load;
    load.id = job.id();
    load.type = job.type();
    load.namespace_ = job.namespace_();
    load.pool = job.node_pool();
    load.count = static_cast<std::uint32_t>(job.task_groups(0).count());
    load.parameterized = job.has_parameterized_job();
    load.cron = job.periodic().specs().empty() ? job.periodic().spec() : job.periodic().specs(0);
    for (const schema::TaskGroup& group : job.task_groups()) {
        summarize_services(group, load);
        load.rolls |= schema::has_rolling_templates(group);
        if (const auto time = schema::stop_on_client_after(group))
            load.disconnect.emplace().stop_on_client_after = time;
        for (const schema::Task& task : group.tasks()) summarize_task(task, load);
    }
    return load;
}

JobFile read_job_file(Section& section, const Scenario& scenario) {
    auto [job, warnings] =
        parse_job_source(section, std::filesystem::path{scenario.file}.parent_path());
    jobspec::canonicalise(job);
    localize(job, warnings);
    const auto expanded = jobspec::expand_connect(job);
    const jobspec::Validation review =
        expanded ? jobspec::review(job) : jobspec::Validation{{expanded.error().message}, {}};
    if (!review.errors.empty())
        section.refuse(section.has("file") ? "file" : "hcl", jobspec::error_text(review.errors));
    warnings.insert(warnings.end(), review.warnings.begin(), review.warnings.end());
    read_behaviours(section, job);

    JobLoad load = job_summary(job);
    load.may_wait = section.boolean("may_wait").value_or(false);
    load.spec = std::make_shared<const schema::Job>(std::move(job));
    return {std::move(load), std::move(warnings)};
}

JobFile read_loaded_job_file(Section& section, const Scenario& scenario) {
    JobFile file = read_job_file(section, scenario);
    JobLoad& load = file.load;
    load.id = section.text("id").value_or(load.id);
    load.count =
        static_cast<std::uint32_t>(section.number("count", 0, 50'000).value_or(load.count));
    inside(section, "vault", [&](Section& role) {
        if (!load.vault) section.refuse("vault", "the job file has no vault block");
        if (role.has("change_mode")) role.refuse("change_mode", "set it in the job file");
        load.vault = read_vault(role);
    });
    return file;
}

void add_warnings(const JobFile& file, Scenario& scenario) {
    for (const std::string& warning : file.warnings) {
        const std::string text = "job " + drover::quoted(file.load.id) + ": " + warning;
        if (std::ranges::count(scenario.warnings, text) == 0) scenario.warnings.push_back(text);
    }
}

JobLoad unhealthy_version(JobLoad load) {
    const auto job = std::make_shared<schema::Job>(*load.spec);
    for (schema::Task* const task : main_tasks_in(*job)) make_unhealthy(*task, *job);
    load.spec = job;
    return load;
}

}  // namespace drover::sim
