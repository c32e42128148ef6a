#include "agent/client/prestart.hpp"

#include <algorithm>
#include <utility>

#include "agent/client/consul_vault/consul_vault.hpp"
#include "agent/client/secret_plugins.hpp"
#include "agent/client/task_dir/volumes.hpp"
#include "agent/client/templates/cluster_functions.hpp"
#include "agent/client/volumes/csi_host.hpp"
#include "agent/log/log.hpp"
#include "drivers/shared/alloc_dir/task_file.hpp"
#include "engine/client/records/shared_job.hpp"
#include "engine/schema/node.pb.h"
#include "io/runtime/cancel_scope.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

std::shared_ptr<const lookups::ClusterAccess> cluster_access(const PrestartConfig& rules,
                                                             const schema::Node& node,
                                                             const std::string& region) {
    return std::make_shared<lookups::ClusterAccess>(
        lookups::ClusterAccess{rules.ask_server, region, node.id(), node.secret_id(),
                               rules.templates.block_query_wait, rules.templates.nomad_retry});
}

std::function<void(std::string)> redacting(const Prestart::Request& request,
                                           const std::function<void(std::string)>& report) {
    return [report, redaction = request.prepared->redaction](const std::string& message) {
        report(redaction.apply(message));
    };
}

// Fails the start and returns true if `step` failed or the start was cancelled.
bool fails_with(const Prestart::Request& request, const Prestart::Step& step) {
    if (step && !request.given_up.stop_requested()) return false;
    SetupFailure failure = step ? SetupFailure{"the start was given up", true} : step.error();
    // The engine recognizes a failed download by the prefix "artifact ". The prefix is exempt from
    // redaction, because a redacted URL may contain the same word.
    const std::string kind = failure.reason.starts_with("artifact ") ? "artifact " : "";
    failure.reason = kind + request.prepared->redaction.apply(failure.reason.substr(kind.size()));
    request.then(tl::unexpected{std::move(failure)});
    return true;
}

void finish_step(const Prestart::Request& request, const Prestart::Step& step) {
    if (!fails_with(request, step)) request.then({});
}

}  // namespace

Prestart::Prestart(PrestartConfig rules, CurrentNode node, std::string region, OnChange act)
    : rules_{std::move(rules)},
      node_{std::move(node)},
      region_{std::move(region)},
      cluster_{cluster_access(rules_, *node_(), region_)},
      origins_{rules_.client_dir},
      artifacts_{rules_.artifacts, rules_.fetch_dir},
      watch_{std::move(act)},
      identities_{rules_.alloc_dir, rules_.client_dir} {}

std::shared_ptr<PreparedTask> Prestart::begin(const client::StartTask& start) const {
    return std::make_shared<PreparedTask>(
        PreparedTask{templates::interpolated_task(start, *node_(), region_)});
}

void Prestart::run_step(const RequestPtr& request) {
    if (fails_with(*request, {})) return;
    const client::StartTask& start = *request->effect.start;
    Step done;
    switch (request->effect.step) {
        case client::SetupStep::attach:
            break;
        case client::SetupStep::directory:
            done = mount_secrets(*start.task, {rules_.alloc_dir, start.key.allocation.text()});
            if (done) done = put_payload(start);
            break;
        case client::SetupStep::volumes:
            done = find_volumes(start, *request->prepared);
            break;
        case client::SetupStep::artifacts:
            if (const auto usable = templates::refuse_secrets_in_artifacts(*start.task); !usable) {
                done = tl::unexpected{SetupFailure{usable.error().message, false}};
                break;
            }
            return download(request);
        case client::SetupStep::identities:
            done = give_identities(*request);
            break;
        case client::SetupStep::tokens:
            return log_in(request);
        case client::SetupStep::templates:
            return render_templates(request);
    }
    finish_step(*request, done);
}

