// Creates and removes the directories and networks of allocations, and migrates their data from
// other nodes.
#pragma once

#include <atomic>
#include <string>

#include "agent/client/client_engine.hpp"
#include "agent/client/disk/meter.hpp"
#include "agent/client/disk/migration.hpp"
#include "agent/client/network/networks.hpp"
#include "agent/config/config.hpp"
#include "io/runtime/elastic_pool.hpp"

namespace drover::agent {

class Prestart;

class AllocationDirs {
public:
    AllocationDirs(const Config& config, Migrations::Open open_data, metrics::NodeMeter& meter,
                   ClientEngine& engine, ElasticPool& work);

    // Call these on the engine's thread. The work runs in the background.
    void fetch_data(const client::FetchData& effect);
    void abandon_data(const client::AbandonData& effect);
    void build(const client::PrepareGround& effect);
    void end_network(const client::EndNetwork& effect);
    void destroy(const client::DestroyGround& effect, Prestart& prestart);

    // Returns an empty string if this node has no directory for the allocation.
    [[nodiscard]] std::string path_of(const Uuid& allocation) const;
    [[nodiscard]] const network::Networks& networks() const { return networks_; }
    // Adds the directories and networks that exist at startup.
    void find_leftovers(client::Config& engine) const;
    // Call this periodically, on a thread that may block.
    void restore_firewall();

    // These two require that the engine has stopped.
    void end_migrations() { migrations_.end_all(); }
    void end_all_networks();

private:
    void end_network(const std::string& allocation);
    void report_migration(client::Input event);

    const Config& config_;
    metrics::NodeMeter& meter_;
    ClientEngine& engine_;
    ElasticPool& work_;
    network::Networks networks_;
    std::atomic<bool> firewall_failed_{false};  // so that a lasting failure is logged once
    Migrations migrations_;
};

}  // namespace drover::agent
