// Judges what an entry does to root keys. See commit.hpp.
#include "engine/state/rows.hpp"
#include "sim/checks/decisions/commit.hpp"
#include "sim/model/access/messages.hpp"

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

bool may_have_signed(const state::StateView& view, const schema::RootKey& key) {
    const auto is_given = [](const auto& identity) { return identity.env() || identity.file(); };
    const auto holds_one = [&](const schema::Task& task) {
        return is_given(task.identity()) || std::ranges::any_of(task.identities(), is_given);
    };
    bool has_signed = false;
    for (const state::AllocationPtr& row : view.allocations()) {
        const auto& group =
            model::access::find_group(*row->job, std::string{row->body.task_group()});
        has_signed |= !row->client_terminal() && row->body.create_index() <= key.modify_index() &&
                      std::ranges::any_of(group.tasks(), holds_one);
    }
    return has_signed && key.state() != "prepublished";
}

// Whatever a key has sealed names it, in whichever field.
template <class Kind>
bool has_sealed(const state::StateView& view, const schema::RootKey& key) {
    return std::ranges::any_of(view.tables().of<Kind>().all(), [&](const auto& row) {
        return row->SerializeAsString().contains(key.id());
    });
}

void check_key_removal(const Commit& commit, const schema::RootKeyChange& change) {
    const state::StateView& view = commit.before;
    const auto key = view.find<state::RootKeys>(state::to_uuid(change.remove()));
    if (!key) return commit.require_refusal("records", "a root key", {{"not found", true}});
    const bool is_careful = !change.force();
    commit.require_refusal(
        "records", "the removal of a root key",
        {{"active root key", key->state() == "active"},
         {"its variables", is_careful && has_sealed<state::Variables>(view, *key)},
         {"auth method", is_careful && has_sealed<state::AuthMethods>(view, *key)},
         {"CSI volume", is_careful && has_sealed<state::CsiVolumes>(view, *key)},
         {"CSI volume", is_careful && has_sealed<state::CsiOperations>(view, *key), false},
         {"signed an identity", is_careful && may_have_signed(view, *key)}});
}

void check_key_addition(const Commit& commit, const schema::RootKeyChange& change) {
    bool is_stored = false, has_active = false;
    for (const auto& key : commit.before.tables().of<state::RootKeys>().all()) {
        is_stored = is_stored || key->id() == change.add().id();
        has_active = has_active || key->state() == "active";
    }
    commit.require_refusal("records", "a new root key",
                           {{"is there already", is_stored},
                            {"has an active key already", change.only_first() && has_active}});
}

}  // namespace

void check_root_keys(const Commit& commit) {
    if (!commit.entry.has_change_root_key()) return;
    const schema::RootKeyChange& change = commit.entry.change_root_key();
    if (commit.refusal.empty()) check_keyring(commit, change);
    if (change.has_add()) check_key_addition(commit, change);
    if (change.has_remove()) check_key_removal(commit, change);
}

}  // namespace drover::sim
