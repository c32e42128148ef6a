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

// A key stays while it may have signed the identity that a task holds.
void check_key_removal(const Commit& commit, const schema::RootKeyChange& change) {
    const auto key = commit.before.find<state::RootKeys>(state::to_uuid(change.remove()));
    if (key)
        commit.require("records",
                       (key->state() == "active") == commit.refusal.contains("active root key"),
                       "a root key", "is kept or removed against its state " + key->state());
    if (!key || change.force() || key->state() == "prepublished") return;
    const auto is_given = [](const auto& identity) { return identity.env() || identity.file(); };
    const auto holds_one = [&](const schema::Task& task) {
        return is_given(task.identity()) || std::ranges::any_of(task.identities(), is_given);
    };
    bool is_in_use = false;
    for (const state::AllocationPtr& row : commit.before.allocations()) {
        const auto& group =
            model::access::find_group(*row->job, std::string{row->body.task_group()});
        is_in_use |= !row->client_terminal() && row->body.create_index() <= key->modify_index() &&
                     std::ranges::any_of(group.tasks(), holds_one);
    }
    const bool is_kept_for_it = commit.refusal.contains("signed an identity");
    commit.require("records", is_in_use ? !commit.refusal.empty() : !is_kept_for_it, "a root key",
                   "is kept or removed against the identities that it has signed");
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
