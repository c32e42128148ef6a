// See stopped_node.hpp. engine/client/handover/machine_shutdown.hpp decides the order.
#include "agent/client/stopped_node.hpp"

#include <condition_variable>
#include <mutex>

#include "agent/client/network/networks.hpp"
#include "agent/client/network/task_network.hpp"
#include "agent/client/recovery/adopted_tasks.hpp"
#include "agent/client/task_spec.hpp"
#include "engine/base/quoted.hpp"
#include "engine/client/handover/machine_shutdown.hpp"
#include "engine/client/records/quarantine.hpp"
#include "engine/views/causes/words.hpp"
#include "io/os/file_status.hpp"
#include "io/runtime/clock.hpp"
#include "io/runtime/elastic_pool.hpp"

namespace drover::agent {
namespace {

std::string task_label(const client::TaskKey& key) {
    return "task " + drover::quoted(key.task) + " of allocation " + key.allocation.text();
}

// A driver may report an exit after the shutdown has given up on it.
struct Shutdown {
    explicit Shutdown(client::MachineShutdown decisions) : order{std::move(decisions)} {}

    void ended(const client::TaskKey& key) {
        const std::lock_guard lock{mutex};
        order.ended(key);
        changed.notify_one();
    }

    std::mutex mutex;
    std::condition_variable changed;
    client::MachineShutdown order;
};

// A task that fails here is given up at its deadline.
class WatchedTask {
public:
    WatchedTask(drivers::Driver& driver, client::StopTask stop, std::shared_ptr<Shutdown> shutdown)
        : driver_{driver}, stop_{std::move(stop)}, shutdown_{std::move(shutdown)} {}

    void watch() {
        std::call_once(is_watched_, [this] {
            const auto on_exit = [shutdown = shutdown_, key = stop_.key](const drivers::TaskExit&) {
                shutdown->ended(key);
            };
            const auto found = driver_.recover(handle(), on_exit);
            is_running_ = found && found->state == drivers::Recovered::State::running;
            if (found && !is_running_) shutdown_->ended(stop_.key);
        });
    }
    void stop() {
        watch();
        if (is_running_) (void)driver_.stop(handle(), stop_.signal, stop_.kill_timeout);
    }

private:
    [[nodiscard]] drivers::TaskHandle handle() const {
        return {stop_.handle.driver, stop_.handle.opaque};
    }