void Prestart::download(const RequestPtr& request) {
    if (fails_with(*request, {})) return;
    const client::StartTask& start = *request->effect.start;
    auto next = advance_artifacts(*start.task, {rules_.alloc_dir, start.key.allocation.text()},
                                  has_own_root(start.task->driver()), artifacts_.rules(),
                                  request->artifacts);
    if (!next) return finish_step(*request, tl::unexpected{next.error()});
    if (!*next) return finish_step(*request, {});
    if (!std::exchange(request->has_downloaded, true))
        request->on_progress("Downloading Artifacts");
    artifacts_.fetch(std::move(**next), request->given_up, [this, request](Fetched fetched) {
        request->artifacts.arrived = std::move(fetched);
        request->run([this, request] { download(request); });
    });
}

void Prestart::log_in(const RequestPtr& request) {
    const client::StartTask& start = *request->effect.start;
    if (rules_.external == nullptr || !rules_.external->needs_tokens(start))
        return finish_step(*request, {});
    rules_.external->log_in(
        start, redacting(*request, request->on_progress), request->given_up,
        [this, request](const std::optional<SetupFailure>& failure) {
            request->run([this, request, failure] {
                if (failure) return finish_step(*request, tl::unexpected{*failure});
                finish_step(*request, give_tokens(*request->effect.start, *request->prepared));
            });
        });
}

// An agent in a container may not be permitted to mount, even as root. Its tasks then start without
// a tmpfs, as they do under a non-root agent.
Prestart::Step Prestart::mount_secrets(const schema::Task& task,
                                       const drivers::AllocDir& directory) {
    // The default exceeds Nomad's 1 MiB, because a tmpfs consumes memory only for what is stored.
    constexpr int usual_mebibytes = 16;
    if (!rules_.mounts_secrets || !templates::is_given_secrets(task)) return {};
    const int requested = task.resources().secrets_mb();
    const auto mounted =
        directory.mount_secrets(task.name(), requested > 0 ? requested : usual_mebibytes);
    if (!mounted && !has_warned_of_disk_.exchange(true)) {
        log(LogLevel::warn, "client.alloc_dir",
            "task secrets are stored on disk, not in a tmpfs: " + mounted.error().message);
    }
    if (!mounted || !*mounted) return {};
    const auto forgotten = forget_artifacts_in_secrets(task, directory, has_own_root(task.driver()),
                                                       artifacts_.rules());
    if (forgotten) return {};
    return tl::unexpected{SetupFailure{forgotten.error().message, true}};
}

Prestart::Step Prestart::put_payload(const client::StartTask& start) {
    if (!start.payload) return {};
    const drivers::AllocDir directory{rules_.alloc_dir, start.key.allocation.text()};
    const auto written = drivers::write_task_file(
        directory.local(start.key.task), start.task->dispatch_payload().file(), *start.payload);
    if (written) return {};
    return tl::unexpected{SetupFailure{"the dispatch payload: " + written.error().message, true}};
}

Prestart::Step Prestart::find_volumes(const client::StartTask& start,
                                      PreparedTask& prepared) const {
    const auto group = start.job->group(start.allocation->task_group());
    const auto index = prepared.environment.find("NOMAD_ALLOC_INDEX");
    auto mounts =
        mounts_of(*start.task, group.value_or(schema::TaskGroup{}), *start.allocation,
                  index == prepared.environment.end() ? "0" : index->second, rules_.host_volumes,
                  isolation_of(start.task->driver()) != "none", rules_.csi_dir);
    if (!mounts) return tl::unexpected{SetupFailure{mounts.error().message, false}};
    prepared.mounts = std::move(*mounts);
    if (!start.task->has_csi_plugin_config()) return {};
    const auto own = volumes::prepare_csi_plugin(start, rules_.alloc_dir, rules_.csi_dir,
                                                 isolation_of(start.task->driver()));
    if (!own) return tl::unexpected{SetupFailure{"csi_plugin: " + own.error().message, true}};
    prepared.mounts.insert(prepared.mounts.end(), own->begin(), own->end());
    return {};
}

