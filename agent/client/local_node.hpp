// The node that this agent registers: its fingerprint and its metadata. Each change publishes a new
// copy and notifies the engine, which registers the node again.
#pragma once

#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "agent/client/client_engine.hpp"
#include "agent/config/config.hpp"
#include "drivers/registry.hpp"
#include "engine/client/node/node_meta.hpp"
#include "io/runtime/elastic_pool.hpp"

namespace drover::agent {

class ParallelProbes;

class LocalNode {
public:
    LocalNode(const Config& config, const drivers::DriverRegistry& drivers, ClientEngine& engine,
              ElasticPool& work)
        : config_{config},
          drivers_{drivers},
          engine_{engine},
          work_{work},
          meta_{config.client.meta} {}

    // Call this first. `is_complete` says whether `probes` include the slow ones.
    [[nodiscard]] Result<void> fingerprint(const std::string& http_address, ParallelProbes& probes,
                                           bool is_complete);
    // For changes during startup, before the engine is created.
    [[nodiscard]] schema::Node& initial() { return *node_; }
    // Starts the slow probes, unless they have run. Call this on the engine's thread.
    void complete_in_background();

    [[nodiscard]] const Uuid& id() const { return id_; }
    [[nodiscard]] const std::string& name() const { return name_; }
    [[nodiscard]] std::shared_ptr<const schema::Node> current() const;
    // The same, but waits for the slow probes first.
    [[nodiscard]] std::shared_ptr<const schema::Node> complete_within(Duration timeout) const;

    // `change` runs with the lock held.
    void update(const std::function<void(schema::Node&)>& change);
    // The machine's addresses may have changed.
    void moved(const std::string& http_address);
    // Looks for host volume plugins again, in the background.
    void reload_plugin_programs();
    // These two block on other processes.
    void refresh_runtimes();
    void retry_network_plugins();
    // Whether the cloud's metadata service failed at the start. The retry blocks.
    [[nodiscard]] bool lacks_platform() const { return lacks_platform_; }
    [[nodiscard]] Result<void> retry_platform();

    // Saves the changes; see NodeMeta::changed(). Use these two from one thread at a time.
    [[nodiscard]] Result<void> change_meta(const std::string& changes);
    [[nodiscard]] const client::NodeMeta& meta() const { return meta_; }

private:
    void run_slow_probes();

    const Config& config_;
    const drivers::DriverRegistry& drivers_;
    ClientEngine& engine_;
    ElasticPool& work_;
    Uuid id_;
    std::string name_;
    client::NodeMeta meta_;

    mutable std::mutex mutex_;  // guards the next two
    std::shared_ptr<schema::Node> node_;
    std::set<std::string> unanswered_plugins_;

    bool slow_probes_begun_{}, lacks_platform_{};
    std::promise<void> completed_;
    std::shared_future<void> completion_{completed_.get_future()};
};

}  // namespace drover::agent
