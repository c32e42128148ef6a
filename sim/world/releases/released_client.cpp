#include "sim/world/releases/released_client.hpp"

#include <utility>

#include "engine/base/match.hpp"
#include "engine/client/records/shared_job.hpp"
#include "engine/client/service_instance.hpp"
#include "engine/host/settings.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/state/types.hpp"
#include "sim/world/releases/wire_bytes.hpp"

namespace drover::sim {
namespace {

void fill(wire::TaskKey& out, const client::TaskKey& key) {
    out.set_allocation(key.allocation.raw());
    out.set_task(key.task);
    out.set_attempt(key.attempt);
}

client::TaskKey key_of(const wire::TaskKey& from) {
    return {state::to_uuid(from.allocation()), from.task(), from.attempt()};
}

client::TaskHandle handle_of(const wire::TaskHandle& from) {
    return {from.driver(), from.opaque()};
}

void fill_failure(wire::ClientInput::Failure& out, const client::TaskKey& key,
                  const std::string& reason) {
    fill(*out.mutable_key(), key);
    out.set_reason(reason);
}

void fill(wire::ClientInput::Wish& out, std::uint64_t ask, const Uuid& allocation,
          const std::string& task) {
    out.set_ask(ask);
    out.set_allocation(allocation.raw());
    out.set_task(task);
}

void fill(wire::ClientInput::DataNews& out, const Uuid& allocation, std::uint64_t bytes,
          const std::string& reason) {
    out.set_allocation(allocation.raw());
    out.set_bytes(bytes);
    out.set_reason(reason);
}

void fill(wire::ClientInput::IdentityFetched& out, const client::IdentityFetched& token) {
    fill(*out.mutable_key(), token.key);
    out.set_name(token.name);
    out.set_received(token.received.value());
    if (token.lifetime) out.set_lifetime(token.lifetime->count());
}

void fill(wire::ClientInput::IdentityFetchFailed& out, const client::IdentityFetchFailed& failure) {
    fill(*out.mutable_key(), failure.key);
    out.set_name(failure.name);
    out.set_code(static_cast<std::uint32_t>(failure.error.code));
    out.set_reason(failure.error.message);
}

void fill_completion(wire::ClientInput& out, const client::Input& input) {
    std::visit(
        Match{
            [&](const client::TaskDestroyed& one) { fill(*out.mutable_task_destroyed(), one.key); },
            [&](const client::NetworkEnded& one) { out.set_network_ended(one.allocation.raw()); },
            [&](const client::GroundDestroyed& one) {
                out.set_allocation_directory_destroyed(one.allocation.raw());
            },
            [&](const client::SetupStepEnded& one) {
                fill(*out.mutable_setup_step_ended()->mutable_key(), one.key);
                out.mutable_setup_step_ended()->set_step(static_cast<std::uint32_t>(one.step));
            },
            [&](const client::IdentityFetched& one) { fill(*out.mutable_identity_fetched(), one); },
            [&](const client::IdentityFetchFailed& one) {
                fill(*out.mutable_identity_fetch_failed(), one);
            },
            [&](const client::VolumePluginEnded& one) {
                auto& ended = *out.mutable_volume_plugin_ended();
                ended.set_volume(one.volume.raw());
                ended.set_path(one.path);
                ended.set_bytes(one.bytes);
                ended.set_error(one.error);
            },
            [&](const client::CsiCallEnded& one) {
                auto& ended = *out.mutable_csi_call_ended();
                ended.set_call(one.call);
                ended.set_code(static_cast<std::uint32_t>(one.status.code));
                ended.set_message(one.status.message);
                ended.set_response(one.response);
                ended.set_path(static_cast<std::uint32_t>(one.path));
            },
            [&](const client::PluginObserved& one) {
                out.mutable_plugin_observed()->set_name(one.name);
                out.mutable_plugin_observed()->set_state(static_cast<std::uint32_t>(one.state));
                out.mutable_plugin_observed()->set_reason(one.reason);
            },
            [&](const client::ScriptEnded& one) {
                fill(*out.mutable_script_ended()->mutable_key(), one.key);
                *out.mutable_script_ended()->mutable_script() = *one.script;
                out.mutable_script_ended()->set_failure(one.failure);
            },
            [](const auto&) {}},
        input);
}

void fill_operator_request(wire::ClientInput& out, const client::Input& input) {
    std::visit(
        Match{[&](const client::RestartAsked& one) {
                  fill(*out.mutable_restart_asked(), one.ask.value(), one.allocation, one.task);
                  out.mutable_restart_asked()->set_all_tasks(one.all_tasks);
              },
              [&](const client::SignalAsked& one) {
                  fill(*out.mutable_signal_asked(), one.ask.value(), one.allocation, one.task);
                  out.mutable_signal_asked()->set_signal(one.signal);
              },
              [&](const client::GarbageAsked& one) {
                  out.mutable_garbage_asked()->set_ask(one.ask.value());
                  if (one.allocation)
                      out.mutable_garbage_asked()->set_allocation(one.allocation->raw());
              },
              [&](const client::HoursAsked& one) {
                  auto& pause = *out.mutable_pause_asked();
                  pause.set_ask(one.ask.value());
                  pause.set_allocation(one.allocation.raw());
                  pause.set_task(one.task);
                  pause.set_state(static_cast<std::uint32_t>(one.wish));
              },
              [&](const client::NodeIdentityAsked& one) {
                  out.mutable_node_identity_asked()->set_ask(one.ask.value());
                  out.mutable_node_identity_asked()->set_renews(one.renews);
              },
              [&](const client::AbandonClusterAsked& one) {
                  out.set_abandon_cluster_asked(one.ask.value());
              },
              [](const auto&) {}},
        input);
}

void fill_migration_event(wire::ClientInput& out, const client::Input& input) {
    if (const auto* one = std::get_if<client::DataFetched>(&input)) {
        fill(*out.mutable_data_fetched(), one->allocation, one->bytes, one->remark);
    } else if (const auto* failed = std::get_if<client::DataFetchFailed>(&input)) {
        fill(*out.mutable_data_fetch_failed(), failed->allocation, 0, failed->reason);
        out.mutable_data_fetch_failed()->set_for_good(failed->for_good);
    } else if (const auto* progress = std::get_if<client::DataProgress>(&input)) {
        fill(*out.mutable_data_progress(), progress->allocation, progress->bytes, "");
    }
}

void fill(wire::ClientInput::TaskExited& out, const client::TaskExited& exit) {
    fill(*out.mutable_key(), exit.key);
    out.set_exit_code(exit.status.exit_code);
    out.set_signal(exit.status.signal);
    out.set_out_of_memory(exit.status.out_of_memory);
    out.set_error(exit.status.error);
}

void fill(wire::ClientInput::TaskFilesChanged& out, const client::TaskFilesChanged& change) {
    fill(*out.mutable_key(), change.key);
    out.set_splay(change.splay.count());
    out.set_restart(change.restart);
    for (const std::string& signal : change.signals) out.add_signals(signal);
    for (const client::ScriptPtr& script : change.scripts) *out.add_scripts() = *script;
    out.set_is_of_identity(change.is_of_identity);
    out.set_rolling(change.rolling);
    out.set_reason(change.reason);
}

void fill(wire::ClientInput::ProbeEnded& out, const client::ProbeEnded& probe) {
    out.mutable_key()->set_allocation(probe.key.allocation.raw());
    out.mutable_key()->set_check(probe.key.check);
    out.mutable_key()->set_number(probe.key.number);
    out.set_outcome(static_cast<std::uint32_t>(probe.result.outcome));
    out.set_status_code(probe.result.status_code);
    out.set_output(probe.result.output);
}

void fill(wire::ClientInput::DisksMeasured& out, const client::DisksMeasured& disks) {
    out.set_used_percent(disks.used_percent);
    out.set_inodes_percent(disks.inodes_percent);
    for (const auto& [allocation, bytes] : disks.bytes) {
        auto& use = *out.add_allocations();
        use.set_allocation(allocation.raw());
        use.set_bytes(bytes);
    }
}

void fill(wire::ClientInput::DiskSpaceMeasured& out, const client::DiskSpaceMeasured& measured) {
    for (const client::DiskSpace& disk : measured.disks) {
        auto& one = *out.add_disks();
        one.set_path(disk.path);
        one.set_free_bytes(disk.free_bytes);
        one.set_total_bytes(disk.total_bytes);
        one.set_free_inodes(disk.free_inodes);
        one.set_total_inodes(disk.total_inodes);
    }
}

// An input that has no field in the wire format is left empty, and the loaded engine ignores it.
void fill(wire::ClientInput& out, const client::Input& input) {
    std::visit(
        Match{
            [&](const client::TimePassed&) { out.mutable_time_passed(); },
            [&](const client::ResponseReceived& one) {
                out.mutable_response_received()->set_ticket(one.ticket.value());
                *out.mutable_response_received()->mutable_response() = *one.response;
            },
            [&](const client::RequestFailed& one) {
                out.mutable_request_failed()->set_id(one.ticket.value());
                out.mutable_request_failed()->set_reason(one.reason);
            },
            [&](const client::GroundPrepared& one) {
                if (!one.network) return out.set_allocation_directory_built(one.allocation.raw());
                out.mutable_ground_prepared()->set_allocation(one.allocation.raw());
                *out.mutable_ground_prepared()->mutable_network() = *one.network;
            },
            [&](const client::GroundFailed& one) {
                out.mutable_allocation_directory_failed()->set_allocation(one.allocation.raw());
                out.mutable_allocation_directory_failed()->set_reason(one.reason);
            },
            [&](const client::TaskStarted& one) {
                fill(*out.mutable_task_started()->mutable_key(), one.key);
                out.mutable_task_started()->mutable_handle()->set_driver(one.handle.driver);
                out.mutable_task_started()->mutable_handle()->set_opaque(one.handle.opaque);
            },
            [&](const client::TaskStartFailed& one) {
                fill_failure(*out.mutable_task_start_failed(), one.key, one.reason);
                out.mutable_task_start_failed()->set_recoverable(one.recoverable);
            },
            [&](const client::TaskExited& one) { fill(*out.mutable_task_exited(), one); },
            [&](const client::TaskRecovered& one) { fill(*out.mutable_task_recovered(), one.key); },
            [&](const client::TaskRecoveryFailed& one) {
                fill_failure(*out.mutable_task_recovery_failed(), one.key, one.reason);
            },
            [&](const client::StateWritten& one) { out.set_state_written(one.write.value()); },
            [&](const client::StateWriteFailed& one) {
                out.mutable_state_write_failed()->set_id(one.write.value());
                out.mutable_state_write_failed()->set_reason(one.reason);
            },
            [&](const client::NodeChanged& one) { *out.mutable_node_changed() = *one.node; },
            [&](const client::TaskProgress& one) {
                fill_failure(*out.mutable_task_progress(), one.key, one.message);
            },
            [&](const client::TaskFilesChanged& one) {
                fill(*out.mutable_task_files_changed(), one);
            },
            [&](const client::ProbeEnded& one) { fill(*out.mutable_probe_ended(), one); },
            [&](const client::DisksMeasured& one) { fill(*out.mutable_disks_measured(), one); },
            [&](const client::DiskSpaceMeasured& one) {
                fill(*out.mutable_disk_space_measured(), one);
            },
            [&](const auto&) {
                fill_migration_event(out, input);
                fill_completion(out, input);
                fill_operator_request(out, input);
            }},
        input);
}

client::WriteState write_of(const wire::ClientEffect::WriteState& from) {
    client::WriteState write{client::StateWriteId{from.write()}, {}};
    for (const wire::Change& change : from.changes()) {
        if (change.has_put()) {
            write.changes.emplace_back(change.put().key(),
                                       std::make_shared<const std::string>(change.put().value()));
        } else {
            write.changes.emplace_back(change.erase(), nullptr);
        }
    }
    return write;
}

client::PrepareGround ground_of(const wire::ClientEffect::Directory& from) {
    client::PrepareGround ground;
    ground.allocation = state::to_uuid(from.allocation());
    ground.tasks.assign(from.tasks().begin(), from.tasks().end());
    if (from.has_placed())
        ground.placed = std::make_shared<const schema::Allocation>(from.placed());
    if (from.has_network())
        ground.network = std::make_shared<const schema::NetworkResource>(from.network());
    ground.heir_of = Uuid::from_raw(from.heir_of());
    return ground;
}

client::StartTask start_of(const wire::ClientEffect::StartTask& from) {
    client::StartTask start;
    start.key = key_of(from.key());
    auto allocation = std::make_shared<schema::Allocation>(from.allocation());
    start.job = std::make_shared<const client::SharedJob>(allocation->job());
    allocation->clear_job();
    start.allocation = std::move(allocation);
    start.task = std::make_shared<const schema::Task>(from.task());
    for (const auto& pair : from.environment())
        start.environment.emplace_back(pair.key(), pair.value());
    if (from.has_payload()) start.payload = from.payload();
    start.keeps_templates = from.keeps_templates();
    return start;
}

client::RunProbe probe_of(const wire::ClientEffect::RunProbe& from) {
    const client::ProbeKey key{state::to_uuid(from.key().allocation()), from.key().check(),
                               from.key().number()};
    return {key, std::make_shared<const client::CheckTarget>(client::CheckTarget{
                     key.allocation, key.check, from.instance_id(), from.service(), from.group(),
                     from.owner(), from.task(), from.check(), from.address(), from.port()})};
}

client::RunSetupStep setup_step_of(const wire::ClientEffect::RunSetupStep& from) {
    return {static_cast<client::SetupStep>(from.step()),
            std::make_shared<const client::StartTask>(start_of(from.start())),
            {from.identities().begin(), from.identities().end()}};
}

client::FetchIdentity identity_fetch_of(const wire::ClientEffect::FetchIdentity& from) {
    client::FetchIdentity fetch{static_cast<client::FetchIdentity::Kind>(from.kind()),
                                key_of(from.key()), nullptr, from.driver()};
    if (from.has_identity())
        fetch.identity = std::make_shared<const schema::WorkloadIdentity>(from.identity());
    return fetch;
}

client::SignalTasks signal_of(const wire::ClientEffect::SignalTasks& from) {
    client::SignalTasks signal{client::AskId{from.ask()}, from.signal(), {}};
    for (const auto& task : from.tasks())
        signal.tasks.emplace_back(key_of(task.key()), handle_of(task.handle()));
    return signal;
}

client::RunScripts scripts_of(const wire::ClientEffect::RunScripts& from) {
    client::RunScripts run{key_of(from.key()), handle_of(from.handle()), {}};
    for (const auto& script : from.scripts())
        run.scripts.push_back(std::make_shared<const schema::ChangeScript>(script));
    return run;
}

client::Answer answer_of(const wire::ClientEffect::Answer& from) {
    if (from.code() == 0) return {client::AskId{from.ask()}, std::nullopt};
    return {client::AskId{from.ask()}, Error{static_cast<Errc>(from.code()), from.refusal()}};
}

// Returns the effects that concern one task's setup, or an operator's request.
std::optional<client::Effect> task_effect_of(const wire::ClientEffect& effect) {
    using Kind = wire::ClientEffect;
    switch (effect.kind_case()) {
        case Kind::kRunSetupStep:
            return setup_step_of(effect.run_setup_step());
        case Kind::kRunVolumePlugin:
            return client::RunVolumePlugin{
                std::make_shared<const schema::HostVolume>(effect.run_volume_plugin().volume()),
                effect.run_volume_plugin().deletes()};
        case Kind::kCallCsiPlugin: {
            const auto& one = effect.call_csi_plugin();
            return client::CallCsiPlugin{
                one.call(),    key_of(one.plugin()),
                one.socket(),  one.method(),
                one.request(), Duration{one.timeout_ns()},
                one.creates(), {one.removes().begin(), one.removes().end()},
                one.inspects()};
        }
        case Kind::kSupervisePlugin:
            return client::SupervisePlugin{effect.supervise_plugin().name(),
                                           effect.supervise_plugin().restarts()};
        case Kind::kCancelSetup:
            return client::CancelSetup{key_of(effect.cancel_setup())};
        case Kind::kFetchIdentity:
            return identity_fetch_of(effect.fetch_identity());
        case Kind::kSignalTasks:
            return signal_of(effect.signal_tasks());
        case Kind::kRunScripts:
            return scripts_of(effect.run_scripts());
        case Kind::kAnswer:
            return answer_of(effect.answer());
        default:
            return std::nullopt;
    }
}

std::optional<client::Effect> effect_of(const wire::ClientEffect& effect) {
    using Kind = wire::ClientEffect;
    switch (effect.kind_case()) {
        case Kind::kSendRequest:
            return client::SendRequest{
                client::Ticket{effect.send_request().ticket()},
                std::make_shared<const schema::Request>(effect.send_request().request())};
        case Kind::kWriteState:
            return write_of(effect.write_state());
        case Kind::kBuildAllocationDirectory:
            return ground_of(effect.build_allocation_directory());
        case Kind::kDestroyAllocationDirectory:
            return client::DestroyGround{state::to_uuid(effect.destroy_allocation_directory())};
        case Kind::kFetchData:
            return client::FetchData{state::to_uuid(effect.fetch_data().allocation()),
                                     state::to_uuid(effect.fetch_data().previous()),
                                     state::to_uuid(effect.fetch_data().node())};
        case Kind::kAbandonData:
            return client::AbandonData{state::to_uuid(effect.abandon_data())};
        case Kind::kEndNetwork:
            return client::EndNetwork{state::to_uuid(effect.end_network())};
        case Kind::kStartTask:
            return start_of(effect.start_task());
        case Kind::kRecoverTask:
            return client::RecoverTask{
                key_of(effect.recover_task().key()), handle_of(effect.recover_task().handle()),
                std::make_shared<const schema::Task>(effect.recover_task().task())};
        case Kind::kStopTask:
            return client::StopTask{
                key_of(effect.stop_task().key()), handle_of(effect.stop_task().handle()),
                effect.stop_task().signal(), Duration{effect.stop_task().kill_timeout()}};
        case Kind::kDestroyTask:
            return client::DestroyTask{key_of(effect.destroy_task().key()),
                                       handle_of(effect.destroy_task().handle())};
        case Kind::kReport:
            return client::Report{static_cast<client::Severity>(effect.report().severity()),
                                  effect.report().text()};
        case Kind::kRunProbe:
            return probe_of(effect.run_probe());
        default:
            return task_effect_of(effect);
    }
}

}  // namespace

Result<ReleasedClient> ReleasedClient::create(
    const drover_engine_table& table, const client::Config& config,
    const std::vector<std::pair<std::string, std::string>>& durable, Instant now,
    std::uint64_t seed) {
    wire::Create create;
    create.set_now(now.time_since_epoch().count());
    create.set_seed(seed);
    *create.mutable_client()->mutable_node() = *config.node;
    create.mutable_client()->set_alloc_dir(config.alloc_dir);
    create.mutable_client()->set_runs_checks(config.runs_checks);
    host::write_settings(config, *create.mutable_client());
    for (const auto& [key, value] : durable) {
        auto& record = *create.add_client_disk();
        record.set_key(key);
        record.set_value(value);
    }
    wire::Created created;
    auto engine = EngineHandle::create(table, DROVER_CLIENT, create, created);
    if (!engine) return tl::unexpected{engine.error()};
    return ReleasedClient{std::move(*engine)};
}

void ReleasedClient::step(Instant now, WallTime wall, const std::vector<client::Input>& inputs,
                          std::vector<client::Effect>& effects) {
    wire::Inputs wire_inputs;
    wire_inputs.set_now(now.time_since_epoch().count());
    wire_inputs.set_wall(wall.value());
    for (const auto& input : inputs) fill(*wire_inputs.add_client(), input);
    EngineStep step{engine_, wire_inputs};
    for (const auto& effect : step.effects().client()) {
        if (auto known = effect_of(effect)) effects.push_back(std::move(*known));
    }
}

std::vector<client::AllocationSummary> ReleasedClient::allocations() const {
    std::vector<client::AllocationSummary> list;
    const wire::Status status = engine_.status();
    for (const auto& one : status.allocations()) {
        client::AllocationSummary summary;
        summary.id = state::to_uuid(one.id());
        summary.name = one.name();
        summary.client_status = one.client_status();
        summary.stopping = one.stopping();
        for (const auto& task : one.tasks()) {
            summary.tasks.push_back({task.name(),
                                     std::make_shared<const schema::TaskState>(task.state()),
                                     task.attempt(), task.process_expected()});
        }
        list.push_back(std::move(summary));
    }
    return list;
}

}  // namespace drover::sim