Prestart::Step Prestart::give_identities(const Request& request) {
    const client::StartTask& start = *request.effect.start;
    auto added =
        identities_.hand_over(start, request.effect.identities, has_own_root(start.task->driver()));
    if (!added) return tl::unexpected{added.error()};
    return add_variables(start, std::move(*added), *request.prepared);
}

Prestart::Step Prestart::give_tokens(const client::StartTask& start, PreparedTask& prepared) {
    auto added = rules_.external->give_tokens(start, has_own_root(start.task->driver()));
    if (!added) return tl::unexpected{SetupFailure{added.error().message, true}};
    return add_variables(start, std::move(*added), prepared);
}

bool Prestart::has_own_root(const std::string& driver) const {
    return isolation_of(driver) == "chroot";
}

std::string_view Prestart::isolation_of(const std::string& driver) const {
    const auto found = rules_.isolations.find(driver);
    if (found == rules_.isolations.end()) return "none";
    return found->second;
}

// Every data source for templates and `secret` blocks is registered here.
TemplateSources Prestart::sources_of(const client::TaskKey& key, const schema::Task& task,
                                     const TaskOrigin& origin, bool is_adopted) {
    TemplateSources sources;
    const auto reader = std::make_shared<lookups::ClusterReader>(
        cluster_,
        lookups::Workload{key.allocation.text(), origin.namespace_, origin.job, origin.group,
                          task.name(), origin.tasks_with_services, is_adopted});
    sources.functions.push_back(lookups::cluster_functions(reader));
    sources.secret_providers["nomad"] = [reader](const schema::Secret& block) {
        return lookups::cluster_secret(*reader, block);
    };
    if (rules_.external != nullptr) rules_.external->add_sources(key, task, sources);
    return sources;
}

TemplateTask Prestart::templates_of(const client::TaskKey& key, const schema::Task& task,
                                    std::map<std::string, std::string> environment,
                                    TaskOrigin origin, bool is_adopted) {
    // Interpolation returns the text unchanged if the variable is unknown.
    const auto of_node = [current = node_,
                          region = region_](const std::string& name) -> std::optional<std::string> {
        const std::string requested = "${" + name + "}";
        const auto node = current();
        std::string known = client::Interpolation{*node, region}.text(requested);
        return known == requested ? std::nullopt : std::optional{std::move(known)};
    };
    auto secrets = templates::interpolated_secrets(task, *node_(), region_, environment);
    TemplateView view{drivers::AllocDir{rules_.alloc_dir, key.allocation.text()},
                      key.task,
                      std::move(environment),
                      of_node,
                      rules_.templates,
                      has_own_root(task.driver()),
                      sources_of(key, task, origin, is_adopted)};
    return {key,
            std::move(view),
            std::move(origin),
            {task.templates().begin(), task.templates().end()},
            std::move(secrets),
            node_()->secret_id()};
}

Result<void> Prestart::call_secret_plugins(TemplateTask& task) const {
    return fetch_plugin_secrets(
        rules_.secret_plugins, task.secrets,
        {{"NOMAD_NAMESPACE", task.origin.namespace_}, {"NOMAD_JOB_ID", task.origin.job}},
        task.view.sources);
}

void Prestart::render_templates(const RequestPtr& request) {
    const client::StartTask& start = *request->effect.start;
    TemplateTask task = templates_of(start.key, *start.task, request->prepared->environment,
                                     templates::origin_of(start));
    const io::CancelScope scope{[&] { return request->given_up.stop_requested(); }};
    if (const auto fetched = call_secret_plugins(task); !fetched) {
        const bool is_recoverable = fetched.error().code != Errc::invalid_argument;
        return finish_step(*request,
                           tl::unexpected{SetupFailure{fetched.error().message, is_recoverable}});
    }
    task.keeps = start.keeps_templates;
    if (!task.templates.empty()) origins_.save(start.key, task.origin);
    auto on_rendered = [this, request](RenderOutcome outcome) {
        request->run([this, request, filled = std::move(outcome)]() mutable {
            if (fails_with(*request, filled ? Step{} : tl::unexpected{filled.error()})) return;
            PreparedTask& prepared = *request->prepared;
            prepared.scripts = std::move(filled->scripts);
            prepared.variables = keep_variables(*request->effect.start, *filled);
            prepared.secrets = std::move(filled->secrets);
            finish_step(*request, add_variables(*request->effect.start,
                                                std::move(filled->variables), prepared));
        });
    };
    watch_.render(std::move(task), {redacting(*request, request->on_missing), request->given_up,
                                    std::move(on_rendered)});
}

