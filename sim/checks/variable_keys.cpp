#include "sim/checks/variable_keys.hpp"

#include <algorithm>

#include "engine/schema/variable.pb.h"
#include "engine/state/sealed_secrets.hpp"
#include "sim/script/workloads/backups.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// Other workloads add keys of their own, and seal nothing with them.
bool is_simulated_key(const schema::RootKey& key) {
    return key.material() == plain_material || key.material() == wrapped_material;
}

void check_volume_keys(World& world, const state::StateView& view) {
    for (const auto& volume : view.tables().of<state::CsiVolumes>().all()) {
        for (const schema::SealedSecret& secret : volume->sealed_secrets()) {
            if (!view.find<state::RootKeys>(state::to_uuid(secret.key_id())))
                world.fail("variables", "the key of CSI volume " + volume->id() + " is gone");
        }
    }
}

}  // namespace

void VariableKeyChecker::server_stepped(World& world, const ServerProcess& server) {
    const state::StateView& view = server.view();
    // A restore brings back the keys as they were, also those that were retired since.
    if (restore_index_of(server) > keys_index_) keys_.clear();
    follow_keys(world, view);
    for (const auto& variable : view.tables().of<state::Variables>().all()) {
        if (variable->sealed().empty()) continue;
        if (variable->modify_index() == view.applied_index()) world.judge("variables");
        const std::string fault = fault_of(server, *variable);
        if (fault.empty()) continue;
        return world.fail("variables", "on server " + std::to_string(server.number() + 1) +
                                           ", variable " + variable->path() + " " + fault);
    }
}

void VariableKeyChecker::follow_keys(World& world, const state::StateView& view) {
    const std::uint64_t index = view.table_index(state::Table::root_keys);
    if (index <= keys_index_) return;
    keys_index_ = index;
    check_volume_keys(world, view);
    std::map<std::string, Key> before = std::exchange(keys_, {});
    for (const auto& row : view.tables().of<state::RootKeys>().all()) {
        auto known = before.extract(row->id());
        if (known.empty()) world.marks.add("key.added");
        Key key = known.empty() ? Key{row->state(), row->material()} : known.mapped();
        const bool is_retired = key.state == "rekeying" && row->state() == "inactive";
        if (is_retired) world.marks.add("key.retired");
        if (key.material != row->material()) world.marks.add("key.wrapped");
        if (key.retired_at == 0 && (is_retired || key.material != row->material()))
            key.retired_at = view.applied_index();
        keys_[row->id()] = {row->state(), row->material(), key.retired_at};
    }
    if (!before.empty()) world.marks.add("key.removed", before.size());
}

std::string VariableKeyChecker::fault_of(const ServerProcess& server,
                                         const schema::Variable& variable) {
    const Uuid id = state::to_uuid(variable.key_id());
    const auto key = server.view().find<state::RootKeys>(id);
    if (!key) return "is sealed with the missing key " + id.text();
    if (!server.keys().can_unwrap(*key))
        return "is sealed with key " + id.text() + ", whose key file the server lacks";
    const auto known = keys_.find(variable.key_id());
    if (known != keys_.end() && known->second.retired_at != 0 &&
        known->second.retired_at <= server.view().applied_index())
        return "is sealed with the retired key " + id.text();
    if (!variable.sealed().starts_with(variable.key_id()))
        return "is not sealed with the key that it names";
    const std::string content = variable.sealed().substr(variable.key_id().size());
    const auto first = contents_.try_emplace({variable.path(), variable.modify_index()}, content);
    return first.first->second == content ? "" : "has changed without a write";
}

std::string unfinished_key_work(const World& world, const state::StateView& view) {
    // The leader waits until every server has told it that it has the key file.
    const auto can_confirm = [&](const ServerProcess& server) {
        return server.runs() && server.keys().has_key_file() &&
               !world.network.cut(0, server.number());
    };
    const bool can_protect = view.feature_level() >= state::sealed_secrets_level &&
                             std::ranges::all_of(world.servers, can_confirm);
    const bool can_seal = view.feature_level() >= 5 &&
                          std::ranges::any_of(world.servers, [](const ServerProcess& server) {
                              return server.runs() && server.leads() && server.keys().has_rotator();
                          });
    for (const auto& key : view.tables().of<state::RootKeys>().all()) {
        if (!is_simulated_key(*key)) continue;
        const std::string name = "root key " + state::to_uuid(key->id()).text();
        if (key->state() == "rekeying") return name + " is still rekeying";
        for (const auto& volume : view.tables().of<state::CsiVolumes>().all()) {
            const bool is_plain =
                !volume->secrets().empty() || !volume->mount_options().mount_flags().empty();
            if (is_plain && key->state() == "active" && can_seal)
                return "CSI volume " + volume->id() + " has secrets in plain text";
        }
        if (can_protect && key->material() == plain_material)
            return name + " is not wrapped by the key file";
    }
    return {};
}

}  // namespace drover::sim
