#include "agent/client/client_host.hpp"

#include <utility>

#include "agent/client/checks/prober.hpp"
#include "agent/client/consul_vault/consul_vault.hpp"
#include "agent/client/disk/disk_reserve.hpp"
#include "agent/client/disk/unclaimed_folders.hpp"
#include "agent/client/fingerprint/parallel_probes.hpp"
#include "agent/client/identity/introduction.hpp"
#include "agent/client/prestart.hpp"
#include "agent/client/recovery/abandoned_tasks.hpp"
#include "agent/client/recovery/adopted_tasks.hpp"
#include "agent/client/secret_plugins.hpp"
#include "agent/client/task_dir/crash_log.hpp"
#include "agent/client/task_manager.hpp"
#include "agent/client/volumes/volume_plugins.hpp"
#include "agent/log/log.hpp"
#include "drivers/shared/cgroup/cgroup.hpp"
#include "drivers/shared/os/host_environment.hpp"
#include "drivers/shared/plugin/driver_kind.hpp"
#include "engine/base/match.hpp"
#include "engine/client/records/records.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/request.pb.h"
#include "io/disk/durable_file.hpp"
#include "io/os/process.hpp"
#include "io/runtime/clock.hpp"
#include "io/time_zones/time_zones.hpp"

namespace drover::agent {

ClientHost::ClientHost(Config config, AskServer ask, Migrations::Open open_data)
    : config_{std::move(config)},
      ask_{std::move(ask)},
      store_{config_.client_dir() + "/state", engine_, work_},
      node_{config_, drivers_, engine_, work_},
      directories_{config_, std::move(open_data), meter_, engine_, work_},
      running_{drivers_} {
    drivers_ = drivers::DriverRegistry::with_builtin(config_.client.drivers);
    add_adopted_driver(drivers_);
    for (const auto& name : drivers_.names()) {
        if (!config_.client.offers_driver(name)) drivers_.withhold(name);
        for (const std::string& warning : drivers_.find(name)->warnings())
            log(LogLevel::warn, "client", "plugin \"" + name + "\": " + warning);
    }
}

Result<std::unique_ptr<ClientHost>> ClientHost::start(const Config& config,
                                                      const std::string& http_address,
                                                      AskServer ask, Migrations::Open open_data) {
    std::unique_ptr<ClientHost> host{new ClientHost{config, std::move(ask), std::move(open_data)}};
    if (auto prepared = host->prepare(http_address); !prepared)
        return tl::unexpected{prepared.error()};
    if (auto restored = host->restore(); !restored) return tl::unexpected{restored.error()};
    return host;
}

ClientHost::~ClientHost() {
    disk_watch_.reset();
    if (setups_) setups_->stop();
    commands_.stop();
    engine_.stop();
    prober_.reset();
    directories_.end_migrations();
    if (tasks_) tasks_->cancel_starts();
    plugins_.stop(!config_.dev_mode);
    work_.stop();
    csi_calls_.stop();
    if (config_.dev_mode) {
        running_.destroy_all();
        directories_.end_all_networks();
    }
    if (external_ && config_.dev_mode) external_->leave();
    if (external_) external_->stop();
    store_.close();
    drivers_ = drivers::DriverRegistry{};  // no exit is reported once they are gone; tasks run on
}

Result<void> ClientHost::prepare(const std::string& http_address) {
    for (const auto& directory : {config_.client_dir(), config_.alloc_dir()}) {
        if (auto made = io::make_directories(directory); !made)
            return fail(Errc::internal, directory + ": cannot be created: " + made.error().message);
    }
    if (auto opened = store_.open(); !opened) return opened;
    // A node that may hold allocations tells all that they ask for from its first word on. A new
    // one is of use before it has run programs to learn their versions.
    const Result<bool> has_state = store_.has_records();
    if (!has_state) return tl::unexpected{has_state.error()};
    using Which = ParallelProbes::Which;
    ParallelProbes questions{config_.client.network.plugin_path, drivers_,
                             *has_state ? Which::all : Which::quick};
    if (const auto usable = drivers::CgroupTree{config_.client.cgroup_parent}.check(); !usable) {
        log(LogLevel::warn, "client",
            "nothing limits what tasks use of processors and memory: " + usable.error().message);
        config_.client.cgroup_parent.clear();
    }
    if (auto found = node_.fingerprint(http_address, questions, *has_state); !found) return found;
    for (const auto& name : drivers_.names()) drivers_.find(name)->serve_node(node_.id().text());
    plugins_.load(config_, node_.initial(), drivers_);
    plugins_.describe(node_.initial());
    prober_ = std::make_unique<Prober>(std::bind_front(&RunningTasks::exec, &running_));
    if (auto found = prepare_external(); !found) return found;
    PrestartConfig rules;
    rules.ask_server = ask_own_cluster();
    rules.external = external_.get();
    rules.secret_plugins = secret_plugins_of(config_);
    rules.alloc_dir = config_.alloc_dir();
    rules.client_dir = config_.client_dir();
    rules.csi_dir = volumes::csi_directory(config_.data_dir);
    rules.mounts_secrets = os::is_root();
    rules.fetch_dir = config_.data_dir + "/artifacts";
    rules.templates = config_.client.templates;
    rules.artifacts = config_.client.artifacts;
    rules.artifacts.uses_instance_role =
        config_.cloud == "aws" && std::getenv("AWS_ACCESS_KEY_ID") == nullptr;
    rules.host_volumes = config_.client.host_volumes;
    for (const auto& name : drivers_.names())
        rules.isolations[name] = drivers_.find(name)->capabilities().isolation;
    setups_ = std::make_unique<Prestart>(
        std::move(rules), [this] { return node_.current(); }, config_.region,
        [this](client::TaskFilesChanged change) { engine_.deliver(std::move(change)); });
    tasks_ =
        std::make_unique<TaskManager>(config_, node_, drivers_, plugins_, directories_.networks(),
                                      *setups_, running_, task_sockets_, engine_, work_);
    return {};
}

Result<void> ClientHost::restore() {
    ClientStore::Records durable;
    if (auto read = store_.read_into(durable); !read) return read;
    std::set<std::string> allocations;
    for (const auto& [key, value] : durable) {
        meter_.stored(key, true);
        if (const auto id = client::records::allocation_of(key)) allocations.insert(id->text());
    }
    end_abandoned_tasks(durable, config_.alloc_dir(), work_);
    // An agent that has lost its state cannot tell which folders are still wanted: it removes none.
    if (durable.empty()) mark_unclaimed_folders(config_.alloc_dir());
    const auto seed = io::entropy_seed();
    if (!seed) return tl::unexpected{seed.error()};
    client::Config engine;
    engine.node = node_.current();
    engine.region = config_.region;
    engine.alloc_dir = config_.alloc_dir();
    engine.csi_dir = volumes::csi_directory(config_.data_dir);
    for (auto& [name, value] : drivers::host_environment(config_.client.environment_denylist()))
        engine.host_environment.emplace(name, std::move(value));
    for (const auto& kind : drivers::driver_kinds()) {
        if (kind.inherits_environment) engine.host_environment_drivers.emplace(kind.name);
    }
    for (const auto& name : drivers_.names()) {
        if (drivers_.find(name)->capabilities().isolation != "none") {
            engine.own_root_drivers.insert(name);
        } else if (drivers::find_driver_kind(name) == nullptr) {
            engine.host_environment_drivers.insert(name);
        }
    }
    engine.ended_max = config_.client.gc_max_allocs;
    engine.disk_percent_max = config_.client.gc_disk_usage_threshold;
    engine.inodes_percent_max = config_.client.gc_inode_usage_threshold;
    engine.removed_at_once = config_.client.gc_parallel_destroys;
    engine.runs_checks = engine.confirms_cleanups = engine.runs_setup_steps = true;
    directories_.find_leftovers(engine);
    if (durable.empty()) engine.found_directories.clear();
    engine.zones = io::time_zones();
    engine.kill_timeout_max = config_.client.max_kill_timeout;
    engine.registration_retry = config_.client.join.retry_interval;
    engine.crashes = open_crash_log(config_.client_dir());
    engine.on_allocation = attribute_crashes_to;
    io::recording::ClientStart start{std::move(engine), std::move(durable), io::now(), *seed};
    auto restored = start_recorded(config_, std::move(start));
    if (!restored) return tl::unexpected{restored.error()};
    engine_.create(std::move(*restored), std::bind_front(&ClientHost::perform, this));
    begin_external(std::move(allocations));
    // Before the first step, so that the first registration says whether a disk is full.
    disk_watch_ = std::make_unique<DiskWatch>(
        config_.alloc_dir(), config_.client.gc_interval,
        [this](client::DisksMeasured measured) {
            engine_.deliver(std::move(measured));
            work_.deliver([this] { node_.refresh_runtimes(); });
        },
        DiskWatch::Space{{config_.client_dir(), config_.alloc_dir()}, on_space_measured()});
    plugins_.start([this](client::PluginObserved one) { engine_.deliver(std::move(one)); },
                   [this] { work_.deliver([this] { describe_plugins(); }); });
    engine_.start();
    return {};
}

// The disk watch calls this every five seconds. Every second call also checks the node's networks.
std::function<void(client::DiskSpaceMeasured)> ClientHost::on_space_measured() {
    return [this, is_due = true](client::DiskSpaceMeasured measured) mutable {
        engine_.deliver(std::move(measured));
        if (!config_.dev_mode) fill_disk_reserve(config_.client_dir());
        is_due = !is_due;
        if (!is_due) return;
        work_.deliver([this] {
            directories_.restore_firewall();
            node_.retry_network_plugins();
        });
    };
}

void ClientHost::run_volume_plugin(const client::RunVolumePlugin& effect) {
    work_.deliver(ElasticPool::Lane::general, "host volumes", [this, effect] {
        engine_.deliver(volumes::run_plugin(volumes::Directories{config_}, effect));
    });
}

void ClientHost::call_csi_plugin(const client::CallCsiPlugin& effect) {
    work_.deliver(ElasticPool::Lane::general, effect.socket, [this, effect] {
        csi_calls_.start(effect,
                         [this](client::CsiCallEnded one) { engine_.deliver(std::move(one)); });
    });
}

void ClientHost::supervise_plugin(const client::SupervisePlugin& effect) {
    work_.deliver(ElasticPool::Lane::urgent, "plugins", [this, effect] {
        engine_.deliver(plugins_.supervise(effect));
        describe_plugins();
    });
}

void ClientHost::describe_plugins() {
    node_.update([&](schema::Node& node) { plugins_.describe(node); });
}

std::unique_ptr<ExecStream> ClientHost::run(ExecRequest request, CommandReceiver receiver) {
    return commands_.run(
        [this, request = std::move(request)](
            drivers::ExecReceiver output) -> Result<std::unique_ptr<drivers::ExecSession>> {
            if (config_.client.disable_remote_exec)
                return fail(Errc::permission_denied,
                            "node " + node_.name() +
                                " does not allow exec in its tasks: disable_remote_exec is "
                                "set in its agent's client block");
            return running_.exec(request.allocation, request.task, {request.arguments, request.tty},
                                 std::move(output));
        },
        std::move(receiver));
}

// ---- effects

void ClientHost::perform(client::Client& engine, std::vector<client::Effect>& effects) {
    registered_ = engine.registered();
    meter_.stepped(engine.conditions());
    if (registered_) node_.complete_in_background();
    for (auto& effect : effects) carry_out(effect);
}

void ClientHost::carry_out(client::Effect& effect) {
    std::visit(Match{[&](client::SendRequest& one) { send_request(one); },
                     [&](client::WriteState& one) {
                         for (const auto& [key, value] : one.changes)
                             meter_.stored(key, value != nullptr);
                         store_.write(one);
                     },
                     [&](client::FetchData& one) { directories_.fetch_data(one); },
                     [&](client::AbandonData& one) { directories_.abandon_data(one); },
                     [&](client::PrepareGround& one) { directories_.build(one); },
                     [&](client::EndNetwork& one) { directories_.end_network(one); },
                     [&](client::DestroyGround& one) { directories_.destroy(one, *setups_); },
                     [&](client::RunSetupStep& one) { tasks_->run_setup_step(std::move(one)); },
                     [&](client::CancelSetup& one) { tasks_->cancel_setup(one); },
                     [&](client::FetchIdentity& one) { fetch_identity(one); },
                     [&](client::RunVolumePlugin& one) { run_volume_plugin(one); },
                     [&](client::CallCsiPlugin& one) { call_csi_plugin(one); },
                     [&](client::SupervisePlugin& one) { supervise_plugin(one); },
                     [&](client::StartTask& one) { tasks_->start(std::move(one)); },
                     [&](client::RecoverTask& one) { tasks_->recover(one); },
                     [&](client::StopTask& one) { tasks_->stop(one); },
                     [&](client::DestroyTask& one) { tasks_->destroy(one); },
                     [&](client::SignalTasks& one) { tasks_->signal(one); },
                     [&](client::RunScripts& one) { tasks_->run_scripts(one); },
                     [&](client::RunProbe& one) { run_probe(std::move(one)); },
                     [&](client::AnnounceServices& one) { external_->announce(std::move(one)); },
                     [&](client::Answer& one) { engine_.answer(one.ask, std::move(one.refusal)); },
                     [&](client::Report& one) { log(level_of(one.severity), "client", one.text); }},
               effect);
}

void ClientHost::send_request(const client::SendRequest& effect) {
    const auto measure = engine_.on_engine_thread(
        [this](const ResponsePtr& response, const std::string&) { meter_.answered(*response); });
    ask_(with_introduction(effect.request, config_), Duration{effect.request->timeout_ns()},
         [deliver = engine_.input_sink(), measure, ticket = effect.ticket](
             const ResponsePtr& response, std::string reason) {
             if (!response) return deliver(client::RequestFailed{ticket, std::move(reason)});
             if (response->node_written().heartbeat_ttl_ns() != 0) measure(response, {});
             deliver(client::ResponseReceived{ticket, response});
         });
}

AskServer ClientHost::ask_own_cluster() {
    return [this](const client::RequestPtr& request, Duration timeout,
                  OnReply reply) -> std::function<void()> {
        if (!conditions().cluster_problem.empty()) {
            reply(nullptr, "the servers do not accept this node");
            return [] {};
        }
        auto for_node = std::make_shared<schema::Request>(*request);
        for_node->set_for_node(node_.id().raw());
        return ask_(std::move(for_node), timeout, std::move(reply));
    };
}

}  // namespace drover::agent
