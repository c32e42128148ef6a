// A node agent behind the boundary. See adaptor.hpp.
#include <algorithm>
#include <utility>

#include "engine/base/match.hpp"
#include "engine/client/records/shared_job.hpp"
#include "engine/client/service_instance.hpp"
#include "engine/host/adaptor.hpp"
#include "engine/host/settings.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/task.pb.h"

namespace drover::host {
namespace {

// Bytes that are no id name nothing that the agent knows; it passes over news of those.
Uuid to_uuid(const std::string& raw) { return Uuid::from_raw(raw).value_or(Uuid{}); }

client::TaskKey to_key(const wire::TaskKey& from) {
    return {to_uuid(from.allocation()), from.task(), from.attempt()};
}

void fill(wire::TaskKey& out, const client::TaskKey& key) {
    out.set_allocation(key.allocation.raw());
    out.set_task(key.task);
    out.set_attempt(key.attempt);
}

void fill(wire::TaskHandle& out, const client::TaskHandle& handle) {
    out.set_driver(handle.driver);
    out.set_opaque(handle.opaque);
}

client::Input to_data_news(const wire::ClientInput& from) {
    if (from.has_data_fetched()) {
        const auto& news = from.data_fetched();
        return client::DataFetched{to_uuid(news.allocation()), news.bytes(), news.reason()};
    }
    if (from.has_data_progress()) {
        const auto& news = from.data_progress();
        return client::DataProgress{to_uuid(news.allocation()), news.bytes()};
    }
    const auto& news = from.data_fetch_failed();
    return client::DataFetchFailed{to_uuid(news.allocation()), news.reason(), news.for_good()};
}

client::VariablesPtr to_variables(
    const google::protobuf::RepeatedPtrField<schema::StringPair>& from) {
    if (from.empty()) return nullptr;
    auto variables = std::make_shared<std::map<std::string, std::string>>();
    for (const schema::StringPair& pair : from) (*variables)[pair.key()] = pair.value();
    return variables;
}

client::TaskRecovered to_recovered(const wire::ClientInput::TaskRecovered& from) {
    return {to_key(from.key()), to_variables(from.variables())};
}

client::TaskProgress to_progress(const wire::ClientInput::Failure& from) {
    return {to_key(from.key()), from.reason(), from.event_type()};
}

client::TaskStarted to_started(const wire::ClientInput::TaskStarted& from) {
    client::TaskStarted news{to_key(from.key()), {from.handle().driver(), from.handle().opaque()}};
    if (from.has_network()) news.network = std::make_shared<schema::DriverNetwork>(from.network());
    news.variables = to_variables(from.variables());
    return news;
}

client::ProbeEnded to_probe_end(const wire::ClientInput::ProbeEnded& from) {
    using Ending = client::ProbeResult::Outcome;
    const auto outcome = std::min(from.outcome(), static_cast<std::uint32_t>(Ending::unknown));
    return {{to_uuid(from.key().allocation()), from.key().check(), from.key().number()},
            {static_cast<Ending>(outcome), from.status_code(), from.output()}};
}

client::TaskFilesChanged to_files_change(const wire::ClientInput::TaskFilesChanged& from) {
    client::TaskFilesChanged change{to_key(from.key())};
    change.splay = std::clamp(Duration{from.splay()}, Duration{}, duration_max);
    change.restart = from.restart();
    change.signals.assign(from.signals().begin(), from.signals().end());
    for (const schema::ChangeScript& script : from.scripts()) {
        change.scripts.push_back(std::make_shared<const schema::ChangeScript>(script));
    }
    change.is_of_identity = from.is_of_identity();
    change.rolling = from.rolling();
    change.reason = from.reason();
    return change;
}

client::DisksMeasured to_disk_use(const wire::ClientInput::DisksMeasured& from) {
    client::DisksMeasured measured{from.used_percent(), from.inodes_percent()};
    for (const auto& use : from.allocations()) {
        measured.bytes.emplace_back(to_uuid(use.allocation()), use.bytes());
    }
    return measured;
}

client::DiskSpaceMeasured to_disk_space(const wire::ClientInput::DiskSpaceMeasured& from) {
    client::DiskSpaceMeasured measured;
    for (const auto& disk : from.disks()) {
        measured.disks.push_back({disk.path(), disk.free_bytes(), disk.total_bytes(),
                                  disk.free_inodes(), disk.total_inodes()});
    }
    return measured;
}

client::GarbageAsked to_garbage_request(const wire::ClientInput::GarbageAsked& from) {
    client::GarbageAsked request{client::AskId{from.ask()}};
    if (from.has_allocation()) request.allocation = to_uuid(from.allocation());
    return request;
}

client::HoursAsked to_pause_request(const wire::ClientInput::PauseAsked& from) {
    using State = client::HoursAsked::Wish;
    const auto state = std::min(from.state(), static_cast<std::uint32_t>(State::follow_schedule));
    return {client::AskId{from.ask()}, to_uuid(from.allocation()), from.task(),
            static_cast<State>(state)};
}

client::TaskExited to_exit(const wire::ClientInput::TaskExited& from) {
    return {to_key(from.key()),
            {from.exit_code(), from.signal(), from.out_of_memory(), from.error()}};
}

client::ScriptEnded to_script_end(const wire::ClientInput::ScriptEnded& from) {
    return {to_key(from.key()), std::make_shared<const schema::ChangeScript>(from.script()),
            from.failure()};
}

std::optional<client::Input> to_operator_request(const wire::ClientInput& from) {
    using Kind = wire::ClientInput;
    switch (from.kind_case()) {
        case Kind::kRestartAsked:
            return client::RestartAsked{client::AskId{from.restart_asked().ask()},
                                        to_uuid(from.restart_asked().allocation()),
                                        from.restart_asked().task(),
                                        from.restart_asked().all_tasks()};
        case Kind::kSignalAsked:
            return client::SignalAsked{client::AskId{from.signal_asked().ask()},
                                       to_uuid(from.signal_asked().allocation()),
                                       from.signal_asked().task(), from.signal_asked().signal()};
        case Kind::kAbandonClusterAsked:
            return client::AbandonClusterAsked{client::AskId{from.abandon_cluster_asked()}};
        case Kind::kGarbageAsked:
            return to_garbage_request(from.garbage_asked());
        case Kind::kPauseAsked:
            return to_pause_request(from.pause_asked());
        case Kind::kNodeIdentityAsked:
            return client::NodeIdentityAsked{client::AskId{from.node_identity_asked().ask()},
                                             from.node_identity_asked().renews()};
        default:
            return std::nullopt;
    }
}

client::IdentityFetched to_identity(const wire::ClientInput::IdentityFetched& from) {
    return {to_key(from.key()), from.name(), WallTime{std::max<std::int64_t>(from.received(), 0)},
            from.has_lifetime() ? std::optional{Duration{from.lifetime()}} : std::nullopt};
}

// The completions of cleanups and of a task's setup.
std::optional<client::Input> to_completion(const wire::ClientInput& from) {
    using Kind = wire::ClientInput;
    switch (from.kind_case()) {
        case Kind::kTaskDestroyed:
            return client::TaskDestroyed{to_key(from.task_destroyed())};
        case Kind::kNetworkEnded:
            return client::NetworkEnded{to_uuid(from.network_ended())};
        case Kind::kAllocationDirectoryDestroyed:
            return client::GroundDestroyed{to_uuid(from.allocation_directory_destroyed())};
        case Kind::kSetupStepEnded:
            return client::SetupStepEnded{
                to_key(from.setup_step_ended().key()),
                static_cast<client::SetupStep>(std::min(from.setup_step_ended().step(), 255U))};
        case Kind::kVolumePluginEnded: {
            const auto& one = from.volume_plugin_ended();
            return client::VolumePluginEnded{to_uuid(one.volume()), one.path(), one.bytes(),
                                             one.error()};
        }
        case Kind::kCsiCallEnded: {
            const auto& one = from.csi_call_ended();
            return client::CsiCallEnded{
                one.call(), {to_grpc_code(one.code()), one.message()}, one.response(),
                static_cast<client::CsiCallEnded::Path>(one.path() <= 2 ? one.path() : 0)};
        }
        case Kind::kPluginObserved: {
            const auto& one = from.plugin_observed();
            const auto state =
                static_cast<client::PluginObserved::State>(std::min(one.state(), 3U));
            return client::PluginObserved{one.name(), state, one.reason()};
        }
        case Kind::kIdentityFetched:
            return to_identity(from.identity_fetched());
        case Kind::kIdentityFetchFailed: {
            const auto& failed = from.identity_fetch_failed();
            return client::IdentityFetchFailed{to_key(failed.key()),
                                               failed.name(),
                                               {static_cast<Errc>(failed.code()), failed.reason()}};
        }
        default:
            return std::nullopt;
    }
}

std::optional<client::Input> to_input(const wire::ClientInput& from) {
    using Kind = wire::ClientInput;
    switch (from.kind_case()) {
        case Kind::kTimePassed:
            return client::TimePassed{};
        case Kind::kResponseReceived:
            return client::ResponseReceived{
                client::Ticket{from.response_received().ticket()},
                std::make_shared<const schema::Response>(from.response_received().response())};
        case Kind::kRequestFailed:
            return client::RequestFailed{client::Ticket{from.request_failed().id()},
                                         from.request_failed().reason()};
        case Kind::kAllocationDirectoryBuilt:
            return client::GroundPrepared{to_uuid(from.allocation_directory_built())};
        case Kind::kGroundPrepared:
            return client::GroundPrepared{to_uuid(from.ground_prepared().allocation()),
                                          std::make_shared<const schema::AllocNetworkStatus>(
                                              from.ground_prepared().network())};
        case Kind::kAllocationDirectoryFailed:
            return client::GroundFailed{to_uuid(from.allocation_directory_failed().allocation()),
                                        from.allocation_directory_failed().reason()};
        case Kind::kTaskStarted:
            return to_started(from.task_started());
        case Kind::kProbeEnded:
            return to_probe_end(from.probe_ended());
        case Kind::kTaskProgress:
            return to_progress(from.task_progress());
        case Kind::kTaskStartFailed:
            return client::TaskStartFailed{to_key(from.task_start_failed().key()),
                                           from.task_start_failed().reason(),
                                           from.task_start_failed().recoverable()};
        case Kind::kTaskExited:
            return to_exit(from.task_exited());
        case Kind::kTaskRecovered:
            return client::TaskRecovered{to_key(from.task_recovered())};
        case Kind::kTaskRecoveredWithVariables:
            return to_recovered(from.task_recovered_with_variables());
        case Kind::kTaskRecoveryFailed:
            return client::TaskRecoveryFailed{to_key(from.task_recovery_failed().key()),
                                              from.task_recovery_failed().reason()};
        case Kind::kStateWritten:
            return client::StateWritten{client::StateWriteId{from.state_written()}};
        case Kind::kStateWriteFailed:
            return client::StateWriteFailed{client::StateWriteId{from.state_write_failed().id()},
                                            from.state_write_failed().reason()};
        case Kind::kNodeChanged:
            return client::NodeChanged{std::make_shared<const schema::Node>(from.node_changed())};
        case Kind::kDataFetched:
        case Kind::kDataFetchFailed:
        case Kind::kDataProgress:
            return to_data_news(from);
        case Kind::kTaskFilesChanged:
            return to_files_change(from.task_files_changed());
        case Kind::kScriptEnded:
            return to_script_end(from.script_ended());
        case Kind::kDisksMeasured:
            return to_disk_use(from.disks_measured());
        case Kind::kDiskSpaceMeasured:
            return to_disk_space(from.disk_space_measured());
        default:
            if (auto request = to_operator_request(from)) return request;
            return to_completion(from);
    }
}

void fill(wire::ClientEffect::WriteState& out, const client::WriteState& write) {
    out.set_write(write.write.value());
    for (const auto& [key, value] : write.changes) {
        wire::Change& change = *out.add_changes();
        if (value) {
            change.mutable_put()->set_key(key);
            change.mutable_put()->set_value(*value);
        } else {
            change.set_erase(key);
        }
    }
}

void fill(wire::ClientEffect::StartTask& out, const client::StartTask& start) {
    fill(*out.mutable_key(), start.key);
    *out.mutable_allocation() = *start.allocation;
    out.mutable_allocation()->mutable_job()->ParseFromString(*start.job->bytes());
    *out.mutable_task() = *start.task;
    for (const auto& [name, value] : start.environment) {
        auto& pair = *out.add_environment();
        pair.set_key(name);
        pair.set_value(value);
    }
    if (start.payload) out.set_payload(*start.payload);
    out.set_keeps_templates(start.keeps_templates);
}

void fill(wire::ClientEffect::RunProbe& out, const client::CheckTarget& target) {
    out.mutable_key()->set_allocation(target.allocation.raw());
    out.mutable_key()->set_check(target.id);
    *out.mutable_check() = target.check;
    out.set_address(target.address);
    out.set_port(target.port);
    out.set_task(target.task);
    out.set_instance_id(target.instance_id);
    out.set_service(target.service);
    out.set_group(target.group);
    out.set_owner(target.owner);
    if (target.consul_cluster) out.set_consul_cluster(*target.consul_cluster);
}

void fill(wire::ClientEffect::RunProbe& out, const client::RunProbe& probe) {
    fill(out, *probe.target);
    out.mutable_key()->set_allocation(probe.key.allocation.raw());
    out.mutable_key()->set_check(probe.key.check);
    out.mutable_key()->set_number(probe.key.number);
}

void fill(wire::ClientEffect::RunScripts& out, const client::RunScripts& run) {
    fill(*out.mutable_key(), run.key);
    fill(*out.mutable_handle(), run.handle);
    for (const client::ScriptPtr& script : run.scripts) *out.add_scripts() = *script;
}

void fill(wire::ClientEffect::AnnounceServices& out, const client::AnnounceServices& announce) {
    out.set_allocation(announce.allocation.raw());
    for (const client::ServiceInstancePtr& instance : announce.instances) {
        auto& to = *out.add_instances();
        to.set_id(instance->id);
        to.set_owner(instance->owner);
        *to.mutable_service() = instance->service;
        to.set_address(instance->address);
        to.set_port(instance->port);
        to.set_is_in_consul(instance->is_in_consul);
        for (const client::CheckTargetPtr& check : instance->checks) fill(*to.add_checks(), *check);
    }
}

void fill(wire::ClientEffect::RunSetupStep& out, const client::RunSetupStep& run) {
    out.set_step(static_cast<std::uint32_t>(run.step));
    fill(*out.mutable_start(), *run.start);
    for (const std::string& name : run.identities) out.add_identities(name);
}

void fill(wire::ClientEffect::SupervisePlugin& out, const client::SupervisePlugin& effect) {
    out.set_name(effect.name);
    out.set_restarts(effect.restarts);
}

void fill(wire::ClientEffect::CallCsiPlugin& out, const client::CallCsiPlugin& call) {
    out.set_call(call.call);
    fill(*out.mutable_plugin(), call.plugin);
    out.set_socket(call.socket);
    out.set_method(call.method);
    out.set_request(call.request);
    out.set_timeout_ns(call.timeout.count());
    out.set_creates(call.creates);
    out.mutable_removes()->Add(call.removes.begin(), call.removes.end());
    out.set_inspects(call.inspects);
}

void fill(wire::ClientEffect::FetchIdentity& out, const client::FetchIdentity& fetch) {
    out.set_kind(static_cast<std::uint32_t>(fetch.kind));
    fill(*out.mutable_key(), fetch.key);
    if (fetch.identity) *out.mutable_identity() = *fetch.identity;
    out.set_driver(fetch.driver);
}

void fill(wire::ClientEffect::SignalTasks& out, const client::SignalTasks& signal) {
    out.set_ask(signal.ask.value());
    out.set_signal(signal.signal);
    for (const auto& [key, handle] : signal.tasks) {
        auto& task = *out.add_tasks();
        fill(*task.mutable_key(), key);
        fill(*task.mutable_handle(), handle);
    }
}

void fill(wire::ClientEffect& out, const client::Effect& effect) {
    std::visit(
        Match{[&](const client::SendRequest& one) {
                  out.mutable_send_request()->set_ticket(one.ticket.value());
                  *out.mutable_send_request()->mutable_request() = *one.request;
              },
              [&](const client::WriteState& one) { fill(*out.mutable_write_state(), one); },
              [&](const client::PrepareGround& one) {
                  auto& build = *out.mutable_build_allocation_directory();
                  build.set_allocation(one.allocation.raw());
                  for (const std::string& task : one.tasks) build.add_tasks(task);
                  if (one.placed && one.network) *build.mutable_placed() = *one.placed;
                  if (one.network) *build.mutable_network() = *one.network;
                  if (one.heir_of) build.set_heir_of(one.heir_of->raw());
              },
              [&](const client::FetchData& one) {
                  out.mutable_fetch_data()->set_allocation(one.allocation.raw());
                  out.mutable_fetch_data()->set_previous(one.previous.raw());
                  out.mutable_fetch_data()->set_node(one.node.raw());
              },
              [&](const client::AbandonData& one) { out.set_abandon_data(one.allocation.raw()); },
              [&](const client::EndNetwork& one) { out.set_end_network(one.allocation.raw()); },
              [&](const client::DestroyGround& one) {
                  out.set_destroy_allocation_directory(one.allocation.raw());
              },
              [&](const client::StartTask& one) { fill(*out.mutable_start_task(), one); },
              [&](const client::RecoverTask& one) {
                  fill(*out.mutable_recover_task()->mutable_key(), one.key);
                  fill(*out.mutable_recover_task()->mutable_handle(), one.handle);
                  *out.mutable_recover_task()->mutable_task() = *one.task;
              },
              [&](const client::StopTask& one) {
                  fill(*out.mutable_stop_task()->mutable_key(), one.key);
                  fill(*out.mutable_stop_task()->mutable_handle(), one.handle);
                  out.mutable_stop_task()->set_signal(one.signal);
                  out.mutable_stop_task()->set_kill_timeout(one.kill_timeout.count());
              },
              [&](const client::DestroyTask& one) {
                  fill(*out.mutable_destroy_task()->mutable_key(), one.key);
                  fill(*out.mutable_destroy_task()->mutable_handle(), one.handle);
              },
              [&](const client::SignalTasks& one) { fill(*out.mutable_signal_tasks(), one); },
              [&](const client::RunSetupStep& one) { fill(*out.mutable_run_setup_step(), one); },
              [&](const client::CancelSetup& one) { fill(*out.mutable_cancel_setup(), one.key); },
              [&](const client::FetchIdentity& one) { fill(*out.mutable_fetch_identity(), one); },
              [&](const client::RunVolumePlugin& one) {
                  *out.mutable_run_volume_plugin()->mutable_volume() = *one.volume;
                  out.mutable_run_volume_plugin()->set_deletes(one.deletes);
              },
              [&](const client::CallCsiPlugin& one) { fill(*out.mutable_call_csi_plugin(), one); },
              [&](const client::SupervisePlugin& one) {
                  fill(*out.mutable_supervise_plugin(), one);
              },
              [&](const client::RunScripts& one) { fill(*out.mutable_run_scripts(), one); },
              [&](const client::AnnounceServices& one) {
                  fill(*out.mutable_announce_services(), one);
              },
              [&](const client::RunProbe& one) { fill(*out.mutable_run_probe(), one); },
              [&](const client::Answer& one) {
                  out.mutable_answer()->set_ask(one.ask.value());
                  if (!one.refusal) return;
                  out.mutable_answer()->set_code(static_cast<std::uint32_t>(one.refusal->code));
                  out.mutable_answer()->set_refusal(one.refusal->message);
              },
              [&](const client::Report& one) {
                  out.mutable_report()->set_severity(static_cast<std::uint32_t>(one.severity));
                  out.mutable_report()->set_text(one.text);
              }},
        effect);
}

void fill(wire::AllocationStatus& out, const client::AllocationSummary& summary) {
    out.set_id(summary.id.raw());
    out.set_name(summary.name);
    out.set_client_status(summary.client_status);
    out.set_client_description(summary.client_description);
    out.set_stopping(summary.stopping);
    for (const client::TaskSummary& task : summary.tasks) {
        wire::TaskStatus& to = *out.add_tasks();
        to.set_name(task.name);
        if (task.state) *to.mutable_state() = *task.state;
        to.set_attempt(task.attempt);
        to.set_process_expected(task.process_expected);
    }
}

tl::unexpected<Error> no_state() {
    return fail(Errc::unsupported, "a node agent has no replicated state to look at");
}

client::Config to_config(const wire::ClientConfig& from) {
    client::Config config;
    config.node = std::make_shared<const schema::Node>(from.node());
    if (!from.region().empty()) config.region = from.region();
    config.alloc_dir = from.alloc_dir();
    config.runs_checks = from.runs_checks();
    for (const auto& pair : from.host_environment()) {
        config.host_environment[pair.key()] = pair.value();
    }
    for (const std::string& driver : from.host_environment_drivers()) {
        config.host_environment_drivers.insert(driver);
    }
    return config;
}

}  // namespace

Result<ClientAdaptor> ClientAdaptor::create(const wire::Create& from, wire::Created&) {
    if (auto sound = check_time(Instant{}, from.now(), 0); !sound) {
        return tl::unexpected{sound.error()};
    }
    std::vector<std::pair<std::string, std::string>> durable;
    for (const wire::Record& record : from.client_disk()) {
        if (!durable.empty() && record.key() <= durable.back().first) {
            return fail(Errc::invalid_argument, "client_disk is not in key order");
        }
        durable.emplace_back(record.key(), record.value());
    }
    const Instant now{Duration{from.now()}};
    client::Config config = to_config(from.client());
    if (auto done = read_settings(from.client(), config); !done) {
        return tl::unexpected{done.error()};
    }
    auto engine =
        client::Client::restore(std::move(config), std::move(durable), now, Prng{from.seed()});
    if (!engine) return tl::unexpected{engine.error()};
    return ClientAdaptor{std::move(*engine), now};
}

Result<void> ClientAdaptor::step(const wire::Inputs& inputs, Outcome& outcome) {
    if (auto sound = check_time(now_, inputs.now(), inputs.wall()); !sound) return sound;
    if (!inputs.server().empty()) {
        return fail(Errc::invalid_argument, "this engine is a node agent, not a server");
    }
    std::vector<client::Input> batch;
    for (const wire::ClientInput& input : inputs.client()) {
        if (auto known = to_input(input)) batch.push_back(std::move(*known));
    }
    now_ = Instant{Duration{inputs.now()}};
    std::vector<client::Effect> effects;
    engine_.step(now_, WallTime{inputs.wall()}, batch, effects);
    for (const client::Effect& effect : effects) fill(*outcome.effects.add_client(), effect);
    return {};
}

Result<wire::Digest> ClientAdaptor::digest() const { return no_state(); }
Result<View> ClientAdaptor::view() const { return no_state(); }

wire::Status ClientAdaptor::status() const {
    wire::Status status;
    status.set_registered(engine_.registered());
    status.set_refuses_starts(engine_.refuses_starts());
    for (const client::AllocationSummary& one : engine_.allocations()) {
        fill(*status.add_allocations(), one);
    }
    return status;
}

}  // namespace drover::host