SavedValuesFile Prestart::kept_file_of(const client::TaskKey& key) const {
    return {{rules_.alloc_dir, key.allocation.text()}, key.task, node_()->secret_id()};
}

// The variables are saved even for a task without services, because a job update may add a service
// while the task runs.
client::VariablesPtr Prestart::keep_variables(const client::StartTask& start,
                                              const RenderedTask& filled) const {
    SavedValuesFile::Variables of_templates = filled.variables, of_secrets = filled.secrets;
    for (const auto& [variable, names] : templates::origin_of(start).secrets_in_env)
        of_secrets.insert(of_templates.extract(variable));
    const auto saved = kept_file_of(start.key).save_variables(of_templates, of_secrets);
    if (!saved && !start.task->services().empty()) {
        log(LogLevel::warn, "client.template",
            start.key.task + ": cannot save the template variables that its services use: " +
                saved.error().message);
    }
    of_templates.merge(of_secrets);
    return std::make_shared<const SavedValuesFile::Variables>(std::move(of_templates));
}

Prestart::Step Prestart::add_variables(const client::StartTask& start,
                                       std::map<std::string, std::string> added,
                                       PreparedTask& prepared) const {
    const auto done =
        templates::add_variables(start, *node_(), region_, std::move(added), prepared);
    if (done) return {};
    return tl::unexpected{SetupFailure{done.error().message, false}};
}

void Prestart::started(const client::StartTask& start) {
    if (rules_.external != nullptr)
        rules_.external->runs(start.key, *start.task, has_own_root(start.task->driver()));
}

client::VariablesPtr Prestart::recovered(const client::RecoverTask& task) {
    const bool is_root = has_own_root(task.task->driver());
    auto environment = identities_.variables(task.key, *task.task);
    if (rules_.external != nullptr)
        environment.merge(rules_.external->runs(task.key, *task.task, is_root));
    if (task.task->templates().empty() && task.task->secrets().empty()) return nullptr;
    auto variables =
        std::make_shared<const SavedValuesFile::Variables>(kept_file_of(task.key).load_variables());
    if (task.task->templates().empty()) return variables;
    for (const auto& pair : task.task->env()) environment.emplace(pair.key(), pair.value());
    // An adopted process is always the first attempt.
    auto baselines = task.key.attempt == 1 ? kept_file_of(task.key).load_baselines()
                                           : SavedValuesFile::Baselines{};
    TemplateTask watched = templates_of(task.key, *task.task, std::move(environment),
                                        origins_.load(task), !baselines.empty());
    watched.baselines = std::move(baselines);
    if (!watched.origin.secrets_in_env.empty()) {
        if (const auto fetched = call_secret_plugins(watched); !fetched)
            log(LogLevel::warn, "client.secrets", task.key.task + ": " + fetched.error().message);
    }
    watch_.recover_templates(std::move(watched));
    return variables;
}

void Prestart::follow(const client::TaskKey& key) {
    watch_.follow(key);
    if (rules_.external != nullptr) rules_.external->follow(key);
}

void Prestart::ended(const client::TaskKey& key) {
    if (rules_.external != nullptr) rules_.external->ended(key);
    watch_.forget(key);
}

void Prestart::remove_allocation(const std::string& allocation) {
    watch_.remove_allocation(allocation);
    origins_.remove_allocation(allocation);
    identities_.remove_allocation(allocation);
}

void Prestart::stop() {
    watch_.stop();
    artifacts_.stop();
}

}  // namespace drover::agent
