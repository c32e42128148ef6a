// Judges what an entry does to root keys and volumes. See commit.hpp.
#include "engine/state/rows.hpp"
#include "sim/checkers/decisions/commit.hpp"

namespace drover::sim {
namespace {

void check_keyring(const Commit& commit, const schema::RootKeyChange& change) {
    const auto require_state = [&](const std::string& id, const std::string& wanted) {
        const auto key = commit.after.find<state::RootKeys>(state::to_uuid(id));
        commit.require("records", (key ? key->state() : "removed") == wanted, "a root key",
                       "is not " + wanted);
    };
    if (change.has_add())
        require_state(change.add().id(),
                      change.add().publish_time() != 0 ? "prepublished" : "active");
    if (change.has_activate()) require_state(change.activate(), "active");
    if (change.has_retire()) require_state(change.retire(), "inactive");
    if (change.has_remove()) require_state(change.remove(), "removed");
    if (!change.has_activate() && (!change.has_add() || change.add().publish_time() != 0)) return;
    for (const auto& key : commit.before.tables().of<state::RootKeys>().all()) {
        if (key->id() == change.activate()) continue;
        if (key->state() == "active" || key->state() == "inactive")
            require_state(key->id(), change.full() ? "rekeying" : "inactive");
    }
}

void check_host_volume(const Commit& commit, const schema::HostVolume* was,
                       const schema::HostVolume& now) {
    const auto require = [&](bool holds, const char* violation) {
        commit.require("volumes", holds, "volume " + now.name(), violation);
    };
    if (now.state() != "ready")
        return require(!now.state_description().empty(), "does not say why it is not ready");
    require(!now.host_path().empty(), "is ready without a path");
    if (now.is_registered()) return;
    require(now.capacity_bytes() >= now.requested_capacity_min_bytes(),
            "is smaller than requested");
    require(was == nullptr || now.capacity_bytes() >= was->capacity_bytes(), "has shrunk");
}

}  // namespace

void check_storage_changes(const Commit& commit) {
    constexpr std::size_t waiting_requests_max = 256;
    if (commit.entry.has_change_root_key() && commit.refusal.empty())
        check_keyring(commit, commit.entry.change_root_key());
    commit.for_each_change<state::HostVolumes>([&](const auto& was, const auto& now) {
        if (now) check_host_volume(commit, was.get(), *now);
    });
    if (commit.entry.has_change_csi() &&
        commit.refusal.find("requests are waiting") != std::string_view::npos) {
        commit.require(
            "volumes",
            commit.before.tables().of<state::CsiOperations>().size() >= waiting_requests_max,
            "a CSI request", "is refused below the limit");
    }
}

}  // namespace drover::sim
