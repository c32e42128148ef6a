// Creates and removes the directories and the network of an allocation.
#include <filesystem>

#include "agent/client/client_host.hpp"
#include "agent/client/network/task_network.hpp"
#include "agent/client/prestart.hpp"
#include "agent/client/task_dir/crash_log.hpp"
#include "agent/client/unclaimed_folders.hpp"
#include "agent/log/log.hpp"
#include "drivers/shared/alloc_dir/alloc_dir.hpp"

namespace drover::agent {

std::string ClientHost::allocation_directory(const Uuid& allocation) const {
    const drivers::AllocDir directory{config_.alloc_dir(), allocation.text()};
    std::error_code error;
    return std::filesystem::is_directory(directory.path(), error) ? directory.path()
                                                                  : std::string{};
}

void ClientHost::prepare_ground(const client::PrepareGround& effect) {
    const std::string owner = "network " + (effect.network ? effect.network->mode() : "");
    work_.deliver(ElasticPool::Lane::starts, owner, [this, effect] {
        const drivers::AllocDir directory{config_.alloc_dir(), effect.allocation.text()};
        const CrashScope working{effect.allocation};
        claim_folder(directory.path());
        auto built = directory.build();
        for (const auto& task : effect.tasks) {
            if (built) built = directory.build_task(task, "");
        }
        if (!built) {
            engine_->deliver(client::GroundFailed{
                effect.allocation,
                "the allocation's directory could not be built: " + built.error().message});
            return;
        }
        if (effect.heir_of) {
            directory.inherit({config_.alloc_dir(), effect.heir_of->text()}, effect.tasks);
            adopt_migrated_data(directory, effect.tasks);
        }
        const auto made = networks_.make(network_spec(effect));
        if (made && !made->mended.empty()) {
            log(LogLevel::warn, "client.network",
                effect.allocation.text() +
                    ": its network was damaged and has been rebuilt: " + made->mended);
        }
        if (made) {
            engine_->deliver(prepared_ground(effect.allocation, *made));
        } else {
            engine_->deliver(client::GroundFailed{
                effect.allocation,
                "the allocation's network could not be made: " + made.error().message});
        }
    });
}

void ClientHost::restore_firewall() {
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

void ClientHost::end_network(const std::string& allocation) {
    if (auto ended = networks_.end(allocation); !ended)
        log(LogLevel::warn, "client.network", allocation + ": " + ended.error().message);
}

void ClientHost::end_network(const client::EndNetwork& effect) {
    work_.deliver([this, effect] {
        end_network(effect.allocation.text());
        engine_->deliver(client::NetworkEnded{effect.allocation});
    });
}

void ClientHost::destroy_ground(const client::DestroyGround& effect) {
    work_.deliver([this, effect, migration = arrivals_.end(effect.allocation)] {
        if (migration.valid()) migration.wait();
        end_network(effect.allocation.text());
        setups_->remove_allocation(effect.allocation.text());
        const drivers::AllocDir directory{config_.alloc_dir(), effect.allocation.text()};
        if (auto destroyed = directory.destroy(); !destroyed) {
            log(LogLevel::warn, "client.alloc_dir", destroyed.error().message);
        }
        engine_->deliver(client::GroundDestroyed{effect.allocation});
    });
}

void ClientHost::find_leftovers(client::Config& engine) const {
    for (const std::string& name : networks_.left_behind({})) {
        if (const auto id = Uuid::from_text(name)) engine.found_networks.push_back(*id);
    }
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator{config_.alloc_dir(), error}) {
        const auto id = Uuid::from_text(entry.path().filename().string());
        if (id && !is_unclaimed_folder(entry.path())) engine.found_directories.push_back(*id);
    }
}

}  // namespace drover::agent
