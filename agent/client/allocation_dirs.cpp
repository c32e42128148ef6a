#include "agent/client/allocation_dirs.hpp"

#include <filesystem>
#include <utility>

#include "agent/client/disk/unclaimed_folders.hpp"
#include "agent/client/network/task_network.hpp"
#include "agent/client/prestart.hpp"
#include "agent/client/task_dir/crash_log.hpp"
#include "agent/log/log.hpp"
#include "drivers/shared/alloc_dir/alloc_dir.hpp"

namespace drover::agent {

AllocationDirs::AllocationDirs(const Config& config, Migrations::Open open_data,
                               metrics::NodeMeter& meter, ClientEngine& engine, ElasticPool& work)
    : config_{config},
      meter_{meter},
      engine_{engine},
      work_{work},
      networks_{config.client.network, config.client_dir() + "/networks"},
      migrations_{config.alloc_dir(), std::move(open_data),
                  [this](client::Input event) { report_migration(std::move(event)); }} {}

void AllocationDirs::fetch_data(const client::FetchData& effect) {
    meter_.fetching(effect.allocation, true);
    migrations_.begin(effect);
}

void AllocationDirs::abandon_data(const client::AbandonData& effect) {
    migrations_.abandon(effect.allocation);
    meter_.fetching(effect.allocation, false);
}

void AllocationDirs::report_migration(client::Input event) {
    if (const auto* const done = std::get_if<client::DataFetched>(&event))
        meter_.fetching(done->allocation, false);
    if (const auto* const failed = std::get_if<client::DataFetchFailed>(&event))
        meter_.fetching(failed->allocation, false);
    engine_.deliver(std::move(event));
}

std::string AllocationDirs::path_of(const Uuid& allocation) const {
    const drivers::AllocDir directory{config_.alloc_dir(), allocation.text()};
    std::error_code error;
    return std::filesystem::is_directory(directory.path(), error) ? directory.path()
                                                                  : std::string{};
}

void AllocationDirs::build(const client::PrepareGround& effect) {
    const std::string owner = "network " + (effect.network ? effect.network->mode() : "");
    work_.deliver(ElasticPool::Lane::starts, owner, [this, effect] {
        const drivers::AllocDir directory{config_.alloc_dir(), effect.allocation.text()};
        const CrashScope working{effect.allocation};
        claim_folder(directory.path());
        auto built = directory.build();
        for (const auto& task : effect.tasks) {
            if (built) built = directory.build_task(task, "");
        }
        if (built && effect.heir_of)
            built =
                adopt_data(directory, {config_.alloc_dir(), effect.heir_of->text()}, effect.tasks);
        if (!built) {
            engine_.deliver(client::GroundFailed{
                effect.allocation,
                "the allocation's directory could not be built: " + built.error().message});
            return;
        }
        const auto made = networks_.make(network_spec(effect));
        if (made && !made->mended.empty()) {
            log(LogLevel::warn, "client.network",
                effect.allocation.text() +
                    ": its network was damaged and has been rebuilt: " + made->mended);
        }
        if (made) {
            engine_.deliver(prepared_ground(effect.allocation, *made));
        } else {
            engine_.deliver(client::GroundFailed{
                effect.allocation,
                "the allocation's network could not be made: " + made.error().message});
        }
    });
}

void AllocationDirs::restore_firewall() {
    const auto restored = networks_.restore_firewall();
    const bool failed_before = firewall_failed_.exchange(!restored);
    if (!restored && !failed_before) {
        log(LogLevel::warn, "client.network",
            "the bridge's firewall rules cannot be restored: " + restored.error().message);
    }
    if (restored && *restored > 0) {
        log(LogLevel::warn, "client.network",
            "restored the missing firewall rules of " + std::to_string(*restored) +
                (*restored == 1 ? " allocation" : " allocations"));
    }
}

void AllocationDirs::end_network(const std::string& allocation) {
    if (auto ended = networks_.end(allocation); !ended)
        log(LogLevel::warn, "client.network", allocation + ": " + ended.error().message);
}

void AllocationDirs::end_network(const client::EndNetwork& effect) {
    work_.deliver([this, effect] {
        end_network(effect.allocation.text());
        engine_.deliver(client::NetworkEnded{effect.allocation});
    });
}

void AllocationDirs::destroy(const client::DestroyGround& effect, Prestart& prestart) {
    work_.deliver([this, effect, &prestart, migration = migrations_.end(effect.allocation)] {
        if (migration.valid()) migration.wait();
        end_network(effect.allocation.text());
        prestart.remove_allocation(effect.allocation.text());
        const drivers::AllocDir directory{config_.alloc_dir(), effect.allocation.text()};
        if (auto destroyed = directory.destroy(); !destroyed) {
            log(LogLevel::warn, "client.alloc_dir", destroyed.error().message);
        }
        engine_.deliver(client::GroundDestroyed{effect.allocation});
    });
}

void AllocationDirs::find_leftovers(client::Config& engine) const {
    for (const std::string& name : networks_.left_behind({})) {
        if (const auto id = Uuid::from_text(name)) engine.found_networks.push_back(*id);
    }
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator{config_.alloc_dir(), error}) {
        const auto id = Uuid::from_text(entry.path().filename().string());
        if (id && !is_unclaimed_folder(entry.path())) engine.found_directories.push_back(*id);
    }
}

void AllocationDirs::end_all_networks() {
    for (const std::string& allocation : networks_.left_behind({})) end_network(allocation);
}

}  // namespace drover::agent
