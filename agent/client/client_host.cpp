#include "agent/client/client_host.hpp"

#include <utility>

#include "agent/client/abandoned_tasks.hpp"
#include "agent/client/checks/prober.hpp"
#include "agent/client/consul_vault/consul_vault.hpp"
#include "agent/client/fingerprint/container_runtimes.hpp"
#include "agent/client/fingerprint/node.hpp"
#include "agent/client/fingerprint/parallel_probes.hpp"
#include "agent/client/identity/introduction.hpp"
#include "agent/client/prestart.hpp"
#include "agent/client/task_dir/crash_log.hpp"
#include "agent/client/unclaimed_folders.hpp"
#include "agent/client/volumes/volume_plugins.hpp"
#include "agent/log/log.hpp"
#include "drivers/shared/cgroup/cgroup.hpp"
#include "drivers/shared/os/host_environment.hpp"
#include "drivers/shared/plugin/driver_kind.hpp"
#include "engine/base/match.hpp"
#include "engine/client/records/records.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/csi_rules.hpp"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/types.hpp"
#include "io/disk/durable_file.hpp"
#include "io/os/process.hpp"
#include "io/runtime/clock.hpp"
#include "io/time_zones/time_zones.hpp"

namespace drover::agent {

ClientHost::ClientHost(Config config, AskServer ask, Migrations::Open open_data)
    : config_{std::move(config)},
      ask_{std::move(ask)},
      networks_{config_.client.network, config_.client_dir() + "/networks"},
      arrivals_{config_.alloc_dir(), std::move(open_data), [this](client::Input news) {
                    if (const auto* const done = std::get_if<client::DataFetched>(&news))
                        meter_.fetching(done->allocation, false);
                    if (const auto* const failed = std::get_if<client::DataFetchFailed>(&news))
                        meter_.fetching(failed->allocation, false);
                    engine_->deliver(std::move(news));
                }} {
    drivers_ = drivers::DriverRegistry::with_builtin(config_.client.drivers);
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
    if (engine_) engine_->stop();
    prober_.reset();
    arrivals_.end_all();
    for (const auto& [key, task] : starting_) task->cancellation.request_stop();
    plugins_.stop(!config_.dev_mode);
    work_.stop();
    csi_calls_.stop();
    if (config_.dev_mode) {
        end_tasks();
        for (const std::string& allocation : networks_.left_behind({})) end_network(allocation);
    }
    if (external_ && config_.dev_mode) external_->leave();
    if (external_) external_->stop();
    store_.reset();
    drivers_ = drivers::DriverRegistry{};  // no exit is reported once they are gone; tasks run on
}

Result<void> ClientHost::prepare(const std::string& http_address) {
    for (const auto& directory : {config_.client_dir(), config_.alloc_dir()}) {
        if (auto made = io::make_directories(directory); !made)
            return fail(Errc::internal, directory + ": cannot be created: " + made.error().message);
    }
    auto store = io::RocksStore::open(config_.client_dir() + "/state");
    if (!store) return tl::unexpected{store.error()};
    store_ = std::move(*store);
    // A node that may hold allocations tells all that they ask for from its first word on. A new
    // one is of use before it has run programs to learn their versions.
    auto looked = store_->for_each("", "", [&](std::string_view, std::string_view) {
        is_complete_ = true;
        return false;
    });
    if (!looked) return looked;
    if (is_complete_) completed_.set_value();
    using Which = ParallelProbes::Which;
    ParallelProbes questions{config_.client.network.plugin_path, drivers_,
                            is_complete_ ? Which::all : Which::quick};
    if (const auto usable = drivers::CgroupTree{config_.client.cgroup_parent}.check(); !usable) {
        log(LogLevel::warn, "client",
            "nothing limits what tasks use of processors and memory: " + usable.error().message);
        config_.client.cgroup_parent.clear();
    }
    auto node = describe_node(config_, http_address, questions);
    if (!node) return tl::unexpected{node.error()};
    node_ = std::move(*node);
    schema::set_attributes(*node_, volumes::fingerprint(volumes::Directories{config_}));
    if (volumes::runs_csi_plugins) schema::set_attributes(*node_, {{schema::csi_attribute, "1"}});
    unanswered_plugins_ = questions.unanswered_plugins();
    auto meta = load_node_meta(config_);
    if (!meta) return tl::unexpected{meta.error()};
    meta_ = std::move(*meta);
    meta_.fill(*node_);
    node_id_ = state::to_uuid(node_->id());
    node_name_ = node_->name();
    for (const auto& name : drivers_.names()) drivers_.find(name)->serve_node(node_id_.text());
    plugins_.load(config_, *node_, drivers_);
    plugins_.describe(*node_);
    prober_ = std::make_unique<Prober>(std::bind_front(&ClientHost::exec_in_task, this));
    if (auto found = prepare_external(); !found) return found;
    PrestartConfig rules;
    rules.ask_server = ask_own_cluster();
    rules.external = external_.get();
    rules.alloc_dir = config_.alloc_dir();
    rules.client_dir = config_.client_dir();
    rules.csi_dir = volumes::csi_directory(config_.data_dir);
    rules.mounts_secrets = os::is_root();
    rules.fetch_dir = config_.data_dir + "/artifacts";
    rules.templates = config_.client.templates;
    rules.artifacts = config_.client.artifacts;
    rules.host_volumes = config_.client.host_volumes;
    for (const auto& name : drivers_.names())
        rules.isolations[name] = drivers_.find(name)->capabilities().isolation;
    setups_ = std::make_unique<Prestart>(
        std::move(rules), [this] { return this->node(); }, config_.region,
        [this](client::TaskFilesChanged change) { engine_->deliver(std::move(change)); });
    return {};
}

Result<void> ClientHost::restore() {
    std::vector<std::pair<std::string, std::string>> durable;
    auto read = store_->for_each("", "", [&](std::string_view key, std::string_view value) {
        durable.emplace_back(key, value);
        meter_.stored(key, true);
        return true;
    });
    if (!read) return read;
    std::set<std::string> allocations;
    for (const auto& [key, value] : durable) {
        if (const auto id = client::records::allocation_of(key)) allocations.insert(id->text());
    }
    end_abandoned_tasks(durable, config_.alloc_dir(), work_);
    // An agent that has lost its state cannot tell which folders are still wanted: it removes none.
    if (durable.empty()) mark_unclaimed_folders(config_.alloc_dir());
    const auto seed = io::entropy_seed();
    if (!seed) return tl::unexpected{seed.error()};
    client::Config engine;
    engine.node = node_;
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
    find_leftovers(engine);
    if (durable.empty()) engine.found_directories.clear();
    engine.zones = io::time_zones();
    engine.kill_timeout_max = config_.client.max_kill_timeout;
    engine.registration_retry = config_.client.join.retry_interval;
    engine.crashes = open_crash_log(config_.client_dir());
    engine.on_allocation = attribute_crashes_to;
    io::recording::ClientStart start{std::move(engine), std::move(durable), io::now(), *seed};
    auto restored = start_recorded(config_, std::move(start));
    if (!restored) return tl::unexpected{restored.error()};
    engine_ = std::make_shared<Engine>(
        std::move(*restored), [this](client::Client& one, std::vector<client::Effect>& effects) {
            perform(one, effects);
        });
    begin_external(std::move(allocations));
    // Before the first step, so that the first registration says whether a disk is full.
    disk_watch_ = std::make_unique<DiskWatch>(
        config_.alloc_dir(), config_.client.gc_interval,
        [this](client::DisksMeasured measured) {
            engine_->deliver(std::move(measured));
            work_.deliver([this] { follow_engines(); });
        },
        DiskWatch::Space{{config_.client_dir(), config_.alloc_dir()}, on_space_measured()});
    plugins_.start([this](client::PluginObserved one) { engine_->deliver(std::move(one)); },
                   [this] { work_.deliver([this] { describe_plugins(); }); });
    engine_->start();
    engine_->deliver(client::TimePassed{});
    return {};
}

// The disk watch calls this every five seconds. Every second call also checks the node's networks.
std::function<void(client::DiskSpaceMeasured)> ClientHost::on_space_measured() {
    return [this, is_due = true](client::DiskSpaceMeasured measured) mutable {
        engine_->deliver(std::move(measured));
        is_due = !is_due;
        if (!is_due) return;
        work_.deliver([this] {
            restore_firewall();
            retry_network_plugins();
        });
    };
}

void ClientHost::update_node(const std::function<void(schema::Node&)>& change) {
    const std::lock_guard lock{node_mutex_};
    auto node = std::make_shared<schema::Node>(*node_);
    change(*node);
    if (node->SerializeAsString() == node_->SerializeAsString()) return;
    node_ = std::move(node);
    engine_->deliver(client::NodeChanged{node_});
}

void ClientHost::retry_network_plugins() {
    std::unique_lock lock{node_mutex_};
    const std::set<std::string> names = std::exchange(unanswered_plugins_, {});
    if (names.empty()) return;
    lock.unlock();
    const auto found = network::ask_plugins(config_.client.network.plugin_path, names);
    for (const auto& [name, version] : found.attributes)
        log(LogLevel::info, "client.network", "a retry has found " + name + " = " + version);
    update_node([&](schema::Node& node) {
        for (const auto& [name, error] : found.unanswered) unanswered_plugins_.insert(name);
        schema::set_attributes(node, found.attributes);
    });
}

void ClientHost::follow_engines() {
    const RuntimeFingerprints engines = fingerprint_runtimes(drivers_);
    update_node([&](schema::Node& node) {
        if (!update_runtimes(node, engines)) node = *node_;
    });
}

void ClientHost::reload_volume_plugins() {
    work_.deliver([this] {
        const auto found = volumes::fingerprint(volumes::Directories{config_});
        update_node([&](schema::Node& node) {
            auto& all = *node.mutable_attributes();
            for (auto one = all.begin(); one != all.end();)
                one = one->key().starts_with("plugins.host_volume.") ? all.erase(one) : one + 1;
            schema::set_attributes(node, found);
        });
    });
}

void ClientHost::run_volume_plugin(const client::RunVolumePlugin& effect) {
    work_.deliver(ElasticPool::Lane::general, "host volumes", [this, effect] {
        engine_->deliver(volumes::run_plugin(volumes::Directories{config_}, effect));
    });
}

void ClientHost::call_csi_plugin(const client::CallCsiPlugin& effect) {
    work_.deliver(ElasticPool::Lane::general, effect.socket, [this, effect] {
        csi_calls_.start(effect,
                         [this](client::CsiCallEnded one) { engine_->deliver(std::move(one)); });
    });
}

void ClientHost::supervise_plugin(const client::SupervisePlugin& effect) {
    work_.deliver(ElasticPool::Lane::urgent, "plugins", [this, effect] {
        engine_->deliver(plugins_.supervise(effect));
        describe_plugins();
    });
}

void ClientHost::describe_plugins() {
    update_node([&](schema::Node& node) { plugins_.describe(node); });
}

void ClientHost::complete_node() {
    ParallelProbes rest{config_.client.network.plugin_path, drivers_, ParallelProbes::Which::slow};
    const RuntimeFingerprints found = rest.drivers();
    const auto plugins = rest.plugins();
    update_node([&](schema::Node& node) {
        schema::set_attributes(node, plugins);
        unanswered_plugins_ = rest.unanswered_plugins();
        (void)update_runtimes(node, found);
    });
    completed_.set_value();
}

void ClientHost::moved(const std::string& http_address) {
    update_node([&](schema::Node& node) { renew_network(node, config_, http_address); });
}

Result<void> ClientHost::change_meta(const std::string& changes) {
    auto meta = meta_.changed(changes);
    if (!meta) return tl::unexpected{meta.error()};
    if (auto saved = save_node_meta(config_, *meta); !saved) return saved;
    meta_ = std::move(*meta);
    update_node([&](schema::Node& node) { meta_.fill(node); });
    return {};
}

std::vector<std::pair<std::string, std::string>> ClientHost::stored_records() const {
    std::vector<std::pair<std::string, std::string>> records;
    const std::lock_guard lock{store_mutex_};
    if (!store_) return records;
    const auto read = store_->for_each("", "", [&](std::string_view key, std::string_view value) {
        records.emplace_back(key, value);
        return true;
    });
    if (!read) log(LogLevel::warn, "client", read.error().message);
    return records;
}

std::shared_ptr<const schema::Node> ClientHost::complete_node_within(Duration patience) const {
    (void)all_known_.wait_for(patience);
    return node();
}

std::shared_ptr<const schema::Node> ClientHost::node() const {
    const std::lock_guard lock{node_mutex_};
    return node_;
}

// ---- effects

void ClientHost::perform(client::Client& engine, std::vector<client::Effect>& effects) {
    registered_ = engine.registered();
    meter_.stepped(engine.conditions());
    if (registered_ && !std::exchange(is_complete_, true)) {
        work_.deliver([this] { complete_node(); });
    }
    for (auto& effect : effects) carry_out(effect);
    check_end_watches(engine);
}

void ClientHost::carry_out(client::Effect& effect) {
    std::visit(Match{[&](client::SendRequest& one) { send_request(one); },
                     [&](client::WriteState& one) { write_state(one); },
                     [&](client::FetchData& one) {
                         meter_.fetching(one.allocation, true);
                         arrivals_.begin(one);
                     },
                     [&](client::AbandonData& one) {
                         arrivals_.abandon(one.allocation);
                         meter_.fetching(one.allocation, false);
                     },
                     [&](client::PrepareGround& one) { prepare_ground(one); },
                     [&](client::EndNetwork& one) { end_network(one); },
                     [&](client::DestroyGround& one) { destroy_ground(one); },
                     [&](client::RunSetupStep& one) { run_setup_step(std::move(one)); },
                     [&](client::CancelSetup& one) { cancel_setup(one); },
                     [&](client::FetchIdentity& one) { fetch_identity(one); },
                     [&](client::RunVolumePlugin& one) { run_volume_plugin(one); },
                     [&](client::CallCsiPlugin& one) { call_csi_plugin(one); },
                     [&](client::SupervisePlugin& one) { supervise_plugin(one); },
                     [&](client::StartTask& one) { start_task(std::move(one)); },
                     [&](client::RecoverTask& one) { recover_task(one); },
                     [&](client::StopTask& one) { stop_task(one); },
                     [&](client::DestroyTask& one) { destroy_task(one); },
                     [&](client::SignalTasks& one) { signal_tasks(one); },
                     [&](client::RunScripts& one) { run_scripts(one); },
                     [&](client::RunProbe& one) { run_probe(std::move(one)); },
                     [&](client::AnnounceServices& one) { external_->announce(std::move(one)); },
                     [&](client::Answer& one) { answer(one.ask, std::move(one.refusal)); },
                     [&](client::Report& one) { log(level_of(one.severity), "client", one.text); }},
               effect);
}

OnReply ClientHost::on_engine_thread(OnReply then) {
    return [weak = std::weak_ptr{engine_}, then = std::move(then)](const ResponsePtr& response,
                                                                   const std::string& reason) {
        if (const auto engine = weak.lock())
            engine->visit([=](const client::Client&) { then(response, reason); });
    };
}

void ClientHost::send_request(const client::SendRequest& effect) {
    const auto measure = on_engine_thread(
        [this](const ResponsePtr& response, const std::string&) { meter_.answered(*response); });
    ask_(with_introduction(effect.request, config_), Duration{effect.request->timeout_ns()},
         [weak = std::weak_ptr{engine_}, measure, ticket = effect.ticket](
             const ResponsePtr& response, std::string reason) {
             const auto engine = weak.lock();
             if (!engine) return;
             if (!response)
                 return engine->deliver(client::RequestFailed{ticket, std::move(reason)});
             if (response->node_written().heartbeat_ttl_ns() != 0) measure(response, {});
             engine->deliver(client::ResponseReceived{ticket, response});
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
        for_node->set_for_node(node_id_.raw());
        return ask_(std::move(for_node), timeout, std::move(reply));
    };
}

void ClientHost::write_state(const client::WriteState& effect) {
    io::KvBatch batch;
    for (const auto& [key, value] : effect.changes) {
        meter_.stored(key, value != nullptr);
        if (value) {
            batch.put(key, *value);
        } else {
            batch.erase(key);
        }
    }
    if (!store_failed_) return submit_state(std::move(batch), effect.write);
    work_.deliver([this, batch = std::move(batch), write = effect.write] {
        if (auto opened = reopen_store(); !opened)
            return engine_->deliver(client::StateWriteFailed{write, opened.error().message});
        submit_state(batch, write);
    });
}

// A store that has failed refuses every batch until it is opened again. The engine has one write in
// flight at a time, so its thread does not use the store meanwhile.
Result<void> ClientHost::reopen_store() {
    const std::lock_guard lock{store_mutex_};
    store_.reset();
    auto store = io::RocksStore::open(config_.client_dir() + "/state");
    if (!store) return tl::unexpected{store.error()};
    store_ = std::move(*store);
    store_failed_ = false;
    return {};
}

void ClientHost::submit_state(io::KvBatch batch, client::StateWriteId write) {
    auto submitted =
        store_->submit(std::move(batch), io::Durability::synced, [this, write](Result<void> done) {
            if (done) {
                engine_->deliver(client::StateWritten{write});
            } else {
                store_failed_ = true;
                engine_->deliver(client::StateWriteFailed{write, done.error().message});
            }
        });
    if (!submitted) engine_->deliver(client::StateWriteFailed{write, submitted.error().message});
}

}  // namespace drover::agent