    drivers::Driver& driver_;
    client::StopTask stop_;
    std::shared_ptr<Shutdown> shutdown_;
    std::once_flag is_watched_;
    bool is_running_{};
};

}  // namespace

Result<std::unique_ptr<StoppedNode>> StoppedNode::open(const Config& config) {
    std::unique_ptr<StoppedNode> node{new StoppedNode{config}};
    const std::string path = config.client_dir() + "/state";
    if (!os::status_of(path)) return node;
    auto store = io::RocksStore::open(path);
    if (!store)
        return store.error().code == Errc::corrupt
                   ? tl::unexpected{store.error()}
                   : fail(Errc::conflict, "stop the agent first: " + store.error().message);
    node->store_ = std::move(*store);
    client::quarantine::Durable durable;
    const auto read =
        node->store_->for_each("", "", [&](std::string_view key, std::string_view value) {
            const auto& [name, bytes] = durable.emplace_back(key, value);
            // quarantine::read() reports a damaged record.
            if (name == client::records::agent_key()) (void)node->agent_.ParseFromString(bytes);
            return true;
        });
    const auto owner = std::make_shared<schema::Node>();
    owner->set_id(node->agent_.node_id());
    client::Config engine;
    engine.node = owner;
    auto stored = read.and_then([&] { return client::quarantine::read(durable, engine); });
    if (!stored) return tl::unexpected{stored.error()};
    node->stored_ = std::move(*stored);
    return node;
}

StoppedNode::~StoppedNode() { plugins_.stop(true); }

void StoppedNode::load_drivers() {
    if (!drivers_.names().empty()) return;
    drivers_ = drivers::DriverRegistry::with_builtin(config_.client.drivers);
    add_adopted_driver(drivers_);
    plugins_.load(config_, schema::Node{}, drivers_);
}

// The agent may have stopped between the start of a task and the write of its handle.
void StoppedNode::find_unrecorded_starts() {
    using Record = schema::ClientTaskRecord;
    std::optional<drivers::DriverRegistry> finders;  // they let go of the tasks afterwards
    const network::Networks networks{config_.client.network, config_.client_dir() + "/networks"};
    for (auto& [id, allocation] : stored_.allocations) {
        const auto row = std::make_shared<const schema::Allocation>(allocation.record.allocation());
        const auto group = allocation.job->group(row->task_group()).value_or(schema::TaskGroup{});
        for (const schema::Task& task : group.tasks()) {
            Record& record = allocation.tasks[task.name()];
            if (record.stage() != Record::ANNOUNCED) continue;
            if (!finders) finders = drivers::DriverRegistry::with_builtin(config_.client.drivers);
            drivers::Driver* const driver = finders->find(task.driver());
            if (driver == nullptr) continue;
            const client::StartTask start{{id, task.name(), record.attempt()},
                                          row,
                                          allocation.job,
                                          std::make_shared<const schema::Task>(task),
                                          {}};
            drivers::TaskSpec spec = make_spec(start, {{task, {}}}, config_);
            spec.network = task_network(start, networks);
            spec.node_id = Uuid::from_raw(agent_.node_id()).value_or(Uuid{}).text();
            const auto found =
                driver->attach(spec, [](const drivers::TaskExit&) {}).value_or(std::nullopt);
            if (!found) continue;
            record.set_stage(Record::STARTED);
            record.set_driver(found->handle.driver);
            record.set_handle(found->handle.opaque);
        }
    }
}

Result<void> StoppedNode::stop_tasks(std::ostream& progress) {
    find_unrecorded_starts();
    const auto shutdown = std::make_shared<Shutdown>(
        client::MachineShutdown{stored_, config_.client.max_kill_timeout});
    const std::vector<client::StopTask> all = shutdown->order.tasks_left();
    if (all.empty()) return {};
    progress << "Stopping Drover's running tasks (" << all.size() << ") ..." << std::endl;
    load_drivers();
    ElasticPool work;
    // All are watched at once, because Podman's service exits when it is idle, and systemd starts
    // no service during a shutdown.
    std::map<client::TaskKey, std::shared_ptr<WatchedTask>> tasks;
    for (const client::StopTask& stop : all) {
        auto* const driver = drivers_.owner_of({stop.handle.driver, stop.handle.opaque});
        if (driver == nullptr) continue;
        const auto task = tasks[stop.key] = std::make_shared<WatchedTask>(*driver, stop, shutdown);
        work.deliver(ElasticPool::Lane::urgent, stop.handle.driver, [task] { task->watch(); });
    }
    std::unique_lock lock{shutdown->mutex};
    while (true) {
        for (const client::StopTask& stop : shutdown->order.advance(io::now())) {
            progress << "Stopping " << task_label(stop.key) << std::endl;
            if (const auto found = tasks.find(stop.key); found != tasks.end())
                work.deliver(ElasticPool::Lane::urgent, stop.handle.driver,
                             [task = found->second] { task->stop(); });
        }
        const auto deadline = shutdown->order.deadline();
        if (!deadline) break;
        shutdown->changed.wait_for(lock, *deadline - io::now());
    }
    const std::vector<client::TaskKey> left = shutdown->order.given_up();
    lock.unlock();
    if (left.empty()) return {};
    return fail(Errc::timed_out, "no exit was seen of " + views::listed(left, task_label) +
                                     "; check that the container runtime runs");
}

Result<void> StoppedNode::remove_tasks() {
    Result<void> outcome;
    const auto keep_error = [&](Result<void> done) {
        if (outcome) outcome = std::move(done);
    };
    for (const auto& [id, allocation] : stored_.allocations) {
        load_drivers();
        for (const auto& [name, task] : allocation.tasks) {
            const drivers::TaskHandle handle{task.driver(), task.handle()};
            drivers::Driver* const driver =
                task.driver().empty() ? nullptr : drivers_.owner_of(handle);
            if (driver != nullptr && task.stage() == schema::ClientTaskRecord::STARTED) {
                keep_error(driver->destroy(handle));
            } else if (driver != nullptr) {
                (void)driver->destroy(handle);  // the agent has usually done that
            }
        }
    }
    const network::Networks networks{config_.client.network, config_.client_dir() + "/networks"};
    for (const std::string& allocation : networks.left_behind({}))
        keep_error(networks.end(allocation));
    return outcome;
}

}  // namespace drover::agent
